// Checks a job or a pipeline on the calling thread: samples its input and tests each property.
import { resolve } from 'node:path';
import { LispingError, reducesOf, type AnyJob } from '@lisping/core';
import { localFiles } from '@lisping/runtime';
import { createSubject, type SubjectOptions } from './harness.ts';
import { PROPERTIES } from './properties/index.ts';
import type { CheckResult } from './result.ts';
import { sampleFiles } from './sample.ts';
import { measureSkew } from './skew.ts';

/** What to check a job on. It is plain data. */
export interface CheckSettings {
  /** Paths and globs, as for `lisping run`. */
  readonly inputs: readonly string[];
  readonly recursive?: boolean | undefined;
  /** Records as `map` receives them, instead of `inputs`. */
  readonly records?: readonly unknown[] | undefined;
  readonly seed: string;
  readonly reduces?: number | null | undefined;
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** The paths of the side files, by name. */
  readonly files?: Readonly<Record<string, string>> | undefined;
}

type CheckHost = Partial<Pick<SubjectOptions, 'locate' | 'progress'>>;

/** Checks the passes of a pipeline, or a single job. */
export async function checkJobs(
  jobs: readonly AnyJob[],
  settings: CheckSettings,
  { locate = () => undefined, progress = () => {} }: CheckHost = {},
): Promise<CheckResult> {
  const { seed, inputs, recursive = false, parameters = {}, files = {} } = settings;
  const job = jobs[0]!;
  const records =
    settings.records?.map((value, offset) => ({ file: 'input', offset, value })) ??
    sampleFiles(job, localFiles.resolve(inputs, { recursive }));
  const subject = createSubject({
    pass: 0,
    job,
    records,
    seed,
    reduces: reducesOf(job, settings.reduces ?? undefined, jobs.length > 1),
    parameters,
    files: Object.fromEntries(Object.entries(files).map(([name, path]) => [name, resolve(path)])),
    locate,
    progress,
  });
  await Promise.resolve();
  const properties = PROPERTIES.map(([, property]) => property(subject));
  const failed = properties.find(({ status }) => status === 'failed');
  return {
    job: jobs.map(({ name }) => name).join(' + '),
    seed,
    verdict: failed === undefined ? 'passed' : 'failed',
    sample: { records: records.length, bytes: 0, inputBytes: 0, isWhole: true },
    properties,
    skew: [measureSkew(subject) ?? []].flat(),
    warnings: [],
    ...(failed && {
      error: new LispingError(
        failed.code ?? 'LISPING_E_NONDETERMINISTIC',
        failed.message,
        failed,
      ).toJSON(),
    }),
  };
}
