// The worker thread that simulates a job file.
import { workerMain } from '@lisping/runtime';
import { loadSubject } from './load.ts';
import type { SimReply, WorkerProgress } from './messages.ts';
import { simulateLoaded, type WorkerTask } from './simulate-loaded.ts';

await workerMain<WorkerTask, WorkerProgress, SimReply>(async (request, progress, thread) =>
  simulateLoaded(request, await loadSubject(request), progress, thread),
);
