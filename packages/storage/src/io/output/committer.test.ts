// The rules for existing tables, which do not depend on the file system. test/io/contract.test.ts
// covers those that do, and test/io/commit-faults.test.ts and test/io/crashes.test.ts cover
// recovery.
import { jsonLines } from '@lisping/core/formats';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import {
  commit,
  createTree,
  machine,
  MODES,
  partitionedBy,
  reading,
  replacing,
  stage,
  type Tree,
} from '../../../test/io/support/committer-contract.ts';
import { hasCode, treeOf } from '../../../test/io/support/contract.ts';
import { misfit, tableIn } from '../../../test/io/support/load-contract.ts';
import type { FileSystem } from '../file-system.ts';
import { findFiles } from '../input/find-files.ts';
import { MEMORY, MemoryFileSystem } from '../memory.ts';
import { errorCode, LispingError } from '@lisping/core';
import type { LockOptions } from '../commit/lock.ts';
import { waitForCommit } from '../commit/recovery.ts';
import { toLocation } from '../native-path.ts';
import { respell } from './naming.ts';
import type { OutputLayout } from './partitions.ts';
import { repairTable } from './repair.ts';

const OUT = `${MEMORY}/lake/out`;
const UUID = '5f1c2b7e-0d3a-4c8e-9b6f-1a2b3c4d5e6f';
const written = (...columns: string[]) =>
  ({ mode: MODES.written, layouts: partitionedBy(...columns) }) as const;
const treeWith = (...paths: string[]): Tree =>
  Object.fromEntries(paths.map((path) => [path, 'old']));

let files: MemoryFileSystem;
beforeEach(() => void (files = new MemoryFileSystem()));

describe('a replacement that leaves less than a tenth', () => {
  const bytes = (sizes: Record<string, number>): Tree =>
    Object.fromEntries(
      Object.entries(sizes).map(([path, size]) => [`${path}part-00000`, 'x'.repeat(size)]),
    );
  const flat = { directory: '', partitionBy: [] };
  const byDay = partitionedBy('day');
  const member = (directory: string, layout: OutputLayout = byDay[0]!) => ({
    ...layout,
    directory,
  });
  const named = (...partitions: string[]) => ({ kind: 'replace-named', partitions }) as const;
  const all = { kind: 'replace-all', mayChangeSchema: false } as const;
  const overwrite = { kind: 'replace-unpartitioned' } as const;
  const DAYS = { 'day=1/': 100, 'day=2/': 100 };
  type Sizes = Record<string, number>;

  // prettier-ignore
  test.each<[string, Sizes, Sizes, Parameters<typeof commit>[3], string]>([
    ['of a written partition', DAYS, { 'day=1/': 9, 'day=2/': 900 }, written('day'), 'out/day=1 from 100 bytes to 9'],
    ['of two named partitions', DAYS, {}, { mode: named('day=1', 'day=2'), layouts: byDay }, 'The same goes for 1 other partition'],
    ['of one month of a named year', { 'y=1/m=1/': 100, 'y=1/m=2/': 1 }, { 'y=1/m=1/': 100 }, { mode: named('y=1'), layouts: partitionedBy('y', 'm') }, 'out/y=1/m=2 from 1 byte to 0'],
    ['of the whole table', DAYS, { 'day=1/': 19 }, { mode: all, layouts: byDay }, 'out from 200 bytes to 19'],
    ['of a table that loses its partitions', DAYS, { '': 19 }, { mode: all }, 'out from 200 bytes to 19'],
    ['of one member', { 'a/day=1/': 100 }, { 'b/day=1/': 100 }, { mode: all, layouts: [member('a'), member('b')] }, 'out/a from 100 bytes to 0'],
    ['of a Hive table without partitions', { '': 100 }, { '': 9 }, { mode: overwrite, tableName: 'table://t' }, 'table://t from 100 bytes to 9'],
  ])('%s needs allowShrink', async (_, old, staged, options, message) => {
    await createTree(files, OUT, { _SUCCESS: '', ...bytes(old) });
    await expect(commit(files, OUT, bytes(staged), options)).rejects.toMatchObject({
      code: 'LISPING_E_SHRINK',
      message: expect.stringContaining(message),
    });
    expect(await treeOf(files, OUT)).toEqual({ _SUCCESS: '', ...bytes(old) });
    await commit(files, OUT, bytes(staged), { ...options, allowShrink: true });
    expect(await treeOf(files, OUT)).toEqual({ _SUCCESS: '', ...bytes(staged) });
  });

  // prettier-ignore
  test.each<[string, Sizes, Sizes, Parameters<typeof commit>[3]]>([
    ['exactly a tenth', DAYS, { 'day=1/': 10 }, written('day')],
    ['a tenth of the table, in one of its partitions', DAYS, { 'day=1/': 20 }, { mode: all, layouts: byDay }],
    ['a new partition without rows', DAYS, {}, { mode: named('day=3'), layouts: byDay }],
    ['a table that only loses its partitions', DAYS, { '': 200 }, { mode: all }],
    ['an output without partitions', { '': 100 }, { '': 0 }, { mode: overwrite }],
    ['a member without partitions', { 'a/day=1/': 1, 'b/': 100 }, { 'a/day=1/': 1 }, { mode: all, layouts: [member('a'), member('b', flat)] }],
  ])('is not %s', async (_, old, staged, options) => {
    await createTree(files, OUT, { _SUCCESS: '', ...bytes(old) });
    await commit(files, OUT, bytes(staged), options);
    expect(await treeOf(files, OUT)).toMatchObject(bytes(staged));
  });
});

