import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { ByteWriter } from '../bytes/byte-writer.ts';
import { decimal, fromDouble, fromUnscaled, isDecimal } from '../decimal/decimal.ts';
import { keyFormOf, numericTypesOf } from './key-format.ts';
import { decodeKey } from './key-reader.ts';
import { writeKey } from './key-writer.ts';
import { TYPED_KEYS } from './typed-keys.ts';

function encodeKey(key: unknown): string {
  const out = new ByteWriter();
  writeKey(out, key);
  return Buffer.from(out.take()).toString();
}

const TYPES = ['Boolean', 'Number', 'Date', 'String', 'Array'];
const rankOf = (key: unknown): number =>
  key === null
    ? -1
    : TYPES.indexOf(typeof key === 'bigint' || isDecimal(key) ? 'Number' : key!.constructor.name);

function compare(a: unknown, b: unknown): number {
  if (rankOf(a) !== rankOf(b)) return Math.sign(rankOf(a) - rankOf(b));
  if (typeof a === 'string') return Buffer.compare(Buffer.from(a), Buffer.from(b as string));
  if (isDecimal(b) && !isDecimal(a)) return 0 - compare(b, a);
  if (isDecimal(a)) {
    if (typeof b !== 'number') return a.compare(b as bigint);
    return Number.isFinite(b) ? a.compare(fromDouble(b)) : -Math.sign(b);
  }
  if (!Array.isArray(a)) return Number(a! > b!) - Number(a! < b!);
  const other = b as unknown[];
  const orders = a.slice(0, other.length).map((item, at) => compare(item, other[at]));
  return orders.find((order) => order !== 0) ?? Math.sign(a.length - other.length);
}

const { key } = fc.letrec((tie) => ({
  key: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom(null, true, false, 0, 1, 16, 0n, -10n, -9n, 10n),
    fc.double({ noNaN: true }).map((n) => n + 0),
    fc.bigInt(),
    fc
      .tuple(fc.oneof(fc.bigInt(-999n, 999n), fc.maxSafeInteger(), fc.bigInt()), fc.nat(18))
      .map(([digits, scale]) => fromUnscaled(digits, scale)),
    fc.date({ noInvalidDate: true }),
    fc.string({ unit: fc.constantFrom(...'\0\t\n\x10\x11\x12\\a｡'.split(''), '𝒳'), maxLength: 3 }),
    fc.array(tie('key'), { maxLength: 3 }),
  ),
}));

/**
 * Integers around a power of two, where doubles become sparse or end, as bigints and as numbers.
 */
const neighbors = fc
  .tuple(fc.constantFrom(0n, 53n, 54n, 64n, 1023n, 1024n), fc.constantFrom(1n, -1n))
  .chain(([exponent, sign]) => {
    const bigint = fc.bigInt(-5n, 5n).map((offset) => sign * 2n ** exponent + offset);
    const either = fc.oneof(bigint, bigint.map(Number), bigint.map(decimal));
    return fc.tuple(either, either);
  });

/** A double, and Decimals that equal it or lie between it and the next ones. */
const nearDouble = fc
  .oneof(
    fc.constantFrom(0, 0.1, -0.1, 1, -1, 1e23),
    fc.double({ noNaN: true, noDefaultInfinity: true }),
  )
  .chain((double) => {
    const near = fc
      .tuple(fc.bigInt(-12n, 12n), fc.constantFrom(20, 21, 400))
      .map(([digits, scale]) => fromDouble(double).plus(fromUnscaled(digits, scale)));
    const either = fc.oneof(near, fc.constantFrom(double + 0, decimal(String(double))));
    return fc.tuple(either, either);
  });

const TAB = Buffer.from('\t');

test('keys round-trip, and their lines sort in the order of the values', async () => {
  const lineOf = (text: string | Uint8Array): Buffer => Buffer.concat([Buffer.from(text), TAB]);
  const inArrays = fc.oneof(neighbors, nearDouble).map((pair) => pair.map((each) => [each, 1n]));
  const property = fc.property(
    fc.oneof(fc.tuple(key, key), neighbors, nearDouble, inArrays),
    ([a, b]) => {
      const [text, other] = [encodeKey(a), encodeKey(b)];
      expect(decodeKey(text, numericTypesOf(a))).toEqual(a);
      expect(text).not.toMatch(/[\t\n\r]/);
      expect(Buffer.compare(lineOf(text), lineOf(other))).toBe(compare(a, b));

      const [typed, otherTyped] = [TYPED_KEYS.encode(a), TYPED_KEYS.encode(b)];
      expect(TYPED_KEYS.decode(Buffer.from(typed))).toEqual(a);
      if (text !== other)
        expect(Buffer.compare(lineOf(typed), lineOf(otherTyped))).toBe(compare(a, b));
    },
  );
  await fc.assert(property, { numRuns: caseCount(5000, { quick: 200 }) });
});

test.each([[NaN], [undefined], [new Map()], [{ a: undefined }], [new Date(NaN)], [[1, undefined]]])(
  'rejects %o',
  (value) => {
    expect(() => encodeKey(value)).toThrow('is not allowed in a key');
  },
);

test.each([
  [JSON.rawJSON('1.50'), 'a result of JSON.rawJSON()'],
  [{ a: 1, [Symbol('b')]: 2 }, 'an object with symbol keys or hidden properties'],
  [Object.assign([1], { b: 2 }), 'an array with holes or properties'],
])('rejects %o, whose encoding would equal that of another key', (value, what) => {
  expect(() => encodeKey([value])).toThrow(`${what} is not allowed in a key, at [0]`);
});

test('the result of match() is the key of its items', () => {
  expect(encodeKey(/(a)b/.exec('cab'))).toEqual(encodeKey(['ab', 'a']));
});

test('a struct has one encoding, and its form restores the order of its fields and their types', () => {
  const key = [{ z: { y: 1n, x: '' }, ['__proto__']: {}, '': [{ b: null, a: 2 }] }, 3n];
  const reordered = [{ '': [{ a: 2n, b: null }], ['__proto__']: {}, z: { x: '', y: 1 } }, 3];
  expect(encodeKey(reordered)).toBe(encodeKey(key));
  for (const each of [key, reordered]) {
    const decoded = decodeKey(encodeKey(each), keyFormOf(each));
    expect(inspect(decoded, { depth: null })).toBe(inspect(each, { depth: null }));
  }
  const distinct = [{}, [], { a: 1 }, ['a', 1], [['a', 1]], { a: {}, b: 1 }, { a: { b: 1 } }];
  expect(new Set(distinct.map((each) => encodeKey(each))).size).toBe(distinct.length);
});
