// The worker thread that simulates a job file.
import type { MessagePort } from 'node:worker_threads';
import { testWorkerMain } from '@lisping/runtime/local';
import { evaluateSubject } from './prepare.ts';
import type { SimReply, SimRequest, WorkerProgress } from './messages.ts';
import { simulateEvaluated } from './simulate-evaluated.ts';

await testWorkerMain<{ request: SimRequest; ports: MessagePort[] }, WorkerProgress, SimReply>(
  async ({ request, ports }, progress, thread) => {
    const program = await evaluateSubject(request, thread.evaluateJobFile);
    return await simulateEvaluated(request, program, { ...thread, ports, progress });
  },
);