describe('the mode `written`', () => {
  test('replaces a partition with any files, and leaves all other files alone', async () => {
    const kept = treeWith('README.md', 'a=1/b=2/000000_0', 'a=2/b=1/data_0.parquet');
    const replaced = treeWith(`a=1/b=1/part-00000-${UUID}.c000.parquet`, 'a=1/b=1/SUBDIR_1/x');
    await createTree(files, OUT, { ...kept, ...replaced });
    const staged = { 'a=1/b=1/part-00000': 'new', 'a=3/b=1/part-00000': 'new' };
    const changes = await commit(files, OUT, staged, written('a', 'b'));
    expect(changes).toMatchObject({ added: 1, replaced: 1, kept: 2 });
    expect(await treeOf(files, OUT)).toEqual({ _SUCCESS: '', ...kept, ...staged });
  });

  test.each([
    ['string', 'x=Caf%C3%A9%20Bar', 'x=Café Bar', 1],
    ['int', 'x=03', 'x=3', 1],
    ['number', 'x=3.0', 'x=3', 1],
    ['date', 'x=2026-03-01T08%3A30%3A00.000Z', 'x=2026-03-01 08%3A30%3A00', 1],
    ['string', 'x=03', 'x=3', 0],
  ])('for a column of type %s, compares %s and %s by value', async (type, theirs, ours, count) => {
    await createTree(files, OUT, treeWith(`${theirs}/data`));
    const layouts = [{ directory: '', partitionBy: [{ name: 'x', type }] }];
    await commit(files, OUT, { [`${ours}/part-00000`]: 'new' }, { mode: MODES.written, layouts });
    expect(Object.keys(await treeOf(files, OUT))).toHaveLength(3 - count);
  });

  test.each([
    ['day=1/part-00000', ['shop']],
    ['day=1/part-00000', ['day', 'shop']],
    ['day=1/part-00000', []],
    ['day=1/shop=a/part-00000', ['day']],
    ['day=1/shop=a/part-00000', ['shop', 'day']],
    ['part-00000', ['day']],
    ['good/day=1/part-00000', ['day']],
  ])('refuses a table with %s for the columns %j, before any work', async (path, columns) => {
    await createTree(files, OUT, treeWith('_SUCCESS', path));
    await expect(stage(files, OUT, {}, written(...columns))).rejects.toThrow('columns differ');
  });

  test('refuses a partition that may exist under another name, if its type is unknown', async () => {
    await createTree(files, OUT, treeWith('x=03/data', 'x=04/data', 'x=4/data'));
    const staged = { 'x=3/part-00000': 'new' };
    await expect(commit(files, OUT, staged, written('x'))).rejects.toThrow('Cannot tell whether');
    const changes = await commit(files, OUT, { 'x=4/part-00000': 'new' }, written('x'));
    expect(changes).toMatchObject({ replaced: 1, kept: 2 });
  });

  test.each([1, 2])('does not replace day %i if it has partitions of its own', async (day) => {
    const tree = treeWith('day=1/part-00000', 'day=2/part-00000', `day=${day}/hour=8/part-00000`);
    await createTree(files, OUT, tree);
    const staged = { [`day=${day}/part-00000`]: 'new' };
    await expect(commit(files, OUT, staged, written('day'))).rejects.toThrow(/differ.*hour=8/);
    expect(await treeOf(files, OUT)).toEqual(tree);
  });

  test('deletes the summary files above a changed partition, and no others', async () => {
    const kept = treeWith('a=1/b=2/x', 'a=1/b=2/_metadata', 'a=2/b=1/x', 'a=2/_metadata');
    const stale = treeWith('_metadata', '_common_metadata', 'a=1/_metadata');
    await createTree(files, OUT, { ...kept, ...stale });
    const staged = { 'a=1/b=1/part-00000': 'new' };
    await commit(files, OUT, staged, written('a', 'b'));
    expect(await treeOf(files, OUT)).toEqual({ _SUCCESS: '', ...kept, ...staged });
  });

  test.each(['a=1', 'a=1/b=1'])('does not replace a file with the name %s', async (path) => {
    await createTree(files, OUT, { [path]: '' });
    const committed = commit(files, OUT, { 'a=1/b=1/part-00000': 'new' }, written('a', 'b'));
    await expect(committed).rejects.toThrow('something else has that name');
  });

  test('refuses an output path that repeats a partition column', async () => {
    await expect(stage(files, `${OUT}/day=1`, {}, written('day'))).rejects.toThrow('already ends');
  });

  test('creates a table that another process has briefly created for its lock', async () => {
    const inUse = new LispingError('LISPING_E_OUTPUT_WRITE', 'ENOTEMPTY');
    const racing = replacing(files, {
      async stage(location) {
        const area = await files.stage(location);
        return {
          ...area,
          publish: (path) => (path === '' ? Promise.reject(inUse) : area.publish(path)),
        };
      },
    });
    await commit(racing, OUT, { 'day=1/part-00000': 'new' }, written('day'));
    expect(await treeOf(files, OUT)).toEqual({ _SUCCESS: '', 'day=1/part-00000': 'new' });
  });

  test('reports a rename that has failed, even if the partition has appeared', async () => {
    await createTree(files, OUT, treeWith('day=1/part-00000'));
    const move = async (): Promise<void> => {
      await createTree(files, OUT, treeWith('day=2/part-00000'));
      throw new LispingError('LISPING_E_OUTPUT_WRITE', 'ENOTEMPTY');
    };
    const racing = replacing(files, {
      stage: async (location) => ({ ...(await files.stage(location)), publish: move }),
    });
    const committed = commit(
      racing,
      `${OUT}/day=2`,
      { 'part-00000': 'new' },
      { mode: MODES.create },
    );
    await expect(committed).rejects.toThrow('created by another process');
  });

  test('commits even if the old files cannot be deleted', async () => {
    await createTree(files, OUT, treeWith('day=1/theirs'));
    const denied = new LispingError('LISPING_E_HDFS_DENIED', 'Permission denied');
    const notices: string[] = [];
    const restricted = replacing(files, {
      delete: (at) => (at.includes('.commit-') ? Promise.reject(denied) : files.delete(at)),
    });
    const options = { ...written('day'), onNotice: (text: string) => notices.push(text) };
    await commit(restricted, OUT, { 'day=1/part-00000': 'new' }, options);
    expect(notices).toEqual([expect.stringContaining('old files remain')]);
    expect(await findFiles(files, toLocation(OUT), { depth: 'all' })).toMatchObject([{ size: 3 }]);
  });

  test('replaces a named member without partitions whole, even by no rows', async () => {
    const kept = treeWith('good/day=1/part-00000', 'other/part-00000');
    await createTree(files, OUT, { ...kept, ...treeWith('bad/part-00000', 'n/sum/part-00001') });
    const layouts = [
      { directory: 'good', partitionBy: [{ name: 'day' }] },
      { directory: 'bad', partitionBy: [] },
      { directory: 'n/sum', partitionBy: [] },
    ];
    const staged = { 'good/day=2/part-00000': 'new', 'n/sum/part-00000': '12345' };
    await expect(stage(files, OUT, {}, { mode: MODES.written, layouts })).rejects.toThrow(
      'LISPING_W_MEMBER_REPLACED',
    );
    const naming = (...members: string[]) => ({ mode: { ...MODES.written, members }, layouts });
    await expect(stage(files, OUT, {}, naming('good'))).rejects.toThrow('has partitions');
    expect(await commit(files, OUT, staged, naming('bad', 'n/sum'))).toEqual({
      added: 1,
      replaced: 0,
      removed: 0,
      kept: 1,
      replacedDirectories: [
        { directory: 'bad', bytesBefore: 3, bytesAfter: 0 },
        { directory: 'n/sum', bytesBefore: 3, bytesAfter: 5 },
      ],
    });
    expect(await treeOf(files, OUT)).toEqual({ _SUCCESS: '', ...kept, ...staged });
    const inTable = stage(files, `${OUT}/good`, {}, { mode: MODES.written, layouts });
    await expect(inTable).rejects.toThrow('holds day=');
  });
});

