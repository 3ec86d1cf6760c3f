// Writes and reads random nested columns, and compares the two ways to build their rows. FC_RUNS
// sets the number of cases.
import { inspect } from 'node:util';
import { type InputFormat } from '@lisping/core';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { tableInput } from '../../src/formats/binary/table-input.ts';
import { nullable, parquet, type Schema } from '../../src/formats/index.ts';
import { parquetInput } from '../../src/formats/parquet/reader.ts';
import { nestedTables, read, write } from './support/nested-rows.ts';

const numRuns = caseCount(400, { quick: 15 });
const timeout = 300_000 + 200 * numRuns;

/** Returns the format with only one of its two ways to build a row. */
function withOnly(path: 'typed leaves' | 'single values', schema: Schema): InputFormat<unknown> {
  const disabled = path === 'typed leaves' ? { toRow: () => undefined } : { toRows: () => null };
  return tableInput('parquet', { schema }, (project) =>
    parquetInput((...file) => ({ ...project(...file), ...disabled })),
  );
}

/** Unlike `toEqual`, this also compares the order of properties. */
const shown = (value: unknown): string => inspect(value, { depth: null });

test('rows that were written are read from typed leaves', { timeout }, async () => {
  const property = fc.property(nestedTables, ({ schema, rows }) => {
    expect(shown(read(withOnly('typed leaves', schema), write(schema, rows)))).toBe(shown(rows));
  });
  await fc.assert(property, { numRuns });
});

test(
  'with another schema or a flipped bit, typed leaves give what single values give',
  { timeout },
  async () => {
    const flips = fc.option(fc.noBias(fc.nat()), { freq: 2 });
    const property = fc.property(nestedTables, flips, fc.boolean(), (table, flip, rejects) => {
      const bytes = write(table.schema, table.rows);
      const pagesEnd = bytes.length - 8 - bytes.readUInt32LE(bytes.length - 8);
      if (flip !== null) bytes[(flip >> 3) % pagesEnd]! ^= 1 << (flip & 7);
      const schema = table.otherSchema;
      const expected = read(withOnly('single values', schema), bytes, { rejects });
      expect(shown(read(parquet({ schema }), bytes, { rejects }))).toBe(shown(expected));
    });
    await fc.assert(property, { numRuns });
  },
);

test('only the rows that pass a column test are assembled', async () => {
  const property = fc.property(nestedTables, fc.uniqueArray(fc.nat(9)), (table, wanted) => {
    const schema = { n: 'int', nested: table.schema } as const;
    const rows = table.rows.map((nested, n) => ({ n, nested }));
    const judge = (n: unknown) => (wanted.includes(Number(n)) ? 'accepts' : 'rejects');
    const whole = parquet({ schema });
    const tested: InputFormat<unknown> = {
      ...whole,
      open: (split, emit, context) =>
        whole.open(split, emit, {
          ...context,
          columnTests: { emit, list: () => [{ column: 'n', judge }], onDropped() {} },
        }),
    };
    expect(shown(read(tested, write(schema, rows)))).toBe(
      shown(rows.filter(({ n }) => wanted.includes(n))),
    );
  });
  await fc.assert(property, { numRuns: caseCount(200, { quick: 10 }) });
});

test('leaves that disagree about their lists are an error, not mixed rows', () => {
  const schema = { items: [{ a: 'int', b: 'int' }] } as const;
  const fileWith = (...lengths: number[]): Buffer =>
    write(
      schema,
      lengths.map((length) => ({ items: Array.from({ length }, () => ({ a: 1, b: 2 })) })),
    );
  const bytes = fileWith(1, 2);
  const other = fileWith(2, 1);
  const levelsOfA = bytes.findIndex((byte, at) => byte !== other[at]);
  other.copy(bytes, levelsOfA, levelsOfA, levelsOfA + 1);
  expect(read(parquet({ schema }), bytes)).toEqual([
    expect.stringContaining('column "items" disagree'),
  ]);
});

test('the fields that a schema leaves out are not decoded', () => {
  const bytes = write({ items: [{ unused: 'int', id: 'int' }] }, [
    { items: [{ unused: 1, id: 2 }] },
  ]);
  bytes.fill(0xff, 4, 12); // the header of the first page
  expect(read(parquet({ schema: { items: [{ id: 'int' }] } }), bytes)).toEqual([
    { items: [{ id: 2 }] },
  ]);
  expect(read(parquet(), bytes)).toEqual([expect.stringContaining('not a valid Parquet file')]);
});

test('a column may be nested 100 times, but no more', () => {
  let deep: Schema[string] = 'int?';
  let value: unknown = 7;
  for (let depth = 0; depth < 100; depth++) {
    deep = nullable([deep]);
    value = [value, null];
  }
  const schema: Schema = { deep };
  expect(read(parquet({ schema }), write(schema, [{ deep: value }]))).toEqual([{ deep: value }]);
  expect(() => write({ deep: [deep] }, [])).toThrow('column "deep" is nested too deeply');
});
