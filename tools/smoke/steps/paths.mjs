// The ways to spell an input or an output. On Windows, `join` and `resolve` give backslashes and
// drive letters.
import assert from 'node:assert/strict';
import { join, resolve, sep } from 'node:path';
import { Readable } from 'node:stream';
import { pathToFileURL } from 'node:url';
import { run } from 'lisping';
import { readText, withSlashes, write } from '../files.mjs';
import { assertRows, CHANGES, load, ORDERS, orders, SUMS, toCsv, writeJob } from '../fixtures.mjs';
import { lisping } from '../processes.mjs';

export const paths = {
  'a file, as the shell completes it'() {
    assert.equal(lisping(`run sum.mjs --input .${sep}data${sep}orders.csv --output -`), SUMS);
  },

  'a directory of named inputs'() {
    write('data/late.csv', toCsv(['4,Rome,1.00']));
    writeJob(
      'both.mjs',
      `export default orders.union(read('late', csv({ header: true }))).map(({ id }) => Number(id));`,
    );
    const output = lisping(`run both.mjs --input .${sep}data${sep} --output -`);
    assert.deepEqual(new Set(output.trim().split('\n')), new Set(['1', '2', '3', '4']));
  },

  head() {
    assert.match(lisping('head', join('data', 'orders.csv')), /2\W+Lima\W+2\.25/);
  },

  'an absolute input': () => assertRows(resolve('data'), ORDERS, orders),

  'an absolute input with slashes': () => assertRows(withSlashes(resolve('data')), ORDERS, orders),

  'a glob': () => assertRows(join('data', '*.csv'), ORDERS, orders),

  'an absolute glob with slashes': () =>
    assertRows(withSlashes(resolve('*', '*.csv')), [...ORDERS, ...CHANGES], orders),

  async 'a glob skips hidden names'() {
    write('data/_draft.csv', toCsv(['9,Rome,1.00']));
    await assertRows('data/*{orders,draft}.csv', ORDERS, orders);
  },

  async 'a stream of rows'() {
    const stream = Readable.from([{ id: 1, city: 'Oslo', total: '1.50' }]);
    await assertRows({ orders: stream }, ['1,Oslo,1.50'], orders);
  },

  async 'an absolute output with new parents'() {
    await load({ output: resolve('a', 'b') });
    await assertRows('a/b', ORDERS);
  },

  async 'a job file as a URL'() {
    await run(pathToFileURL('sum.mjs'), { input: resolve('data'), output: resolve('out') });
    assert.equal(readText('out/part-00000'), SUMS);
  },
};
