// An audit that has skipped rows which the verdict needs is repeated with the time that remains.
// The time of these tests passes only when the program says so.
import type { CheckProgress } from '@lisping/sim/check';
import { CounterSet, type Counters } from '@lisping/core';
import { NO_WATCHERS } from '@lisping/runtime/host';
import { expect, test } from 'vitest';
import { audit, ROWS, table } from './support/audit.ts';
import { stopClock } from './support/whole-runs-of-jobs.ts';

const SECONDS = 30;

/** Spends `msPerRow` on each row, counts the rows with a fold, and passes the count to `then`. */
function slowCount(clock: { ms: number }, msPerRow: number, then: (n: number) => number[]) {
  const slowly = (): boolean => {
    clock.ms += msPerRow;
    return true;
  };
  const count = {
    start: () => 0,
    add: (n: number) => n + 1,
    merge: (x: number, y: number) => x + y,
  };
  return () =>
    table()
      .filter(slowly)
      .aggregate((a) => ({ n: a.fold(count) }))
      .flatMap(({ n }) => then(n))
      .map((n) => n / ROWS);
}

const dropIfPartial = (n: number): number[] => (n === ROWS ? [n] : []);
const throwIfPartial = (n: number): number[] => (n === ROWS ? [n] : expect.unreachable());

test.each([
  ['leaves a function without rows', dropIfPartial],
  ['makes a function throw', throwIfPartial],
])('a right program passes, although a part of its input %s', async (_, then) => {
  const result = await audit(slowCount(stopClock(), 1.5, then), { limit: { seconds: SECONDS } });
  expect(result).toMatchObject({ verdict: 'passed', sample: { isWhole: true }, warnings: [] });
});

test('a check is inconclusive only once it has used its time', async () => {
  const clock = stopClock();
  const result = await audit(slowCount(clock, 20, dropIfPartial), { limit: { seconds: SECONDS } });
  expect(result.verdict).toBe('inconclusive');
  expect(clock.ms / 1000).toBeGreaterThan(0.85 * SECONDS);
});

test('a warning appears once, and the progress never goes back', async () => {
  const unreported = [{ message: 'The job reads rates.json' }];
  const reportUnbundled = (counters: Counters): Counters => {
    const all = new CounterSet();
    all.merge(counters);
    for (const warning of unreported.splice(0)) all.warn('LISPING_W_UNBUNDLED.file', () => warning);
    return all.snapshot();
  };
  const shares: number[] = [];
  const progress = (event: CheckProgress): void => {
    if (event.kind === 'auditing') shares.push(event.share);
  };
  const clock = stopClock();
  const program = () =>
    slowCount(clock, 1.5, dropIfPartial)()
      .distinct()
      .sortBy((n) => n);
  const host = { progress, watchers: { ...NO_WATCHERS, reportUnbundled } };
  const { warnings } = await audit(program, { limit: { seconds: SECONDS }, host });
  expect(warnings).toMatchObject([{ code: 'LISPING_W_UNBUNDLED', count: 1 }]);
  expect(shares).toEqual(shares.toSorted((a, b) => a - b));
});
