// The exports of @lisping/runtime/task, which runs tasks in a process of the live cluster. It is a
// separate entry point because portable bundles include it, and they must not include esbuild.
export type { OpenInput } from '../input/input-port.ts';
export { evaluateJobFile, jobsOf } from '../load/evaluate.ts';
export { listenForAsyncErrors } from '../run/async-work.ts';
export { processExitError, unexpectedExitError } from '../worker/supervise.ts';
export type { MapRequest, Pass, ReduceRequest } from './messages.ts';
export { decodeIndex, SegmentStore } from './segment-store.ts';
export { TaskHost } from './task-host.ts';
