// Vacuums and restores of tables that other tools also own, move or change, and their races with
// loads.
import { randomUUID } from 'node:crypto';
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { localFileSystem } from '@lisping/storage/io';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { deltaStore } from '../../src/tables/delta/store.ts';
import { icebergStore } from '../../src/tables/iceberg/store.ts';
import { restore, TableOutput, vacuum } from '../../src/tables/index.ts';
import type { LakeKind } from '../../src/tables/lake-table.ts';
import { compact } from '../../src/tables/upkeep/compact.ts';
import { loadCurrent } from '../../src/tables/upkeep/open.ts';
import { MemoryCatalog } from './support/memory-catalog.ts';
import { readRows, stageRows } from './support/rows.ts';

const NOW = { retain: '0s', force: true };
const files = localFileSystem;

afterEach(() => {
  vi.useRealTimers();
});

function passDays(days: number): void {
  vi.setSystemTime(Date.now() + days * 86_400_000);
}

function writeOld(path: string, content: string | Buffer = '{}'): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  utimesSync(path, 0, 0);
  return path;
}

/** Creates a table whose row 1 was replaced by row 2 a day ago. */
async function createTable(format: LakeKind) {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-upkeep-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const name = `${directory}/t`;
  const catalog = new MemoryCatalog(name);

  const store = format === 'Iceberg' ? icebergStore(files, catalog) : deltaStore(files, name);
  const table = { name, files, store };
  const stage = async (id: number) =>
    stageRows(
      await TableOutput.inStore(files, store, name, {
        mode: { kind: 'replace-all', mayChangeSchema: false },
      }),
      [{ day: 'mon', id }],
    );
  const readIds = async () => (await readRows(files, await loadCurrent(table))).map(({ id }) => id);
  await (await stage(1)).commitJob();
  const first = await loadCurrent(table);
  await (await stage(2)).commitJob();
  passDays(1);
  return {
    ...table,
    catalog,
    stage,
    readIds,
    first: first.version ?? expect.unreachable(),
    expired: first.files[0]?.location ?? expect.unreachable(),
  };
}

