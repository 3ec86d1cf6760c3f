// The public functions that run a job from a program, with their options, results and errors.
export { ERRORS, isLispingError, LispingError } from '@lisping/core';
export type { Counters, ErrorCode, ErrorReport, Warning } from '@lisping/core';
export type { SubmitResult, SubmittedPass } from '@lisping/hadoop-bridge';
export type {
  InMemoryFile,
  Input,
  OperatorSummary,
  RunInput,
  RunProgress,
} from '@lisping/runtime/driver';
export type { PassOperator, SettingOptions } from '@lisping/runtime/driver';
export type { RunOptions, RunOutputs, RunResult, RunResults } from '@lisping/runtime/local';
export type {
  CheckProgress,
  CheckResult,
  Counterexample,
  PropertyResult,
} from '@lisping/sim/check';
export { check, type CheckOptions } from './check/check.ts';
export { withHdfsCopy } from './hdfs-copy.ts';
export { run } from './run.ts';
export { submit } from './submit/submit.ts';
export type { SubmitOptions, SubmitProgress } from './submit/options.ts';
export { simulate } from './simulate/simulate.ts';
export type {
  SimulateOptions,
  SimulateProgress,
  SimulateResult,
  FailingSchedule,
} from './simulate/options.ts';
export { compactTable, restoreTable, tableHistory, vacuumTable } from './tables/tables.ts';
export type {
  CompactOptions,
  RestoreOptions,
  TableOptions,
  VacuumOptions,
} from './tables/options.ts';
export type {
  CompactResult,
  LeftFile,
  RestoreResult,
  TableVersion,
  VacuumResult,
} from '@lisping/storage/tables';

// The types of the members of results and errors.
export type {
  CheckedFunction,
  CheckedPass,
  ComparedRows,
  PropertyName,
  Skew,
} from '@lisping/sim/check';
export type {
  PassRef,
  PassRole,
  ProgramKind,
  RecordRef,
  Result,
  SourceRef,
  WarningCode,
  WarningSeverity,
} from '@lisping/core';
export type {
  JoinSummary,
  PassSummary,
  TableSummary,
  UpdateSummary,
} from '@lisping/runtime/driver';
export type { HdfsPart, Via } from '@lisping/hadoop-bridge';
export type {
  MetastoreChanges,
  Part,
  PartitionChanges,
  ReplacedDirectory,
  TableCommit,
} from '@lisping/storage/io';
export type { Check, Latency, TaskTotals, TimelineLine } from '@lisping/sim';
export type {
  CheckedInput,
  FailedSchedules,
  JobTime,
  ShrunkInput,
  ShrunkReply,
} from '@lisping/sim/engine';
export type { RetainedVersion, TableKind } from '@lisping/storage/tables';
