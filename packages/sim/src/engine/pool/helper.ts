// A helper thread of `lisping sim --workers`. It claims schedules and replies with their summaries.
import { on } from 'node:events';
import type { MessagePort } from 'node:worker_threads';
import { workerMain } from '@lisping/runtime/local';
import { createSwarm, runAhead, type RunAhead } from '@lisping/sim';
import { evaluateSubject, type EvaluatedProgram } from '../prepare.ts';
import type { SimRequest } from '../messages.ts';
import { Claims } from './claims.ts';
import type { HelperReply, HelperTask } from './pool.ts';

function runnerFor(task: HelperTask, evaluated: EvaluatedProgram): RunAhead {
  const { options, pass, isSwarm, jobHash } = task;
  const swarm = isSwarm ? createSwarm(options.seed) : {};
  const job = evaluated.compiled.passes[pass];
  if (job === undefined || evaluated.jobHash !== jobHash)
    throw new Error('The job file has changed');
  return runAhead({ ...options, ...swarm, job });
}

await workerMain<{ request: SimRequest; port: MessagePort }, never, void>(
  async ({ request, port }) => {
    // Only the job is evaluated. Input comes with each task, since a pipe cannot be read twice.
    const evaluated = await evaluateSubject(request);
    // The port closes when the worker ends. A loop that kept waiting would be an unsettled await.
    for await (const [message] of on(port, 'message', { close: ['close'] })) {
      const task = message as HelperTask; // only pool.ts writes to this port
      const claims = new Claims(task.claims);
      const run = runnerFor(task, evaluated);
      for (let schedule = claims.claim(); schedule !== null; schedule = claims.claim()) {
        const reply: HelperReply = { id: task.id, schedule, summary: run(schedule) };
        port.postMessage(reply);
      }
    }
  },
);
