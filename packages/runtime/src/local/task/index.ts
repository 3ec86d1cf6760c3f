// The exports of @lisping/runtime/local/task, which runs tasks in a process of the live cluster. It
// is a separate entry point because portable bundles include it, and they must not include esbuild.
export { listenForAsyncErrors } from './async-work.ts';
export { releaseBuffers } from './release-buffers.ts';
export { processExitError, unexpectedExitError } from './exit-errors.ts';
export type { OutputSink } from './attempts.ts';
export type { AttemptRequest, ReduceRequest, TaskSettings } from './messages.ts';
export { TaskHost } from './task-host.ts';
