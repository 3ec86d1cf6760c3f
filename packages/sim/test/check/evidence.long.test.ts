// A check passes only on enough rows, and a job's sample grows while time is left. The time of
// these tests passes only when the program says so.
import { DEFAULT_LIMIT, type CheckProgress, type CheckResult } from '@lisping/sim/check';
import { job } from '@lisping/core';
import { describe, expect, test } from 'vitest';
import type { Limit } from '../../src/check/budget.ts';
import { audit, table } from './support/audit.ts';
import { check, failureOf, idOf, RECORDS, stopClock } from './support/whole-runs-of-jobs.ts';

type SlowCheck = (spend: () => void, limit: Limit, progress: Progress) => Promise<CheckResult>;
type Progress = (event: CheckProgress) => void;

const checkDataset: SlowCheck = (spend, limit, progress) =>
  audit(() => table().map(({ id }) => (spend(), id)), { limit, host: { progress } });

const checkJob: SlowCheck = (spend, limit, progress) =>
  check(() => job({ map: (line: string, emit) => emit((spend(), line.trim())) }), {
    limit,
    progress,
    keepsFirstSample: false,
    only: ['splits'],
  });

describe.each([
  ['dataset', checkDataset],
  ['job', checkJob],
])('a slow %s', (_, checkProgram) => {
  async function checkSlowly(msPerRow: number, limit: Limit) {
    const clock = stopClock();
    const notices: string[] = [];
    const result = await checkProgram(
      () => void (clock.ms += msPerRow),
      limit,
      (event) => {
        if (event.kind === 'notice') notices.push(event.message);
      },
    );
    return { ...result, notices, seconds: clock.ms / 1000 };
  }

  test('is tested beyond the default limit, until there are enough rows', async () => {
    const { verdict, sample, notices, seconds } = await checkSlowly(10, DEFAULT_LIMIT);
    expect(verdict).toBe('passed');
    expect(sample.records).toBeGreaterThanOrEqual(1000);
    expect(sample.compared?.records).toBeGreaterThanOrEqual(1000);
    expect(notices).toEqual([expect.stringContaining('up to 5 minutes')]);
    expect(seconds).toBeLessThan(180);
  });

  test('is inconclusive if five minutes are too few', async () => {
    const { verdict, seconds } = await checkSlowly(200, DEFAULT_LIMIT);
    expect(verdict).toBe('inconclusive');
    expect(seconds).toBeLessThan(310);
  });

  test("is inconclusive within the user's limit, and passes with the limit in its hint", async () => {
    const { error, notices, seconds } = await checkSlowly(10, { seconds: 10 });
    expect(error?.message).toMatch(/only \d+ (rows|records)\. To pass, it needs 1,000/);
    expect(notices).toEqual([]);
    expect(seconds).toBeLessThan(13);
    const enough = Number(/`timeLimit: (\d+)`/.exec(error?.hint ?? '')?.[1]);
    expect((await checkSlowly(10, { seconds: enough })).verdict).toBe('passed');
  });
});

test('a slow function after a shuffle needs enough rows, although the input was read', async () => {
  const clock = stopClock();
  const program = () =>
    table()
      .sortBy('id')
      .map(({ id }) => ((clock.ms += 10), id));
  expect(await audit(program, { limit: { seconds: 10 } })).toMatchObject({
    verdict: 'inconclusive',
    sample: { inputs: { t: 1 } },
  });
});

describe("a job's sample grows", () => {
  /** Drops a record whose key is that of the record before it. Only `repeated` is one. */
  const droppingRepeats = (repeated: number) => () => {
    let previous = -1;
    return job({
      map(line: string, emit) {
        const id = idOf(line) === repeated ? repeated - 1 : idOf(line);
        if (id !== previous) emit(String(id));
        previous = id;
      },
    });
  };

  test('until it finds a bug that the whole runs miss', async () => {
    const program = droppingRepeats(1490);
    expect((await check(program, { only: ['splits'] })).verdict).toBe('passed');
    const result = await check(program, { only: ['splits'], keepsFirstSample: false });
    expect(failureOf(result).counterexample?.records).toHaveLength(2);
  });

  test('and does not fail for an order of values that matters only on a part of the input', async () => {
    // By the cost of the first two samples, there is time for a third, but not for all records.
    const clock = stopClock();
    let samples = 0;
    const program = () =>
      job({
        map(line: string, emit) {
          if (samples < 3) clock.ms++;
          emit('key', idOf(line));
        },
        reduce(key, values, emit) {
          const ids = [...values];
          emit(key, samples >= 3 && ids.length < RECORDS ? ids[0] : Math.min(...ids));
        },
      });
    const progress = (event: CheckProgress): void => {
      if (event.kind === 'sampling') samples++;
    };
    const options = { only: ['value-order'], keepsFirstSample: false, progress } as const;
    const { verdict } = await check(program, {
      ...options,
      limit: { cpuSeconds: 60, cpuSecondsMax: 300 },
    });
    expect({ verdict, samples }).toEqual({ verdict: 'passed', samples: 4 });
  });

  test('until it is the whole input', async () => {
    const result = await check(droppingRepeats(-5), { only: [], keepsFirstSample: false });
    expect(result).toMatchObject({
      verdict: 'passed',
      sample: { records: RECORDS, isWhole: true },
    });
  });
});
