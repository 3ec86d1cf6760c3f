// Keys are equal if their encoded bytes are, for every codec and with or without a fold.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { runMap, runRecords } from '../../../../test/records/support/run-records.ts';
import { bytesCodec } from '../../codec/bytes.ts';
import type { Codec } from '../../codec/codec.ts';
import { int } from '../../codec/int.ts';
import { json } from '../../codec/json.ts';
import { decodeUtf8 } from '../../bytes/native-text.ts';
import { sum } from '../../fold/sum.ts';
import { job } from '../../job/job.ts';
import { max, min } from '../../fold/min-max.ts';
import { emitRange } from '../../job/emit-range.ts';
import type { AnyJob } from '../../job/any-job.ts';
import { isLispingError } from '../../errors/lisping-error.ts';
import type { FoldDefinition } from '../../fold/fold.ts';
import type { Emit } from '../../job/functions.ts';
import { FailureTracker } from '../failure-tracker.ts';
import type { Position } from '../position.ts';
import { createFoldTable } from './create-fold-table.ts';
import { PairEncoder } from './pair-encoder.ts';
import { PairWriter, type EncodedPairs } from './pair-writer.ts';

const escaping: Codec<string> = {
  encode: (value) => value,
  decode: (bytes) => decodeUtf8(bytes),
};
const jsonKey = fc.oneof(
  fc.constantFrom<unknown>(1, '1', true, 'true', null, 'null', [1], ['1'], { a: 1 }, 0, '', {}, -0),
  fc.jsonValue({ maxDepth: 1 }),
);

/** A replacer for `JSON.stringify`. Keys are equal whatever the order of their properties. */
const sortProperties = (_name: string, value: unknown): unknown =>
  typeof value !== 'object' || value === null || Array.isArray(value)
    ? value
    : Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));

const KINDS: readonly [string, Codec<unknown>, fc.Arbitrary<unknown>][] = [
  ['json', json(), jsonKey],
  ['int', int(), fc.integer({ min: -3, max: 30 })],
  ['bytes', bytesCodec, fc.uint8Array({ min: 250, maxLength: 2 })],
  ['custom', escaping, fc.constantFrom('a', 'b', 'c\t', '\\')],
];

test.each(KINDS)(
  'gives the same output as reduce alone with %s keys',
  async (_name, key, arbitrary) => {
    const base = {
      key,
      map(record: unknown, emit: (key: unknown, value: number) => void) {
        emit(record, 1);
      },
      reduce(
        group: unknown,
        counts: Iterable<number>,
        emit: (key: unknown, value: unknown) => void,
      ) {
        emit([group instanceof Uint8Array ? [...group] : group], sum(counts));
      },
    };
    const load = job as (definition: unknown) => ReturnType<typeof job>;
    const [plain, folded] = [load(base), load({ ...base, combine: sum })];
    await fc.assert(
      fc.property(fc.array(fc.array(arbitrary, { maxLength: 20 }), { maxLength: 3 }), (inputs) => {
        const expected = new Map<string, number>();
        for (const record of inputs.flat()) {
          const name = JSON.stringify(
            [record instanceof Uint8Array ? [...record] : record],
            sortProperties,
          );
          expected.set(name, (expected.get(name) ?? 0) + 1);
        }
        const { parts } = runRecords(plain, inputs, { reduces: 3 });
        expect(runRecords(folded, inputs, { reduces: 3 }).parts).toEqual(parts);
        const lines = parts.join('').split('\n').slice(0, -1);
        expect(
          new Map(lines.map((line) => [line.split('\t')[0], Number(line.split('\t')[1])])),
        ).toEqual(expected);
        expect(lines.length).toBe(expected.size);
      }),
      { numRuns: caseCount(100, { quick: 10 }) },
    );
  },
);

test('holds one accumulator per distinct array or object key', () => {
  for (const makeKey of [(n: number) => [n], (n: number) => ({ n })]) {
    const counting = job({
      key: json(),
      map(line, emit) {
        emit(makeKey(Number(line)), 1);
      },
      combine: sum,
      reduce() {},
    });
    const lines = Array.from({ length: 3000 }, (_, i) => String(i % 1000));
    expect(runMap(counting, lines).segments[0]!.records).toBe(1000);
  }
});

