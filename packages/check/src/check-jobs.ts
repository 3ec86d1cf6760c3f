// Checks a job, a pipeline or a dataset on the calling thread. The driver plans each pass. In place of running it,
// this samples its input and tests each property on the sample.
import { setImmediate } from 'node:timers/promises';
import { jobEnvironment } from '@lisping/bundle/environment';
import { NO_WATCHERS, type Watchers } from '@lisping/bundle/host';
import { withJobDirectory } from '@lisping/bundle/load';
import {
  mainPassesOf,
  createWarning,
  describePass,
  emptyOutputWarning,
  errorAt,
  isLispingError,
  LispingError,
  type AnyJob,
  type Warning,
} from '@lisping/core';
import {
  LocalCopies,
  pathsOf,
  programOf,
  resolveInputs,
  runPasses,
  type Engine,
  type InputArgument,
  type PassPlan,
  type RunRequest,
} from '@lisping/driver';
import { FileSystems, localFileSystem } from '@lisping/io';
import type { Subject, SubjectOptions } from './harness.ts';
import { propertiesOf, ROOT_CAUSES } from './properties/index.ts';
import { blockedBy } from './properties/invariance.ts';
import { runs } from './properties/runs.ts';
import { sideEffects } from './properties/side-effects.ts';
import type { InputRecord } from './records.ts';
import type { CheckedPass, CheckResult, PropertyName, PropertyResult, Skew } from './result.ts';
import { bytesOf } from './sample/read.ts';
import { samplePass, selectsAll, type Sample } from './sample/sample.ts';
import { measureSkew } from './skew.ts';
import { inconclusiveError, propertyError, propertyWarnings } from './verdict.ts';

/** What to check a job on. It is plain data. */
export interface CheckSettings {
  /** Paths and globs, as for `lisping run`, and files in memory. */
  readonly inputs: readonly InputArgument[];
  readonly recursive?: boolean | undefined;
  readonly seed: string;
  /** `all` tests the whole input. */
  readonly sample?: 'all' | undefined;
  readonly reduces?: number | null | undefined;
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  /** [default: true] */
  readonly optimize?: boolean | undefined;
  /** The variables of `--env`. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** The warnings from before the check, such as those about the job file. */
  readonly warnings?: readonly Warning[] | undefined;
  /** The paths of the side files, by name. */
  readonly files?: Readonly<Record<string, string>> | undefined;
}

/** An exception from `progress` stops the check. */
interface CheckHost extends Partial<Pick<SubjectOptions, 'locate' | 'progress' | 'onLate'>> {
  /** [default: local files only] */
  readonly fileSystems?: FileSystems;
  /** Those of the thread that has loaded the job file. */
  readonly watchers?: Watchers;
}

/** Unless the whole input is tested, a loop ends after this many rounds. */
const ROUNDS_MAX = 3;
/** An inconclusive check is repeated once, on a sample this many times as large. */
const RETRY_SCALE = 10;

/**
 * Checks the passes of a program. It yields to the event loop between properties.
 *
 * @throws `LISPING_E_USAGE` if there is no input or it has no records, the errors of reading it,
 * and `LISPING_E_PARAMETER` or `LISPING_E_SIDE_FILE` if the job asks for one that was not passed.
 */
export function checkJobs(
  jobs: readonly AnyJob[],
  settings: CheckSettings,
  host: CheckHost = {},
): Promise<CheckResult> {
  const { fileSystems = new FileSystems(localFileSystem) } = host;
  return withJobDirectory(async (directory) => {
    const program = programOf(jobs, fileSystems);
    const copies = new LocalCopies(fileSystems, directory);
    const onNotice = (message: string): void => host.progress?.({ kind: 'notice', message });
    const request = { ...settings, command: 'check', onNotice };
    let resolved = await resolveInputs(program, request, fileSystems);
    // If every partition is skipped, their rows can still test the filters.
    if (resolved.skipped?.length && [...resolved.files.values()].flat().length === 0)
      resolved = await resolveInputs({ passes: program.passes }, request, fileSystems);
    const inputs = await copies.ofInputs(resolved);
    const check = (scale: number): Promise<CheckResult> =>
      checkSample({ jobs, program, copies, inputs, fileSystems, scale }, settings, host);
    const result = await check(1);
    return result.verdict === 'inconclusive' ? check(RETRY_SCALE) : result;
  }).catch((error: unknown) => {
    throw isLispingError(error) ? error.with({ where: host.locate?.(error) }) : error;
  });
}