describe.each(['Delta Lake', 'Iceberg'] as const)('%s', (format) => {
  test.each([
    format === 'Iceberg' ? '_delta_log' : 'metadata/00001-a.metadata.json',
    'metadata/v1.gz.metadata.json',
    'elsewhere/v1.metadata.json.gz',
    '.hoodie',
    'schema/schema-0',
    '_spark_metadata',
  ])('a vacuum changes nothing beside %s', async (path) => {
    const table = await createTable(format);
    const otherTable = writeOld(`${table.name}/${path}`);
    writeOld(`${table.name}/orphan.parquet`);
    const result = await vacuum(table, NOW);
    expect(result).toMatchObject({ files: [], otherTable });
    expect(result.leftFiles).toContainEqual({
      location: table.expired,
      reason: 'another table may need it',
    });
    await restore(table, table.first);
    expect(await table.readIds()).toEqual([1]);
  });

  test.each(['behind a link', 'in a nested table'])(
    'a vacuum lists an expired file %s',
    async (reason) => {
      const table = await createTable(format);
      const partition = dirname(table.expired);
      if (reason === 'behind a link') {
        renameSync(partition, `${table.name}-cold`);
        symlinkSync(`${table.name}-cold`, partition);
      } else {
        writeOld(`${partition}/.hoodie/hoodie.properties`);
      }
      writeOld(`${table.name}/schema`); // a file of this name is no sign of Paimon
      const orphan = writeOld(`${table.name}/lisping-${randomUUID()}/orphan.parquet`);
      const planned = await vacuum(table, { ...NOW, dryRun: true });
      expect(planned.leftFiles).toEqual([{ location: table.expired, reason }]);
      expect(await vacuum(table, NOW)).toEqual(planned);
      expect([table.expired, orphan].map(existsSync)).toEqual([true, false]);
    },
  );

  test("a vacuum deletes a file that no version lists only where it must be the table's", async () => {
    const table = await createTable(format);
    const paths = ['day=1', `data/lisping-${randomUUID()}/day=1`, 'data/.lisping-1/output'];
    const orphans = paths.map((path) => writeOld(`${table.name}/${path}/a.parquet`));
    await vacuum(table, NOW);
    expect(orphans.map(existsSync)).toEqual([format === 'Iceberg', false, false]);
  });

  test('a compaction leaves a file that is a link, and a read warns of it', async () => {
    const table = await createTable(format);
    await (await table.stage(3)).commitJob();
    const options = { dryRun: true, copyRows: () => expect.unreachable() };
    const [file = expect.unreachable()] = (await loadCurrent(table)).files;
    expect(await compact(table, options)).toMatchObject({ skippedFiles: 0, warnings: [] });
    renameSync(file.location, `${table.name}-private`);
    symlinkSync(`${table.name}-private`, file.location);
    expect(await compact(table, options)).toMatchObject({
      files: [],
      skippedFiles: 1,
      warnings: [{ code: 'LISPING_W_OUTSIDE_TABLE', message: expect.stringContaining('a link') }],
    });
  });

  test.each(['staged', 'published'])(
    'a load fails if a vacuum has deleted its %s file',
    async (state) => {
      const table = await createTable(format);
      const committer = await table.stage(3);
      if (state === 'published') await committer.prepareJob();
      passDays(8);
      await vacuum(table, {});
      await expect(committer.commitJob()).rejects.toThrow('is missing, so nothing was committed');
      expect(await table.readIds()).toEqual([2]);
    },
  );

  test('a restore needs force, unless the version was current within the retention', async () => {
    const table = await createTable(format);
    if (format === 'Iceberg') table.catalog.metadata.properties = { 'gc.enabled': 'false' };
    passDays(8);
    await expect(restore(table, table.first)).rejects.toThrow('within the retention of 7d');
    const { previousVersion } = await restore(table, table.first, { force: true });
    expect(await table.readIds()).toEqual([1]);
    await restore(table, previousVersion ?? expect.unreachable());
    expect(await table.readIds()).toEqual([2]);
  });
});