test('normalizes -0 to 0, as encoding would', () => {
  const seen: unknown[] = [];
  const keeping = job({
    map(_line, emit) {
      emit('k', -0);
    },
    combine: {
      start: () => 0,
      add(total: number, value: number) {
        seen.push(value);
        return total;
      },
      merge: (a) => a,
    },
    reduce() {},
  });
  runMap(keeping, ['x']);
  expect(seen).toStrictEqual([0]); // toStrictEqual distinguishes 0 from -0
});

/** A copy of a built-in fold is not recognized, and gets the table for any fold. */
const copyOf = (fold: FoldDefinition<number>): FoldDefinition<number> => ({ ...fold });

function tableOf<V, A>(fold: FoldDefinition<V, A>) {
  const folding = job({ map() {}, combine: fold, reduce() {} });
  const position: Position = { kind: 'record', input: 'in', offset: 0, text: () => '' };
  const failures = new FailureTracker(position, undefined);
  const encoder = new PairEncoder(folding, 1, failures);
  return {
    table: createFoldTable(folding, fold, encoder, { failures, position, mayValuesWait: true }),
    encoder,
  };
}

test.each([sum, copyOf(sum)])(
  'is full when its keys exceed the limit, until it is drained',
  (fold) => {
    const { table, encoder } = tableOf(fold);
    for (const key of ['a', 'a', 'a']) table.add(key, 1);
    expect(table.isFull(200)).toBe(false);
    table.add('b', 1);
    expect(table.isFull(200)).toBe(true);
    const pairs = new PairWriter(encoder);
    table.drain(pairs);
    expect(pairs.store.count).toBe(2);
    expect(table.isFull(200)).toBe(false);
  },
);

test('is full sooner if one key has all the values', () => {
  const list: FoldDefinition<string, string[]> = {
    start: () => [],
    add: (all, value) => [...all, value.slice(0, 50)],
    merge: (a, b) => [...a, ...b],
  };
  const isEverFull = (keys: number): boolean => {
    const { table } = tableOf(list);
    // The fold keeps a tenth of each value, so the table measures its accumulators well below the
    // limit.
    return Array.from({ length: 1200 }).some((_, at) => {
      table.add(`${at % keys}`, 'x'.repeat(500));
      return table.isFull(1_000_000);
    });
  };
  expect([isEverFull(1), isEverFull(100)]).toEqual([true, false]);
});

describe('a table of accumulators that are much larger than their values is full in time', () => {
  const LIMIT = 1_000_000;
  /** A histogram takes about 800 bytes, and a value only 8. */
  const createHistogram = (): number[] => Array.from({ length: 92 }, () => 0);

  /** Returns the number of values after which the table is full. Each adds one histogram. */
  function valuesUntilFull<A>(fold: FoldDefinition<number, A>, keys: number): number {
    const { table } = tableOf(fold);
    let values = 0;
    while (!table.isFull(LIMIT)) table.add(`${values++ % keys}`, 0);
    return values;
  }

  test('if each key starts with a histogram', () => {
    const fold = { start: createHistogram, add: (h: number[]) => h, merge: (h: number[]) => h };
    expect(valuesUntilFull(fold, Infinity)).toBeLessThan(LIMIT / 800);
  });

  test.each([
    ['a number', { 300: 1 }, 3600],
    ['many names', Object.fromEntries(createHistogram().map((n, at) => [`day ${at}`, n])), 4800],
  ])('if each key counts by %s in an object', (_, counts, heapBytes) => {
    const fold = { start: () => ({ ...counts }), add: (c: object) => c, merge: (c: object) => c };
    expect(valuesUntilFull(fold, Infinity)).toBeLessThan(LIMIT / heapBytes);
  });

  test('if each value adds a small one', () => {
    const fold: FoldDefinition<number, number[][]> = {
      start: () => [],
      add: (all) => [...all, createHistogram().slice(0, 17)], // 200 bytes
      merge: (a, b) => [...a, ...b],
    };
    expect(valuesUntilFull(fold, 100)).toBeLessThan((1.1 * LIMIT) / 200);
  });
});

test('measures the first accumulators after a drain as it did those before it', () => {
  const start = (): number[] => Array.from({ length: 92 }, () => 0);
  const { table, encoder } = tableOf({ start, add: (counts) => counts, merge: (left) => left });
  const keysUntilFull = (): number => {
    let keys = 0;
    while (!table.isFull(100_000)) table.add(`${keys++}`, 0);
    table.drain(new PairWriter(encoder));
    return keys;
  };
  const first = keysUntilFull();
  expect(keysUntilFull()).toBe(first);
});

