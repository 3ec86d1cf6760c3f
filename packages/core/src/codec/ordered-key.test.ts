import fc from 'fast-check';
import { expect, test } from 'vitest';
import { decodeOrdered, encodeOrdered } from './ordered-key.ts';

const TYPES = ['null', 'boolean', 'number', 'bigint', 'Date', 'string', 'Array'];
const rankOf = (key: unknown): number =>
  key === null ? 0 : TYPES.indexOf(typeof key === 'object' ? key.constructor.name : typeof key);

function compare(a: unknown, b: unknown): number {
  if (rankOf(a) !== rankOf(b)) return Math.sign(rankOf(a) - rankOf(b));
  if (typeof a === 'string') return Buffer.compare(Buffer.from(a), Buffer.from(b as string));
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
    fc.date({ noInvalidDate: true }),
    fc.string({ unit: fc.constantFrom(...'\0\t\n\x10\x11\x12\\a｡'.split(''), '𝒳'), maxLength: 3 }),
    fc.array(tie('key'), { maxLength: 3 }),
  ),
}));

test('keys round-trip, and their lines sort in the order of the values', () => {
  const lineOf = (value: unknown): Buffer => Buffer.from(`${encodeOrdered(value)}\t`);
  const property = fc.property(key, key, (a, b) => {
    expect(decodeOrdered(encodeOrdered(a))).toEqual(a);
    expect(encodeOrdered(a)).not.toMatch(/[\t\n\r]/);
    expect(Buffer.compare(lineOf(a), lineOf(b))).toBe(compare(a, b));
  });
  fc.assert(property, { numRuns: 5000 });
});

test.each([[NaN], [undefined], [{}], [new Date(NaN)], [[1, undefined]]])('rejects %o', (value) => {
  expect(() => encodeOrdered(value)).toThrow('is not allowed in a key');
});