/** A program with its resolved inputs, and the size of its sample. */
interface Attempt extends Pick<RunRequest, 'inputs'> {
  readonly jobs: readonly AnyJob[];
  readonly program: ReturnType<typeof programOf>;
  readonly copies: LocalCopies;
  readonly fileSystems: FileSystems;
  readonly scale: number;
}

async function checkSample(
  { jobs, program, copies, inputs, fileSystems, scale }: Attempt,
  settings: CheckSettings,
  { locate = () => undefined, progress = () => {}, onLate, watchers = NO_WATCHERS }: CheckHost,
): Promise<CheckResult> {
  const { seed, env, parameters = {}, warnings = [] } = settings;
  const inputBytes = [...inputs.files.values()].flat().reduce((sum, { size }) => sum + size, 0);
  const properties: PropertyResult[] = [];
  const skew: (Skew | null)[] = [];
  const passes = new Map<number, CheckedPass>();
  /** The largest selection from each input of the program. */
  const selections = new Map<string | undefined, readonly InputRecord[]>();
  /** The passes whose output is not that of a real run. */
  const partial = new Set<number | undefined>();
  const roundsMax = settings.sample === 'all' ? Infinity : ROUNDS_MAX;
  let size: Pick<CheckResult['sample'], 'isWhole' | 'rounds'> = { isWhole: true };
  let hasEmptyPass = false;
  let failure: LispingError | undefined;
  /** The error that has ended the check before its last pass was tested. */
  let stop: LispingError | undefined;

  const runPass: Engine['runPass'] = async (plan) => {
    const { index: pass, reduces, facts, loops = [] } = plan;
    const job = jobs[pass]!;
    const files = pathsOf(await copies.ofSideFiles(plan.sideFiles));
    const options = { pass, job, seed, reduces, parameters, files, locate, progress, onLate, env };
    const upstream = (job.links?.origins ?? [])
      .flatMap((origin) => (origin.input === undefined ? [origin.pass, origin.carried] : []))
      .concat(Object.values(job.links?.sideFiles ?? {}));
    const sample = samplePass(
      {
        ...options,
        later: mainPassesOf(jobs).slice(pass + 1),
        sample: settings.sample,
        scale,
        open: fileSystems.open,
      },
      plan.files,
      !upstream.some((each) => partial.has(each)),
    );
    const { records } = sample.selected;
    if (records.length === 0 && !facts.hasRows && pass === 0) throw noRecordsError(job);
    for (const [at, { origin }] of plan.inputs.entries()) {
      const own = records.filter(({ input = 0 }) => input === at);
      const largest = selections.get(origin?.input) ?? [];
      if (origin?.pass === undefined && own.length > largest.length)
        selections.set(origin?.input, own);
    }
    if (!sample.isWhole) partial.add(pass);
    const cutShort = loops.filter(
      ({ rounds }) => Math.min(rounds - 1, plan.pass!.round!) >= roundsMax,
    );
    for (const { next } of cutShort) partial.add(next);
    if (cutShort.length > 0) size = { isWhole: false, rounds: roundsMax };
    if (!selectsAll(sample)) size = { ...size, isWhole: false };

    const { error, parts, counters } = sample.outcome;
    const isFirst = !passes.get(pass)?.recordsIn;
    if (isFirst) passes.set(pass, checkedPass(plan, sample));
    // The sample of a total sort has the same functions and rows as the sort.
    const isDue = records.length > 0 && !facts.isSample && (isFirst || settings.sample === 'all');
    const tested = isDue || error !== null ? await testPass(sample) : [];
    const failed = tested.find(({ status }) => status === 'failed');
    failure ??= failed && propertyError(failed).with({ pass: plan.pass });
    properties.push(...tested);
    // The selection favors some keys, so only the scanned records show how heavy each one is.
    if (error === null && isFirst) skew.push(measureSkew(sample.scanned));
    if (error !== null) stop = inconclusiveError(tested[0]!).with({ pass: plan.pass });
    const isEmpty =
      error === null &&
      !facts.hasRows &&
      records.length > 0 &&
      parts.every(({ length }) => length === 0);
    hasEmptyPass ||= isEmpty;
    return {
      parts:
        error === null ? parts.map((bytes) => ({ file: fileSystems.memory.add('', bytes) })) : null,
      counters: watchers.reportUnbundled(counters, locate, files),
      isPartial: partial.size > 0 || hasEmptyPass,
      warnings: [
        ...(isEmpty ? [noOutputWarning(sample, plan, jobs)] : []),
        ...propertyWarnings(tested),
      ],
    };
  };

  const request = {
    inputs,
    reduces: settings.reduces ?? undefined,
    splitBytes: null,
    parameters,
    strict: false,
    roundsMax,
    warnings,
  };
  const { summary } = await runPasses(
    program,
    { ...request, environment: jobEnvironment(env, {}) },
    { runPass, parallelism: 1 },
  );
  const selected = [...selections.values()].flat();
  if (selected.length === 0) throw noRecordsError({ ...jobs[0]!, name: summary.job });
  const error = failure ?? stop;
  const untested = [...passes.values()]
    .filter(({ index, recordsIn }) => recordsIn === 0 && !program.passes[index]!.facts.isSample)
    .map((pass) => untestedWarning(pass, size.isWhole));
  return {
    job: summary.job,
    ...(jobs.some(({ facts }) => facts.hasRows) && { hasRows: true }),
    seed,
    verdict: failure ? 'failed' : stop ? 'inconclusive' : 'passed',
    sample: { records: selected.length, bytes: bytesOf(selected), inputBytes, ...size },
    passes: [...passes.values()],
    properties,
    skew: skew.filter((each) => each !== null),
    warnings: [...summary.warnings, ...untested],
    ...(error && { error: error.toJSON() }),
  };
}

