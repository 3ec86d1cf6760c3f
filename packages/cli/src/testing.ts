/**
 * Everything that a job's own tests need, with any test runner. It does not load vitest.
 *
 * @module lisping/testing
 */
/// <reference types="node" preserve="true" />
export type { Fault, Knobs } from '@lisping/sim';
export { faultsArbitrary } from '@lisping/sim/arbitraries';
export type {
  CheckProgress,
  CheckResult,
  Counterexample,
  PropertyResult,
} from '@lisping/sim/check';
export { check, type CheckOptions } from './api/check/check.ts';
export { matchers } from './api/matchers.ts';
export { simulate } from './api/simulate/simulate.ts';
export type {
  BuiltInJob,
  FailingSchedule,
  SimulateOptions,
  SimulateProgress,
  SimulateResult,
} from './api/simulate/options.ts';
export type { InMemoryFile, Input } from '@lisping/runtime/driver';

// The types of the members of results. With `declaration: true`, tsc finds them only in an entry
// point that is imported.
export type {
  CheckedFunction,
  CheckedPass,
  ComparedRows,
  PropertyName,
  Skew,
} from '@lisping/sim/check';
export type {
  Counters,
  ErrorCode,
  ErrorReport,
  PassRef,
  PassRole,
  ProgramKind,
  RecordRef,
  SourceRef,
  Warning,
  WarningCode,
  WarningSeverity,
} from '@lisping/core';
export type { OperatorSummary, PassSummary } from '@lisping/runtime/driver';
export type { Check, Latency, TaskTotals, TimelineLine } from '@lisping/sim';
export type {
  CheckedInput,
  FailedSchedules,
  JobTime,
  ShrunkInput,
  ShrunkReply,
} from '@lisping/sim/engine';
