// The rules for existing tables, which do not depend on the file system. test/contract.test.ts covers
// those that do, and test/crashes.test.ts covers recovery.
import { beforeEach, describe, expect, test, vi } from 'vitest';
import {
  commit,
  createTree,
  partitionedBy,
  replacing,
  stage,
  type Tree,
} from '../../test/support/committer-contract.ts';
import { hasCode, treeOf } from '../../test/support/contract.ts';
import { findFiles } from '../input/find-files.ts';
import { MEMORY, MemoryFileSystem } from '../memory.ts';
import { LispingError } from '@lisping/core';
import { repairTable } from './committer.ts';
import type { OverwriteMode } from './overwrite.ts';

const OUT = `${MEMORY}/lake/out`;
const UUID = '5f1c2b7e-0d3a-4c8e-9b6f-1a2b3c4d5e6f';
const written = (...columns: string[]) =>
  ({ mode: 'written', layouts: partitionedBy(...columns) }) as const;
const treeWith = (...paths: string[]): Tree =>
  Object.fromEntries(paths.map((path) => [path, 'old']));

let files: MemoryFileSystem;
beforeEach(() => void (files = new MemoryFileSystem()));

describe('the mode `written`', () => {
  test('replaces a partition with any files, and leaves all other files alone', async () => {
    const kept = treeWith('README.md', '_metadata', 'a=1/b=2/000000_0', 'a=2/b=1/data_0.parquet');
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
    await commit(files, OUT, { [`${ours}/part-00000`]: 'new' }, { mode: 'written', layouts });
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
    expect(await findFiles(files, OUT, { recursive: true })).toMatchObject([{ size: 3 }]);
  });

  test('replaces a member without partitions whole, even by no rows', async () => {
    const kept = treeWith('good/day=1/part-00000', 'other/part-00000');
    await createTree(files, OUT, { ...kept, ...treeWith('bad/part-00000', 'n/sum/part-00001') });
    const layouts = [
      { directory: 'good', partitionBy: [{ name: 'day' }] },
      { directory: 'bad', partitionBy: [] },
      { directory: 'n/sum', partitionBy: [] },
    ];
    const staged = { 'good/day=2/part-00000': 'new', 'n/sum/part-00000': '12345' };
    expect(await commit(files, OUT, staged, { mode: 'written', layouts })).toEqual({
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
    const inTable = stage(files, `${OUT}/good`, {}, { mode: 'written', layouts });
    await expect(inTable).rejects.toThrow('holds day=');
  });

  test('may read the table, unless another run replaces those files first', async () => {
    await createTree(files, OUT, treeWith('day=1/part-00000'));
    const options = { ...written('day'), inputs: await findFiles(files, `${OUT}/day=1`) };
    await expect(stage(files, OUT, {}, { ...options, mode: 'all' })).rejects.toThrow(
      'would delete',
    );
    const second = await stage(files, OUT, { 'day=1/part-00000': 'old, b' }, options);
    const third = await stage(files, OUT, { 'day=2/part-00000': 'c' }, options);
    await commit(files, OUT, { 'day=2/part-00000': 'a' }, options);
    await expect(third.commitJob()).rejects.toEqual(hasCode('LISPING_E_INPUT_CHANGED'));
    await commit(files, OUT, { 'day=1/part-00000': 'old, a' }, options);
    await expect(second.commitJob()).rejects.toEqual(hasCode('LISPING_E_INPUT_CHANGED'));
  });
});

describe('the files in a skipped directory of the input', () => {
  const skipping = (table: string) => [
    {
      locations: [`${table}/day=1`],
      findAllFiles: vi.fn(() => findFiles(files, table, { recursive: true })),
    },
  ];

  test.each([
    ['all', OUT],
    ['files', `${OUT}/day=1`],
    ['files', `${OUT}/day=1/hour=1`],
    ['written', `${OUT}/day=1/hour=1`],
  ] as const)('are not deleted by the mode %s at %s', async (mode, output) => {
    const path = output.endsWith('day=1') ? 'day=1/part-00000' : 'day=1/hour=1/part-00000';
    await createTree(files, OUT, treeWith(path));
    const staged = stage(files, output, {}, { mode, skipped: skipping(OUT) });
    await expect(staged).rejects.toThrow(`would delete ${OUT}/${path}`);
  });

  test('make a run fail if another has added the partition that it replaces', async () => {
    await createTree(files, OUT, treeWith('day=1/part-00000'));
    const options = { ...written('day'), skipped: skipping(OUT) };
    const slower = await stage(files, OUT, { 'day=2/part-00000': 'a' }, options);
    await commit(files, OUT, { 'day=2/part-00000': 'b' }, options);
    await expect(slower.commitJob()).rejects.toEqual(hasCode('LISPING_E_INPUT_CHANGED'));
  });

  test('are not listed for an output elsewhere', async () => {
    await createTree(files, OUT, treeWith('part-00000'));
    const skipped = skipping(`${MEMORY}/lake/in`);
    await commit(files, OUT, {}, { mode: 'files', skipped });
    expect(skipped[0]!.findAllFiles).not.toHaveBeenCalled();
  });
});

describe('an output that exists', () => {
  test.each<[OverwriteMode, string[], string, string]>([
    ['nothing', ['_SUCCESS', 'part-00000'], 'already exists', 'pass `--overwrite`, which deletes'],
    ['nothing', ['day=1/000000_0'], 'already exists', 'Pass `--overwrite-partitions written`'],
    [
      'nothing',
      ['_SUCCESS', 'a/day=1/x'],
      'already exists',
      'Pass `--overwrite-partitions written`',
    ],
    [
      'files',
      ['_SUCCESS', 'a/day=1/x'],
      'holds partitions',
      'Pass `--overwrite-partitions written`',
    ],
    ['files', ['thesis.tex'], 'thesis.tex, which is not job output', 'Choose another'],
    ['all', ['day=1/x', 'thesis.tex'], 'thesis.tex, which is not job output', 'Choose another'],
    ['all', ['lr=0.1/model.ckpt'], 'model.ckpt is not named like', 'Choose another'],
    ['written', ['thesis.tex'], 'thesis.tex, which is not job output', 'Choose another'],
    ['all', ['_SUCCESS', 'a/_SUCCESS'], 'a, the output of another run', 'Choose another'],
    ['all', ['a/part-00000', 'b/part-00000'], 'no _SUCCESS shows', 'Choose another'],
  ])('is refused in the mode `%s` if it holds %j', async (mode, paths, message, hint) => {
    await createTree(files, OUT, treeWith(...paths));
    await expect(stage(files, OUT, {}, { mode })).rejects.toMatchObject({
      message: expect.stringContaining(message),
      hint: expect.stringContaining(hint),
    });
  });
});

describe('table formats', () => {
  test.each([
    ['_delta_log/00000000000000000000.json', 'a Delta Lake table'],
    ['.hoodie/hoodie.properties', 'a Hudi table'],
    ['metadata/v3.metadata.json', 'an Iceberg table'],
    [`metadata/00001-${UUID}.gz.metadata.json`, 'an Iceberg table'],
  ])('refuses to read or write in a table with %s', async (marker, message) => {
    await createTree(files, OUT, treeWith(marker, 'data/day=1/part-00000'));
    for (const path of ['', '/data', '/data/day=1/part-00000', '/*/*/part-*', '/..', '/../*/data'])
      await expect(findFiles(files, OUT + path, { recursive: true })).rejects.toThrow(message);
    for (const path of ['', '/data', '/data/day=1', '/data/day=2', '/new/out'])
      await expect(stage(files, OUT + path, {}, written())).rejects.toThrow(message);
  });

  test('accepts a directory that is merely called metadata, or that may not be examined', async () => {
    await createTree(
      files,
      `${MEMORY}/lake`,
      treeWith('metadata/a.metadata.json', 'out/part-00000'),
    );
    expect(await findFiles(files, OUT)).toHaveLength(1);
    const denied = new LispingError('LISPING_E_HDFS_DENIED', 'Permission denied');
    const restricted = replacing(files, {
      status: (at) => (at.startsWith(OUT) ? files.status(at) : Promise.reject(denied)),
      list: (at) => (at.startsWith(OUT) ? files.list(at) : Promise.reject(denied)),
    });
    await commit(restricted, OUT, { 'part-00001': 'new' }, { mode: 'files' });
    expect(await findFiles(restricted, OUT)).toMatchObject([{ path: '/lake/out/part-00001' }]);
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
      ...intent,
    }),
    '_lisping.commit-x/backed-up': '',
  });

  test('to a partition does not concern the other directories next to it', async () => {
    await createTree(files, OUT, {
      ...interrupted({ output: 'v=1' }),
      ...treeWith('v=2/a', 'in/a'),
    });
    expect(await findFiles(files, `${OUT}/v=2,${OUT}/in`)).toHaveLength(2);
    await commit(files, `${OUT}/new`, {}, { mode: 'nothing' });
    await expect(findFiles(files, `${OUT}/v=1`)).rejects.toThrow('interrupted');
  });

  test.each([
    ['', '/good'],
    ['/good', ''],
  ])('to "out%s" keeps a run from writing to "out%s"', async (crashed, next) => {
    await createTree(files, OUT + crashed, interrupted({}));
    const layouts = [{ directory: next === '' ? 'good' : '', partitionBy: [{ name: 'day' }] }];
    await expect(stage(files, OUT + next, {}, { mode: 'written', layouts })).rejects.toMatchObject({
      hint: expect.stringMatching(`\nlisping repair ${OUT + crashed}$`),
    });
  });

  test('is not undone over the files of another program', async () => {
    const intent = { added: ['day=1'], files: ['day=1/part-00000'] };
    await createTree(files, OUT, { ...interrupted(intent), ...treeWith('day=1/spark.parquet') });
    await expect(repairTable(files, OUT)).rejects.toThrow('day=1/spark.parquet');
    expect(await files.status(`${OUT}/day=1/spark.parquet`)).not.toBeNull();
  });

  test('cannot name paths outside its table', async () => {
    await createTree(files, OUT, interrupted({ added: ['../other'] }));
    await expect(repairTable(files, OUT)).rejects.toThrow('is corrupt');
  });
});
