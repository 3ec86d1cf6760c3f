// The law that lets a copy of a row stand for its encoding.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/rotation';
import { decimal } from '../decimal/decimal.ts';
import { NOTHING, projectionOnto, WHOLE } from './projection.ts';
import { copyRow, decodeRow, encodeRow } from './row.ts';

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

function outcomeOf(convert: () => unknown): unknown {
  try {
    return { row: convert() };
  } catch (error) {
    return { error: String(error) };
  }
}

test('a copy of a whole row is what encoding and decoding it gives, or the same error', () => {
  const law = (value: unknown): void => {
    const copied = outcomeOf(() => copyRow(value, WHOLE));
    expect(copied).toStrictEqual(outcomeOf(() => decodeRow(encodeRow(value))));
  };
  fc.assert(fc.property(values, law), { numRuns: caseCount(1000) });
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
  expect(encodeRow(copyRow(row, projection))).toBe('[{"id":{"n":1},"day":"~m0"},{},null]');
});