describe('the mode `named`', () => {
  const layouts = [
    { directory: 'sales', partitionBy: [{ name: 'year', type: 'int' }, { name: 'month' }] },
    { directory: 'total', partitionBy: [] },
  ];
  const named = (...partitions: string[]) =>
    ({ mode: { kind: 'replace-named', partitions }, layouts }) as const;

  test('replaces all partitions below a name, and a named member', async () => {
    const kept = treeWith('sales/year=1/month=1/a');
    const old = treeWith('sales/year=2/month=1/a', 'sales/year=2/month=2/a', 'total/part-00000');
    await createTree(files, OUT, { ...kept, ...old });
    const staged = { 'sales/year=2/month=2/part-00000': 'new' };
    const changes = await commit(files, OUT, staged, {
      ...named(),
      mode: {
        kind: 'replace-named',
        partitions: ['sales/year=02/', 'sales/year=2/month=1'],
        members: ['total'],
      },
      allowShrink: true,
    });
    expect(changes).toMatchObject({ added: 0, replaced: 1, removed: 1, kept: 1 });
    expect(await treeOf(files, OUT)).toEqual({ _SUCCESS: '', ...kept, ...staged });
  });

  test.each([
    ['year=1', 'writes no such directory'],
    ['total/year=1', 'has no partitions'],
    ['sales', 'is partitioned by year, month'],
    ['sales/month=1', 'is partitioned by year, month'],
    ['sales/year=1/month=1/day=1', 'is partitioned by year, month'],
    ['sales/year=1/../../x=1', 'is partitioned by year, month'],
    ['sales/year=', 'is empty'],
    ['sales/year=MMXXVI', 'has the type int'],
  ])('refuses the name %s', async (name, message) => {
    await expect(stage(files, OUT, {}, named(name))).rejects.toMatchObject({
      message: expect.stringContaining(message),
      hint: expect.stringContaining('sales/year=VALUE/month=VALUE'),
    });
  });

  test('refuses a name that may be another spelling of a partition, even without rows', async () => {
    await createTree(files, OUT, treeWith('sales/year=1/month=03/a'));
    await expect(commit(files, OUT, {}, named('sales/year=1/month=3'))).rejects.toThrow(
      'Cannot tell',
    );
  });
});

