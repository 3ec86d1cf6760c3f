// Lets `run()` and `submit()` take a job file as a URL, such as
// `new URL('job.ts', import.meta.url)`.
import { fileURLToPath } from 'node:url';
import { LispingError, type Job, type Pipeline } from '@lisping/core';
import type { Dataset, JobContext, Output } from '@lisping/core/dataset';

/** What a job file can export. */
export type Program =
  Job | Pipeline | Dataset<unknown> | Output | ((context: JobContext) => Dataset<unknown> | Output);

/** Converts a file URL to its path, and returns anything else unchanged. */
export function toJobPath<T>(job: T | URL): T | string {
  if (!(job instanceof URL)) return job;
  if (job.protocol === 'file:') return fileURLToPath(job);
  throw new LispingError('LISPING_E_JOB_SHAPE', `Cannot load a job from a ${job.protocol} URL`, {
    hint: 'Pass the path of a local job file, or its file: URL.',
  });
}
