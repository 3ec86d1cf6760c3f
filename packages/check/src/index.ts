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
export { hasCustomFold } from './properties/dataset.ts';
export { propertiesOf } from './properties/index.ts';
export { samplePass, selectsAll, type Sample, type SampleOptions } from './sample/sample.ts';
export { sharedStateWarnings } from './shared-state.ts';
export { propertyError, propertyWarnings } from './verdict.ts';
