// The inputs and the helpers with which the two whole runs of jobs are tested.
import { checkProgram, type CheckProgress, type CheckResult } from '@lisping/sim/check';
import { job, max, sum, type CompiledProgram } from '@lisping/core';
import { resolveSettings, type SettingOptions } from '@lisping/runtime/driver';
import { compileExport } from '@lisping/runtime/host';
import { expect, onTestFinished, vi } from 'vitest';
import { Meter } from '../../../src/check/budget.ts';
import type { CheckSettings } from '../../../src/check/request.ts';

export const RECORDS = 3000;
export const LAST = RECORDS - 1;
export const PADDING = ' '.repeat(2000);
export const idOf = (line: string): number => Number.parseInt(line);
/** Only the last two records have the same key. */
export const keyOf = (line: string): string => `k${Math.min(idOf(line), LAST - 1)}`;
/** The properties that are not listed take most of the time, and do not depend on the two runs. */
export const TESTED = ['retry', 'state', 'splits', 'value-order', 'combiner', 'fold'] as const;

export interface Options extends Partial<CheckSettings>, Pick<SettingOptions, 'allow' | 'reduces'> {
  /** The first id of each file. [default: one file] */
  readonly starts?: readonly number[];
  /** Passes the job as an object, of which there is only one instance. */
  readonly isObject?: boolean;
  readonly progress?: (event: CheckProgress) => void;
}

/** `program` stands for a job file: each call has fresh variables. */
export function check(program: () => unknown, options: Options = {}): Promise<CheckResult> {
  const {
    starts = [0],
    isObject = false,
    allow,
    reduces,
    progress = () => {},
    ...settings
  } = options;
  const compile = (): CompiledProgram => compileExport(program(), {}, {}) ?? expect.unreachable();
  const first = compile();
  const passes = first.passes.map((pass, index) => ({
    ...pass,
    instantiate: () => compile().passes[index] ?? expect.unreachable(),
  }));
  const inputs = starts.map((start, at) => {
    const length = (starts[at + 1] ?? RECORDS) - start;
    const text = Array.from({ length }, (_, line) => `${start + line}${PADDING}\n`).join('');
    return { name: '', source: { path: `from-${start}-${at}`, bytes: Buffer.from(text) } };
  });
  return checkProgram(
    isObject ? first : { ...first, passes, instantiate: compile },
    {
      inputs,
      seed: 's',
      run: resolveSettings({ allow, reduces }),
      limit: { seconds: 3600 },
      only: TESTED,
      keepsFirstSample: true,
      taskTimeoutMs: 120_000,
      ...settings,
    },
    { progress },
  );
}

export function failureOf({ properties }: CheckResult) {
  return properties.find(({ status }) => status === 'failed') ?? expect.unreachable();
}

/** Stops the clock of the check, so that only the test decides how much time has passed. */
export function stopClock(): { ms: number } {
  const clock = { ms: 0 };
  const spy = vi.spyOn(Meter.prototype, 'spent', 'get').mockImplementation(() => clock.ms);
  onTestFinished(() => spy.mockRestore());
  return clock;
}

/** Lets the sampling seem to take ten minutes, so that a first comparison has only 100 records. */
export function withSlowSampling(): Options {
  const clock = stopClock();
  const progress = ({ kind }: CheckProgress): void => {
    if (kind === 'sampling') clock.ms = 600_000;
  };
  return { progress };
}

export const firstValue = () =>
  job({
    map: (line: string, emit) => emit(keyOf(line), idOf(line)),
    reduce: (key, [first], emit) => emit(key, first),
  });

/** Fills the one gap, in the last record, with the value before it. */
export function forwardFill(hooks: { mapSetup?: () => void } = {}) {
  let previous = -1;
  return job({
    ...hooks,
    map(line: string, emit) {
      previous = idOf(line) === LAST ? previous : idOf(line);
      emit(String(idOf(line)), previous);
    },
  });
}

/** Returns a map-only job that calls `rare` only for one record, which the sample lacks too. */
export const withRare = (rare: (context: { random: () => number }) => unknown) => () =>
  job({
    map: (line: string, emit, context) =>
      emit(keyOf(line), idOf(line) === 1490 ? rare(context) : 0),
  });

/** Emits the keys that occur twice, of which the sample has none. */
export const repeatedKeys = () =>
  job({
    map: (line: string, emit) => emit(keyOf(line), 1),
    reduce(key: string, ones: Iterable<number>, emit) {
      if (sum(ones) > 1) emit(key);
    },
  });

/** Returns a job whose combiner throws unless `accepts` the ids of a key. 1 and 2 share a key. */
export const withCombiner = (accepts: (ids: number[]) => boolean) => () =>
  job({
    map: (line: string, emit) =>
      emit([1, 2].includes(idOf(line)) ? 'pair' : keyOf(line), idOf(line)),
    combine(key: string, values: Iterable<number>, emit) {
      const ids = [...values];
      if (!accepts(ids)) throw new Error('Unexpected ids');
      emit(key, max(ids));
    },
    reduce: (key: string, ids: Iterable<number>, emit) => emit(key, max(ids)),
  });

/** Emits a sale in the first file, and its refund in the second. Other records have own keys. */
export function emitRefund(line: string, emit: (key: string, value: number) => void): void {
  const amount = { 1490: 5, [LAST]: -3 }[idOf(line)];
  emit(amount === undefined ? keyOf(line) : 'ann', amount ?? 0);
}