describe('a run that reads its table', () => {
  const skippingAll = () => reading(files, OUT, { skips: () => true });

  test.each(['', '/day=1', '/day=1/hour=1'])(
    'may not use the mode `overwrite` at "%s"',
    async (path) => {
      await createTree(
        files,
        OUT,
        treeWith(path === '' ? 'part-00000' : 'day=1/hour=1/part-00000'),
      );
      const staged = stage(
        files,
        OUT + path,
        {},
        { mode: MODES.overwrite, input: await skippingAll() },
      );
      await expect(staged).rejects.toThrow(path === '/day=1' ? 'holds partitions' : 'would delete');
    },
  );

  test('fails if another has added the partition that it replaces, although it reads no file', async () => {
    await createTree(files, OUT, treeWith('day=1/part-00000'));
    const options = { ...written('day'), input: await skippingAll() };
    const slower = await stage(files, OUT, { 'day=2/part-00000': 'a' }, options);
    await commit(files, OUT, { 'day=2/part-00000': 'b' }, options);
    await expect(slower.commitJob()).rejects.toEqual(hasCode('LISPING_E_OUTPUT_TAKEN'));
  });

  describe.each<[string, (path: string) => Promise<void>]>([
    [
      'replaced a file by one of the same size',
      (path) => createTree(files, OUT, { [path]: 'new' }),
    ],
    ['added a file', (path) => createTree(files, OUT, { [`${path}.csv`]: 'new' })],
  ])('fails if another has %s', (_, change) => {
    const path = 'day=1/part-00000';

    test('in a partition that it replaces without reading it', async () => {
      await createTree(files, OUT, treeWith(path));
      const options = { ...written('day'), input: await skippingAll() };
      const slower = await stage(files, OUT, { [path]: 'a' }, options);
      await change(path);
      await expect(slower.commitJob()).rejects.toEqual(hasCode('LISPING_E_OUTPUT_TAKEN'));
    });

    test('between the listing of its input and its plan', async () => {
      await createTree(files, OUT, treeWith(path));
      const options = { ...written('day'), input: await reading(files, OUT) };
      await change(path);
      await expect(commit(files, OUT, { [path]: 'a' }, options)).rejects.toEqual(
        hasCode('LISPING_E_OUTPUT_TAKEN'),
      );
    });
  });

  test('fails if another has created the table that it has read as empty', async () => {
    const input = { ...(await reading(files, OUT)), newTables: [OUT] };
    const slower = await stage(
      files,
      OUT,
      { 'day=1/part-00000': 'a' },
      { ...written('day'), input },
    );
    await commit(files, OUT, { 'day=2/part-00000': 'b' }, written('day'));
    await expect(slower.commitJob()).rejects.toEqual(hasCode('LISPING_E_OUTPUT_TAKEN'));
  });

  test('must read all of each partition that it rewrites', async () => {
    await createTree(files, OUT, treeWith('day=1/a', 'day=1/b'));
    const options = { ...written('day'), input: await reading(files, `${OUT}/day=1/a`) };
    await expect(commit(files, OUT, { 'day=1/part-00000': 'a' }, options)).rejects.toThrow(
      /does not read its file .*day=1\/b/,
    );
    await commit(files, OUT, { 'day=2/part-00000': 'a' }, options);
  });

  test('must write each member that it reads and replaces', async () => {
    await createTree(files, OUT, treeWith('_SUCCESS', 'a/part-00000', 'b/part-00000'));
    const layouts = [{ directory: 'a', partitionBy: [] }];
    const options = { mode: MODES.all, layouts, input: await reading(files, OUT) };
    await expect(stage(files, OUT, {}, options)).rejects.toThrow('writes nothing in place of');
    await stage(files, OUT, {}, { ...options, mode: { ...MODES.all, mayChangeSchema: true } });
  });

  test('replaces the files that it has read, whatever their names', async () => {
    await createTree(files, OUT, treeWith('data_0.csv', 'export.csv'));
    const partly = { ...written(), input: await reading(files, `${OUT}/data_*`) };
    await expect(stage(files, OUT, {}, partly)).rejects.toThrow(
      'export.csv, which the run does not',
    );
    await commit(
      files,
      OUT,
      { 'part-00000': 'new' },
      { ...partly, input: await reading(files, OUT) },
    );
    expect(await treeOf(files, OUT)).toEqual({ _SUCCESS: '', 'part-00000': 'new' });
  });

  test('does not list the skipped directories of another table', async () => {
    await createTree(files, `${MEMORY}/lake`, treeWith('in/day=1/a', 'out/part-00000'));
    const input = await reading(files, `${MEMORY}/lake/in`, { skips: () => true });
    const findAgain = vi.spyOn(input, 'findAgain');
    await commit(files, OUT, {}, { mode: MODES.overwrite, input });
    expect(findAgain).not.toHaveBeenCalled();
  });
});

