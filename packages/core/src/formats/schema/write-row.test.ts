// Compares the generated code for one object with the general path.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { parseScalar } from '../types/declaration.ts';
import { createValuesOf } from './write-row.ts';

const numRuns = caseCount(500);
const FITTING = { string: 'a', int: 1, number: -0.5, bigint: 1n, boolean: true, date: new Date(1) };
const NAMES = ['a', '', '0', '__proto__', 'constructor', '\\', '\u2028', '"+process.exit(9)+"'];

const field = fc.record({
  name: fc.constantFrom(...NAMES),
  type: fc.constantFrom<keyof typeof FITTING>(
    'string',
    'int',
    'number',
    'bigint',
    'boolean',
    'date',
  ),
  isNullable: fc.boolean(),
  place: fc.constantFrom('own', 'own', 'own', 'own', 'inherited', 'missing', 'surplus', 'path'),
  other: fc.option(
    fc.constantFrom<unknown[]>([null], [undefined], [NaN], [2 ** 53], [new Date(NaN)], ['1'], [{}]),
    { freq: 2 },
  ),
});

function outcomeOf(run: () => unknown): unknown {
  try {
    return run();
  } catch (error) {
    return error;
  }
}

test('an object gives the same values and errors in both paths', { timeout: 300_000 }, async () => {
  const fields = fc.uniqueArray(field, { selector: ({ name }) => name, maxLength: 4 });
  const property = fc.property(fields, fc.boolean(), (columns, hasPrototype) => {
    const objectOf = (...wanted: string[]): object =>
      Object.fromEntries(
        columns
          .filter(({ place }) => wanted.includes(place))
          .map(({ name, type, other }) => [name, other === null ? FITTING[type] : other[0]]),
      );
    const row = objectOf('own', 'surplus', 'path');
    Object.setPrototypeOf(row, hasPrototype ? objectOf('inherited') : null);
    const output = {
      columns: columns
        .filter(({ place }) => place !== 'surplus' && place !== 'path')
        .map(({ name, type, isNullable }) => parseScalar(isNullable ? `${type}?` : type, name)!),
      inPath: columns.filter(({ place }) => place === 'path').map(({ name }) => name),
    };
    const valuesOf = createValuesOf(output, ({ type }) => type.toText);
    // An empty array adds no field, but a pair takes the general path.
    expect(outcomeOf(() => valuesOf(row, undefined))).toEqual(outcomeOf(() => valuesOf(row, [])));
  });
  await fc.assert(property, { numRuns });
});
