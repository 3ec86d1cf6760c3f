// The public API of @lisping/sim/check.
export { DEFAULT_LIMIT, SIM_ROW_LIMITS } from './budget.ts';
export { checkInWorker } from './check-in-worker.ts';
export { checkProgram } from './check-program.ts';
export { guardPartitionFilters } from './guard.ts';
export { locatePass } from './error-origin.ts';
export type { Caller } from './request.ts';
export type {
  CheckProgress,
  CheckResult,
  ComparedRows,
  Counterexample,
  PropertyName,
  PropertyResult,
  CheckedFunction,
  CheckedPass,
  Skew,
} from './result.ts';
export { sharedStateWarnings } from './shared-state.ts';
export { propertyError, propertyWarnings } from './verdict.ts';