describe('the fit of a load', () => {
  const IDS = jsonLines({ schema: { id: 'int' } });

  test('refuses a partition whose value has another type', async () => {
    await createTree(files, OUT, { 'day=1/a': '{"id":1}', 'day=1.5/a': '{"id":1}' });
    const staged = stage(files, OUT, {}, { mode: MODES.written, layouts: tableIn(IDS, 'day') });
    await expect(staged).rejects.toEqual(misfit('has the value "1.5"'));
  });

  test('compares an output that is a partition with the others, but not with itself', async () => {
    await createTree(files, OUT, { 'day=1/part-00000': '{"id":1,"note":"a"}' });
    const options = { mode: MODES.overwrite, layouts: tableIn(IDS) } as const;
    await expect(stage(files, `${OUT}/day=2`, {}, options)).rejects.toEqual(misfit('"note"'));
    await commit(files, `${OUT}/day=1`, { 'part-00000': '{"id":1}' }, options);
  });

  test('is checked again if another run has created the table meanwhile', async () => {
    const options = { mode: MODES.written, layouts: tableIn(IDS, 'day') } as const;
    const committer = await stage(files, OUT, { 'day=2/part-00000': '{"id":2}' }, options);
    await createTree(files, OUT, { 'day=1/part-00000': '{"id":"one"}' });
    await expect(committer.commitJob()).rejects.toEqual(misfit('the value "one"'));
  });

  test('is checked again before one rename creates a partition', async () => {
    const options = { mode: MODES.create, layouts: tableIn(IDS) } as const;
    await createTree(files, OUT, { 'day=1/part-00000': '{"id":1}' });
    const committer = await stage(files, `${OUT}/day=2`, { 'part-00000': '{"id":2}' }, options);
    await createTree(files, OUT, { 'day=1/part-00000': '{"id":"one"}' });
    await expect(committer.commitJob()).rejects.toEqual(misfit('the value "one"'));
  });

  test('keeps a partition column that a rewrite no longer puts in the path', async () => {
    await createTree(files, OUT, { _SUCCESS: '', 'day=1/part-00000': '{"id":1}' });
    const rewrite = async (format: Parameters<typeof tableIn>[0]) =>
      stage(
        files,
        OUT,
        {},
        { mode: MODES.all, layouts: tableIn(format), input: await reading(files, OUT) },
      );
    await expect(rewrite(IDS)).rejects.toEqual(misfit('has the column "day"'));
    await rewrite(jsonLines({ schema: { id: 'int', day: 'int' } }));
  });

  test('puts a new partition below the parent that exists', async () => {
    await createTree(files, OUT, { 'm=03/d=01/a.c000': '{}', 'm=03/d=02/a.c000': '{}' });
    const committer = await stage(
      files,
      OUT,
      {},
      { mode: MODES.written, layouts: tableIn(jsonLines(), 'm', 'd') },
    );
    const naming = committer.namingOf('');
    const respelled = ['m=3/d=1', 'm=3/d=4', 'm=4/d=1'].map((path) => respell(path, naming));
    expect([naming.suffix, ...respelled]).toEqual(['', 'm=03/d=01', 'm=03/d=4', 'm=4/d=1']);
  });
});

