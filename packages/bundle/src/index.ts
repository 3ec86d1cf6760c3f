// The exports of @lisping/bundle.
export type { ModuleOptions } from './build-module.ts';
export { evict, privateDirectory } from './cache-directory.ts';
export { bundleJob, type RunningCopy } from './load/bundle.ts';
export { findJobFile } from './load/job-file.ts';
export { compileJobModule, toAsyncFactory, type JobModule } from './load/job-module.ts';
export { loadJob, type LoadedJob } from './load/load-job.ts';
export { buildPortableBundle } from './portable-bundle.ts';
export type { PortableBundle, PortableBundleOptions } from './portable-bundle.ts';
export { sha256Of } from './sha256.ts';
