// The exports of @lisping/runtime/bundle.
export { evict, nullOnError, privateDirectory, writeEntry } from './cache-directory.ts';
export { withClientFacts } from './client-facts.ts';
export { bundleJob, type RunningCopy } from './evaluate/bundle.ts';
export { findJobFile } from './evaluate/job-file.ts';
export { compileJobModule, type JobModule } from './evaluate/job-module.ts';
export { createJobEvaluator, evaluateJob, type EvaluatedJob } from './evaluate/evaluate-job.ts';
export { buildHostBundle, buildJobBundle } from './portable-bundle.ts';
export type { PortableBundle, PortableBundleOptions } from './portable-bundle.ts';
export { sha256Of } from './sha256.ts';
export { findProject, readReferences } from './tsconfig.ts';