describe('a reader', () => {
  const TABLE = { _SUCCESS: '', 'day=a/part-00000': '1', 'day=b/part-00000': '10' };
  const MOVED = { 'day=b/part-00000': '5', 'day=c/part-00000': '5' };
  const sizes = async (through: FileSystem, options?: LockOptions) =>
    (await findFiles(through, toLocation(OUT), { ...options, depth: 'all' })).map(
      ({ size }) => size,
    );

  test('starts again if a whole commit overlaps its listing', async () => {
    await createTree(files, OUT, TABLE);
    let committed: Promise<unknown> | undefined;
    const slow = replacing(files, {
      async list(location) {
        if (location.includes('day='))
          await (committed ??= commit(files, OUT, MOVED, written('day')));
        return await files.list(location);
      },
    });
    expect(await sizes(slow)).toEqual([1, 1, 1]);
  });

  test('waits for a running commit, but not forever', async () => {
    await createTree(files, OUT, TABLE);
    let resume = (): void => {};
    let committed: Promise<unknown> | undefined;
    await new Promise<void>((paused) => {
      const create: FileSystem['create'] = async (location, content) => {
        if (location.endsWith('/committed'))
          await new Promise<void>((resolve) => {
            resume = resolve;
            paused();
          });
        await files.create(location, content);
      };
      committed = commit(replacing(files, { create }), OUT, MOVED, written('day'));
    });
    const processes = machine('elsewhere', false);
    await expect(sizes(files, { processes })).rejects.toEqual(hasCode('LISPING_E_TABLE_LOCKED'));
    const sleep = async (): Promise<void> => {
      resume();
      await committed;
    };
    expect(await sizes(files, { processes: { ...processes, sleep } })).toEqual([1, 1, 1]);
  });

  test('does not mistake the next commit for the one that it has waited for', async () => {
    const lock = JSON.stringify({ id: 'a', pidNamespace: 'there' });
    await createTree(files, OUT, {
      ...TABLE,
      '_lisping.lock': lock,
      '_lisping.intent': '{"id":"a"}',
    });
    const sleep = vi.fn(() => createTree(files, OUT, { '_lisping.intent': '{"id":"b"}' }));
    await waitForCommit(files, OUT, { processes: { ...machine('here', false), sleep } });
    expect(sleep).toHaveBeenCalledOnce();
  });

  test('accepts a directory into which files keep arriving', async () => {
    await createTree(files, OUT, { 0: 'x' });
    let count = 1;
    const busy = replacing(files, {
      async list(location) {
        await createTree(files, OUT, { [count++]: 'x' });
        return await files.list(location);
      },
    });
    expect((await sizes(busy)).length).toBeGreaterThan(1);
  });
});

