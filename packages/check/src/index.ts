// The public API of @lisping/check.

// Testing every property, for `lisping check`.
export { checkInWorker } from './check-in-worker.ts';
export { checkJobs } from './check-jobs.ts';
export type {
  CheckProgress,
  CheckResult,
  Counterexample,
  PropertyName,
  PropertyResult,
} from './result.ts';

// Testing single properties, for `lisping sim`.
export type { Subject } from './harness.ts';
export { PROPERTIES } from './properties/index.ts';
export { retry } from './properties/retry.ts';
export { state } from './properties/state.ts';
export { samplePass, selectsAll, type Sample, type SampleOptions } from './sample/sample.ts';
export { sharedStateWarnings } from './shared-state.ts';
export { propertyError, propertyWarnings } from './verdict.ts';