describe('one large accumulator', () => {
  const LIMIT = 320_000;

  /** Returns the length of each accumulator that is written for 100,000 values of one key. */
  function writtenLengths(fold: FoldDefinition<number, number[]>): number[] {
    const { table } = tableOf(fold);
    const lengths: number[] = [];
    const pairs: EncodedPairs = {
      writeEncoded: (_key, _start, _end, list) => void lengths.push((list as number[]).length),
    };
    for (let value = 0; value < 100_000; value++) {
      table.add('key', value);
      if (table.isFull(LIMIT)) table.drain(pairs);
    }
    table.drain(pairs);
    return lengths;
  }

  const sketch = (): number[] => Array.from({ length: 5000 }, () => 0);

  test('is written once if its size is fixed', () => {
    expect(writtenLengths({ start: sketch, add: (all) => all, merge: (all) => all })).toEqual([
      5000,
    ]);
  });

  test.each([
    ['empty', (): number[] => [], 2],
    ['empty, and grows fast', (): number[] => [], 25],
    ['large', sketch, 2],
  ])('is written as it grows, if it starts %s', (_, start, perValue) => {
    const add = (all: number[], value: number): number[] => {
      for (let i = 0; i < perValue; i++) all.push(value);
      return all;
    };
    const lengths = writtenLengths({ start, add, merge: (all) => all });
    // The table is first measured once the values take 1/32 of it, at 8 bytes each.
    const valuesMax = LIMIT / 32 / 8;
    expect(Math.max(...lengths)).toBeLessThan(start().length + 2 * perValue * valuesMax);
  });
});

/** Returns the segments of a map task, or its error. */
function outcomeOf(one: AnyJob, records: readonly unknown[]): unknown {
  try {
    return runMap(one, records, { reduces: 2 }).segments;
  } catch (error) {
    if (!isLispingError(error)) throw error;
    return error.toJSON();
  }
}

test.each(Object.entries({ sum, min, max }))(
  '%s gives the same pairs and errors as a custom fold',
  async (_name, fold) => {
    const unit = fc.constantFrom('a', 'b', '\\', '\0', 'é', '12345678');
    const good = fc.tuple(fc.string({ unit, maxLength: 3 }), fc.integer({ min: -9, max: 9 }));
    const rare = fc.tuple(
      fc.constantFrom('a', 'b', '\t'),
      fc.constantFrom<unknown>(
        -0,
        0.5,
        2 ** 52,
        -(2 ** 52),
        2 ** 53 - 9,
        Number.NaN,
        '1',
        undefined,
      ),
    );
    const pairs = fc.array(
      fc.oneof({ weight: 100, arbitrary: good }, { weight: 1, arbitrary: rare }),
      { maxLength: 400, size: 'max' },
    );
    const load = job as (definition: unknown) => AnyJob;
    const byText = {
      map: ([key, value]: [string, unknown], emit: Emit<string, unknown>) => emit(key, value),
    };
    const byRange = {
      key: bytesCodec,
      map([key, value]: [string, unknown], emit: Emit<Uint8Array, unknown>) {
        const bytes = Buffer.from(` ${key} `);
        emitRange(emit, bytes, 1, bytes.length - 1, value);
      },
    };
    await fc.assert(
      fc.property(pairs, fc.constantFrom(byText, byRange), (records, base) => {
        const [builtIn, custom] = [fold, copyOf(fold)].map((combine) =>
          outcomeOf(load({ ...base, combine, reduce() {} }), records),
        );
        expect(builtIn).toEqual(custom);
      }),
      { numRuns: caseCount(100, { quick: 10 }) },
    );
  },
);

test('adds up the counts of a word that occurs in several map tasks', () => {
  const wordCount = job({
    map(line, emit) {
      for (const word of line.split(' ')) emit(word, 1);
    },
    combine: sum,
    reduce(word, counts, emit) {
      emit(word, sum(counts));
    },
  });
  const peers = [['the cat the'], ['the dog'], ['cat']];
  expect(runRecords(wordCount, peers).parts).toEqual(['cat\t2\ndog\t1\nthe\t3\n']);
});
