// The exports of @lisping/runtime/local: the local engine and worker threads.
export {
  preview,
  run,
  type PreviewRequest,
  type RunOutputs,
  type RunResult,
  type RunResults,
} from './run/run.ts';
export type { ResolvedRunOptions, RunOptions } from './run/run-options.ts';
export {
  capturesResults,
  type ClusterRun,
  type ClusterSession,
  type ClusterSummary,
  type EngineContext,
  passDirectory,
} from './run/context.ts';
export type { AttemptEnded, AttemptEvent, AttemptStarted, RunObserver } from './run/observer.ts';
export { processWarnings, timeZoneWarning } from './run/process-warnings.ts';
export { watchForAsyncWork } from './task/async-work.ts';
export { runMapAttempt, runReduceAttempt, type Attempt } from './task/attempts.ts';
export type { TaskResult, TaskSettings } from './task/messages.ts';

export { JobEvaluator, type EvaluatedJob, type JobEvaluatorOptions } from './run/job-evaluator.ts';
export { processExitError } from './task/exit-errors.ts';
export { createGarbageLimiter } from './task/release-buffers.ts';
export { workerMain } from './worker/worker-main.ts';
export { supervise, type Supervised, type SupervisorOptions } from './worker/supervise.ts';
export { superviseTest } from './worker/test-thread.ts';
export { testWorkerMain, type EvaluateJobFile } from './worker/test-worker-main.ts';
export { keepNoThreads } from './worker/warm-threads.ts';
