// What a load into an existing table promises, as tests for every file system.
import type { FileSchema } from '@lisping/core';
import { csv, jsonLines } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { findFiles, toLocation, type OutputLayout } from '../../../src/io/index.ts';
import { commit, createTree, MODES, reading, stage, type Tree } from './committer-contract.ts';
import { hasCode, treeOf, type WithFileSystem } from './contract.ts';

/**
 * Returns the layout of a table with this format, which is partitioned by the `int` columns
 * `names`.
 */
export function tableIn(format: { fileSchema?: FileSchema }, ...names: string[]): OutputLayout[] {
  const partitionBy = names.map((name) => ({ name, type: 'int' }));
  return [{ directory: '', partitionBy, schema: format.fileSchema }];
}

export function misfit(message: string): unknown {
  return errorWith('LISPING_E_TABLE_MISMATCH', message);
}

function errorWith(code: string, text: string): unknown {
  const message: unknown = expect.stringContaining(text);
  return expect.objectContaining({ code, message });
}

const IDS = csv({ header: true, schema: { id: 'int' } });
const NOTES = csv({ header: true, schema: { id: 'int', note: 'string?' } });
const TABLE = { _SUCCESS: '', 'day=01/data_0.csv': 'id\n1\n', 'day=02/data_0.csv': 'id\n2\n' };
const ROWS = 'id\n3\n';
const CONFLICT = hasCode('LISPING_E_OUTPUT_TAKEN');
const layouts = tableIn(IDS, 'day');
const written = { mode: MODES.written, layouts } as const;
const named = (...partitions: string[]) =>
  ({ mode: { kind: 'replace-named', partitions }, layouts }) as const;

