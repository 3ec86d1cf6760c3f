import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { createAddRow, interpretedAddRow } from './add-row.ts';
import { meanAggregate, sumAggregate } from './sum.ts';

/** Returns the packed sum and mean of the values, and the values that they have refused. */
function addAll(create: typeof createAddRow, values: readonly unknown[]): object {
  const refused: unknown[] = [];
  const addUnpacked = (_group: number, value: unknown): void => void refused.push(value);
  const addRow = create([
    { aggregate: sumAggregate((row) => row), offset: 0, addUnpacked },
    { aggregate: meanAggregate((row) => row), offset: 6, addUnpacked },
  ]);
  const numbers = new Float64Array(24);
  for (const value of values) addRow(numbers, 12, 1, value);
  return { numbers, refused };
}

test('the generated sums equal those of tryAdd', async () => {
  const value = fc.oneof(fc.double(), fc.maxSafeInteger(), fc.constantFrom(0.1, null, 1n, 'text'));
  const property = fc.property(fc.array(value), (values) => {
    expect(addAll(createAddRow, values)).toEqual(addAll(interpretedAddRow, values));
  });
  await fc.assert(property, { numRuns: caseCount(1000) });
});
