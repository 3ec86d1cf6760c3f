// emitRange must give the same bytes, partitions, counters and errors as emitting a subarray, for
// every kind of job and collector.
import { deepStrictEqual } from 'node:assert/strict';
import { describe, expect, test } from 'vitest';
import { runMap, runRecords, taskConfigOf } from '../../../test/records/support/run-records.ts';
import { decodeUtf8 } from '../bytes/native-text.ts';
import { encodeUtf8 } from '../bytes/utf8-encode.ts';
import { bytesCodec } from '../codec/bytes.ts';
import type { Codec } from '../codec/codec.ts';
import { json } from '../codec/json.ts';
import { createStreamingMapTask, type MapTask } from '../task/map/map-task.ts';
import { sum } from '../fold/sum.ts';
import type { OnRecord } from '../input/format.ts';
import type { AnyJob } from './any-job.ts';
import { emitRange } from './emit-range.ts';
import type { Emit } from './functions.ts';
import { job } from './job.ts';

type Put = (emit: Emit<Uint8Array, unknown>, bytes: Uint8Array, from: number, to: number) => void;

const SPACE = 0x20;
const asRange: Put = (emit, bytes, from, to) => emitRange(emit, bytes, from, to, to % 3);
const asObject: Put = (emit, bytes, from, to) => emit(bytes.subarray(from, to), to % 3);

/** A job that emits the words of each record through `put`. */
function words(put: Put, more: object): AnyJob {
  const definition = {
    source: [],
    key: bytesCodec,
    map(line: Uint8Array, emit: Emit<Uint8Array, unknown>) {
      let start = 0;
      for (let at = 0; at <= line.length; at++) {
        if (at < line.length && line[at] !== SPACE) continue;
        put(emit, line, start, at);
        start = at + 1;
      }
    },
    reduce(key: Uint8Array, values: Iterable<unknown>, emit: Emit<unknown, unknown>) {
      emit(key, [...values]);
    },
    ...more,
  };
  return (job as (d: unknown) => AnyJob)(definition);
}

const LINES = ['a b a', '', ' ', 'b a\u0080 é', `${'long'.repeat(5000)} a`].map((line) =>
  encodeUtf8(line),
);

/** Feeds the lines as views of one buffer. */
function feedFromSharedBuffer(record: OnRecord<Uint8Array>): void {
  const all = new Uint8Array(LINES.reduce((length, line) => length + line.length, 0));
  let start = 0;
  for (const line of LINES) {
    all.set(line, start);
    record(all.subarray(start, start + line.length), start);
    start += line.length;
  }
}

const asJson: Codec<Uint8Array> = {
  encode: (bytes) => JSON.stringify([...bytes]),
  decode: (bytes) => Uint8Array.from(JSON.parse(decodeUtf8(bytes)) as number[]),
};

/** Encodes values as 7, 4 or 1 bytes of 0xff, which look like a NaN when stored as a double. */
const asOnes: Codec<number> = {
  encode: (n) => new Uint8Array(7 - 3 * n).fill(0xff),
  decode: (bytes) => (7 - bytes.length) / 3,
};

const KINDS: readonly [string, object][] = [
  ['no combiner', {}],
  ['a fold', { combine: sum }],
  [
    'a combine function',
    {
      combine: (key: unknown, values: Iterable<number>, emit: Emit<unknown, number>) =>
        emit(key, sum(values)),
    },
  ],
  ['a partition function', { partition: (key: Uint8Array, n: number) => key.length % n }],
  ['sorted values', { sortValues: true, value: json() }],
  ['a custom key codec', { key: asJson }],
  ['values of 0xff bytes', { value: asOnes }],
];

describe.each(KINDS)('%s', (_what, more) => {
  test('matches emit with the sorting collector', () => {
    const run = (put: Put): unknown => {
      const { parts, counters, maps } = runRecords(words(put, more), [LINES, LINES], {
        reduces: 3,
      });
      return [parts, counters, maps];
    };
    deepStrictEqual(run(asRange), run(asObject)); // `toEqual` is slow on large byte arrays
  });

  test.each([false, true])(
    'matches emit with the streaming collector (shared buffer: %s)',
    (sharesBuffer) => {
      const tokens = ['0', '1', '2'].map((token) => encodeUtf8(token));
      for (const given of [tokens, null]) {
        const run = (put: Put): unknown => {
          let written = '';
          const setting = taskConfigOf(words(put, more), { reduces: 3 });
          const output = {
            tokens: given,
            combineBytes: 1e6,
            lines: (bytes: Uint8Array, length: number) => (written += decodeUtf8(bytes, 0, length)),
          };
          const task = createStreamingMapTask({ ...setting, task: 0, file: 'f' }, output);
          if (sharesBuffer) feedFromSharedBuffer(task.record);
          else for (const line of LINES) task.record(line, 0);
          return [task.finish(), written];
        };
        expect(run(asRange)).toEqual(run(asObject));
      }
    },
  );
});

