// Lisping changes the tables that Spark wrote without reviving deleted rows, and refuses a write
// that a table forbids.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { localFileSystem as files } from '@lisping/storage/io';
import { fromRows, job, jsonLines, mapOf, parquet, read, run, type Schema } from 'lisping';
import { describe, expect, test } from 'vitest';
import { writeCheckpointIfDue } from '../../packages/storage/src/tables/delta/checkpoint.ts';
import {
  checkpointLocation,
  commitLocation,
  readVersion,
} from '../../packages/storage/src/tables/delta/log.ts';
import { serveCatalog } from '../../packages/storage/test/tables/support/catalog-server.ts';
import {
  copySparkTable,
  locateSparkTable,
  readSparkRows,
} from '../../packages/storage/test/tables/support/spark-tables.ts';
import { useSandbox } from '../support/lisping.ts';
import { sortById } from './support/sorted-rows.ts';
import {
  append,
  deleteFirstRow,
  format,
  load,
  NEW_ROW,
  readRows,
  table,
  testKeepsDeletes,
} from './support/spark-writes.ts';

const sandbox = useSandbox({});
const catalog = serveCatalog(sandbox.path);

testKeepsDeletes(catalog, 'delta/vectors', 'iceberg/deletes');

test('equality deletes apply to a file after its manifest is rewritten, and not to new files', async () => {
  const output = await copySparkTable('iceberg/equality', catalog);
  await run(fromRows([]).write(format), {
    output,
    overwritePartitions: ['day=b'],
    allowShrink: true,
  });
  await expect(readRows(output)).rejects.toThrow('equality deletes');
  await run(load, { output, overwritePartitions: ['day=a'] });
  expect(await readRows(output)).toEqual([NEW_ROW]);
});

test.each([
  ['delta/by_name', 'column mapping'],
  ['delta/by_id', 'column mapping'],
  ['iceberg/v1', 'format version 1'],
  ['iceberg/vectors', 'format version 3'],
])('%s cannot be written', async (name, feature) => {
  await expect(append(await copySparkTable(name, catalog))).rejects.toThrow(`it has ${feature}`);
});

test.each([
  ['is empty', ''],
  ['is too long', 'é'.repeat(50)],
])('refuses a partition value that %s', async (message, day) => {
  const output = await copySparkTable('iceberg/deletes', catalog);
  await expect(
    run(fromRows([{ id: 1, day }]).write(format), { output, append: 'new' }),
  ).rejects.toThrow(message);
});

test('a new column of Iceberg does not show the values of a dropped one', async () => {
  const output = await copySparkTable('iceberg/renames', catalog);
  const wider = parquet({ schema: { id: 'int', store: 'string', extra: 'string?' } });
  await run(fromRows([{ id: 3, store: 'z', extra: 'new' }]).write(wider), {
    output,
    append: 'new',
    addColumns: true,
  });
  const rows = await sortById(run(read('t', wider), { input: output }));
  expect(rows.map(({ extra }) => extra)).toEqual([null, null, 'new']);
});

test('refuses JSON, and the output of a job', async () => {
  const output = await copySparkTable('delta/inline', catalog);
  const copy = job({ input: format, map: (row, emit) => emit(row.day, row), output: format });
  const options = { input: locateSparkTable('delta/inline'), output, append: 'new' };
  await expect(run(table.write(jsonLines()), options)).rejects.toThrow('cannot hold this output');
  await expect(run(copy, options)).rejects.toThrow('cannot hold this output');
});

test.each<[string, Schema]>([
  ['needs its partition column "day"', { id: 'int' }],
  ['needs the column "id"', { day: 'string' }],
  ['allows no null in the column "id"', { id: 'int?', day: 'string' }],
  ['has no column "map.key.b"', { day: 'string', map: mapOf({ a: 'int', b: 'int?' }, 'int') }],
])('refuses a schema if the table %s', async (message, schema) => {
  const into = { output: 'table://shop.strict', append: 'new', addColumns: true };
  const strict = parquet({ schema: { id: 'int', map: mapOf({ a: 'int' }, 'int'), day: 'string' } });
  await run(fromRows<never>([]).write(strict, { partitionBy: ['day'] }), into);
  await expect(run(fromRows<never>([]).write(parquet({ schema })), into)).rejects.toThrow(message);
});

