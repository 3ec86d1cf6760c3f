// Loads that read the table that they replace, through `run()`. @lisping/storage/io tests the
// rules.
import { csv, fromRows, lines, parquet, read, run } from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({
  'bare/part-00000': 'id,note\n1,a\n',
  'two/day=1/a.csv': 'id\n1\n',
  'two/day=1/b.csv': 'id\n3\n',
  'lake/feed.csv': 'id,day\n2,1\n',
});

const format = csv({ header: true, schema: { id: 'int', day: 'int' } });
const merge = read('table', format)
  .union(read('feed', format))
  .distinct()
  .write(format, { partitionBy: ['day'] });
const feed = sandbox.file('lake/feed.csv');

test('a rewrite does not turn columns into lines', async () => {
  const ids = read('table', csv({ header: true }))
    .map((row) => row['id'] ?? '')
    .write(lines());
  const path = sandbox.file('bare');
  await expect(run(ids, { input: path, output: path, overwritePartitions: 'all' })).rejects.toThrow(
    'has columns, but',
  );
});

test('a file:// URL and a path name the same table', async () => {
  const path = sandbox.file('by-url');
  const url = `file://${path}`;
  const copy = read('rows', format).write(format);
  await run(copy, { input: `file://${feed}`, output: url });
  await run(copy, { input: url, output: path, update: true });
  await run(copy, { input: path, output: url, update: true });
  const inner = run(copy, { input: `${url}/*`, output: `${path}/inner` });
  await expect(inner).rejects.toThrow('is inside the input');
  await expect(run(copy, { input: 'file://host/a' })).rejects.toThrow('Unsupported host');
});

test('a rewrite does not delete a file that it has not read', async () => {
  const input = { table: sandbox.file('two/day=1/a.csv'), feed };
  await expect(
    run(merge, { input, output: sandbox.file('two'), overwritePartitions: ['day=1'] }),
  ).rejects.toThrow('does not read its file');
});

test.each([false, true])(
  'an input without the filtered partition warns, unless the run loads it, with delta: %s',
  async (delta) => {
    const typed = parquet({ schema: { id: 'int', day: 'int' } });
    const options = { output: sandbox.file(`late-${delta}`), delta, strict: true };
    const rows = (day: number) => fromRows([{ id: day, day }]);
    await run(rows(1).write(typed, { partitionBy: ['day'] }), options);
    const addDay = (day: number) =>
      read('old', typed)
        .filter((row) => row.day === day)
        .union(rows(day))
        .write(typed, { partitionBy: ['day'] });
    const input = options.output;
    const elsewhere = { input, output: sandbox.file(`other-${delta}`), strict: true };
    await expect(run(addDay(2), elsewhere)).rejects.toThrow(/"old".*LISPING_W_INPUT_SKIPPED/);
    await run(addDay(1), elsewhere);
    // Statistics skip every file here, but no partition is missing.
    const none = read('old', typed).filter((row) => row.id > 5);
    await run(
      none.aggregate((a) => ({ n: a.count() })),
      { input, strict: true },
    );
    await run(addDay(2), { ...options, input, overwritePartitions: ['day=2'] });
  },
);

test('only the table that a load creates may be missing', async () => {
  const options = { output: sandbox.file('lake/table'), strict: true };
  const load = (table: string) =>
    run(merge, {
      ...options,
      input: { table: sandbox.file(table), feed },
      overwritePartitions: ['day=1'],
    });
  const missing = { code: 'LISPING_E_INPUT_MISSING' };

  const input = { table: options.output, feed };
  await expect(run(merge, { ...options, input, overwrite: true })).rejects.toMatchObject(missing);
  await expect(load('lake/tabel')).rejects.toMatchObject(missing);
  await run(merge, { ...options, input: sandbox.file('lake'), overwritePartitions: 'all' });
  await expect(load('lake/table/day=2')).rejects.toMatchObject(missing);
  await load('lake/table/day=1');
  expect(sandbox.readDirectory('lake/table')).toEqual({
    _SUCCESS: '',
    'day=1/part-00000': 'id\n2\n',
  });
});
