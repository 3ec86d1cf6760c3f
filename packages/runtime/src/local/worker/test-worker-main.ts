// The worker thread's side of `superviseTest`.
import { once } from 'node:events';
import type { MessagePort } from 'node:worker_threads';
import { createJobEvaluator, type EvaluatedJob, type JobModule } from '@lisping/runtime/bundle';
import type { PlanningOptions } from '@lisping/runtime/bundle/load-analyzer';
import { assert } from '@lisping/core';
import type { HostOptions } from '@lisping/runtime/host';
import { enterHost, resetVariables, watchThreadState } from './thread-state.ts';
import { workerMain, type WorkerContext } from './worker-main.ts';

/**
 * The most memory that an idle thread may hold. The simulator's code alone nearly fills the limit
 * of a task thread.
 */
const IDLE_BYTES_MAX = 192 * 2 ** 20;

/** What a thread must know of a test. All tests of one thread have the same code. */
export interface TestStart<Task> {
  readonly task: Task;
  /** Null for the built-in job. */
  readonly module: JobModule | null;
  /** The variables of the calling thread, which may have changed since this thread started. */
  readonly inherited: NodeJS.ProcessEnv;
  /**
   * Whether the thread waits for another test, provided that the job has left no state or work
   * behind.
   */
  readonly mayStay: boolean;
}

/** Only a thread that stays sends its result as an event. Any other thread ends with the result. */
export type TestEvent<Progress, Result> =
  | { readonly kind: 'progress'; readonly progress: Progress }
  | { readonly kind: 'result'; readonly result: Result };

/**
 * Makes this thread the host of the test's job file, and evaluates the file. A test calls it at
 * most once.
 */
export type EvaluateJobFile = (
  options: PlanningOptions & { readonly host: HostOptions },
) => Promise<EvaluatedJob>;

interface TestContext extends WorkerContext {
  readonly evaluateJobFile: EvaluateJobFile;
}

/**
 * Runs `work` for one test after another, until it throws or the job leaves something behind.
 * `work` must call `settled`.
 */
export function testWorkerMain<Task, Progress, Result>(
  work: (
    task: Task,
    progress: (progress: Progress) => void,
    context: TestContext,
  ) => Promise<Result>,
): Promise<void> {
  return workerMain<MessagePort, TestEvent<Progress, Result>, Result>(
    async (requests, send, context) => {
      const report = (progress: Progress): void => send({ kind: 'progress', progress });
      let evaluate: ReturnType<typeof createJobEvaluator> | undefined;
      for (;;) {
        // Only `superviseTest` writes to this port.
        const { task, module, inherited, mayStay } = (
          await once(requests, 'message')
        )[0] as TestStart<Task>;
        resetVariables(inherited);
        context.onExit(() => null);
        let isClean = mayStay && module === null ? watchThreadState(IDLE_BYTES_MAX) : null;
        const evaluateJobFile: EvaluateJobFile = async (options) => {
          assert(module !== null, 'the built-in job has no file');
          const watchers = enterHost(module.file, options.host);
          if (mayStay) isClean = watchThreadState(IDLE_BYTES_MAX);
          evaluate ??= createJobEvaluator(module);
          // Sources may differ and still compile to the same code.
          const { hash, warnings } = module;
          return { ...(await evaluate({ ...options, watchers })), hash, warnings };
        };
        const result = await work(task, report, { ...context, evaluateJobFile });
        if (isClean === null || !(await isClean())) return result;
        try {
          await context.settled();
        } catch {
          return result; // the next test would get this test's asynchronous error
        }
        send({ kind: 'result', result });
      }
    },
  );
}
