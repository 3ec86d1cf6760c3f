// Delta tables, whose log has paths that other systems must be able to read.
import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { restoreTable, run, tableHistory, vacuumTable } from 'lisping';
import { listFiles, readText, write } from '../files.mjs';
import { assertRows, CHANGES, load, ORDERS, UPDATED, upsert, writeJob } from '../fixtures.mjs';
import { lisping } from '../processes.mjs';

const FIRST_COMMIT = '_delta_log/00000000000000000000.json';

function countDataFiles() {
  return listFiles('t').filter((path) => /^[^_].*\.parquet$/.test(path)).length;
}

export const delta = {
  async 'upsert, history, restore and vacuum'() {
    writeJob(
      'upsert.ts',
      `export default read('t', format).merge(orders, 'id', 'id').write(format);`,
    );
    for (const input of ['data', 'more'])
      lisping(`run upsert.ts --update --delta --input orders=${input} --input t=t --output t`);
    await assertRows('t', UPDATED);
    await restoreTable('t', '0');
    assert.equal((await tableHistory('t')).versions.length, 3);
    assert.equal(countDataFiles(), 2);
    lisping('table vacuum t --retain 0s --force');
    assert.equal(countDataFiles(), 1);
    await assertRows('t', ORDERS);
  },

  async 'append to a native path'() {
    for (const input of ['data', 'more'])
      await load({ input, output: join('lake', 't'), delta: true, append: input });
    await assertRows('lake/t', [...ORDERS, ...CHANGES]);
    assert.doesNotMatch(readText(`lake/t/${FIRST_COMMIT}`), /"path":"[^"]*(\\|%5C)/);
  },

  async 'upsert and vacuum at an absolute path'() {
    const t = resolve('t');
    for (const orders of ['data', 'more'])
      await run(upsert, { input: { t, orders }, output: t, update: true, delta: true });
    await vacuumTable(t, { retain: '0s', force: true });
    assert.equal(countDataFiles(), 1);
    await assertRows('t', UPDATED);
  },

  async 'a log with file URLs'() {
    await load({ delta: true });
    const commit = `t/${FIRST_COMMIT}`;
    write(commit, readText(commit).replaceAll('"path":"', `"path":"${pathToFileURL('t').href}/`));
    assert.match(readText(commit), /"path":"file:/);
    await assertRows('t', ORDERS);
  },
};
