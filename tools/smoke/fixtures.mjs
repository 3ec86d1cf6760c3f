// The orders with which every step starts, and the programs that load and read them. Most steps
// call `run()` in this process, which takes a tenth of the time of a command.
import assert from 'node:assert/strict';
import { csv, parquet, read, run } from 'lisping';
import { write } from './files.mjs';

/** The rows of data/orders.csv. */
export const ORDERS = ['1,Oslo,1.50', '2,Lima,2.25', '3,Oslo,4.00'];
/** The rows of more/changes.csv. */
export const CHANGES = ['2,Lima,9.00', '4,Lima,0.10'];
/** The orders after the changes have replaced those of Lima. */
export const UPDATED = ['1,Oslo,1.50', '2,Lima,9.00', '3,Oslo,4.00', '4,Lima,0.10'];
/** The output of sum.mjs for the orders. */
export const SUMS = '{"city":"Oslo","sum":5.5}\n{"city":"Lima","sum":2.25}\n';

const schema = { id: 'int', city: 'string', total: 'decimal(9,2)' };
const format = parquet({ schema });
const table = read('t', format);

export const orders = read('orders', csv({ header: true, schema }));
export const byCity = orders.write(format, { partitionBy: ['city'] });
/** Writes the files of one partition, which lack the partition's column. */
export const withoutCity = orders
  .select('id', 'total')
  .write(parquet({ schema: { id: schema.id, total: schema.total } }));
export const eraseFirst = table
  .filter(({ id }) => id !== 1)
  .write(format, { partitionBy: ['city'] });
export const upsert = table.merge(orders, 'id', 'id').write(format);

export function toCsv(rows) {
  return `id,city,total\n${rows.join('\n')}\n`;
}

/** Writes a job file whose `body` starts on line 4, and can use `orders` and `format`. */
export function writeJob(path, body) {
  const lines = [
    `import { csv, desc, parquet, read } from 'lisping';`,
    `const orders = read('orders', csv(${JSON.stringify({ header: true, schema })}));`,
    `const format = parquet(${JSON.stringify({ schema })});`,
    body,
  ];
  write(path, lines.join('\r\n')); // as an editor on Windows saves it
}

export function writeFixtures() {
  write('data/orders.csv', toCsv(ORDERS));
  write('more/changes.csv', toCsv(CHANGES));
  writeJob(
    'sum.mjs',
    `export default orders.groupBy('city').aggregate((a) => ({ sum: a.sum('total') })).sortBy(desc('sum'));`,
  );
}

/** Loads the orders into the table `t`, which is partitioned by city. */
export function load(options = {}) {
  return run(byCity, { input: 'data', output: 't', ...options });
}

/**
 * Asserts that `input` has the expected rows, in any order. It is a Parquet table, unless `dataset`
 * reads another format.
 */
export async function assertRows(input, expected, dataset = table) {
  const rows = [];
  for await (const { id, city, total } of await run(dataset, { input }))
    rows.push([id, city, total.toFixed(2)].join(','));
  const compare = (a, b) => (a < b ? -1 : 1);
  assert.deepEqual(rows.sort(compare), expected.toSorted(compare));
}
