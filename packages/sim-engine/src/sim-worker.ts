// The worker thread that simulates a job file.
import type { MessagePort } from 'node:worker_threads';
import { workerMain } from '@lisping/runtime';
import { loadSubject } from './load.ts';
import type { SimReply, SimRequest, WorkerProgress } from './messages.ts';
import { simulateLoaded } from './simulate-loaded.ts';

await workerMain<{ request: SimRequest; ports: MessagePort[] }, WorkerProgress, SimReply>(
  async ({ request, ports }, progress, thread) =>
    simulateLoaded(request, await loadSubject(request), { ...thread, ports, progress }),
);
