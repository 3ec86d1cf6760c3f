// The exports of @lisping/driver, in the order in which a run uses them.
export {
  changedSettings,
  identifyingChanges,
  type IdentifyingSettings,
  environmentOf,
  identityOfSettings,
  ReevaluationRequest,
  resolveSettings,
  type RunSettings,
  type SettingFlag,
  type SettingOptions,
  settingsAsFlags,
  withSettings,
  type WithSettings,
} from './settings.ts';
export { CallerWatch } from './caller-watch.ts';
export {
  type CountRequest,
  type Header,
  type HeaderLengthRequest,
  type HeaderRequest,
  type PartitionRequest,
  type PartitionVerdicts,
  type Program,
  programOf,
  type SplitRequest,
} from './program.ts';
export { ReadCache } from './read-cache.ts';
export type { InputArgument, InputRequest } from './input-request.ts';
export { inputNamesOf, validateInputs } from './bind-inputs.ts';
export {
  allFilesOf,
  pathsOf,
  type ResolvedInputs,
  resolveInputs,
  withFiltersOfTasks,
} from './inputs.ts';
export { countPartitions, type InputPartitions } from './skipped-partitions.ts';
export { LocalCopies } from './local-copies.ts';
export type { JoinSummary } from './joins/chooser.ts';
export { type EndsLoop, stepsMax } from './pass-cursor.ts';
export { isSource, reducesOf } from './plan.ts';
export { bytesOf } from './splits.ts';
export { assertPartsApply, OutputSizer } from './sizes.ts';
export {
  type Engine,
  type OnProgress,
  type PassPlan,
  type PassResult,
  PROGRESS_INTERVAL_MS,
  TABLE_SHARE,
  type RunProgress,
  type TaskPart,
} from './engine.ts';
export { type PassOutput, runPasses, type RunRequest } from './run-passes.ts';
export type { PassSummary, RunSummary } from './summary.ts';
export { asOutputFile, emptyFileOf, type EmptyFile } from './empty-file.ts';
export { commitJob, commitOutputs, type CommitResult, commitPart } from './commit.ts';
export { outputLayouts } from './output-layouts.ts';
export {
  inputsOf,
  isFileList,
  isInMemoryFile,
  isInputStream,
  separateStreams,
  testInputsOf,
  type FileList,
  type InMemoryFile,
  type Input,
  type InputStream,
  type RunInput,
} from './memory-input.ts';
export { DISCARDED, isDiscardable, tentativeInputsOf } from './tentative.ts';
export type { InputProgram } from './inputs.ts';
export { hasSkipped } from './inputs.ts';
export { summarizeSkippedRun } from './summary.ts';
export {
  summarizeScan,
  versionsOf,
  type TableScan,
  type TableSummary,
  type TableVersions,
} from './table-inputs.ts';
export { openOutput, type OutputPlan, type OutputTarget } from './output-target.ts';
export type { PassOperator } from './pass-operators.ts';
export type { OperatorSummary } from './operator-rows.ts';
export type { Compaction } from '@lisping/tables';
