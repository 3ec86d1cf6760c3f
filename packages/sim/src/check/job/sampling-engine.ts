// Checks a job or a pipeline. The driver plans each pass. In place of running it, this engine
// samples its input and tests each property on the sample.
import { setImmediate } from 'node:timers/promises';
import {
  createWarning,
  describePass,
  emptyOutputWarning,
  LispingError,
  passAt,
  statisticsOf,
  type AnyJob,
  type Warning,
} from '@lisping/core';
import {
  pathsOf,
  runPasses,
  type Engine,
  type PassPlan,
  type PassResult,
  type RunSummary,
} from '@lisping/runtime/driver';
import { isOutOfBudget, type Budget } from '../budget.ts';
import { withPlace } from '../error-origin.ts';
import type { Subject } from '../harness/harness.ts';
import { bytesOf } from '../harness/read.ts';
import { blockedBy, skipped } from '../properties/invariance.ts';
import type { InputRecord } from '../records.ts';
import { isWanted, totalBytes, type Check } from '../request.ts';
import type { CheckedPass, CheckResult, PropertyName, PropertyResult, Skew } from '../result.ts';
import { measureSkew } from '../skew.ts';
import {
  hasOnlyDataInMemory,
  inconclusiveError,
  noRecordsError,
  propertyError,
  propertyWarnings,
  verdictOf,
} from '../verdict.ts';
import { JOB_PROPERTIES, ROOT_CAUSES } from './properties/index.ts';
import { runs } from './properties/runs.ts';
import { sideEffects } from './properties/side-effects.ts';
import { withHintsForLines } from './hints.ts';
import { SetupTimer } from './setup-timer.ts';
import { samplePass, selectsAll, type Sample, type SampleSize } from './sample.ts';

/** The properties that take about as long on any sample, since they use only a few records. */
const FIXED_COST: readonly PropertyName[] = ['unusual-records', 'group-memory'];

/** The result of the tests on one sample, and what they have shown of the job's cost. */
export interface Sampled {
  readonly result: CheckResult;
  /** For each pass, its number of scanned and of selected records, and `Sample.chosen`. */
  readonly sizes: readonly { scanned: number; selected: number; chosen: number }[];
  /** What all passes have spent on their samples, before any property was tested. */
  readonly scanCost: number;
  /** What the properties have spent, without those of `FIXED_COST`. */
  readonly testCost: number;
  /** True if the budget has not sufficed for every property. */
  readonly isLate: boolean;
}

/**
 * Tests the properties within `check.budget`, on a sample of each pass.
 *
 * @throws An error that `isOutOfBudget`, if there is no time to take a sample of the kind `later`.
 */
export function checkSample(check: Check, sizeOf: (pass: number) => SampleSize): Promise<Sampled> {
  return new SamplingEngine(check, sizeOf).check();
}

class SamplingEngine implements Engine {
  readonly parallelism = 1;
  readonly #check: Check;
  readonly #sizeOf: (pass: number) => SampleSize;
  readonly #setups: SetupTimer;
  readonly #sizes: Sampled['sizes'][number][] = [];
  readonly #passes: CheckedPass[] = [];
  readonly #properties: PropertyResult[] = [];
  readonly #skew: Skew[] = [];
  /** The records on which the first pass was tested. */
  #selected: readonly InputRecord[] = [];
  /** The share of the input that those records are, or null if that is unknown. */
  #share: number | null = null;
  /** Whether every property has had every record so far. */
  #selectsAll = true;
  /** Whether the output of the latest pass is that of a real run. */
  #isOutputWhole = true;
  #hasEmptyPass = false;
  #scanCost = 0;
  #testCost = 0;
  #isLate = false;
  #failure: LispingError | undefined;
  /** Why the check has left something untested. */
  #stop: LispingError | undefined;

  constructor(check: Check, sizeOf: (pass: number) => SampleSize) {
    this.#check = check;
    this.#sizeOf = sizeOf;
    this.#setups = new SetupTimer(check.budget.meter);
  }