test('matches emit in a map-only job', () => {
  const run = (put: Put): unknown =>
    runRecords(words(put, { reduce: undefined }), [LINES], { reduces: 0 });
  expect(run(asRange)).toEqual(run(asObject));
});

describe.each(KINDS.slice(0, 3))('errors with %s', (_what, more) => {
  test.each(['a\tb', 'a\nb', 'a\rb'])('rejects the separator in %j', (text) => {
    const failing = (put: Put) => () => runMap(words(put, more), [encodeUtf8(text)]);
    let thrown: unknown;
    try {
      failing(asObject)();
    } catch (error) {
      thrown = error;
    }
    expect(thrown).toMatchObject({ code: 'LISPING_E_KEY' });
    expect(failing(asRange)).toThrow(thrown);
  });

  test.each([
    [-1, 1],
    [2, 1],
    [0, 4],
    [0.5, 1],
    [0, NaN],
  ])('rejects the range from %s to %s of three bytes', (from, to) => {
    const put: Put = (emit, bytes) => emitRange(emit, bytes, from, to, 1);
    expect(() => runMap(words(put, more), [encodeUtf8('abc')])).toThrow(
      expect.objectContaining({
        code: 'LISPING_E_KEY',
        message: `Invalid key: the range from ${from} to ${to} is not within 3 bytes`,
      }),
    );
  });

  test('rejects a source that is not a Uint8Array', () => {
    const put: Put = (emit) => emitRange(emit, 'abc' as never, 0, 1, 1);
    expect(() => runMap(words(put, more), [encodeUtf8('abc')])).toThrow(
      /expected a Uint8Array, got "abc"/,
    );
  });
});

test('passes a subarray to an emit function that is not from the engine', () => {
  const called: unknown[] = [];
  emitRange<number>((key, value) => void called.push([key, value]), encodeUtf8('abc'), 1, 2, 7);
  expect(called).toEqual([[encodeUtf8('b'), 7]]);
});

test('rejects a call after map has returned', () => {
  let kept: Emit<Uint8Array, unknown> | undefined;
  const late = words((emit) => void (kept = emit), {});
  runMap(late, [encodeUtf8('x')]);
  expect(() => emitRange(kept!, encodeUtf8('x'), 0, 1, 1)).toThrow(/had returned/);
});

describe('a streaming map task', () => {
  const output = { tokens: null, combineBytes: 1e6 };
  const begin = (put: Put, out: string[]): MapTask =>
    createStreamingMapTask(
      { ...taskConfigOf(words(put, {}), { reduces: 1 }), task: 0, file: 'f' },
      { ...output, lines: (bytes, length) => void out.push(decodeUtf8(bytes, 0, length)) },
    );

  test('copies the bytes at the time of the call, from any source', () => {
    const out: string[] = [];
    const scratch = encodeUtf8('scratch of the job');
    const task = begin((emit, bytes, from, to) => {
      emitRange(emit, bytes, from, to, 1);
      bytes[from] = 0x58;
      emitRange(emit, scratch, 0, 7, 1);
      emitRange(emit, bytes, from, to, 1);
    }, out);
    const line = encodeUtf8('abc defghijklmn');
    task.record(line, 0);
    task.finish();
    const pairs = ['abc', 'scratch', 'Xbc', 'defghijklmn', 'scratch', 'Xefghijklmn'];
    expect(out.join('')).toBe(pairs.map((key) => `${key}\t1\n`).join(''));
  });

  test('rejects a call after map has returned', () => {
    let kept: Emit<Uint8Array, unknown> | undefined;
    const task = begin((emit, bytes, from, to) => {
      kept = emit;
      emitRange(emit, bytes, from, to, 1);
    }, []);
    const line = encodeUtf8('one two three and more');
    task.record(line, 0);
    expect(() => emitRange(kept!, line, 0, 3, 1)).toThrow(/had returned/);
  });
});
