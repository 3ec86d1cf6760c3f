// Runs that would lose rows or read wrong ones. The guards that refuse them compare paths.
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { outputs, run } from 'lisping';
import { listFiles } from '../files.mjs';
import { byCity, eraseFirst, load, withoutCity } from '../fixtures.mjs';

/** Asserts that a run fails with a matching message, and neither adds nor deletes a file. */
async function assertRefused(program, options, message) {
  const before = listFiles('.');
  await assert.rejects(run(program, options), { message });
  assert.deepEqual(listFiles('.'), before);
}

/** Loads the Delta table `t`, and returns the directory of one of its data files. */
async function loadDelta() {
  await load({ delta: true });
  return `t/${dirname(listFiles('t').find((path) => path.includes('Oslo')))}`;
}

export const guards = {
  async 'the output is the input'() {
    await assertRefused(
      withoutCity,
      { input: 'data', output: 'data', overwrite: true },
      /Cannot overwrite data/,
    );
  },

  async 'a rewrite reads half of a partition'() {
    await load();
    copyFileSync('t/city=Oslo/part-00000.parquet', 't/city=Oslo/part-00077.parquet');
    const options = {
      input: 't/*/part-00000.parquet',
      output: 't',
      overwritePartitions: ['city=Oslo'],
    };
    await assertRefused(eraseFirst, options, /does not read its file .*part-00077/);
  },

  async 'a member of outputs() reads half of itself'() {
    await run(outputs({ t: byCity }), { input: 'data', output: 'lake' });
    const options = { input: 'lake/t/city=Oslo', output: 'lake', overwritePartitions: 'all' };
    await assertRefused(outputs({ t: eraseFirst }), options, /would delete .*city=Lima/);
  },

  async 'the files of a Delta table as the input'() {
    await assertRefused(
      eraseFirst,
      { input: await loadDelta(), output: 'out' },
      /Cannot read .* a Delta Lake table/,
    );
  },

  async 'the files of a Delta table as the output'() {
    const options = { input: 'more', output: await loadDelta(), overwrite: true };
    await assertRefused(withoutCity, options, /Cannot write .* a Delta Lake table/);
  },

  async 'a partition of a Delta table as the output'() {
    await loadDelta();
    const options = { input: 'more', output: 't/city=Lima', overwrite: true };
    await assertRefused(withoutCity, options, /Cannot write .* a Delta Lake table/);
  },
};