export function testLoads(withFileSystem: WithFileSystem): void {
  /** The test gets the location of a table that holds `tree`. */
  const it = (name: string, tree: Tree, run: Parameters<WithFileSystem>[0]): void =>
    test(name, () =>
      withFileSystem(async (files, root) => {
        await createTree(files, `${root}/out`, tree);
        await run(files, `${root}/out`);
      }),
    );

  it('refuses another format or compression before any task', TABLE, async (files, out) => {
    const json = { ...written, layouts: tableIn(jsonLines(), 'day') };
    await expect(stage(files, out, {}, json)).rejects.toEqual(misfit('day=02/data_0.csv is text'));
    await expect(stage(files, out, {}, { ...written, compress: 'gzip' })).rejects.toEqual(
      misfit('--compress'),
    );
    await commit(files, out, { 'day=1/part-00000': '{}\n' }, { ...json, mode: MODES.all });
  });

  it('compares the output with each replaced partition', TABLE, async (files, out) => {
    const older = { 'day=00/data_0.csv': 'id,note\n0,kept\n' };
    await createTree(files, out, older);
    const committer = await stage(files, out, { 'day=00/part-00000.csv': ROWS }, written);
    await expect(committer.commitJob()).rejects.toEqual(misfit('has the column "note"'));
    await committer.abortJob();
    expect(await treeOf(files, out)).toEqual({ ...TABLE, ...older });
  });

  it('names parts and partitions as the table does', TABLE, async (files, out) => {
    const committer = await stage(files, out, {}, written);
    expect(committer.namingOf('')).toEqual({
      suffix: '.csv',
      spellings: { 'day=1': 'day=01', 'day=2': 'day=02' },
    });
    await committer.abortJob();
  });

  it('removes the summary files', { ...TABLE, _metadata: 'old' }, async (files, out) => {
    const added = { 'day=3/part-00000.csv': ROWS };
    await commit(files, out, added, written);
    expect(await treeOf(files, out)).toEqual({ ...TABLE, ...added });
    await createTree(files, out, { _common_metadata: 'old' });
    await commit(files, `${out}/day=4`, { 'part-00000.csv': ROWS }, { mode: MODES.create });
    expect(await files.status(`${out}/_common_metadata`)).toBeNull();
  });

  for (const marker of ['_spark_metadata/0', 'day=02/delta_0000001_0000001_0000/bucket_00000'])
    it(`refuses a table with ${marker}`, { ...TABLE, [marker]: 'x' }, async (files, out) => {
      const refused = hasCode('LISPING_E_TABLE_FORMAT');
      await expect(findFiles(files, toLocation(out), { depth: 'partitions' })).rejects.toEqual(
        refused,
      );
      await expect(stage(files, out, {}, written)).rejects.toEqual(refused);
    });

  it('replaces exactly the named partitions, even by no rows', TABLE, async (files, out) => {
    const added = { 'day=3/part-00000.csv': ROWS };
    const stray = { ...added, 'day=01/part-00000.csv': 'id\n4\n' };
    await expect(commit(files, out, stray, named('day=3'))).rejects.toEqual(
      errorWith('LISPING_E_OTHER_PARTITION', 'the partition day=01'),
    );
    expect(await treeOf(files, out)).toEqual(TABLE);
    const emptying = named('day=2', 'day=3');
    await expect(commit(files, out, added, emptying)).rejects.toEqual(
      errorWith('LISPING_E_SHRINK', 'day=02'),
    );
    expect(await treeOf(files, out)).toEqual(TABLE);
    const changes = await commit(files, out, added, { ...emptying, allowShrink: true });
    expect(changes).toMatchObject({ added: 1, replaced: 0, removed: 1, kept: 1 });
    const { 'day=02/data_0.csv': _, ...kept } = TABLE;
    expect(await treeOf(files, out)).toEqual({ ...kept, ...added });
  });

  const EVOLVED = { ...TABLE, 'day=01/data_1.csv': 'id\n5\n', 'day=01/a.csv': 'id,note\n6,kept\n' };
  it('drops a column of a file that it reads only on request', EVOLVED, async (files, out) => {
    const input = await reading(files, out);
    const rewritten = { 'day=01/part-00000.csv': ROWS };
    for (const options of [written, named('day=1'), { mode: MODES.all, layouts } as const])
      await expect(commit(files, out, rewritten, { ...options, input })).rejects.toEqual(
        misfit('day=01/a.csv has the column "note"'),
      );
    expect(await treeOf(files, out)).toEqual(EVOLVED);
    await commit(files, out, rewritten, {
      mode: { kind: 'replace-all', mayChangeSchema: true },
      layouts,
      input,
    });
    expect(await treeOf(files, out)).toEqual({ _SUCCESS: '', ...rewritten });
  });

  const EVENTS = { _SUCCESS: '', 'part-00000': '{"id":1}\n{"id":2,"geo":{"lat":1,"lon":2}}\n' };
  it('keeps the properties of JSON without a schema', EVENTS, async (files, out) => {
    const options = { mode: MODES.written, layouts: tableIn(jsonLines()) } as const;
    const rewrite = async (text: string) =>
      commit(files, out, { 'part-00000': text }, { ...options, input: await reading(files, out) });
    await expect(rewrite('{"id":2,"geo":{"lat":1}}\n')).rejects.toEqual(misfit('"geo.lon"'));
    expect(await treeOf(files, out)).toEqual(EVENTS);
    await rewrite('{"id":1,"geo":{"lat":1}}\n{"geo":{"lon":2}}\n');
  });

  const MIXED = { _SUCCESS: '', 'part-00000': '{"id":1}\n{"id":2}\n7\n' };
  it('writes no other value over an object', MIXED, async (files, out) => {
    const options = { mode: { kind: 'update' }, layouts: tableIn(jsonLines()) } as const;
    const update = async (row: string) =>
      commit(
        files,
        out,
        { 'part-00000': `{"id":1}\n7\n${row}\n` },
        { ...options, input: await reading(files, out) },
      );
    for (const row of ['null', 'false'])
      await expect(update(row)).rejects.toEqual(misfit(`has the row ${row}`));
    expect(await treeOf(files, out)).toEqual(MIXED);
    await update('{"id":3}');
  });

  it('replaces a whole table only if its input covers it', TABLE, async (files, out) => {
    const options = { mode: MODES.all, layouts: tableIn(NOTES, 'day') } as const;
    const rewritten = { 'day=01/part-00000.csv': 'id,note\n1,new\n' };
    const part = await reading(files, `${out}/day=01`);
    await expect(stage(files, out, {}, { ...options, input: part })).rejects.toThrow(
      'day=02/data_0.csv, which the run does not read',
    );
    const input = await reading(files, out, { skips: (path) => path.includes('day=02') });
    await commit(files, out, rewritten, { ...options, input });
    expect(await treeOf(files, out)).toEqual({ _SUCCESS: '', ...rewritten });
  });

  it(
    'fails a merge if another commit has changed what it reads or replaces',
    TABLE,
    async (files, out) => {
      const input = await reading(files, `${out}/day=01`);
      const merge = (day: string) =>
        stage(files, out, { [`day=${day}/part-00000.csv`]: ROWS }, { ...written, input });
      const load = (day: string) =>
        commit(files, out, { [`day=${day}/part-00000.csv`]: 'id\n9\n' }, written);
      const merges = await Promise.all(['02', '3', '4', '5'].map(merge));
      const outcomes: unknown[] = [];
      for (const [at, day] of ['02', '3', '6', '01'].entries()) {
        await load(day);
        outcomes.push(
          await merges[at]?.commitJob().then(
            () => 'committed',
            (error: unknown) => error,
          ),
        );
        await merges[at]?.abortJob();
      }
      expect(outcomes).toEqual([CONFLICT, CONFLICT, 'committed', CONFLICT]);
    },
  );

  it('fails the first merge if another run has created its partition', {}, async (files, out) => {
    const input = await reading(files, out);
    await commit(files, out, { 'day=1/part-00000': 'id\n9\n' }, written);
    const merge = commit(files, out, { 'day=1/part-00000': ROWS }, { ...named('day=1'), input });
    await expect(merge).rejects.toEqual(CONFLICT);
  });
}
