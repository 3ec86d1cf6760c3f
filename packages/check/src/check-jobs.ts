// Checks a job or a pipeline on the calling thread. For each pass it samples the input, which is the
// output of the previous pass, and tests each property on the sample.
import { setImmediate } from 'node:timers/promises';
import {
  isLispingError,
  jobWarnings,
  LispingError,
  partName,
  passName,
  reducesOf,
  sumCounters,
  type AnyJob,
  type Counters,
  type Warning,
} from '@lisping/core';
import { localFiles, localSideFile, validateInputs } from '@lisping/runtime';
import type { InputBytes } from '@lisping/sim';
import type { Subject, SubjectOptions } from './harness.ts';
import { PROPERTIES, ROOT_CAUSES } from './properties/index.ts';
import { blockedBy } from './properties/invariance.ts';
import { runs } from './properties/runs.ts';
import { sideEffects } from './properties/side-effects.ts';
import type { CheckResult, PropertyName, PropertyResult, Skew } from './result.ts';
import { bytesOf, fileSize, type SampledFile } from './sample/read.ts';
import { samplePass, selectsAll, type Sample } from './sample/sample.ts';
import { measureSkew } from './skew.ts';
import { propertyError, propertyWarnings } from './verdict.ts';

/** What to check a job on. It is plain data. */
export interface CheckSettings {
  /** Paths and globs, as for `lisping run`, and files in memory. */
  readonly inputs: readonly (string | InputBytes)[];
  readonly recursive?: boolean | undefined;
  readonly seed: string;
  /** `all` tests the whole input. */
  readonly sample?: 'all' | undefined;
  readonly reduces?: number | null | undefined;
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** The variables of `--env`. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** The paths of the side files, by name. */
  readonly files?: Readonly<Record<string, string>> | undefined;
}

/** An exception from `progress` stops the check. */
interface CheckHost extends Partial<Pick<SubjectOptions, 'locate' | 'progress' | 'onLate'>> {
  /** The warnings from loading the job file. */
  readonly warnings?: readonly Warning[];
}

/**
 * Checks the passes of a pipeline, or a single job. It yields to the event loop between properties.
 *
 * @throws `LISPING_E_USAGE` if there is no input or it has no records, the errors of reading it,
 * and `LISPING_E_PARAMETER` or `LISPING_E_SIDE_FILE` if the job asks for one that was not passed.
 */
export async function checkJobs(
  jobs: readonly AnyJob[],
  settings: CheckSettings,
  { locate = () => undefined, progress = () => {}, onLate, warnings = [] }: CheckHost = {},
): Promise<CheckResult> {
  const { seed, inputs, recursive = false, env, parameters = {} } = settings;
  validateInputs(jobs[0], inputs, 'check');
  const files = Object.fromEntries(
    Object.entries(settings.files ?? {}).map(([name, at]) => [name, localSideFile(name, at).path]),
  );
  let input = inputs.flatMap<SampledFile>((file) =>
    typeof file === 'string' ? localFiles.resolve([file], { recursive }) : file,
  );
  const inputBytes = input.reduce((sum, file) => sum + fileSize(file), 0);
  const properties: PropertyResult[] = [];
  const skew: (Skew | null)[] = [];
  const counters: Counters[] = [];
  const passWarnings: Warning[] = [];
  let size: CheckResult['sample'] | undefined;
  let isWhole = true;
  let isComplete = true;
  for (const [pass, job] of jobs.entries()) {
    const reduces = reducesOf(job, settings.reduces ?? undefined, jobs.length > 1);
    const options = { pass, job, seed, reduces, parameters, files, locate, progress, onLate };
    const sample = located(locate, () =>
      samplePass({ ...options, env, sample: settings.sample }, input, isWhole),
    );
    const { records } = sample.selected;
    if (records.length === 0) throw noRecordsError(job);
    size ??= { records: records.length, bytes: bytesOf(records), inputBytes, isWhole: true };
    if (!selectsAll(sample)) size = { ...size, isWhole: false };
    isWhole = sample.isWhole;
    properties.push(...(await testPass(sample)));
    const { error, parts } = sample.outcome;
    // The selection favors some keys, so only the scanned records show how heavy each one is.
    if (error === null) skew.push(measureSkew(sample.scanned));
    counters.push(sample.outcome.counters);
    isComplete = error === null && parts.some(({ length }) => length > 0);
    if (error === null && !isComplete) passWarnings.push(noOutputWarning(sample, jobs));
    if (!isComplete) break;
    input = parts.map((bytes, task) => ({ path: `${passName(pass)}/${partName(task)}`, bytes }));
  }
  // Only a complete run shows that a parameter or side file is unused.
  const given = isComplete && isWhole ? { parameters, files } : { parameters: {} };
  const failed = properties.find(({ status }) => status === 'failed');
  return {
    job: jobs.map(({ name }) => name).join(' + '),
    seed,
    verdict: failed === undefined ? 'passed' : 'failed',
    sample: size!,
    properties,
    skew: skew.filter((each) => each !== null),
    warnings: [
      ...warnings,
      ...jobWarnings(sumCounters(counters), { ...given, isEmpty: false }).warnings,
      ...passWarnings,
      ...propertyWarnings(properties),
    ],
    ...(failed && { error: propertyError(failed).toJSON() }),
  };
}