describe('Delta Lake', () => {
  /** Replaces a text in the commit that has created the table. */
  type Edit = readonly [from: string, to: string];

  const inSchema = (json: string): string => json.replaceAll('"', '\\"');
  const addProperty = (key: string, value: string): Edit => [
    '"configuration":{',
    `$&"${key}":"${value}",`,
  ];
  const addFeature = (name: string): Edit => ['"writerFeatures":[', `$&"${name}",`];
  const annotateId = (key: string): Edit => [inSchema('"metadata":{'), inSchema(`$&"${key}":"1"`)];
  const retype = (from: string, to: string): Edit => [inSchema(`"${from}"`), inSchema(`"${to}"`)];

  async function copyWith(...edits: Edit[]): Promise<string> {
    const root = await copySparkTable('delta/vectors', catalog);
    const commit = commitLocation(root, 0);
    for (const [from, to] of edits)
      writeFileSync(commit, readFileSync(commit, 'utf8').replace(from, to));
    return root;
  }

  test.each<[string, Edit]>([
    ['writer version 8', ['"minWriterVersion":7', '"minWriterVersion":8']],
    ...['rowTracking', 'inCommitTimestamp', 'clustering', 'icebergCompatV2', 'future'].map(
      (name): [string, Edit] => [`the feature ${name}`, addFeature(name)],
    ),
    ['the constraint delta.constraints.small', addProperty('delta.constraints.small', 'id < 50')],
    ['a constraint on a column', annotateId('delta.invariants')],
    ['a generated column', annotateId('delta.generationExpression')],
    ['an identity column', annotateId('delta.identity.start')],
    ['a column with a default', annotateId('CURRENT_DEFAULT')],
    ['a constraint on the length', annotateId('__CHAR_VARCHAR_TYPE_STRING')],
    ['a binary partition column', retype('string', 'binary')],
  ])('refuses to write with %s', async (feature, edit) => {
    await expect(append(await copyWith(edit))).rejects.toThrow(`it has ${feature}`);
  });

  test.each(['byte', 'short'])('refuses to write a %s', async (type) => {
    await expect(append(await copyWith(retype('long', type)))).rejects.toThrow(
      'which Lisping cannot write',
    );
  });

  test('accepts features that the table does not use, or that ask nothing of the commit', async () => {
    const features = [
      'allowColumnDefaults',
      'changeDataFeed',
      'checkConstraints',
      'columnMapping',
      'domainMetadata',
      'generatedColumns',
      'identityColumns',
      'timestampNtz',
      'typeWidening',
      'vacuumProtocolCheck',
    ];
    const output = await copyWith(
      ...features.map(addFeature),
      addProperty('delta.appendOnly', 'false'),
    );
    await run(load, { output, overwritePartitions: 'all', allowShrink: true });
    expect(await readRows(output)).toEqual([NEW_ROW]);
  });

  test.each([true, false])(
    'writeStatsAsJson=%s decides whether a commit writes a checkpoint',
    async (hasJson) => {
      const output = await copyWith(
        addProperty('delta.checkpointInterval', '2'),
        addProperty('delta.checkpoint.writeStatsAsJson', String(hasJson)),
      );
      await append(output);
      expect(existsSync(checkpointLocation(output, 6))).toBe(hasJson);
      expect(await readRows(output)).toEqual([...readSparkRows('delta/vectors'), NEW_ROW]);
    },
  );

  // "Writer Requirements for AddCDCFile" in PROTOCOL.md.
  test('a change data feed stops only an update that rewrites files', async () => {
    const output = await copyWith(addProperty('delta.enableChangeDataFeed', 'true'));
    const into = { input: output, output, update: true };
    await append(output);
    await run(table.deleteWhere(({ id }) => id === NEW_ROW.id).write(format), into);
    await expect(deleteFirstRow(output)).rejects.toThrow('has a change data feed');
    expect(await readRows(output)).toEqual(readSparkRows('delta/vectors'));
    const { warnings } = await run(table.deleteWhere(({ id }) => id === 0).write(format), {
      ...into,
      allow: ['LISPING_W_CHANGE_FEED'],
    });
    expect(warnings.map(({ code }) => code)).toEqual(['LISPING_W_CHANGE_FEED']);
    await run(load, { output, overwritePartitions: 'all', allowShrink: true });
  });

  describe('with delta.setTransactionRetentionDuration', () => {
    /** Appends version 6, and checkpoints it without its `txn`, as InMemoryLogReplay.scala does. */
    async function appendAndExpire(retention: string): Promise<string> {
      const root = await copyWith(addProperty('delta.setTransactionRetentionDuration', retention));
      await append(root);
      const commit = commitLocation(root, 6);
      const text = readFileSync(commit, 'utf8');
      writeFileSync(commit, text.replaceAll(/^\{"txn".*\n/gm, ''));
      const snapshot = await readVersion(files, root, '6');
      const configuration = new Map([['delta.checkpointInterval', '1']]);
      const metadata = { ...snapshot.metadata, configuration };
      await writeCheckpointIfDue(files, { ...snapshot, metadata }, 6);
      writeFileSync(commit, text);
      return root;
    }

    test('an expired name is found in its commit', async () => {
      const output = await appendAndExpire('interval 1 second');
      expect((await append(output)).commit).toMatchObject({ isDuplicate: true });
      expect((await run(load, { output, append: 'other' })).commit?.addedRows).toBe(1);
    });

    test('an unknown name is a stop once commits are deleted', async () => {
      const output = await appendAndExpire('interval 1 second');
      rmSync(commitLocation(output, 0));
      const other = { output, append: 'other' };
      await expect(run(load, other)).rejects.toThrow('lets names expire');
      const allow = ['LISPING_W_APPEND_EXPIRED'] as const;
      expect((await run(load, { ...other, allow })).warnings).toMatchObject([{ code: allow[0] }]);
      expect((await run(load, other)).commit).toMatchObject({ isDuplicate: true });
    });

    test('a table that is younger than its retention has lost no name', async () => {
      const output = await appendAndExpire('interval 9000 weeks');
      rmSync(commitLocation(output, 0));
      expect((await run(load, { output, append: 'other' })).commit?.addedRows).toBe(1);
    });
  });

  test('delta.appendOnly allows only an append', async () => {
    const output = await copyWith(addProperty('delta.appendOnly', 'TRUE'));
    for (const overwritePartitions of ['all', 'written', ['day=a']] as const)
      await expect(run(load, { output, overwritePartitions })).rejects.toThrow('delta.appendOnly');
    await expect(deleteFirstRow(output)).rejects.toThrow('delta.appendOnly');
    await append(output);
    expect(await readRows(output)).toEqual([...readSparkRows('delta/vectors'), NEW_ROW]);
  });
});
