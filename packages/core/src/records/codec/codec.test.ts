// Every codec must either round-trip a value unchanged or reject it.
import { runInNewContext } from 'node:vm';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { ByteWriter } from '../bytes/byte-writer.ts';
import { decodeUtf8 } from '../bytes/native-text.ts';
import { bytesCodec } from './bytes.ts';
import type { Codec, Role } from './codec.ts';
import { int } from './int.ts';
import { json } from './json.ts';
import { sortableInt } from './sortable-int.ts';
import { text } from './text.ts';
import { readValue, wireOf, writeValue } from './wire.ts';

function encoded(codec: Codec<unknown>, value: unknown, role: Role = 'value'): Uint8Array {
  const out = new ByteWriter();
  const wire = wireOf(codec);
  if (role === 'value') writeValue(out, wire, value);
  else wire.write(out, value, role);
  return out.take();
}

function roundTrip(codec: Codec<unknown>, value: unknown, role: Role = 'value'): unknown {
  const bytes = encoded(codec, value, role);
  const wire = wireOf(codec);
  if (role === 'key') return wire.read(bytes, 0, bytes.length, role);
  return readValue(wire, bytes, 0, bytes.length);
}

const anything = fc.anything({
  withBigInt: true,
  withDate: true,
  withMap: true,
  withSet: true,
  withTypedArray: true,
  withSparseArray: true,
  withNullPrototype: true,
});

describe('json', () => {
  test('accepts exactly the values that survive a JSON round trip, apart from -0 and prototypes', async () => {
    await fc.assert(
      fc.property(anything, (value) => {
        let back: unknown;
        try {
          back = roundTrip(json(), value);
        } catch {
          expect(survivesJson(value)).toBe(false);
          return;
        }
        if (value !== undefined) expect(survivesJson(value)).toBe(true);
        expect(back).toStrictEqual(normalize(value));
      }),
      { numRuns: caseCount(3000, { quick: 300 }) },
    );
  });

  test.each([
    [NaN, /NaN/],
    [Infinity, /Infinity/],
    [10n, /BigInt/],
    [new Date(0), /a Date/],
    [new Map(), /a Map/],
    [new Uint8Array(1), /an? Uint8Array/],
    [{ a: [1, undefined] }, /undefined at a\[1\]/],
    [{ a: { b: NaN } }, /NaN at a\.b/],
    [[1, , 3], /holes/], // oxlint-disable-line no-sparse-arrays
    [Object.assign([1], { x: 1 }), /extra properties/],
    [new (class Point {})(), /a Point/],
    [Object.defineProperty({}, 'x', { value: 1 }), /hidden properties/],
    [Object.create({ x: 1 }), /non-standard prototype/],
    [{ [Symbol('s')]: 1 }, /hidden properties/],
  ])('rejects %s', (value, message) => {
    expect(() => encoded(json(), value)).toThrow(message);
  });

  test.each([
    [Promise.resolve(1), /synchronous/],
    [{ a: [Promise.resolve(1)] }, /synchronous/],
    [new (class Point {})(), /plain object/],
  ])('hints at a fix for %s', (value, hint) => {
    const error = expect.objectContaining({ hint: expect.stringMatching(hint) });
    expect(() => encoded(json(), value)).toThrow(error);
  });

  test('normalizes -0 to 0 at any depth', () => {
    expect(roundTrip(json(), -0)).toBe(0);
    expect(roundTrip(json(), [-0])).toStrictEqual([0]);
  });

  test('accepts plain objects from another realm, but not its class instances', () => {
    expect(roundTrip(json(), runInNewContext('({ a: [1, {}] })'))).toEqual({ a: [1, {}] });
    expect(() => encoded(json(), runInNewContext('new Date(0)'))).toThrow(/a Date/);
    expect(() => encoded(json(), runInNewContext('[new (class A {})()]'))).toThrow(/an A at \[0\]/);
    expect(() => encoded(json(), runInNewContext('new (class B extends Array {})()'))).toThrow(
      /array/,
    );
  });

  test('preserves a property named __proto__', () => {
    const value: unknown = JSON.parse('{"__proto__":1}');
    expect(roundTrip(json(), value)).toStrictEqual(value);
  });
});

describe('text', () => {
  test('round-trips any well-formed string without emitting a separator', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (value) => {
        expect(roundTrip(text(), value)).toBe(value);
        expect(roundTrip(text(), value, 'key')).toBe(value);
        expect([...encoded(text(), value)].some((b) => b === 9 || b === 10 || b === 13)).toBe(
          false,
        );
      }),
    );
  });

  test("escapes like PostgreSQL's COPY", () => {
    expect(decodeUtf8(encoded(text(), 'a\\b\tc\nd\re'))).toBe('a\\\\b\\tc\\nd\\re');
  });

  test('distinguishes a missing value from the empty string and from \\N', () => {
    expect(roundTrip(text(), undefined)).toBe(undefined);
    expect(roundTrip(text(), '')).toBe('');
    for (const near of ['\\N', '\\', '\n', 'N', '\\\\N'])
      expect(roundTrip(text(), near)).toBe(near);
  });

  test('rejects a non-string with a hint', () => {
    expect(() => encoded(text(), 5, 'key')).toThrow(
      expect.objectContaining({ hint: expect.stringContaining('key: int()') }),
    );
    expect(() => encoded(text(), '\ud800')).toThrow(/lone surrogate/);
  });
});

