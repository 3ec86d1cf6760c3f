// Implements `check()`, and through it `lisping check`.
import { loadOptimizedPasses } from '@lisping/bundle/load-analyzer';
import { checkInWorker, checkJobs, type CheckProgress, type CheckResult } from '@lisping/check';
import { rejectWarnings } from '@lisping/core';
import { processWarnings } from '@lisping/runtime';
import { RUNNING_COPY } from '../../running-copy.ts';
import { toJobPath, type Program } from '../job-path.ts';
import { validateCheck } from '../options/validate.ts';
import {
  inputsOf,
  randomSeed,
  untilStopped,
  withFileSystems,
  type TestOptions,
} from '../test-options.ts';

export async function checkJob(
  given: Program | string | URL,
  options: TestOptions<CheckProgress>,
): Promise<CheckResult> {
  const job = toJobPath(given);
  validateCheck(job, options);
  const {
    recursive,
    reduces,
    parameters,
    optimize,
    files,
    env,
    sample,
    seed = randomSeed(),
  } = options;
  const settings = {
    inputs: inputsOf(options.input),
    recursive,
    reduces,
    parameters,
    optimize,
    files,
    env,
    sample,
    seed,
    warnings: processWarnings(job, { env }),
  };
  const isInThread = typeof job !== 'string';
  const result = await withFileSystems(options, (fileSystems) =>
    untilStopped<CheckProgress, CheckResult>(options, isInThread, (progress) =>
      isInThread
        ? loadOptimizedPasses(job, options).then((jobs) =>
            checkJobs(jobs, settings, { progress, fileSystems }),
          )
        : checkInWorker(
            { ...settings, job, running: RUNNING_COPY },
            {
              onProgress: progress,
              jobOutput: options.jobOutput ?? process.stdout,
              files: fileSystems,
            },
          ),
    ),
  );
  if (options.strict && result.verdict === 'passed') rejectWarnings(result.warnings);
  return result;
}
