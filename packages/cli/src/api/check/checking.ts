// Implements `check()`, and through it `lisping check`.
import { checkInWorker, checkJobs, type CheckProgress, type CheckResult } from '@lisping/check';
import { isPipeline, rejectWarnings, type Job, type Pipeline } from '@lisping/core';
import { processWarnings } from '@lisping/runtime';
import { RUNNING_COPY } from '../../running-copy.ts';
import { toJobPath } from '../job-path.ts';
import { validateCheck } from '../options/validate.ts';
import { inputsOf, randomSeed, untilStopped } from '../test-options.ts';
import type { TestOptions } from '../test-options.ts';

export async function checkJob(
  given: Job | Pipeline | string | URL,
  options: TestOptions<CheckProgress>,
): Promise<CheckResult> {
  const job = toJobPath(given);
  validateCheck(job, options);
  const { recursive, reduces, parameters, files, env, sample, seed = randomSeed() } = options;
  const settings = {
    inputs: inputsOf(options.input),
    recursive,
    reduces,
    parameters,
    files,
    env,
    sample,
    seed,
  };
  const ofProcess = processWarnings(job, { env });
  const isInThread = typeof job !== 'string';
  const result = await untilStopped<CheckProgress, CheckResult>(options, isInThread, (progress) =>
    isInThread
      ? checkJobs(isPipeline(job) ? job.jobs : [job], settings, { progress })
      : checkInWorker(
          { ...settings, job, running: RUNNING_COPY },
          { onProgress: progress, jobOutput: options.jobOutput ?? process.stdout },
        ),
  );
  const warnings = [...ofProcess, ...result.warnings];
  if (options.strict && result.verdict === 'passed') rejectWarnings(warnings);
  return { ...result, warnings };
}
