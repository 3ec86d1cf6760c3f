// A fold whose accumulators share an object fails, whichever value modifies that object.
import { describe, expect, test } from 'vitest';
import { runMap } from '../../../../test/records/support/run-records.ts';
import { runBounded } from '../../../../test/records/support/run-bounded.ts';
import type { AnyJob } from '../../job/any-job.ts';
import type { Emit } from '../../job/functions.ts';
import { job } from '../../job/job.ts';

interface Stats {
  least: number;
  readonly errors: string[];
}

/** Returns a job that keys a line by its first character, and collects the lines with a `!`. */
function collectingErrors(start: () => Stats, mapCleanup = (): void => {}): AnyJob {
  return job({
    map: (line: string, emit: Emit<string, string>) => emit(line.slice(0, 1), line),
    mapCleanup,
    combine: {
      start,
      add(stats: Stats, line: string) {
        stats.least = Math.min(stats.least, line.length);
        if (line.includes('!')) stats.errors.push(line);
        return stats;
      },
      merge: (left) => left,
    },
    reduce() {},
  });
}

function linesWithErrorAt(at: number): string[] {
  return Array.from({ length: 100 }, (_, i) => `${i % 10}${i === at ? '!' : ''}`);
}

describe.each([
  ['can', 99],
  ['cannot', Infinity],
])('a shared start() whose result the codec %s encode', (_, least) => {
  const sharing = (extra: object = {}): AnyJob => {
    const empty: Stats = { least, errors: [] };
    return collectingErrors(() => ({ ...empty, ...extra }));
  };
  const code = 'LISPING_E_FOLD_SHARED';
  const withoutRecord = expect.toSatisfy(
    (error: { code: string; record?: unknown }) =>
      error.code === code && !('record' in error && error.record),
  );

  test('names the record that modifies it, if that is among the first', () => {
    expect(() => runMap(sharing(), linesWithErrorAt(3))).toThrow(
      expect.objectContaining({ code, record: expect.objectContaining({ text: '3!' }) }),
    );
  });

  test('fails without a record if a later one modifies it', () => {
    expect(() => runMap(sharing(), linesWithErrorAt(50))).toThrow(withoutRecord);
  });

  test('fails if the value that modifies it waits until the last drain', () => {
    const large = sharing({ sketch: Array.from({ length: 1000 }, () => 0) });
    expect(() => runBounded(large, [linesWithErrorAt(99)], { memoryBytes: 160_000 })).toThrow(
      withoutRecord,
    );
  });

  test('passes if no value modifies it', () => {
    expect(runMap(sharing(), linesWithErrorAt(-1)).segments[0]?.records).toBe(10);
  });
});

test('start() may return something else on each call, as if it read a clock', () => {
  let now = 1000;
  const timed = collectingErrors(() => ({ least: now++, errors: [] }));
  expect(runMap(timed, linesWithErrorAt(50)).segments[0]?.records).toBe(10);
});

test('start() may read what mapCleanup clears', () => {
  const settings = new Map([['least', 99]]);
  const configured = collectingErrors(
    () => ({ least: settings.get('least') ?? 0, errors: [] }),
    () => settings.clear(),
  );
  expect(runMap(configured, linesWithErrorAt(50)).segments[0]?.records).toBe(10);
});

test.each<[string, () => { shared: object; modify: () => void }]>([
  [
    'a Set',
    () => {
      const shared = new Set<number>();
      return { shared, modify: () => void shared.add(1) };
    },
  ],
  [
    'the end of a byte array',
    () => {
      const shared = new Uint8Array(100);
      return { shared, modify: () => void shared.fill(1, 99) };
    },
  ],
])('a change to %s is seen, although the codec rejects the accumulator', (_, create) => {
  const { shared, modify } = create();
  const sharing = job({
    map: (line: string, emit: Emit<string, string>) => emit(line.slice(0, 1), line),
    combine: {
      start: () => ({ shared, least: Infinity }),
      add(accumulator, line: string) {
        if (line.includes('!')) modify();
        return accumulator;
      },
      merge: (left) => left,
    },
    reduce() {},
  });
  expect(() => runMap(sharing, linesWithErrorAt(50))).toThrow(
    expect.objectContaining({ code: 'LISPING_E_FOLD_SHARED' }),
  );
});
