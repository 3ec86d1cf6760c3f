// The public API of @lisping/sim/engine.
export { describeJobTime, type JobTime } from './job-time.ts';
export {
  type FiguresSoFar,
  type Recording,
  type ShrunkReply,
  type SimHeader,
  type SimProgress,
  type SimReply,
  type SimRequest,
  type CheckedInput,
  type FailedSchedules,
  type ShrunkInput,
} from './messages.ts';
export { readWhole } from './read-input.ts';
export { pathArgument, replayCommand } from './replay/command.ts';
export { decodeReplayId, encodeReplayId, printableReplayId } from './replay/id.ts';
export { type ReplayRecord } from './replay/record.ts';
export { assertTestFileIsNew, writeTest, type JobTest } from './replay/test-file.ts';
export { envArgument, replayVariables } from './replay/variables.ts';
export { simulateInThread } from './simulate-in-thread.ts';
export { simulateInWorker } from './simulate-in-worker.ts';
export { programOf, replayOf, type SimProgram, type SimSubject } from './subject.ts';
