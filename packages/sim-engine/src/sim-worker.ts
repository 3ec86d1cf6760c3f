// The worker thread that simulates a job file.
import type { MessagePort } from 'node:worker_threads';
import { workerMain } from '@lisping/runtime';
import { evaluateSubject } from './prepare.ts';
import type { SimReply, SimRequest, WorkerProgress } from './messages.ts';
import { simulateEvaluated } from './simulate-evaluated.ts';

await workerMain<{ request: SimRequest; ports: MessagePort[] }, WorkerProgress, SimReply>(
  async ({ request, ports }, progress, thread) =>
    simulateEvaluated(request, await evaluateSubject(request), { ...thread, ports, progress }),
);
