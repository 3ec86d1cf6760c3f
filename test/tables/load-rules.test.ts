// Each rule of a load once, on Delta Lake. load-rules.long.test.ts has the same cases for a
// directory and Iceberg.
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { csv, fromRows, outputs, parquet, read, run } from 'lisping';
import { describe, expect, test } from 'vitest';
import { serveCatalog } from '../../packages/storage/test/tables/support/catalog-server.ts';
import { useSandbox } from '../support/lisping.ts';
import {
  ALL,
  byDay,
  DELETE_ALL,
  flat,
  fromLines,
  idsIn,
  OLD,
  smallFromLines,
  testLakeRules,
  WRITTEN,
} from './support/load-rules.ts';

const sandbox = useSandbox({});
let tables = 0;

describe('Delta Lake', () => {
  testLakeRules(() => ({ output: sandbox.file(`ann@home/${tables++}`), delta: true }));

  test('under --strict, no member gets an append that another skips for other input', async () => {
    const into = { output: sandbox.file('skipped'), delta: true, append: 'daily' };
    const program = outputs({ bad: smallFromLines, good: fromLines });
    await run(program, { ...into, input: { name: 'monday', content: '10\n' } });
    const input = { name: 'tuesday', content: '1\n' };
    await expect(run(program, { ...into, input, strict: true })).rejects.toThrow(
      'LISPING_W_APPEND_SKIPPED',
    );
    expect(await idsIn(`${into.output}/bad`)).toEqual([]);
    expect(await run(program, { ...into, input: 'gone.txt', strict: true })).toMatchObject({
      warnings: [],
    });
  });
});

test('a directory without partitions may shrink only as a report', async () => {
  const many = Array.from({ length: 20 }, (_, id) => id);
  const report = { output: sandbox.file('report'), overwrite: true };
  const partition = { output: sandbox.file('sales/shop=1'), overwrite: true };
  for (const into of [report, partition]) await run(flat(...many), into);
  await expect(run(flat(1), partition)).rejects.toThrow('from 20 rows to 1,');
  const update = { input: report.output, output: report.output, update: true };
  await expect(run(DELETE_ALL, update)).rejects.toThrow('from 20 rows to 0,');
  await run(flat(1), report);
});

test.each([true, false])(
  'an update does not write null over the only column, with delta: %s',
  async (delta) => {
    const format = parquet({ schema: { id: 'int?' } });
    const output = sandbox.file(`one-column-${delta}`);
    await run(fromRows([{ id: 1 }]).write(format), { output, delta });
    const erased = read('table', format).map((row) => (row.id === 7 ? row : (null as never)));
    await expect(
      run(erased.write(format), { input: output, output, update: true }),
    ).rejects.toThrow('null in place of a row');
  },
);

describe('Iceberg', () => {
  const catalog = serveCatalog(sandbox.path);

  test('`written` is refused after the only partition field was dropped', async () => {
    const output = 'table://shop.dropped';
    await run(byDay(...OLD), { output });
    const { metadata } = catalog.tables.get(output) ?? expect.unreachable();
    metadata['partition-specs'].push({ 'spec-id': 1, fields: [] });
    metadata['default-spec-id'] = 1;
    await expect(run(flat(30), { output, ...WRITTEN })).rejects.toThrow('an earlier partitioning');
    await run(flat(30), { output, ...ALL });
    expect(await idsIn(output)).toEqual([30]);
  });
});

test.each([undefined, 'gzip'] as const)(
  'an empty day of CSV has its header, which counts as no row, with compress: %s',
  async (compress) => {
    const output = sandbox.file(`header-${compress}`);
    const format = csv({ header: true, schema: { identifier: 'int', day: 'int' } });
    const program = read('rows', format).write(format, { partitionBy: ['day'] });
    const load = (records: string) => {
      const input = { name: 'rows', content: `identifier,day\n${records}` };
      return run(program, { input, output, compress, overwritePartitions: ['day=1'] });
    };
    await load('');
    const [part] = (await load('')).parts;
    const bytes = readFileSync(`${output}/${part?.name}`);
    expect(String(compress ? gunzipSync(bytes) : bytes)).toBe('identifier\n');
    await load('7,1\n');
    await expect(load('')).rejects.toThrow('would replace rows');
  },
);
