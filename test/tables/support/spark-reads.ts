// The datasets with which tests read the tables in `storage/testdata/tables`.
import { mapOf, parquet, read, run, type Dataset } from 'lisping';
import { sortById } from './sorted-rows.ts';

export const ids = read('t', parquet({ schema: { id: 'int' } }));
export const days = read('t', parquet({ schema: { id: 'int', day: 'string' } }));
export const imported = read(
  't',
  parquet({ schema: { id: 'int', price: 'int', s: { b: 'int' } } }),
);
export const widened = read(
  't',
  parquet({ schema: { id: 'int', ratio: 'number', price: 'decimal(20,2)' } }),
);
export const converted = read(
  't',
  parquet({
    schema: {
      id: 'int',
      ratio: 'number',
      price: 'decimal(20,2)',
      at: 'datetime',
      list: ['decimal(20,2)'],
    },
  }),
);
export const times = read(
  't',
  parquet({ schema: { id: 'int', shop: 'string?', at: 'datetime?', n: 'int?' } }),
);
export const renamed = read(
  't',
  parquet({
    schema: {
      id: 'int',
      store: 'string',
      note: 'string?',
      s: { a: 'int', b: 'int', c: 'int?' },
      list: [{ item: 'int' }],
      map: mapOf('string', { entry: 'int' }),
    },
  }),
);

/** Turns decimals into strings, as in the files with Spark's rows. */
export const toJson = (rows: unknown): unknown => JSON.parse(JSON.stringify(rows));
export const readRows = <R extends { id: number }>(rows: Dataset<R>, input: string): Promise<R[]> =>
  sortById(run(rows, { input }));
export const readIds = async (input: string): Promise<number[]> =>
  (await readRows(ids, input)).map(({ id }) => id);
