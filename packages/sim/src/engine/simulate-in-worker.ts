// Starts the threads of `lisping sim` and `lisping replay`: one worker, and helpers on its request.
import { Writable } from 'node:stream';
import { MessageChannel } from 'node:worker_threads';
import {
  supervise,
  superviseTest,
  type Supervised,
  type SupervisorOptions,
} from '@lisping/runtime/local';
import { SIMULATION_LIMITS } from '@lisping/sim';
import type { SimProgress, SimReply, SimRequest, WorkerProgress } from './messages.ts';
import { notMinimized } from './not-minimized.ts';
import { programOf } from './subject.ts';

/**
 * Simulates a job file in worker threads, so that the caller can stop even a job that loops
 * forever. After an error or `stop()`, the caller must discard the partial trace.
 */
export function simulateInWorker(
  request: SimRequest,
  options: SupervisorOptions<SimProgress>,
): Supervised<SimReply> {
  const threads = Math.min(request.workers, request.schedules);
  const channels = Array.from({ length: threads - 1 }, () => new MessageChannel());
  const helpers = new Map<number, Supervised<void>>();
  const startHelper = (index: number): void => {
    const port = channels[index]?.port2;
    if (port === undefined || helpers.has(index)) return;
    const helper = supervise<never, void>(
      new URL('pool/helper.ts', import.meta.url),
      { request, port },
      {
        onProgress: () => undefined,
        // A helper repeats tasks whose output the worker has already printed.
        jobOutput: new Writable({ write: (_chunk, _encoding, done) => done() }),
        resourceLimits: SIMULATION_LIMITS,
        transferred: [port],
      },
    );
    // The worker takes over a failed helper's schedules, and reports the error if it recurs.
    helper.result.catch(() => undefined);
    helpers.set(index, helper);
  };
  const stopHelpers = async (): Promise<void> => {
    await Promise.all([...helpers.values()].map((helper) => helper.stop()));
    // The worker may stay for another simulation, and would keep its ends of the channels.
    for (const { port2 } of channels) port2.close();
  };

  let verdict: SimReply | undefined;
  const ports = channels.map(({ port1 }) => port1);
  const program = programOf(request.subject);
  const worker = superviseTest<WorkerProgress, SimReply>(
    {
      entry: new URL('sim-worker.ts', import.meta.url),
      job: program.kind === 'job' ? program.path : null,
      running: request.running,
      timeZone: request.settings.env['TZ'],
      task: { request, ports },
    },
    {
      ...options,
      onProgress(event) {
        if (event.kind === 'start-helper') startHelper(event.helper);
        else if (event.kind === 'verdict') verdict = event.reply;
        else options.onProgress(event);
      },
      resourceLimits: SIMULATION_LIMITS,
      transferred: ports,
    },
  );
  const result = async (): Promise<SimReply> => {
    try {
      return await worker.result;
    } catch (error) {
      // The worker sends its verdict before it minimizes a failure. The job may then exit or run
      // out of memory on a smaller input, which must not lose that verdict.
      if (verdict === undefined) throw error;
      return notMinimized(verdict, error);
    } finally {
      await stopHelpers();
    }
  };
  return {
    result: result(),
    stop: () => worker.stop().then(stopHelpers),
  };
}
