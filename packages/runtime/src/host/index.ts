// The exports of @lisping/runtime/host: what runs beside a user's code on every host. It ships with
// the job.
export {
  compileExport,
  compileExportedPass,
  dataBytesOf,
  type Optimizer,
  withOwnDeclarations,
} from './compile-export.ts';
export {
  createRecordWriter,
  createSharedRecord,
  type CurrentRecord,
  describeSharedRecord,
  type SharedRecord,
} from './current-record.ts';
export { digestOfPath } from './client-files.ts';
export { DECORATE_HOOK } from './decorator-metadata.ts';
export { defaultOf, unwrapTranspiled } from './default-export.ts';
export {
  findZoneMismatch,
  hasStandardLocale,
  type JobEnvironment,
  jobEnvironment,
  mayBeSecret,
  NODE_BUILD,
  NODE_MAJOR,
  otherTimeZone,
  readerOf,
  watchReads,
} from './environment.ts';
export { collectGarbage, THREAD_HEAP, usedBytes } from './heap.ts';
export {
  type HostOptions,
  NO_WATCHERS,
  changeEnvironment,
  prepareHost,
  type Watchers,
} from './host.ts';
export {
  findCaptured,
  inspectFunction,
  inspectScript,
  type InspectedFunction,
  type InspectedScript,
} from './inspector.ts';
export { digestCaptured, readClosure } from './guards/closures.ts';
export { isClockReplaced } from './clock.ts';
export { shareDebuggingState } from './debugger.ts';
export { intercept, replaceCalls, sharePatch } from './intercept.ts';
export { allowSideEffects, interceptSideEffects } from './side-effects.ts';
export {
  Evaluation,
  type EvaluationConditions,
  newEvaluationConditions,
  withoutEvaluationConditions,
} from './evaluation-conditions.ts';
export { hasOwnRandom, observingImpureSources } from './impure-sources.ts';
export {
  type LocalTimeWatcher,
  watchLocalTimeOfTasks,
  watchLocalTimeOfThread,
  type ZoneMismatch,
} from './local-time.ts';
export {
  bufferBytesThatFit,
  chooseRunSize,
  limitWorkers,
  memoryLimit,
  workersThatFit,
} from './memory-limit.ts';
export { waitUntilIdle, watchCallbacks, watchPendingWork, watchTask } from './pending-work.ts';
export { printSynchronously } from './printing.ts';
export {
  callFinal,
  captureResults,
  readResults,
  resultsPath,
  withEncodedOutput,
} from './result-capture.ts';
export {
  decodeSourceName,
  findPortableSourceLocation,
  findSourceLocation,
  INLINE_MAP_PREFIX,
  isLibraryFile,
  LIBRARY_PREFIX,
  LISPING_PREFIX,
  locateFrames,
  stacksToLocate,
  type Frame,
} from './source-map.ts';
export { captureStack } from './stack.ts';
export { enforceTaskStops } from './stops.ts';
export { ZONE_DATA, zoneRulesWarnings } from './zone-rules.ts';
export { LEFT_BEHIND_HOOK, PLACEHOLDER_DIRECTORY, REQUIRE_HOOK } from './unbundled.ts';
export { watchLeftovers } from './leftovers.ts';
export { isSyncingImports, syncImports } from './sync-imports.ts';
export { installGuards } from './guards/hook.ts';
export { findTypo, WATCHED_NAME } from './guards/properties.ts';
export {
  type DefinedNames,
  findHook,
  GUARD_HOOK,
  GUARD_PREFIX,
  type OperatorSite,
  type ReadSite,
} from './guards/site.ts';
