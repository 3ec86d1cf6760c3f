// Compares the generated writer of Parquet rows with the plain path. FC_RUNS sets the number of
// cases.
import { decimal, InvalidValueError, isStruct } from '@lisping/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { parquet, type Schema } from '../../src/formats/index.ts';
import { nestedTables } from './support/nested-rows.ts';

const numRuns = caseCount(600, { quick: 40, ci: 200 });

// prettier-ignore
const ODD_VALUES = [
  null, undefined, true, -0, 0.5, 2 ** 31, -(2 ** 53), Number.NaN, 7n, decimal('0.00001'),
  '', 'é😀'.repeat(40), 'a\ud800', '2026-02-30', '1969-12-31T23:59:59.999999Z',
  '2026-03-01T00:00:00.000000+', '2026-03-01T00:00:00+01:00', new Date(-1), new Date(Number.NaN),
  [], [undefined], {}, { a: 1, surplus: 2 },
];

/** Returns a copy of a value, in which the part that `choices` lead to is `odd`. */
function replacePart(value: unknown, [choice, ...rest]: readonly number[], odd: unknown): unknown {
  if (choice === undefined || !(Array.isArray(value) || isStruct(value))) return odd;
  const entries = Object.entries(value).map(([name, part], at, all): [string, unknown] => [
    name,
    at === choice % all.length ? replacePart(part, rest, odd) : part,
  ]);
  return Array.isArray(value) ? entries.map(([, part]) => part) : Object.fromEntries(entries);
}

/**
 * Returns the memory after each row, which decides where row groups end, and then the file or the
 * error.
 */
function outcomeOf(
  schema: Schema,
  rows: readonly unknown[],
  path: 'generated' | 'plain',
): unknown[] {
  const part = parquet({ schema }).openOutput();
  const events: unknown[] = [];
  try {
    for (const row of rows) {
      // A pair with a value takes the plain path, and this value adds no column.
      part.format(row, path === 'plain' ? {} : undefined);
      events.push(part.buffer?.bytes());
    }
    return [...events, Buffer.from(part.footer?.() ?? '').toString('base64')];
  } catch (error) {
    if (!(error instanceof InvalidValueError)) throw error;
    return [...events, error.message, error.hint];
  }
}

function expectSameOutcome(schema: Schema, rows: readonly unknown[]): void {
  expect(outcomeOf(schema, rows, 'generated')).toEqual(outcomeOf(schema, rows, 'plain'));
}

test('both paths give the same bytes, or the same error at the same row', async () => {
  const edits = fc.array(
    fc.tuple(fc.array(fc.nat(), { minLength: 1 }), fc.constantFrom(...ODD_VALUES)),
  );
  const property = fc.property(nestedTables, edits, ({ schema, rows }, damage) => {
    expectSameOutcome(schema, rows);
    for (const [choices, odd] of damage)
      expectSameOutcome(schema, [...rows, replacePart(rows[0], choices, odd)]);
  });
  await fc.assert(property, { numRuns });
});

test.each(['string', 'int', 'int32', 'day', 'timestamp', 'datetime?', 'decimal(9,2)'] as const)(
  'both paths agree on each odd value in a column of %s',
  (type) => {
    for (const value of ODD_VALUES) expectSameOutcome({ value: type }, [{ value }]);
  },
);

test('both paths agree on a wide row with one very long string', () => {
  const names = Array.from({ length: 100 }, (_, at) => `c${at}`);
  const row = Object.fromEntries(names.map((name) => [name, name]));
  const schema = Object.fromEntries(names.map((name) => [name, 'string?' as const]));
  expectSameOutcome(schema, [row, { ...row, c70: 'aé'.repeat(1_000_000), c99: null }, row]);
});