describe('an output that exists', () => {
  test.each<[keyof typeof MODES, string[], string, string]>([
    ['create', ['_SUCCESS', 'part-00000'], 'already exists', 'pass `--overwrite`, which deletes'],
    ['create', ['day=1/000000_0'], 'already exists', '`--overwrite-partitions day=VALUE`'],
    ['create', ['_SUCCESS', 'a/day=1/x'], 'already exists', '`--overwrite-partitions a/day=VALUE`'],
    [
      'overwrite',
      ['_SUCCESS', 'a/day=1/x'],
      'holds partitions',
      '`--overwrite-partitions a/day=VALUE`',
    ],
    ['overwrite', ['thesis.tex'], 'thesis.tex, which is not job output', 'Choose another'],
    ['all', ['day=1/x', 'thesis.tex'], 'thesis.tex, which is not job output', 'Choose another'],
    ['all', ['lr=0.1/model.ckpt'], 'model.ckpt is not named like', 'Choose another'],
    ['written', ['thesis.tex'], 'thesis.tex, which is not job output', 'Choose another'],
    ['all', ['_SUCCESS', 'a/_SUCCESS'], 'a, the output of another run', 'Choose another'],
    ['all', ['a/part-00000', 'b/part-00000'], 'no _SUCCESS shows', 'Choose another'],
  ])('is refused in the mode `%s` if it holds %j', async (mode, paths, message, hint) => {
    await createTree(files, OUT, treeWith(...paths));
    await expect(stage(files, OUT, {}, { mode: MODES[mode] })).rejects.toMatchObject({
      message: expect.stringContaining(message),
      hint: expect.stringContaining(hint),
    });
  });
});

