// Tests the task runner, and that bounded attempts give the same bytes for any memory budget.
import { crc32 } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import {
  boundedMap,
  boundedReduce,
  inputOf,
  runBounded,
  spillCodec,
} from '../../../test/records/support/run-bounded.ts';
import { runRecords, taskConfigOf } from '../../../test/records/support/run-records.ts';
import { decodeUtf8 } from '../bytes/native-text.ts';
import { encodeUtf8 } from '../bytes/utf8-encode.ts';
import { bytesCodec } from '../codec/bytes.ts';
import { LispingError } from '../errors/lisping-error.ts';
import { sum } from '../fold/sum.ts';
import type { AnyJob } from '../job/any-job.ts';
import { emitRange } from '../job/emit-range.ts';
import type { Emit, EmitOutput } from '../job/functions.ts';
import { job } from '../job/job.ts';
import { createMapTask } from './map/map-task.ts';
import { runBoundedMapTask, runMapTask, type MapFile, type MapInput } from './runner.ts';
import { totalLength, type StoredSegment } from './spill/stored-run.ts';

/** Keys a line by its first character. */
function byInitial(line: string, emit: Emit<string, string>): void {
  emit(line.slice(0, 1), line.slice(1));
}

/** Reveals the order of values. */
function list(key: unknown, values: Iterable<unknown>, emit: EmitOutput): void {
  emit(key, [...values]);
}

const listing = job({ map: byInitial, reduce: list });
const UNCOMBINED: Record<string, AnyJob> = {
  'no combiner': listing,
  sortValues: job({ map: byInitial, sortValues: true, reduce: list }),
  'byte ranges': job({
    key: bytesCodec,
    map(line: string, emit: Emit<Uint8Array, string>) {
      emitRange(emit, encodeUtf8(line.replaceAll('\t', ' ')), 0, Math.min(2, line.length), line);
    },
    reduce: list,
  }),
};
const COMBINED: Record<string, AnyJob> = {
  'a fold': job({
    map: (line: string, emit) => emit(line.slice(0, 2), line.length),
    combine: sum,
    reduce: (key, values, emit) => emit(key, sum(values)),
  }),
  // Concatenation is associative but not commutative, so it detects runs that are out of order.
  'a combine function': job({
    map: byInitial,
    combine: (key, values, emit) => emit(key, [...values].join('')),
    reduce: (key, values, emit) => emit(key, [...values].join('')),
  }),
};

const LINES = Array.from({ length: 300 }, (_, i) => `${'abc'[i % 3]}${(i * 7919) % 1000}`);
const ROOMY = 2 ** 26;

describe('any memory budget', () => {
  const unit = fc.constantFrom('a', 'b', 'c', '\t', 'é', 'long'.repeat(40));
  const lines = fc.array(fc.string({ unit, maxLength: 4 }), { maxLength: 40, size: 'max' });
  const inputs = fc.array(lines, { maxLength: 7 });
  const budget = fc.oneof(fc.integer({ min: 1, max: 4000 }), fc.constantFrom(200_000, ROOMY));

  test.each(Object.entries({ ...UNCOMBINED, ...COMBINED }))(
    'gives the same parts with %s',
    async (name, one) => {
      await fc.assert(
        fc.property(inputs, budget, fc.nat(3), (records, memoryBytes, reduces) => {
          const expected = runRecords(one, records, { reduces });
          const actual = runBounded(one, records, { memoryBytes, reduces });
          expect(actual.parts).toEqual(expected.parts);
          if (name in COMBINED && memoryBytes < ROOMY) return; // each spill is combined separately
          expect(actual.counters).toEqual(expected.counters);
        }),
        { numRuns: caseCount(60, { quick: 6 }) },
      );
    },
  );
});

test.each(Object.entries({ ...UNCOMBINED, ...COMBINED }))(
  'a map task with %s spills only if its output exceeds the budget',
  (_name, one) => {
    expect(boundedMap(one, LINES, { memoryBytes: ROOMY }).spills).toBe(0);
    expect(boundedMap(one, LINES, { memoryBytes: 2000 }).spills).toBeGreaterThan(0);
  },
);