function checkedPass(
  { index, name, reduces, operators }: PassPlan,
  { scanned, outcome }: Sample,
): CheckedPass {
  const operator = operators?.reduce[0] ?? operators?.inputs[0]?.at(-1);
  const where = operator && scanned.locate(errorAt(operator.site));
  const recordsOut = outcome.counters[`lisping.${reduces === 0 ? 'map' : 'reduce'}_output_records`];
  const counts = { recordsIn: scanned.records.length, recordsOut: recordsOut ?? 0 };
  return { index, name, ...(where && { where }), ...counts };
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
  for (const [name, property] of propertiesOf(selected.job)) {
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
      NEED_PAIRS.map((name) => [
        name,
        `Not tested: ${job.facts.hasRows ? 'no row reached it' : 'map() emitted nothing'}`,
      ]),
    );
  }
  // A cleanup function emits more values when there are more splits.
  if (pairs !== counters['lisping.reduce_input_groups'] || job.mapCleanup !== null) return {};
  const message = 'Not tested: no key in the sample has more than one value';
  return { 'value-order': message, combiner: message };
}

function noRecordsError({ source, name }: AnyJob): LispingError {
  const what = source === null ? 'input' : 'source';
  return new LispingError(
    'LISPING_E_USAGE',
    `Nothing was tested: the ${what} of job "${name}" has no records`,
    { hint: source === null ? 'Check the --input paths.' : 'Return some records from `source`.' },
  );
}

function untestedWarning(pass: CheckedPass, isWhole: boolean): Warning {
  return createWarning(
    'LISPING_W_UNTESTED_PASS',
    `Pass ${describePass(pass)} received no rows${isWhole ? '' : ' from the sample'}, so it was not tested`,
    isWhole ? undefined : 'Pass `--sample all` to test the whole input.',
  );
}

function noOutputWarning(
  { outcome, isWhole }: Sample,
  { index }: PassPlan,
  jobs: readonly AnyJob[],
): Warning {
  const empty = emptyOutputWarning(outcome.counters);
  const untested =
    index < mainPassesOf(jobs).length - 1
      ? 'later jobs were not tested'
      : 'there was no output to compare';
  return {
    ...empty,
    message: `${empty.message}${isWhole ? '' : ' on the sample'}, so ${untested}`,
  };
}