describe('table formats', () => {
  test.each([
    ['_delta_log/00000000000000000000.json', 'a Delta Lake table'],
    ['.hoodie/hoodie.properties', 'a Hudi table'],
    ['_spark_metadata/0', 'a Spark stream'],
    ['metadata/v3.metadata.json', 'an Iceberg table'],
    [`metadata/00001-${UUID}.gz.metadata.json`, 'an Iceberg table'],
  ])('refuses to read or write in a table with %s', async (marker, message) => {
    await createTree(files, OUT, treeWith(marker, 'data/day=1/part-00000'));
    for (const path of ['', '/data', '/data/day=1/part-00000', '/*/*/part-*', '/..', '/../*/data'])
      await expect(findFiles(files, toLocation(OUT + path), { depth: 'all' })).rejects.toThrow(
        message,
      );
    for (const path of ['', '/data', '/data/day=1', '/data/day=2', '/new/out'])
      await expect(stage(files, OUT + path, {}, written())).rejects.toThrow(message);
  });

  test.each([
    ['base_0000005/x', true],
    ['delete_delta_0000002_0000002_0000/x', true],
    ['base_12345678_v0000009/bucket_00000', true],
    ['delta_1_1/000000_0', true],
    ['base_20260301/sales.csv', false],
    ['delta_0000001/x', false],
  ])('takes %s for a file of a transactional Hive table: %s', async (path, isRefused) => {
    await createTree(files, OUT, treeWith(path));
    for (const input of [OUT, `${OUT}/${path}`]) {
      const found = await findFiles(files, toLocation(input), { depth: 'all' }).catch(errorCode);
      expect(found).toEqual(isRefused ? 'LISPING_E_TABLE_FORMAT' : [expect.anything()]);
    }
  });

  test('accepts a directory that is merely called metadata, or that may not be examined', async () => {
    await createTree(
      files,
      `${MEMORY}/lake`,
      treeWith('metadata/a.metadata.json', 'out/part-00000'),
    );
    expect(await findFiles(files, toLocation(OUT))).toHaveLength(1);
    const denied = new LispingError('LISPING_E_HDFS_DENIED', 'Permission denied');
    // The run has created its own staging directory.
    const isOwn = (at: string): boolean => at.startsWith(OUT) || at.includes('/.workspace-');
    const restricted = replacing(files, {
      status: (at) => (isOwn(at) ? files.status(at) : Promise.reject(denied)),
      list: (at) => (isOwn(at) ? files.list(at) : Promise.reject(denied)),
    });
    await commit(restricted, OUT, { 'part-00001': 'new' }, { mode: MODES.overwrite });
    expect(await findFiles(restricted, toLocation(OUT))).toMatchObject([
      { path: '/lake/out/part-00001' },
    ]);
  });
});

describe('an interrupted commit', () => {
  const interrupted = (intent: object): Tree => ({
    '_lisping.intent': JSON.stringify({
      id: 'x',
      output: '',
      removed: [],
      added: [],
      files: [],
      summaryFiles: [],
      ...intent,
    }),
    '_lisping.commit-x/backed-up': '',
  });

  test('to a partition does not concern the other directories next to it', async () => {
    await createTree(files, OUT, {
      ...interrupted({ output: 'v=1' }),
      ...treeWith('v=2/a', 'in/a'),
    });
    expect(await findFiles(files, toLocation(`${OUT}/v=2,${OUT}/in`))).toHaveLength(2);
    await commit(files, `${OUT}/new`, {}, { mode: MODES.create });
    await expect(findFiles(files, toLocation(`${OUT}/v=1`))).rejects.toThrow('interrupted');
  });

  test.each([
    ['', '/good'],
    ['/good', ''],
  ])('to "out%s" is undone by a run into "out%s"', async (crashed, next) => {
    const added = { ...interrupted({ added: ['x'], files: ['x'] }), x: 'new' };
    await createTree(files, OUT + crashed, added);
    const layouts = [{ directory: next === '' ? 'good' : '', partitionBy: [{ name: 'day' }] }];
    await stage(files, OUT + next, {}, { mode: MODES.written, layouts });
    expect(await treeOf(files, OUT)).toEqual({});
  });

  test.each([
    ['its table', ''],
    ['an outer directory', '/good'],
  ])('to %s is undone by a run that was staged before it', async (_, output) => {
    await createTree(files, OUT + output, treeWith('day=1/part-00000'));
    const staged = { 'day=2/part-00000': 'new' };
    const committer = await stage(files, OUT + output, staged, written('day'));
    await createTree(files, OUT, { ...interrupted({ added: ['x'], files: ['x'] }), x: 'new' });
    await committer.commitJob();
    expect(await files.status(`${OUT}/x`)).toBeNull();
    expect(await treeOf(files, OUT + output)).toMatchObject(staged);
  });

  test('is not undone over the files of another program', async () => {
    const intent = { added: ['day=1'], files: ['day=1/part-00000'] };
    await createTree(files, OUT, { ...interrupted(intent), ...treeWith('day=1/spark.parquet') });
    await expect(repairTable(files, toLocation(OUT))).rejects.toThrow('day=1/spark.parquet');
    expect(await files.status(`${OUT}/day=1/spark.parquet`)).not.toBeNull();
  });

  test('cannot name paths outside its table', async () => {
    await createTree(files, OUT, interrupted({ added: ['../other'] }));
    await expect(repairTable(files, toLocation(OUT))).rejects.toThrow('is corrupt');
  });
});
