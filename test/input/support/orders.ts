// Rows in memory with a column of each kind, for ../rows-in-memory.test.ts and its long part.
import { decimal, outputs, run, type Dataset, type Input } from 'lisping';

export const schema = {
  id: 'bigint',
  total: 'decimal(9,2)',
  at: 'date',
  day: 'day',
  note: 'string?',
  ratio: 'number',
  isPaid: 'boolean',
  hash: 'bytes',
} as const;
export const order = {
  id: 2n ** 60n,
  total: decimal('9.5'),
  at: new Date(86_400_001),
  day: '2026-03-02',
  note: '~a,"b"\n',
  ratio: 0.5,
  isPaid: true,
  hash: Uint8Array.of(0, 255),
};
export const orders = [order, { ...order, note: null }, { ...order, note: '' }];

/** Runs a dataset with tiny splits, and returns its rows. */
export async function rowsOf<T>(dataset: Dataset<T>, input: Input): Promise<T[]> {
  return (await run(outputs({ dataset }), { input, splitBytes: 16 })).outputs.dataset;
}
