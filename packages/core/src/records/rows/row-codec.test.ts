import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { ByteWriter } from '../bytes/byte-writer.ts';
import { blockOf } from '../codec/codec.ts';
import { NOTHING, projectionOnto, WHOLE } from '../analysis/projection.ts';
import { decimal, fromUnscaled } from '../decimal/decimal.ts';
import { RowCodec } from './row-codec.ts';
import type { CreateToObject } from './row-format.ts';
import { copyRow, validateRow } from './row.ts';
import { SHAPES_MAX } from './shapes.ts';

const COLUMNS = ['id', 'a', 'b', 'é'];
const createToObject: CreateToObject = (names) => (values) =>
  Object.fromEntries(names.map((name, at) => [name, values[at]]));

const UNITS = [...'\0\t\n\r\x0e\x10\x11\x12\x7f~\\aé\ufeff'.split(''), '\ud800', '\udc00', '𝒳'];
const strings = fc.oneof(
  fc.string({ maxLength: 80, size: 'max' }),
  fc.string({ unit: fc.constantFrom(...UNITS) }),
  fc.tuple(fc.string({ minLength: 32 }), fc.constantFrom(...UNITS)).map((parts) => parts.join('')),
);
/** Integers around the limits of their encodings. */
const integers = fc
  .tuple(
    fc.constantFrom(0n, 18n, 31n, 42n, 53n, 84n, 200n),
    fc.bigInt(-2n, 2n),
    fc.constantFrom(1n, -1n),
  )
  .map(([exponent, offset, sign]) => sign * 2n ** exponent + offset);

const rows = fc.anything({
  key: fc.oneof(fc.constantFrom(...COLUMNS, '1', '__proto__'), strings),
  values: [
    fc.double(),
    integers.map(Number),
    integers,
    fc.bigInt(),
    fc
      .tuple(fc.oneof(integers, fc.bigInt()), fc.nat(130))
      .map(([unscaled, scale]) => fromUnscaled(unscaled, scale)),
    strings,
    fc.date(),
    fc.uint8Array(),
    fc.constantFrom(null, true, false),
  ],
  maxDepth: 2,
  maxKeys: 4,
});

/** Valid and invalid rows. */
const values = fc.anything({
  key: fc.constantFrom('a', 'b', '1', '__proto__'),
  values: [
    fc.double(),
    fc.string(),
    fc.bigInt(),
    fc.date(),
    fc.uint8Array(),
    fc.constantFrom(null, true, undefined, decimal('1.5')),
  ],
  withNullPrototype: true,
  withSparseArray: true,
  withMap: true,
  maxDepth: 3,
  maxKeys: 3,
});

function outcomeOf(convert: () => unknown): { row?: unknown; error?: string } {
  try {
    return { row: convert() };
  } catch (error) {
    return { error: String(error) };
  }
}

test('a row survives the codec, and its bytes do not depend on the rows before it', async () => {
  const used = new RowCodec(COLUMNS, createToObject);
  const property = fc.property(rows, (row) => {
    const text = used.toText(row);
    expect(text).toBe(new RowCodec(COLUMNS).toText(row));
    // oxlint-disable-next-line no-control-regex
    expect(text).not.toMatch(/[\0-\x0f\p{Surrogate}]/u);
    for (const codec of [used, new RowCodec(COLUMNS)]) {
      const decoded = codec.fromText(text);
      expect(decoded).toEqual(row);
      expect(inspect(decoded, { depth: null })).toBe(inspect(copyRow(row, WHOLE), { depth: null }));
    }
  });
  await fc.assert(property, { numRuns: caseCount(500) });
});

test('an error does not name a property that the projection drops', () => {
  const row = { dropped: undefined, kept: [1, undefined] };
  const projection = new Map([['kept', WHOLE]]);
  const writer = new RowCodec().createWriter({ projection });
  expect(() => writer.write(new ByteWriter(), row)).toThrow('at kept[1]');
  expect(() => copyRow(row, projection)).toThrow('at kept[1]');
});

test('the codec, a copy and the validation accept the same rows, with the same errors', async () => {
  const codec = new RowCodec();
  const law = (value: unknown): void => {
    const copied = outcomeOf(() => copyRow(value, WHOLE));
    expect(outcomeOf(() => codec.fromText(codec.toText(value)))).toStrictEqual(copied);
    expect(outcomeOf(() => validateRow(value)).error).toBe(copied.error);
  };
  await fc.assert(fc.property(values, law), { numRuns: caseCount(1000) });
});

test('objects that are used as maps survive beyond the bound on shapes', () => {
  const codec = new RowCodec(COLUMNS, createToObject);
  const maps = Array.from({ length: 3 * SHAPES_MAX }, (_, n) => ({
    id: n,
    [`k${n % 5000}`]: { a: n },
  }));
  expect(maps.map((row) => codec.fromText(codec.toText(row)))).toEqual(maps);
});

test('a wide row of a schema carries no names', () => {
  const columns = Array.from({ length: 200 }, (_, at) => `column${at}`);
  const row = Object.fromEntries(columns.map((name) => [name, null]));
  const codec = new RowCodec(columns);
  expect(codec.toText(row).length).toBeLessThan(220);
  expect(Object.entries(codec.fromText(codec.toText(row)) as object)).toEqual(Object.entries(row));
});

test('the codecs of two programs do not affect each other', () => {
  const first = new RowCodec(['a', 'b']);
  const text = first.toText({ a: 1 });
  const second = new RowCodec(['b', 'a']);
  expect(second.toText({ b: 1 })).toBe(text);
  expect([first.fromText(text), second.fromText(text)]).toEqual([{ a: 1 }, { b: 1 }]);
});

test('a projection keeps the order of properties and the length of an array', () => {
  const projection = projectionOnto(
    0,
    new Map([
      ['day', NOTHING],
      ['id', WHOLE],
    ]),
  );
  const row = [{ id: { n: 1 }, note: undefined, day: new Date(0) }, { id: 2 }, null];
  const codec = new RowCodec();
  const expected = codec.toText([{ id: { n: 1 }, day: new Date(0) }, {}, null]);
  const out = new ByteWriter();
  codec.createWriter({ projection }).write(out, row);
  expect(Buffer.from(out.take()).toString()).toBe(expected);
  expect(codec.toText(copyRow(row, projection))).toBe(expected);
});

test('only the key column is taken from the key', () => {
  const codec = new RowCodec();
  const out = new ByteWriter();
  codec.createWriter({ keyColumn: 'k' }).write(out, { k: 'x', other: 'x', inner: { k: 'x' } });
  expect(codec.read(blockOf(out.take()), 0, 'y')).toEqual({
    k: 'y',
    other: 'x',
    inner: { k: 'x' },
  });
});
