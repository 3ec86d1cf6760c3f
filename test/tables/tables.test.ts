// Loads into a Delta Lake table on a disk, through `run()`.
import { csv, parquet, read, run, type RunOptions } from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';
import { AFTER, BEFORE, TABLE_JOBS } from '../support/table-jobs.ts';

const sandbox = useSandbox(TABLE_JOBS);

// The programs of `TABLE_JOBS` as objects, which run without a process.
const schema = { id: 'int', price: 'decimal(9,2)?', day: 'day' } as const;
const feed = read('feed', csv({ header: true, schema }));
const sales = read('sales', parquet({ schema }));
const byDay = feed.write(parquet({ schema }), { partitionBy: ['day'] });

function loadHere(file: string, table: string, options: RunOptions = {}, program = byDay) {
  return run(program, { ...options, input: sandbox.file(file), output: sandbox.file(table) });
}

async function list(table: string): Promise<string> {
  let text = '';
  for await (const { id, price, day } of await run(sales.sortBy('id'), {
    input: sandbox.file(table),
  }))
    text += `${id},${price?.toFixed(2) ?? ''},${day}\n`;
  return text;
}

test('a named partition is replaced, a row for another changes nothing, and the old version stays', async () => {
  const secondDay = { overwritePartitions: ['day=2026-03-02'] };
  await loadHere('both.csv', 'named', { delta: true });
  const files = sandbox.listFiles();
  await expect(loadHere('both.csv', 'named', secondDay)).rejects.toMatchObject({
    code: 'LISPING_E_OTHER_PARTITION',
    message: expect.stringContaining('day=2026-03-01'),
  });
  expect(sandbox.listFiles()).toEqual(files);
  expect(await loadHere('second.csv', 'named', secondDay)).toMatchObject({
    commit: { version: '1', addedFiles: 1, removedFiles: 1, isDuplicate: false },
    partitions: { replaced: 1, kept: 1 },
  });
  expect([await list('named'), await list('named@0')]).toEqual([AFTER, BEFORE]);
});

test('no hint or output path loses rows without saying so', async () => {
  await loadHere('both.csv', 'flat', { delta: true }, feed.write(parquet({ schema })));
  await expect(
    loadHere('second.csv', 'flat', { overwritePartitions: 'written' }),
  ).rejects.toMatchObject({
    hint: expect.stringContaining('then deletes all rows of the table'),
  });
  await expect(loadHere('second.csv', 'flat@0')).rejects.toMatchObject({ code: 'LISPING_E_USAGE' });
  expect(await list('flat@0')).toBe(BEFORE);
});

test('an upsert may create its table, and a rewrite may not drop a column', async () => {
  const output = sandbox.file('merged');
  const into = { input: output, output, delta: true, overwritePartitions: 'all' } as const;
  const upsert = sales
    .antiJoin(feed, 'id', 'id')
    .union(feed)
    .write(parquet({ schema }), { partitionBy: ['day'] });
  for (const file of ['both.csv', 'second.csv'])
    await run(upsert, { ...into, input: { feed: sandbox.file(file), sales: output } });
  const dropPrice = sales.select('id', 'day').write(parquet({ schema: { id: 'int', day: 'day' } }));
  await expect(run(dropPrice, into)).rejects.toMatchObject({
    code: 'LISPING_E_TABLE_MISMATCH',
    message: expect.stringContaining('would lose the values of its column "price"'),
  });
  await expect(run(dropPrice, { ...into, overwriteSchema: true })).rejects.toMatchObject({
    code: 'LISPING_E_USAGE',
  });
  expect(await list('merged')).toBe(AFTER);
});
