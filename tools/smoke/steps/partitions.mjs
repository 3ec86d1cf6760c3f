// Partitioned tables, whose values become the names of directories.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from 'lisping';
import { listFiles, write } from '../files.mjs';
import { assertRows, eraseFirst, load, ORDERS, toCsv, UPDATED, withoutCity } from '../fixtures.mjs';

/**
 * The start of a Parquet file's SHA-256 on Linux. Update it after an intended change to the writer.
 */
const OSLO_HASH = 'a515b9924b0a';

/** Returns whether the disk ignores case, as those of Windows and macOS do by default. */
function ignoresCase() {
  return existsSync('DATA/ORDERS.CSV');
}

function mentionsCase({ message, hint }) {
  return /\bcase\b/i.test(`${message} ${hint}`);
}

/** Loads one row for each city, and asserts that the table returns those rows. */
async function roundTrip(cities, options) {
  const rows = cities.map((city, id) => `${id},${city},1.00`);
  write('data/orders.csv', toCsv(rows));
  await load(options);
  await assertRows('t', rows);
}

async function loadBothCases(options) {
  if (ignoresCase()) await assert.rejects(roundTrip(['US', 'us'], options), mentionsCase);
  else await roundTrip(['US', 'us'], options);
}

function assertDirectories(names) {
  assert.deepEqual(listFiles('t'), [
    '_SUCCESS',
    ...names.map((name) => `city=${name}/part-00000.parquet`),
  ]);
}

export const partitions = {
  async 'the same names and bytes as on Linux'() {
    await load();
    assertDirectories(['Lima', 'Oslo']);
    const bytes = readFileSync('t/city=Oslo/part-00000.parquet');
    assert.equal(createHash('sha256').update(bytes).digest('hex').slice(0, 12), OSLO_HASH);
  },

  async 'replace one'() {
    await load();
    await load({ input: 'more', overwritePartitions: 'written' });
    await assertRows('t', UPDATED);
  },

  async 'one as the output'() {
    await load();
    await run(withoutCity, { input: 'more', output: join('t', 'city=Lima'), overwrite: true });
    await assertRows('t', UPDATED);
  },

  async 'a new one as the output'() {
    await load();
    await run(withoutCity, { input: 'more', output: 't/city=Rome' });
    await assertRows('t', [...ORDERS, '2,Rome,9.00', '4,Rome,0.10']);
  },

  async 'rewrite the input'() {
    await load();
    await run(eraseFirst, { input: 't', output: 't', overwritePartitions: 'all' });
    await assertRows('t', ['2,Lima,2.25', '3,Oslo,4.00']);
  },

  'values with spaces, accents and colons': () =>
    roundTrip(['São Paulo', '東京', '12:30', 'a/b', 'NUL']),

  async 'values that Windows forbids in a name'() {
    const values = ['<18', '>65', 'a|b'];
    await roundTrip(values);
    assertDirectories(process.platform === 'win32' ? ['%3C18', '%3E65', 'a%7Cb'] : values);
  },

  'values that differ in case': () => loadBothCases({}),

  'values that differ in case, in a Delta table': () => loadBothCases({ delta: true }),

  async 'a later load that differs in case'() {
    await load();
    write('more/changes.csv', toCsv(['7,OSLO,1.00']));
    for (const overwritePartitions of ['written', ['city=OSLO']]) {
      const loading = load({ input: 'more', overwritePartitions });
      if (ignoresCase()) await assert.rejects(loading, mentionsCase);
      else await loading;
    }
    await assertRows('t', ignoresCase() ? ORDERS : [...ORDERS, '7,OSLO,1.00']);
  },
};