describe('the log of Delta Lake', () => {
  function editLog(root: string, pattern: RegExp, replacement: string): void {
    for (const name of readdirSync(`${root}/_delta_log`)) {
      const path = `${root}/_delta_log/${name}`;
      writeFileSync(path, readFileSync(path, 'utf8').replaceAll(pattern, replacement));
    }
  }

  test('with absolute paths, a vacuum empties neither a copy nor a moved table', async () => {
    const table = await createTable('Delta Lake');
    editLog(table.name, /"path":"/g, `$&file://${table.name}/`);
    const name = `${table.name}-copy`;
    cpSync(table.name, name, { recursive: true });
    const copy = { name, files, store: deltaStore(files, name) };
    passDays(30);
    expect(await vacuum(copy, {})).toMatchObject({
      files: [],
      outsideFile: (await loadCurrent(table)).files[0]?.location,
      leftFiles: [{ location: table.expired, reason: 'outside the table' }],
    });
    rmSync(table.expired);
    expect((await vacuum(copy, {})).leftFiles).toEqual([]);
    rmSync(table.name, { recursive: true });
    await expect(vacuum(copy, {})).rejects.toThrow('the vacuum has deleted nothing');
  });

  test('a version that a vacuum has deleted can no longer be restored', async () => {
    const table = await createTable('Delta Lake');
    await vacuum(table, NOW);
    await expect(restore(table, '0', { force: true })).rejects.toMatchObject({
      code: 'LISPING_E_INPUT_MISSING',
      message: `Version 0 of ${table.name} can no longer be restored: its file ${table.expired} is missing`,
    });
    expect(await table.readIds()).toEqual([2]);
  });

  test('a vacuum refuses an unknown writer feature', async () => {
    const table = await createTable('Delta Lake');
    editLog(
      table.name,
      /"minWriterVersion":\d/g,
      '"minWriterVersion":7,"writerFeatures":["future"]',
    );
    await expect(vacuum(table, NOW)).rejects.toThrow('the feature future');
    expect(existsSync(table.expired)).toBe(true);
  });

  test('a compaction commits nothing if it has copied fewer rows than are listed', async () => {
    const table = await createTable('Delta Lake');
    const output = await TableOutput.inStore(files, table.store, table.name, {
      mode: { kind: 'append', name: 'a' },
    });
    await (await stageRows(output, [{ day: 'mon', id: 3 }])).commitJob();
    const compaction = compact(table, {
      async copyRows({ committer }) {
        await committer.setupJob();
        await committer.commitJob();
        return expect.unreachable();
      },
    });
    await expect(compaction).rejects.toThrow('lists 2 rows');
    expect(new Set(await table.readIds())).toEqual(new Set([2, 3]));
  });

  test('a commit is no older than its file', async () => {
    const table = await createTable('Delta Lake');
    editLog(table.name, /"timestamp":\d+/g, '"timestamp":1');
    expect((await vacuum(table, {})).files).toEqual([]);
    passDays(7);
    expect((await vacuum(table, {})).files).toEqual([table.expired]);
  });

  test('a restore names each lost column and field', async () => {
    const table = await createTable('Delta Lake');
    const struct = (types: object) => ({
      type: 'struct',
      fields: Object.entries(types).map(([name, type]) => ({ name, type, nullable: true })),
    });
    for (const [version, dropped] of [{ y: 'long' }, {}].entries()) {
      const point = struct({ x: 'long', ...dropped });
      const list = { type: 'array', elementType: point, containsNull: true };
      const map = { type: 'map', keyType: 'string', valueType: point, valueContainsNull: true };
      const schemaString = JSON.stringify(struct({ day: 'string', ...dropped, list, map }));
      const metaData = {
        id: 't',
        format: { provider: 'parquet' },
        schemaString,
        partitionColumns: ['day'],
        configuration: {},
      };
      appendFileSync(
        `${table.name}/_delta_log/${String(version).padStart(20, '0')}.json`,
        `${JSON.stringify({ metaData })}\n`,
      );
    }
    await expect(restore(table, '0', { force: true })).rejects.toThrow(
      'the columns "y", "list.element.y", "map.value.y"',
    );
  });
});

describe('the metadata of Iceberg', () => {
  /**
   * Returns the members of a metadata file that follows the file `vPARENT`. The file `vN` has the
   * time N.
   */
  const following = (parent: number, time: number) => ({
    'last-updated-ms': time,
    'metadata-log': [
      { 'metadata-file': `/t/metadata/v${parent}.metadata.json`, 'timestamp-ms': parent },
    ],
  });
  const adding = (list: string) => ({ snapshots: [{ 'snapshot-id': 1, 'manifest-list': list }] });

  test.each([
    ['another UUID', true, { 'table-uuid': 'other' }],
    ['a later time', true, following(30, 50)],
    ['a later sequence number', true, { 'last-sequence-number': 3 }],
    ['a successor with a slow clock', true, following(40, 35)],
    ['an overtaken commit', true, { ...following(10, 15), ...adding(import.meta.filename) }],
    ['a lost race', false, { ...following(10, 15), ...adding('/deleted.avro') }],
    ['an ancestor before a gap', false, following(1, 2)],
  ])('%s holds a vacuum back: %s', async (_, holdsBack, members) => {
    const table = await createTable('Iceberg');
    Object.assign(table.catalog.metadata, following(30, 40));
    const own = await table.catalog.load();
    const store = (version: number, changes: object): string =>
      writeOld(
        `${table.name}/metadata/v${version}.metadata.json`,
        gzipSync(JSON.stringify({ ...own, ...changes })),
      );
    for (const version of [20, 30, 40]) store(version, following(version - 10, version));
    const other = store(99, members);
    expect((await vacuum(table, NOW)).otherTable).toBe(holdsBack ? other : undefined);
    expect(existsSync(table.expired)).toBe(holdsBack);
  });

  test('an unreadable file holds a vacuum back', async () => {
    const table = await createTable('Iceberg');
    const otherTable = writeOld(`${table.name}/metadata/v9.metadata.json`, '{"format');
    expect(await vacuum(table, NOW)).toMatchObject({ files: [], otherTable });
  });

  test.each([
    ['gc.enabled=false', { properties: { 'gc.enabled': 'false' } }, NOW],
    ['format version 3', { 'format-version': 3 }, NOW],
    [
      'less than the 10d',
      { properties: { 'history.expire.max-snapshot-age-ms': '864000000' } },
      { retain: '8d' },
    ],
    ['Invalid --retain', {}, { ...NOW, retain: '7' }],
  ])('a vacuum is refused: %s', async (message, members, rules) => {
    const table = await createTable('Iceberg');
    Object.assign(table.catalog.metadata, members);
    passDays(30);
    await expect(vacuum(table, rules)).rejects.toThrow(message);
    expect(existsSync(table.expired)).toBe(true);
  });

  test('a vacuum and a restore change nothing if other commits come first', async () => {
    const table = await createTable('Iceberg');
    const commit = table.catalog.commit.bind(table.catalog);
    const commitSecond: typeof commit = async (request) => {
      table.catalog.commit = commit;
      await (await table.stage(3)).commitJob();
      table.catalog.commit = commitSecond;
      return await commit(request);
    };
    table.catalog.commit = commitSecond;
    await expect(restore(table, table.first)).rejects.toThrow('nothing was restored');
    expect(await table.readIds()).toEqual([3]);
    await expect(vacuum(table, NOW)).rejects.toThrow('each of 5 attempts');
    expect(existsSync(table.expired)).toBe(true);
  });

  /** Returns a table whose column `id`, which is field 1, has given way to `fields`. */
  async function createEvolved(...fields: object[]) {
    const table = await createTable('Iceberg');
    const schemas = [[{ id: 1, name: 'id' }], fields].map((own, at) => ({
      type: 'struct',
      'schema-id': at,
      fields: [...own, { id: 2, name: 'day', type: 'string' }].map((field) => ({
        type: 'long',
        required: false,
        ...field,
      })),
    }));
    Object.assign(table.catalog.metadata, { schemas, 'current-schema-id': 1, 'last-column-id': 3 });
    return table;
  }

  test('a restore accepts a renamed column, but not one that was added again', async () => {
    const renamed = await createEvolved({ id: 1, name: 'key' });
    expect((await restore(renamed, renamed.first)).commit.version).toBe(renamed.first);
    const replaced = await createEvolved({ id: 3, name: 'id' });
    replaced.catalog.metadata.refs = { trial: { type: 'branch', 'snapshot-id': replaced.first } };
    for (const version of [replaced.first, 'trial'])
      await expect(restore(replaced, version)).rejects.toThrow('replaced the column "id"');
  });

  test.each([
    [{ required: true }, '"id" now allows no null'],
    [{ type: 'string' }, '"id" had the type bigint, and now has string'],
  ])('a restore refuses a column that has changed to %j', async (change, message) => {
    const table = await createEvolved({ id: 1, name: 'id', ...change });
    await expect(restore(table, table.first)).rejects.toThrow(message);
  });

  test('the commit that adds a column extends the name mapping', async () => {
    const table = await createEvolved();
    table.catalog.metadata.properties = { 'schema.name-mapping.default': '[]' };
    const commit = vi.spyOn(table.catalog, 'commit');
    const extended = (await loadCurrent(table)).withColumnsOf([
      { name: 'note', type: 'string', isNullable: true },
    ]);
    const prepared = await extended?.writer('add').prepare({
      runId: 'a',
      program: undefined,
      mode: 'append',
      removedRows: 0,
      appendName: undefined,
      added: [],
      removed: [],
    });
    await prepared?.send();
    expect(commit.mock.lastCall?.[0].updates).toContainEqual({
      action: 'set-properties',
      updates: { 'schema.name-mapping.default': '[{"field-id":4,"names":["note"]}]' },
    });
  });
});
