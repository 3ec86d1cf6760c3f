// Tests where a dataset takes a column from if both a file and its path may have it.
import { csv, jsonLines, parquet, read, run } from 'lisping';
import { beforeAll, describe, expect, test } from 'vitest';
import { duckdb } from '../support/duckdb.ts';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({
  'csv/shop=path/day=path/a': 'day\nfile\n',
  'json/shop=path/day=path/a': '{"day":"file"}\n',
  'parquet/shop=path/day=path/a': '',
});
beforeAll(() =>
  duckdb(
    `COPY (SELECT 'file' AS day) TO '${sandbox.file('parquet/shop=path/day=path/a')}' (FORMAT parquet)`,
  ),
);

const schema = { day: 'string', shop: 'string' } as const;

describe.each([
  ['csv', 'with', csv({ header: true, schema })],
  ['csv', 'without', csv({ header: true })],
  ['json', 'with', jsonLines({ schema })],
  ['json', 'without', jsonLines()],
  ['parquet', 'with', parquet({ schema })],
] as const)('%s %s a schema', (table, _, format) => {
  test.each([
    ['', 'path'],
    ['/shop=path', 'path'],
    ['/shop=path/day=*', 'path'],
    ['/shop=path/day=path', 'file'],
    ['/shop=path/day=path/*', 'file'],
  ])('TABLE%s takes the day from the %s', async (below, day) => {
    const rows = [];
    const input = sandbox.file(table) + below;
    for await (const row of await run(read<unknown>('sales', format), { input })) rows.push(row);
    expect(rows).toEqual([{ day, shop: 'path' }]);
  });
});
