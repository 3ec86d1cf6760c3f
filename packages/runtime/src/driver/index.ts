// The exports of @lisping/runtime/driver, in the order in which a run uses them.
export {
  changedSettings,
  identifyingChanges,
  type IdentifyingSettings,
  environmentOf,
  identityOfSettings,
  listUserParameters,
  resolveSettings,
  restartWith,
  type RunSettings,
  type SettingOptions,
  withRestarts,
  withSettings,
  type WithSettings,
} from './settings.ts';
export { CallerWatch } from './running/caller-watch.ts';
export { type Program, programOf } from './program.ts';
export { ReadCache } from './read-cache.ts';
export type { InputArgument, OutputKind } from './inputs/input-request.ts';
export { validateInputs } from './inputs/bind-inputs.ts';
export {
  allFilesOf,
  pathsOf,
  type ResolvedInputs,
  resolveInputs,
  withFiltersOfTasks,
} from './inputs/inputs.ts';
export type { FileContent } from './output/append-digest.ts';
export { skippedInputWarnings } from './inputs/skipped-input.ts';
export { countPartitions, type InputPartitions } from './inputs/skipped-partitions.ts';
export { LocalCopies } from './inputs/local-copies.ts';
export type { JoinSummary } from './planning/joins/chooser.ts';
export type { EndsLoop } from './planning/loops.ts';
export { SPREAD_REDUCES_MIN } from './planning/joins/hot-keys.ts';
export { stepsMax } from './planning/pass-cursor.ts';
export { isSource, reducesOf } from './planning/plan.ts';
export { assertFewEnoughSegments, bytesOf } from './planning/splits.ts';
export { assertPartsApply, OutputSizer } from './planning/sizes.ts';
export {
  type Engine,
  type MayBlameCut,
  type OnProgress,
  type PassPlan,
  type PassResult,
  PROGRESS_INTERVAL_MS,
  TABLE_SHARE,
  type RunProgress,
  type TaskPart,
} from './engine.ts';
export type { PassOutput } from './output/pass-output.ts';
export { runPasses, type RunRequest } from './running/run-passes.ts';
export { type PassSummary, type RunSummary, summarizeSkippedRun } from './summary/summary.ts';
export { asOutputFile, listEmptyFiles, type EmptyFile } from './output/empty-file.ts';
export { commitJob, type CommitResult, commitPart, type TemporaryParts } from './output/commit.ts';
export { commitOutputs, PartStager } from './output/part-stager.ts';
export { loadLayouts } from './output-layouts.ts';
export type { InMemoryFile, Input, InputStream, RunInput } from './inputs/input-forms.ts';
export { inputsOf, separateStreams, testInputsOf } from './inputs/memory-input.ts';
export { DISCARDED, isDiscardable, tentativeInputsOf } from './planning/tentative.ts';
export type { InputProgram } from './inputs/inputs.ts';
export { hasSkipped } from './inputs/inputs.ts';
export {
  summarizeScan,
  versionsOf,
  type TableScan,
  type TableSummary,
  type TableVersions,
} from './inputs/table-inputs.ts';
export { type OutputPlan, prepareRun } from './output/output-target.ts';
export type { PassOperator } from './summary/pass-operators.ts';
export type { OperatorSummary } from './summary/operator-rows.ts';
export type { Compaction } from '@lisping/storage/tables';
export type { UpdateSummary } from './output/update.ts';

export { unlessGone } from './output/append-input.ts';
export { hintForMixedInput } from './inputs/mixed-input.ts';