test('the job is not on a record while the engine sorts and spills', () => {
  let [current, writes] = [null as number | null, 0];
  const one = job({
    map(line: string, emit: Emit<string, string>, context) {
      byInitial(line, emit);
      expect(current).toBe(context.input.offset);
    },
    reduce: list,
  });
  boundedMap(one, LINES, {
    memoryBytes: 2000,
    onRecord: (offset) => void (current = offset),
    write() {
      writes++;
      expect(current).toBeNull();
    },
  });
  expect(writes).toBeGreaterThan(1);
});

test('the checksum of a segment covers all of its runs', () => {
  const checksumOf = (lines: string[]) =>
    boundedMap(listing, lines, { memoryBytes: 2000 }).segments[0]!.checksum;
  const variants = [LINES, LINES.with(0, 'a1'), LINES.with(299, 'c0')];
  expect(new Set([...variants, ...variants].map(checksumOf)).size).toBe(3);
});

test('a reduce task merges only its surplus segments on disk', () => {
  const [segment] = boundedMap(listing, ['a1'], { memoryBytes: ROOMY }).segments;
  const spilled = (count: number): number =>
    boundedReduce(
      listing,
      Array.from({ length: count }, () => segment!),
      { memoryBytes: ROOMY },
    ).spilled;
  expect(spilled(128)).toBe(0);
  const framing = 10; // the header, the flag, and the padding of `spillCodec`
  // The header of the block counts once.
  expect(spilled(130)).toBe(framing + 3 * (totalLength(segment!.runs) - framing));
});

test('a large group streams through combine and reduce', () => {
  let [largestCombined, read, readAtFirstValue] = [0, 0, 0];
  const one = job({
    map: (_line: string, emit: Emit<string, number>) => emit('k', 1),
    combine(key, values, emit) {
      const all = [...values];
      largestCombined = Math.max(largestCombined, all.length);
      for (const value of all) emit(key, value);
    },
    reduce(key, values, emit) {
      readAtFirstValue = read;
      emit(key, sum(values));
    },
  });
  const options = { memoryBytes: 2000 };
  boundedMap(one, LINES, options);
  expect(largestCombined).toBeLessThan(30);
  const many = Array.from({ length: 60_000 }, () => '');
  const segment = boundedMap(one, many, { memoryBytes: ROOMY }).segments[0]!;
  const counting: StoredSegment = {
    ...segment,
    read(buffer, position) {
      read += buffer.length;
      return segment.read(buffer, position);
    },
  };
  expect(decodeUtf8(boundedReduce(one, [counting], options).bytes)).toBe('k\t60000\n');
  expect(readAtFirstValue).toBeLessThan(totalLength(segment.runs) / 2);
});

test('a map-only task writes before its input ends', () => {
  const one = job({ map: (line: string, emit) => emit(line.repeat(1000)) });
  const config = { ...taskConfigOf(one), task: 0, file: 'in.txt' };
  let offset = 0;
  const writtenAt: number[] = [];
  runBoundedMapTask(config, inputOf(LINES), {
    memoryBytes: ROOMY,
    crc32,
    spillCodec,
    write: () => void writtenAt.push(offset),
    onRecord: (at) => void (offset = at ?? offset),
  });
  expect(writtenAt[0]).toBeLessThan(290); // the offset of the 30th record
});

