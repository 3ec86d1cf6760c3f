// Further loads into the tables that Spark wrote: other layouts of deletes, and Iceberg's types and
// partition transforms.
import { fromRows, outputs, parquet, run } from 'lisping';
import { describe, expect, test } from 'vitest';
import { serveCatalog } from '../../packages/storage/test/tables/support/catalog-server.ts';
import { copySparkTable } from '../../packages/storage/test/tables/support/spark-tables.ts';
import { useSandbox } from '../support/lisping.ts';
import {
  append,
  format,
  load,
  NEW_ROW,
  readRows,
  testKeepsDeletes,
} from './support/spark-writes.ts';

const sandbox = useSandbox({});
const catalog = serveCatalog(sandbox.path);

testKeepsDeletes(catalog, 'delta/sidecars', 'iceberg/shared_deletes');

test("replacing one member's partition does not delete the rows appended to another", async () => {
  const members = outputs({
    flat: load,
    days: fromRows([NEW_ROW]).write(format, { partitionBy: ['day'] }),
  });
  const output = 'table://members';
  await run(members, { output, append: 'new' });
  await expect(run(members, { output, overwritePartitions: ['days/day=a'] })).rejects.toThrow(
    'LISPING_W_MEMBER_REPLACED',
  );
});

describe('Iceberg', () => {
  /**
   * Copies a table, adds the column `extra`, and partitions new files by a transform of the column
   * `sourceId`.
   */
  async function copyWith(type: string, transform: string, sourceId: number): Promise<string> {
    const output = await copySparkTable('iceberg/deletes', catalog);
    const { metadata } = catalog.tables.get(output) ?? expect.unreachable();
    const [schema] = metadata.schemas as { fields: object[] }[];
    schema?.fields.push({ id: 3, name: 'extra', type, required: false });
    metadata['partition-specs'].push({
      'spec-id': 1,
      fields: [{ name: 'part', transform, 'source-id': sourceId }],
    });
    metadata['default-spec-id'] = 1;
    return output;
  }

  test.each([
    ['bucket[4]', 'long'],
    ['truncate[4]', 'string'],
    ['identity', 'decimal(9, 2)'],
    ['identity', 'float'],
    ['identity', 'double'],
    ['identity', 'binary'],
  ])('refuses to write partitions by %s of a %s', async (transform, type) => {
    await expect(append(await copyWith(type, transform, 3))).rejects.toThrow(
      `partitions by ${transform}`,
    );
  });

  test.each(['time', 'uuid', 'fixed[4]'])('refuses to write a %s', async (type) => {
    const program = fromRows([{ id: 1, extra: null }]).write(
      parquet({ schema: { id: 'int', extra: 'string?' } }),
    );
    const output = await copyWith(type, 'identity', 1);
    await expect(run(program, { output, append: 'new' })).rejects.toThrow(
      'which Lisping cannot write',
    );
  });

  test.each([
    ['year', '2026'],
    ['month', '2026-03'],
    ['day', '2026-03-02'],
    ['hour', '2026-03-02-08'],
  ])('replaces the partition of one %s', async (transform, value) => {
    const output = await copyWith('timestamptz', transform, 3);
    const withTime = parquet({ schema: { id: 'int', day: 'string', extra: 'timestamp' } });
    const rows = [
      { id: 1, day: 'a', extra: '2026-03-02T08:30:00.000000Z' },
      { ...NEW_ROW, extra: '1969-12-31T23:30:00.000000Z' },
    ];
    await run(fromRows(rows).write(withTime), { output, overwritePartitions: 'all' });
    await run(fromRows([]).write(withTime), {
      output,
      overwritePartitions: [`part=${value}`],
      allowShrink: true,
    });
    expect(await readRows(output)).toEqual([NEW_ROW]);
  });
});