describe.each([
  ['int', int()],
  ['sortableInt', sortableInt()],
])('%s', (_name, codec) => {
  test('round-trips safe integers and rejects anything else', async () => {
    await fc.assert(
      fc.property(fc.maxSafeInteger(), (n) => {
        expect(roundTrip(codec, n)).toBe(n);
      }),
    );
    for (const n of [Number.MAX_SAFE_INTEGER, Number.MIN_SAFE_INTEGER])
      expect(roundTrip(codec, n)).toBe(n);
    expect(roundTrip(codec, -0)).toBe(0);
    expect(roundTrip(codec, undefined)).toBe(undefined);
    for (const wrong of [1.5, NaN, 2 ** 53, '1', 1n, null]) {
      expect(() => encoded(codec, wrong)).toThrow(/expected a safe integer/);
    }
  });
});

test('int sorts as text, and sortableInt numerically', async () => {
  expect(Buffer.compare(encoded(int(), 10), encoded(int(), 9))).toBe(-1);
  await fc.assert(
    fc.property(fc.maxSafeInteger(), fc.maxSafeInteger(), (a, b) => {
      const order = Buffer.compare(encoded(sortableInt(), a), encoded(sortableInt(), b));
      expect(order).toBe(Math.sign(a - b));
    }),
  );
  const sorted = [Number.MIN_SAFE_INTEGER, -11, -10, -9, -1, 0, 1, 9, 10, 11, 99, 100];
  const bytes = sorted.map((n) => encoded(sortableInt(), n));
  expect(bytes.toSorted((a, b) => Buffer.compare(a, b))).toEqual(bytes);
});

describe('bytes', () => {
  test('round-trips any value, and leaves keys unescaped unless they contain a separator', async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), (value) => {
        expect(roundTrip(bytesCodec, value)).toStrictEqual(value);
        if (value.some((b) => b === 9 || b === 10 || b === 13)) {
          expect(() => encoded(bytesCodec, value, 'key')).toThrow(/TAB, LF or CR/);
        } else {
          expect(encoded(bytesCodec, value, 'key')).toStrictEqual(value);
        }
      }),
    );
    expect(roundTrip(bytesCodec, undefined)).toBe(undefined);
  });
});

describe('a custom codec', () => {
  const date: Codec<Date> = {
    encode: (value) => value.toISOString(),
    decode: (bytes) => new Date(decodeUtf8(bytes)),
  };

  test('round-trips values and escapes separators', async () => {
    expect(roundTrip(date, new Date(5))).toStrictEqual(new Date(5));
    const raw: Codec<Uint8Array> = { encode: (b) => b, decode: (b) => b };
    await fc.assert(
      fc.property(fc.uint8Array(), (value) => {
        expect(roundTrip(raw, value, 'key')).toStrictEqual(value);
        expect([...encoded(raw, value)].some((b) => b === 9 || b === 10 || b === 13)).toBe(false);
      }),
    );
  });

  test.each([
    [
      'is lossy',
      { encode: () => '', decode: () => 1 },
      2,
      /decode\(encode\(x\)\) does not equal x for 2/,
    ],
    ['returns a number', { encode: () => 7 as never, decode: () => 1 }, 1, /encode\(\) returned 7/],
    [
      'throws',
      {
        encode: () => {
          throw new Error('no');
        },
        decode: () => 1,
      },
      1,
      /encode\(\) threw Error: no/,
    ],
  ])('fails with LISPING_E_CODEC if it %s', (_what, codec, value, message) => {
    expect(() => encoded(codec, value)).toThrow(
      expect.objectContaining({ code: 'LISPING_E_CODEC', message: expect.stringMatching(message) }),
    );
  });
});

/** An independent definition of a lossless round trip, including prototypes. */
function survivesJson(value: unknown): boolean {
  try {
    const back: unknown = JSON.parse(JSON.stringify(value));
    expect(back).toStrictEqual(normalize(value));
    return true;
  } catch {
    return false;
  }
}

/** Returns a copy in which -0 is 0, and each plain object has a prototype. */
function normalize(value: unknown): unknown {
  if (Object.is(value, -0)) return 0;
  if (Array.isArray(value) && Object.keys(value).length === value.length)
    return value.map(normalize);
  if (typeof value !== 'object' || value === null) return value;
  if ((Object.getPrototypeOf(value) ?? Object.prototype) !== Object.prototype) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, normalize(inner)]));
}