  async check(): Promise<Sampled> {
    const { program, request } = this.#check;
    const { summary } = await runPasses(program, request, this);
    return {
      result: this.#resultOf(summary),
      sizes: this.#sizes,
      scanCost: this.#scanCost,
      testCost: Math.max(1, this.#testCost),
      isLate: this.#isLate,
    };
  }

  async runPass(plan: PassPlan): Promise<PassResult> {
    const { compiled, copies, watchers, locate, fileSystems } = this.#check;
    const jobs = compiled.passes;
    const files = pathsOf(await copies.ofSideFiles(plan.sideFiles));
    const budget = this.#check.budget.part(1 / (jobs.length - plan.index));
    const sample = this.#sample(plan, files, budget);
    budget.meter.read();
    this.#scanCost += budget.spent;
    const { error, parts, counters } = sample.outcome;
    const hasRecords = sample.selected.records.length > 0;
    const hasSource = sample.scanned.job.source !== null;
    const mayBeEmpty =
      plan.index > 0 || (!hasSource && hasOnlyDataInMemory(this.#check.request.inputs));
    if (!hasRecords && !mayBeEmpty) throw noRecordsError(plan.name, { hasSource });
    this.#noteSample(plan, sample);

    const tested = hasRecords || error !== null ? await this.#test(plan, sample) : [];
    this.#properties.push(...tested);
    const failed = tested.find(({ status }) => status === 'failed');
    this.#failure ??= failed && propertyError(failed).with({ pass: plan.pass });
    if (error !== null && tested[0] !== undefined)
      this.#stop = inconclusiveError(tested[0]).with({ pass: plan.pass });

    const isEmpty = error === null && hasRecords && parts.every(({ length }) => length === 0);
    this.#hasEmptyPass ||= isEmpty;
    return {
      parts:
        error === null ? parts.map((bytes) => ({ file: fileSystems.memory.add('', bytes) })) : null,
      counters: watchers.reportUnbundled(counters, locate, files),
      isPartial: !this.#isOutputWhole || this.#hasEmptyPass,
      warnings: [
        ...(isEmpty ? [noOutputWarning(sample, plan, jobs)] : []),
        ...propertyWarnings(tested),
      ],
    };
  }

  #sample(plan: PassPlan, files: Readonly<Record<string, string>>, budget: Budget): Sample {
    const { compiled, settings, locate, progress, onLate, fileSystems } = this.#check;
    const { index: pass, reduces, parameters } = plan;
    const options = {
      seed: settings.seed,
      taskTimeoutMs: settings.taskTimeoutMs,
      env: settings.run.env,
      pass,
      job: this.#setups.observe(passAt(compiled, pass)),
      later: compiled.passes.slice(pass + 1).map((job) => this.#setups.observe(job)),
      reduces,
      parameters,
      files,
      locate,
      progress,
      onLate,
      size: this.#sizeOf(pass),
      open: fileSystems.open,
      // Only a time limit is passed on. A limit in rows is not needed, since a sample has a bounded
      // number of records.
      budget: budget.meter.countsRows ? undefined : budget,
    };
    return samplePass(options, plan.files, this.#isOutputWhole);
  }

  #noteSample({ index, name, reduces }: PassPlan, sample: Sample): void {
    const { scanned, selected, chosen, outcome } = sample;
    this.#sizes.push({
      scanned: scanned.records.length,
      selected: selected.records.length,
      chosen,
    });
    if (index === 0) {
      this.#selected = selected.records;
      this.#share = selectedShare(sample, totalBytes(this.#check.request.inputs));
    }
    this.#isOutputWhole = sample.isWhole;
    this.#selectsAll &&= selectsAll(sample);
    const recordsOut = statisticsOf(outcome.counters)[
      reduces === 0 ? 'mapOutputRecords' : 'reduceOutputRecords'
    ];
    this.#passes.push({
      index,
      name,
      recordsIn: scanned.records.length,
      recordsOut: recordsOut ?? 0,
    });
  }

  async #test(plan: PassPlan, sample: Sample): Promise<PropertyResult[]> {
    const { selected, outcome } = sample;
    const results: PropertyResult[] = [];
    const test = async (name: PropertyName, property: () => PropertyResult): Promise<void> => {
      const { progress } = this.#check;
      progress({ kind: 'testing', pass: plan.index, name });
      await setImmediate();
      const result = withPlace(this.#withinBudget(plan, name, selected, property), this.#check);
      results.push(result);
      progress({ kind: 'tested', result });
    };
    if (outcome.error?.code === 'LISPING_E_SIDE_EFFECT')
      await test('side-effects', () => sideEffects(selected));
    else await test('runs', () => runs(sample));
    if (outcome.error !== null) return results;
    const untested = untestedOn(selected);
    for (const [name, property] of JOB_PROPERTIES) {
      if (!isWanted(this.#check.settings, name)) continue;
      await test(name, () => {
        const cause = results.find(
          (each) => each.status === 'failed' && ROOT_CAUSES[name]?.includes(each.name),
        );
        if (cause !== undefined) return { name, pass: plan.index, ...blockedBy(cause) };
        const result = withHintsForLines(property(selected));
        const message = result.status === 'passed' ? untested[name] : undefined;
        return message === undefined ? result : { ...result, status: 'skipped', message };
      });
    }
    // The selection favors some keys, so only the scanned records show how heavy each one is.
    const skew = this.#check.settings.only === undefined ? measureSkew(sample.scanned) : null;
    if (skew !== null) this.#skew.push(skew);
    return results;
  }

  /**
   * Tests a property, or reports it as skipped if time runs out, although the sample was sized to
   * fit the limit.
   */
  #withinBudget(
    plan: PassPlan,
    name: PropertyName,
    subject: Subject,
    property: () => PropertyResult,
  ): PropertyResult {
    const { budget, settings } = this.#check;
    const began = budget.meter.read();
    subject.history.budget = name === 'runs' || budget.meter.countsRows ? undefined : budget;
    try {
      return property();
    } catch (error) {
      if (!isOutOfBudget(error)) throw error;
      const message = `The time limit was reached before the property ${name} was tested`;
      const late = new LispingError('LISPING_E_INCONCLUSIVE', message, { pass: plan.pass });
      this.#isLate = true;
      this.#stop ??= this.#setups.explain(late, settings.caller);
      return { name, pass: plan.index, ...skipped('Not tested within the time limit') };
    } finally {
      subject.history.budget = undefined;
      if (!FIXED_COST.includes(name)) this.#testCost += budget.meter.read() - began;
    }
  }

  #resultOf({ job, warnings }: RunSummary): CheckResult {
    const { settings, request } = this.#check;
    const isWhole = this.#selectsAll;
    const bytes = bytesOf(this.#selected);
    const inputBytes = totalBytes(request.inputs);
    const share = isWhole ? 1 : this.#share;
    const untested = this.#passes
      .filter(({ recordsIn }) => recordsIn === 0)
      .map((pass) => untestedWarning(pass, isWhole));
    const error = this.#failure ?? this.#stop;
    return {
      job,
      kind: 'job',
      seed: settings.seed,
      verdict: verdictOf(this.#properties, error),
      sample: { records: this.#selected.length, bytes, inputBytes, share, isWhole },
      passes: this.#passes,
      functions: [],
      properties: this.#properties,
      skew: this.#skew,
      warnings: [...warnings, ...untested],
      ...(error && { error: error.toJSON() }),
    };
  }
}

/**
 * Returns the share of the first pass's input that was selected: by records if all were read, or
 * else by bytes if the records' sizes in their files are known. Otherwise it returns null.
 */
function selectedShare({ scanned, selected, isWhole }: Sample, inputBytes: number): number | null {
  if (isWhole) return selected.records.length / Math.max(1, scanned.records.length);
  const sizes = selected.records.map(({ fileBytes }) => fileBytes);
  if (inputBytes === 0 || !sizes.every((size) => size !== undefined)) return null;
  return Math.min(1, sizes.reduce((sum, size) => sum + size, 0) / inputBytes);
}

/** The properties that test nothing unless `map` emits something. */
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
  const { mapOutputRecords: pairs, reduceInputGroups } = statisticsOf(counters);
  if (pairs === 0)
    return Object.fromEntries(
      NEED_PAIRS.map((name) => [name, 'Not tested: map() emitted nothing']),
    );
  // With as many pairs as groups, each key has one value, and there is nothing to reorder or
  // combine. A job with `mapCleanup` is an exception, since it emits more values when there are
  // more splits.
  if (pairs !== reduceInputGroups || job.mapCleanup !== null) return {};
  const message = 'Not tested: no key in the sample has more than one value';
  return { 'value-order': message, combiner: message };
}

function untestedWarning(pass: CheckedPass, isWhole: boolean): Warning {
  return createWarning(
    'LISPING_W_UNTESTED_PASS',
    `Pass ${describePass(pass)} received no records${isWhole ? '' : ' from the sample'}, so it was not tested`,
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
    index < jobs.length - 1 ? 'later jobs were not tested' : 'there was no output to compare';
  if (isWhole) return { ...empty, message: `${empty.message}, so ${untested}` };
  return {
    ...empty,
    message: `${empty.message} on the sample, so ${untested}`,
    hint: 'A threshold, a filter or a join may need more records than the sample has. To test them all, pass `--sample all`. If the function returns its result, call emit(key, value) instead.',
  };
}
