// Locates the copy of Lisping that is running, to which a job's imports of `lisping` resolve.
import type { RunningCopy } from '@lisping/runtime/bundle';

/** The directory of the package `lisping`, which has its `package.json`. */
export const PACKAGE_ROOT: URL = new URL('..', import.meta.url);

/** The entry points for a job that runs in this process. */
export const RUNNING_COPY: RunningCopy = {
  lisping: new URL('index.ts', import.meta.url).href,
  'lisping/job': new URL('job.ts', import.meta.url).href,
};

/**
 * The URL of `lisping/job` as separate modules, from which a job is bundled for another machine.
 * The entry point itself cannot be bundled again, because it loads its scripts at run time.
 */
export const UNBUNDLED_JOB_API: string = new URL('dist/job.js', PACKAGE_ROOT).href;