async function testPass(sample: Sample): Promise<PropertyResult[]> {
  const { selected, outcome } = sample;
  const { pass, progress } = selected;
  const results: PropertyResult[] = [];
  const test = async (name: PropertyName, property: () => PropertyResult): Promise<void> => {
    progress({ kind: 'testing', pass, name });
    await setImmediate();
    const result = property();
    results.push(result);
    progress({ kind: 'tested', result });
  };
  if (outcome.error?.code === 'LISPING_E_SIDE_EFFECT')
    await test('side-effects', () => sideEffects(selected));
  else await test('runs', () => runs(sample));
  if (outcome.error !== null) return results;
  const untested = untestedOn(selected);
  for (const [name, property] of PROPERTIES) {
    await test(name, () => {
      const cause = results.find(
        (each) => each.status === 'failed' && ROOT_CAUSES[name]?.includes(each.name),
      );
      if (cause !== undefined) return { name, pass, ...blockedBy(cause) };
      const result = property(selected);
      const message = result.status === 'passed' ? untested[name] : undefined;
      return message === undefined ? result : { ...result, status: 'skipped', message };
    });
  }
  return results;
}

const NEED_PAIRS: readonly PropertyName[] = [
  'value-order',
  'splits',
  'combiner',
  'combiner-types',
  'fold',
  'partition',
  'key-equality',
  'string-order',
  'group-memory',
];

/** Returns the properties that any job would pass on these records, with the reason. */
function untestedOn({ job, records, run }: Subject): Partial<Record<PropertyName, string>> {
  const { counters } = run({ splits: [records] });
  const pairs = counters['lisping.map_output_records'];
  if (pairs === 0) {
    return Object.fromEntries(
      NEED_PAIRS.map((name) => [name, 'Not tested: map() emitted nothing']),
    );
  }
  // A cleanup function emits more values when there are more splits.
  if (pairs !== counters['lisping.reduce_input_groups'] || job.mapCleanup !== null) return {};
  const message = 'Not tested: no key in the sample has more than one value';
  return { 'value-order': message, combiner: message };
}

/** Adds the place in the job's source to an error from its `source` or input format. */
function located<T>(locate: SubjectOptions['locate'], action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw isLispingError(error) ? error.with({ where: locate(error) }) : error;
  }
}

function noRecordsError({ source, name }: AnyJob): LispingError {
  const what = source === null ? 'input' : 'source';
  return new LispingError(
    'LISPING_E_USAGE',
    `Nothing was tested: the ${what} of job "${name}" has no records`,
    { hint: source === null ? 'Check the --input paths.' : 'Return some records from `source`.' },
  );
}

function noOutputWarning({ outcome, scanned, isWhole }: Sample, jobs: readonly AnyJob[]): Warning {
  const { warnings } = jobWarnings(outcome.counters, { parameters: {}, isEmpty: true });
  const empty = warnings.at(-1)!;
  const where = jobs.length > 1 ? ` in job "${scanned.job.name}"` : '';
  const untested =
    scanned.pass < jobs.length - 1
      ? 'later jobs were not tested'
      : 'there was no output to compare';
  return {
    ...empty,
    message: `${empty.message}${where}${isWhole ? '' : ' on the sample'}, so ${untested}`,
  };
}
