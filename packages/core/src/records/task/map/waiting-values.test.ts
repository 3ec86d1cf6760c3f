// Values that wait for a large accumulator give the results and errors of a plain fold.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { boundedMap, inputOf, runBounded } from '../../../../test/records/support/run-bounded.ts';
import { taskConfigOf } from '../../../../test/records/support/run-records.ts';
import { decodeUtf8 } from '../../bytes/native-text.ts';
import { decimal } from '../../decimal/decimal.ts';
import type { FoldDefinition } from '../../fold/fold.ts';
import type { AnyJob } from '../../job/any-job.ts';
import type { Emit } from '../../job/functions.ts';
import { job } from '../../job/job.ts';
import { withInstructions } from '../../exchange/instructions.ts';
import { runMapTask } from '../runner.ts';
import { cloneValue, isSelfContained } from './clone-value.ts';
import { createStreamingMapTask } from './map-task.ts';

/** It has room for five histograms of `COUNTERS`, at 8 bytes for each counter. */
const TABLE_BYTES = 48_000;
const COUNTERS = 1100;
const MAY_WAIT = withInstructions({}, { mayValuesWait: true });

type Accumulators = [key: string, accumulator: number[]][];

/** Runs one map task with a table of `TABLE_BYTES`, and returns what it has written. */
type Collect = (
  one: AnyJob,
  lines: readonly string[],
  parameters?: typeof MAY_WAIT,
) => Accumulators;

function parsePairs(text: string): Accumulators {
  const lines = text.split('\n').slice(0, -1);
  return lines.map((line) => {
    const [key = '', value = ''] = line.split('\t');
    return [key, JSON.parse(value) as number[]];
  });
}

/** The table of the sorting collector gets 3/8 of a task's memory. */
const MEMORY = { memoryBytes: (TABLE_BYTES * 8) / 3, reduces: 2, parameters: MAY_WAIT };

const sorting: Collect = (one, lines, parameters = MAY_WAIT) =>
  parsePairs(runBounded(one, [lines], { ...MEMORY, parameters }).parts.join(''));

const streaming: Collect = (one, lines, parameters = MAY_WAIT) => {
  let text = '';
  const task = createStreamingMapTask(
    { ...taskConfigOf(one, { parameters }), task: 0, file: 'in.txt' },
    {
      combineBytes: TABLE_BYTES,
      tokens: null,
      lines: (bytes, length) => {
        text += decodeUtf8(bytes, 0, length);
      },
    },
  );
  runMapTask(task, inputOf(lines));
  return parsePairs(text);
};

interface Parts<V> {
  /** Returns the value to emit for the number of a line. */
  readonly valueOf: (n: number) => V;
  readonly fold: FoldDefinition<V, number[]>;
  readonly mapCleanup?: (emit: Emit<string, V>) => void;
}

/** Returns a job for lines such as `key 7`, whose `reduce` writes each accumulator as it is. */
function folding<V>({ valueOf, fold, mapCleanup }: Parts<V>): AnyJob {
  return job({
    map(line: string, emit: Emit<string, V>) {
      const [key = '', n] = line.split(' ');
      emit(key, valueOf(Number(n)));
    },
    ...(mapCleanup && { mapCleanup }),
    combine: fold,
    reduce(key, accumulators, emit) {
      for (const accumulator of accumulators) emit(key, accumulator);
    },
  });
}

/** Returns a fold that counts its values by the number that `read` finds in them. */
function histogram<V>(
  read: (value: V) => number,
  counters = COUNTERS,
): FoldDefinition<V, number[]> {
  return {
    start: () => Array.from({ length: counters }, () => 0),
    add(counts, value) {
      counts[read(value) % counters]!++;
      return counts;
    },
    merge: (left, right) => left.map((count, at) => count + right[at]!),
  };
}

const identity = (n: number): number => n;

function mergeByKey(pairs: Accumulators, fold: Pick<FoldDefinition<never, number[]>, 'merge'>) {
  const merged = new Map<string, number[]>();
  for (const [key, accumulator] of pairs) {
    const before = merged.get(key);
    merged.set(key, before === undefined ? accumulator : fold.merge(before, accumulator));
  }
  return merged;
}

function foldPlainly<V>({ valueOf, fold }: Parts<V>, lines: readonly string[]) {
  const folded = new Map<string, number[]>();
  for (const line of lines) {
    const [key = '', n] = line.split(' ');
    folded.set(key, fold.add(folded.get(key) ?? fold.start(), valueOf(Number(n))));
  }
  return folded;
}

/** Returns lines whose keys take turns, which is the order that fills a table most often. */
function mixedLines(count: number, keys = 8): string[] {
  return Array.from({ length: count }, (_, n) => `k${n % keys} ${n}`);
}

class Visit {
  n = 0;
}