describe('a storage error', () => {
  const failure = new Error('disk failure');
  const fail = (): never => {
    throw failure;
  };
  const swallow = (action: () => unknown): void => {
    try {
      action();
    } catch {
      // swallowed on purpose
    }
  };
  const swallowing = job({
    map: (line: string, emit: Emit<string, string>) => swallow(() => byInitial(line, emit)),
    reduce: (_key, values) => swallow(() => [...values]),
  });

  test.each([listing, swallowing])('fails a map task, whatever the job does with it', (one) => {
    let writes = 0;
    const write = (): void => {
      if (writes++ === 1) fail();
    };
    expect(() => boundedMap(one, LINES, { memoryBytes: 2000, write })).toThrow(failure);
  });

  test.each([listing, swallowing])('fails a reduce task, whatever the job does with it', (one) => {
    const segment = boundedMap(
      one,
      Array.from({ length: 40_000 }, () => 'a'),
      { memoryBytes: ROOMY },
    ).segments[0]!;
    let reads = 0;
    const flaky: StoredSegment = {
      ...segment,
      read: (buffer, position) => (reads++ === 2 ? fail() : segment.read(buffer, position)),
    };
    expect(() => boundedReduce(one, [flaky], { memoryBytes: 2000 })).toThrow(failure);
  });

  test('is reported for any corrupt or missing byte of a segment', () => {
    const options = { memoryBytes: 1000 };
    const { segments, bytes } = boundedMap(
      listing,
      Array.from({ length: 9 }, () => 'a'.repeat(30)),
      options,
    );
    const corrupt = expect.objectContaining({ code: 'LISPING_E_SEGMENT_CORRUPT' });
    for (let at = 0; at < bytes.length; at++) {
      const truncated: StoredSegment = {
        ...segments[0]!,
        read: (buffer, position) => Math.min(segments[0]!.read(buffer, position), at - position),
      };
      expect(() => boundedReduce(listing, [truncated], options)).toThrow(corrupt);
      bytes[at]! ^= 1;
      expect(() => boundedReduce(listing, segments, options)).toThrow(corrupt);
      bytes[at]! ^= 1;
    }
  });
});

describe('runMapTask', () => {
  const start = (one: AnyJob = listing) =>
    createMapTask({ ...taskConfigOf(one), task: 0, file: 'in.txt' });
  const throwing = (error: Error): MapInput => ({
    ...inputOf(['abc']),
    start: 10,
    open: () => ({
      write() {
        throw error;
      },
      end() {},
    }),
  });

  test('reads the source if there is no split', () => {
    const one = job({ source: ['a', 'b'], map: (line, emit) => emit(line) });
    expect(decodeUtf8(runMapTask(start(one), null).part!)).toBe('a\nb\n');
  });

  const filesOf = (records: Record<string, string[]>): MapFile[] =>
    Object.entries(records).map(([path, own]) => ({ path, read: (feed) => feed(inputOf(own)) }));

  test('sets the job up once for all files of a split', () => {
    let setups = 0;
    const one = job({
      mapSetup: () => void (setups += 1),
      map: (line, emit, { input }) => emit(`${input.file} ${line}`),
    });
    const { part } = runMapTask(start(one), filesOf({ a: ['1'], b: [], c: ['2'] }));
    expect(part && decodeUtf8(part)).toBe('a 1\nc 2\n');
    expect(setups).toBe(1);
  });

  test('opens no further file once the job skips the rest', () => {
    const one = job({ map: (_line, _emit, context) => context.skipRest?.() });
    const unread = { path: 'b', read: () => expect.unreachable() };
    const { counters } = runMapTask(start(one), [...filesOf({ a: ['1', '2'] }), unread]);
    expect(counters['lisping.map_input_records']).toBe(1);
  });

  test('blames a total on the file of its first record', () => {
    const fold = {
      start: () => 0,
      add: (_: unknown, value: unknown) => (value === 1 ? Symbol() : 0),
      merge: () => 0,
    };
    const one = job({ map: (line, emit) => emit(line, line === 'bad' ? 1 : 0), reduce() {} });
    const task = start({ ...one, combine: { kind: 'fold', fold, isBuiltIn: true } });
    expect(() => runMapTask(task, filesOf({ a: ['x'], b: ['bad'], c: ['y'] }))).toThrow(
      expect.objectContaining({ record: expect.objectContaining({ input: 'b' }) }),
    );
  });

  test('attributes an exception in the input format to the format', () => {
    expect(() => runMapTask(start(), throwing(new Error('bad parser')))).toThrow(
      expect.objectContaining({
        code: 'LISPING_E_RECORD',
        message: 'The input format threw while reading in.txt: bad parser',
      }),
    );
  });

  test('adds the position to a parse error that has none', () => {
    const error = new LispingError('LISPING_E_RECORD', 'Too long');
    expect(() => runMapTask(start(), throwing(error))).toThrow('Too long (in.txt, before byte 13)');
  });
});
