// Implements `check()` and `lisping check`.
import { basename } from 'node:path';
import { createWarning, rejectWarnings, type Warning } from '@lisping/core';
import { CALLER_LOCATOR } from '@lisping/runtime/bundle/evaluate';
import { compileInThread } from '@lisping/runtime/bundle/load-analyzer';
import {
  checkInWorker,
  checkProgram,
  DEFAULT_LIMIT,
  propertyError,
  type Caller,
  type CheckProgress,
  type CheckResult,
  type PropertyResult,
} from '@lisping/sim/check';
import { checkTypes } from '@lisping/sim/check/types';
import { testInputsOf, withSettings, type WithSettings } from '@lisping/runtime/driver';
import { findHook } from '@lisping/runtime/host';
import { processWarnings } from '@lisping/runtime/local';
import { RUNNING_COPY } from '../../running-copy.ts';
import { toJobPath, type Program } from '../job-path.ts';
import { validateCheck } from '../validate.ts';
import { defaultSeed, untilStopped, withFileSystems } from '../test-options.ts';
import type { CheckOptions } from './options.ts';

export async function checkJob(
  given: Program | string | URL,
  unresolved: CheckOptions,
  caller: Caller,
): Promise<CheckResult> {
  const job = toJobPath(given);
  validateCheck(job, unresolved);
  const options = withSettings(unresolved);
  const seed = String(options.seed ?? defaultSeed());
  const { timeLimit } = options;
  const types = await typesOf(job, options);
  if (types?.status === 'failed' && typeof job === 'string') return typesFailure(job, seed, types);
  const ofTypes = types === null ? [] : [types];
  const settings = {
    run: options.settings,
    sample: options.sample,
    seed,
    caller,
    startedAt: Date.now(), // after the compiler, which is outside the time limit
    inputs: testInputsOf(options.input),
    limit: timeLimit === undefined ? DEFAULT_LIMIT : { seconds: timeLimit },
    warnings: [...processWarnings(job, options.settings), ...guardWarnings(job)],
  };
  const isInThread = typeof job !== 'string';
  const result = await withFileSystems(options, (fileSystems) =>
    untilStopped<CheckProgress, CheckResult>(options, isInThread, (progress) =>
      isInThread
        ? compileInThread(job, options.settings).then((compiled) =>
            checkProgram(compiled, settings, {
              progress,
              fileSystems,
              locate: (error) => CALLER_LOCATOR.find(error),
            }),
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
  const properties = [...ofTypes, ...result.properties];
  if (types?.status === 'warning' && result.verdict === 'passed')
    return { ...result, properties, verdict: 'inconclusive', error: propertyError(types).toJSON() };
  if (options.settings.strict && result.verdict === 'passed')
    rejectWarnings(result.warnings, options.settings.allow);
  return { ...result, properties };
}

/** A job file gets its guards from the bundler, and an imported program from a plugin or a hook. */
function guardWarnings(job: Program | string): Warning[] {
  if (typeof job === 'string' || findHook().modules.length > 0) return [];
  return [createWarning('LISPING_W_NO_GUARDS', 'This program was imported without its guards')];
}

/** Returns null if there is no TypeScript file to check. */
async function typesOf(
  job: Program | string,
  options: WithSettings<CheckOptions>,
): Promise<PropertyResult | null> {
  const { types = true, signal } = options;
  if (!types || typeof job !== 'string') return null;
  return await untilStopped<CheckProgress, PropertyResult | null>(
    options,
    true,
    async (progress) => {
      progress({ kind: 'testing', pass: 0, name: 'types' });
      return await checkTypes(job, { running: RUNNING_COPY, signal });
    },
  );
}

/**
 * Returns the result for a job file with a type error. Such a job is not run, so nothing else is
 * reported.
 */
function typesFailure(job: string, seed: string, types: PropertyResult): CheckResult {
  return {
    job: basename(job),
    seed,
    verdict: 'failed',
    sample: { records: 0, bytes: 0, inputBytes: 0, share: 0, isWhole: false },
    passes: [],
    functions: [],
    properties: [types],
    skew: [],
    warnings: [],
    error: propertyError(types).toJSON(),
  };
}