describe.each([
  ['sorting', sorting],
  ['streaming', streaming],
])('the %s collector', (_name, collect) => {
  test('gives the result of a plain fold', async () => {
    // `map` reuses both objects. The plain one is copied and can wait, and the instance cannot.
    const plain = { n: 0 };
    const visit = new Visit();
    const arbitraryParts = fc
      .record({
        counters: fc.integer({ min: 520, max: 2000 }),
        keepsValues: fc.boolean(),
        instanceEvery: fc.constantFrom(3, 50, Infinity),
        hasCleanup: fc.boolean(),
      })
      .map(({ counters, keepsValues, instanceEvery, hasCleanup }): Parts<Visit> => {
        const counting = histogram((value: Visit) => value.n, counters);
        // A list of the values follows the counters. It also shows that a key's values keep their
        // order.
        const listing: typeof counting = {
          ...counting,
          add: (all, value) => [...counting.add(all, value), value.n],
          merge: (left, right) => [
            ...counting.merge(left.slice(0, counters), right),
            ...left.slice(counters),
            ...right.slice(counters),
          ],
        };
        return {
          valueOf: (n) => Object.assign(n % instanceEvery === 1 ? visit : plain, { n }),
          fold: keepsValues ? listing : counting,
          ...(hasCleanup && { mapCleanup() {} }),
        };
      });
    const key = fc.oneof(fc.constant(0), fc.nat(10), fc.nat(60));
    const line = fc.tuple(key, fc.nat(5000)).map(([k, n]) => `k${k} ${n}`);
    await fc.assert(
      fc.property(
        arbitraryParts,
        fc.array(line, { maxLength: 400, size: 'max' }),
        (parts, rest) => {
          // The first lines fill the table, so that the values of the others wait.
          const lines = [...mixedLines(40, 40), ...rest];
          const pairs = collect(folding(parts), lines);
          expect(mergeByKey(pairs, parts.fold)).toEqual(foldPlainly(parts, lines));
        },
      ),
      { numRuns: caseCount(200, { quick: 8, ci: 50 }) },
    );
  });

  test.each([
    ['without', undefined],
    ['with', (): void => {}],
  ])('writes few accumulators if not all fit, %s a mapCleanup', (_, mapCleanup) => {
    const parts = {
      valueOf: identity,
      fold: histogram(identity),
      ...(mapCleanup && { mapCleanup }),
    };
    // Without waiting, each of the 200 values would be written in a histogram of its own.
    expect(collect(folding(parts), mixedLines(200)).length).toBeLessThanOrEqual(2 * 8);
  });

  /** Returns the most values that were emitted, but not yet folded. */
  function mostWaiting<V>(valueOf: (n: number) => V, counters: number, lines: string[]): number {
    let waiting = 0;
    let most = 0;
    const emitting = (n: number): V => {
      most = Math.max(most, waiting++);
      return valueOf(n);
    };
    const fold = histogram<V>(() => --waiting, counters);
    collect(folding({ valueOf: emitting, fold }), lines);
    return most;
  }

  test('folds each value at once unless the driver lets it wait', () => {
    let current = 0;
    const parts = { valueOf: (n: number) => (current = n), fold: histogram<number>(() => current) };
    const lines = mixedLines(40);
    const pairs = collect(folding(parts), lines, {});
    expect(mergeByKey(pairs, parts.fold)).toEqual(foldPlainly(parts, lines));
  });

  test('folds each value at once if map replaces a function of the fold', () => {
    const fold = histogram(identity);
    const valueOf = (n: number): number => {
      Object.assign(
        fold,
        histogram(() => n),
      );
      return n;
    };
    const lines = mixedLines(40);
    const pairs = collect(folding({ valueOf, fold }), lines);
    expect(mergeByKey(pairs, fold)).toEqual(
      foldPlainly({ valueOf: identity, fold: histogram(identity) }, lines),
    );
  });

  test('folds each value at once while the table has not filled', () => {
    expect(mostWaiting(identity, COUNTERS, mixedLines(100, 2))).toBe(0);
  });

  test('folds each value at once if the accumulators are small', () => {
    expect(mostWaiting(identity, 300, mixedLines(100, 100))).toBe(0);
  });

  test('folds each value at once if it is nearly as large as an accumulator', () => {
    expect(mostWaiting(() => 'x'.repeat(2000), COUNTERS, mixedLines(100))).toBe(0);
  });

  test('folds each value at once if it is a Set, whose size is not measured', () => {
    expect(mostWaiting((n) => new Set([n]), COUNTERS, mixedLines(100))).toBe(0);
  });

  test('folds the values of a key once they are as large as an accumulator', () => {
    const lines = [...mixedLines(6), ...mixedLines(2000, 1)];
    const most = mostWaiting(identity, COUNTERS, lines);
    expect(most).toBeGreaterThan(10);
    expect(most).toBeLessThan((8 * COUNTERS) / 20); // a waiting value takes over 20 bytes
  });

  test('counts the list of each key in which values wait', () => {
    const most = mostWaiting(identity, COUNTERS, mixedLines(300, 300));
    expect(most).toBeGreaterThan(10);
    expect(most).toBeLessThan(TABLE_BYTES / 500); // a key, its list and one value take 500 bytes
  });

  test('counts the array that holds an integer property of a waiting value', () => {
    const lines = [...mixedLines(6), ...mixedLines(200, 1)];
    expect(mostWaiting(() => ({ 900: 1 }), COUNTERS, lines)).toBeLessThanOrEqual(2);
  });

  test('folds an instance of a class before map modifies it', () => {
    const visit = new Visit();
    const parts: Parts<Visit> = {
      valueOf: (n) => Object.assign(visit, { n }),
      fold: histogram(({ n }) => n),
    };
    const lines = mixedLines(40);
    expect(mergeByKey(collect(folding(parts), lines), parts.fold)).toEqual(
      foldPlainly(parts, lines),
    );
  });

  test('never calls the fold after mapCleanup, even for the values that it emits', () => {
    let isClosed = false;
    const counting = histogram(identity);
    const whileOpen = <T>(result: T): T => {
      if (isClosed) throw new Error('closed');
      return result;
    };
    const one = folding({
      valueOf: identity,
      fold: {
        ...counting,
        start: () => whileOpen(counting.start()),
        add: (all, n) => whileOpen(counting.add(all, n)),
      },
      mapCleanup(emit) {
        for (let n = 0; n < 20; n++) emit(`k${n}`, n);
        isClosed = true;
      },
    });
    const counts = collect(one, mixedLines(100)).flatMap(([, accumulator]) => accumulator);
    expect(counts.reduce((total, count) => total + count)).toBe(120);
  });

  test.each([
    ['in the last drain', mixedLines(100)],
    ['in an earlier drain', mixedLines(1000, 50)],
    ['once it has enough others', [...mixedLines(6), ...mixedLines(1000, 1)]],
  ])('names the record of a value that fails %s', (_, lines) => {
    const fold = histogram((n: number) => {
      if (n === 42) throw new Error('bad value');
      return n;
    });
    const at = lines.findIndex((line) => line.endsWith(' 42'));
    const record = { kind: 'record', input: 'in.txt', offset: 10 * at, text: lines[at] };
    expect(() => collect(folding({ valueOf: identity, fold }), lines)).toThrow(
      expect.objectContaining({ functionName: 'combine', record }),
    );
  });
});

test('a drain spills, since its accumulators may be far larger than the table', () => {
  const one = folding({ valueOf: identity, fold: histogram(identity) });
  const { segments } = boundedMap(one, mixedLines(80, 80), { ...MEMORY, reduces: 1 });
  const lengths = segments.flatMap(({ runs }) => runs.map(({ length }) => length));
  // An encoded histogram takes 2 bytes for each counter. The last drain has over 70 of them.
  expect(Math.max(...lengths)).toBeLessThan(TABLE_BYTES + 3 * COUNTERS);
});

test('the host is told of no record while the values of earlier ones are folded', () => {
  let reported: number | null = null;
  const blamed: [value: number, offset: number][] = [];
  const fold = histogram((n: number) => {
    if (reported !== null) blamed.push([n, reported]);
    return n;
  });
  const lines = Array.from({ length: 1000 }, (_, n) => `k${n < 6 ? n : 0} ${n}`);
  const onRecord = (offset: number | null): void => {
    reported = offset;
  };
  boundedMap(folding({ valueOf: identity, fold }), lines, { ...MEMORY, onRecord });
  expect(blamed.length).toBeLessThan(lines.length);
  expect(blamed).toEqual(blamed.map(([n]) => [n, 10 * n]));
});

const nested = (depth: number): unknown => (depth === 0 ? 1 : [nested(depth - 1)]);

test.each<[string, unknown, boolean]>([
  ['a row', { at: new Date(0), price: decimal('1.5'), id: 1n, tags: ['a'], note: null }, true],
  ['typed arrays', [Buffer.of(1), Float64Array.of(1)], true],
  ['eight levels', nested(8), true],
  ['nine levels', nested(9), false],
  ['an instance', { visit: new Visit() }, false],
  ['a Map', [new Map()], false],
  ['a huge BigInt', [1n << 40_000n], true],
  ['a function', { read: identity }, false],
  ['a match', /a/.exec('a'), false],
  ['a property named by a symbol', { [Symbol.iterator]: [] }, false],
])('whether %s can wait', (_, value, canWait) => {
  expect(isSelfContained(cloneValue(value))).toBe(canWait);
});
