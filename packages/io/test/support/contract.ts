// The contracts of `FileSystem` and `OutputCommitter`, as tests for every implementation.
import { compareStrings } from '@lisping/core';
import { expect, test } from 'vitest';
import { fileAt, readAll, type Content, type FileSystem } from '../../src/index.ts';

/** Calls `use` with a file system and the location of an unused directory in it. */
export type WithFileSystem = (
  use: (files: FileSystem, root: string) => Promise<void>,
) => Promise<void>;

export const contentOf = (...chunks: string[]): Content =>
  async function* () {
    for (const chunk of chunks) yield Buffer.from(chunk);
  };

const failing: Content = async function* () {
  yield Buffer.from('half');
  throw new Error('The source failed');
};

const hasCode = (code: string): unknown => expect.objectContaining({ code });

/** Returns the text of every file below a directory, including hidden ones. */
export async function treeOf(files: FileSystem, root: string): Promise<Record<string, string>> {
  const tree: Record<string, string> = {};
  for (const { name } of (await files.list(root)) ?? []) {
    const location = `${root}/${name}`;
    const status = (await files.status(location))!;
    if (status.kind === 'file')
      tree[name] = Buffer.from(await readAll(files, fileAt(location, status))).toString();
    for (const [below, text] of Object.entries(await treeOf(files, location)))
      tree[`${name}/${below}`] = text;
  }
  return tree;
}

export function testFileSystem(withFileSystem: WithFileSystem): void {
  const it = (name: string, run: Parameters<WithFileSystem>[0]): void =>
    test(name, () => withFileSystem(run));

  it('reports what is missing as null', async (files, root) => {
    await files.create(`${root}/a`, contentOf('a'));
    expect(await files.status(`${root}/b`)).toBeNull();
    expect(await files.list(`${root}/b`)).toBeNull();
    expect(await files.list(`${root}/a`)).toBeNull();
  });

  it('creates files with their parents, under any name', async (files, root) => {
    const names = ['.hidden', 'a b+c%20&d=é', 'empty', 'x'];
    await files.create(`${root}/x/y/z`, contentOf('ab', '', 'c'));
    await files.create(`${root}/empty`, contentOf());
    for (const name of names.slice(0, 2)) await files.create(`${root}/${name}`, contentOf(name));
    expect((await files.list(root))!.map(({ name }) => name).sort(compareStrings)).toEqual(names);
    expect(await files.status(`${root}/x/y`)).toMatchObject({ kind: 'directory' });
    expect(await files.status(`${root}/x/y/z`)).toMatchObject({ kind: 'file', size: 3 });
    expect(await treeOf(files, root)).toMatchObject({ empty: '', [names[1]!]: names[1] });
  });

  it('reads exactly the given range', async (files, root) => {
    const text = '0123456789'.repeat(300_000);
    await files.create(`${root}/a`, contentOf(text));
    const file = fileAt(`${root}/a`, (await files.status(`${root}/a`))!);
    for (const [start, length] of [
      [0, 0],
      [3, 4],
      [7, 2_500_000],
      [2_999_999, 1],
    ] as const) {
      const chunks: Buffer[] = [];
      for await (const chunk of files.read(file, { start, length }))
        chunks.push(Buffer.from(chunk));
      expect(Buffer.concat(chunks).toString() === text.slice(start, start + length)).toBe(true);
    }
  });

  it('refuses to read a file that was replaced or deleted', async (files, root) => {
    await files.create(`${root}/a`, contentOf('old'));
    const file = fileAt(`${root}/a`, (await files.status(`${root}/a`))!);
    await files.create(`${root}/a`, contentOf('new'));
    expect((await files.status(`${root}/a`))!.version).not.toBe(file.version);
    await expect(readAll(files, file)).rejects.toEqual(hasCode('LISPING_E_INPUT_CHANGED'));
    await files.delete(`${root}/a`);
    await expect(readAll(files, file)).rejects.toEqual(hasCode('LISPING_E_INPUT_CHANGED'));
  });

  it('keeps the old file if the new content fails', async (files, root) => {
    await files.create(`${root}/a`, contentOf('old'));
    await expect(files.create(`${root}/a`, failing)).rejects.toThrow();
    await expect(files.create(`${root}/b`, failing)).rejects.toThrow();
    expect(await treeOf(files, root)).toEqual({ a: 'old' });
  });

  it('deletes a directory, but not one whose name starts alike', async (files, root) => {
    for (const name of ['a/b/c', 'ab/c']) await files.create(`${root}/${name}`, contentOf(''));
    await files.delete(`${root}/a`);
    await files.delete(`${root}/a`);
    expect(await treeOf(files, root)).toEqual({ 'ab/c': '' });
  });
}

/** `claims` are the files that may be visible before the commit. */
export function testCommitter(withFileSystem: WithFileSystem, claims: string[] = []): void {
  const it = (name: string, run: Parameters<WithFileSystem>[0]): void =>
    test(name, () => withFileSystem(run));
  const OLD = { 'out/_SUCCESS': '', 'out/part-00000': 'old', 'out/part-00001': 'old' };
  const NEW = { 'out/_SUCCESS': '', 'out/part-00000': 'new', 'out/a=1/b=2/part-00001': 'deep' };
  const createOld = async (files: FileSystem, root: string): Promise<void> => {
    for (const [name, text] of Object.entries(OLD))
      await files.create(`${root}/${name}`, contentOf(text));
  };
  const stage = async (files: FileSystem, root: string, overwrite = false) => {
    const committer = await files.committer(`${root}/out`, overwrite);
    await committer.setupJob();
    await Promise.all([
      committer.commitTask([{ name: 'part-00000', content: contentOf('new') }]),
      committer.commitTask([{ name: 'a=1/b=2/part-00001', content: contentOf('deep') }]),
    ]);
    return committer;
  };

  it('shows nothing before the commit, and only the output after it', async (files, root) => {
    const committer = await stage(files, root);
    expect(Object.keys(await treeOf(files, `${root}/out`))).toEqual(claims);
    await committer.commitJob();
    expect(await treeOf(files, root)).toEqual(NEW);
  });

  it('leaves the old output alone when it aborts', async (files, root) => {
    await createOld(files, root);
    const committer = await stage(files, root, true);
    await expect(
      committer.commitTask([{ name: 'part-00002', content: failing }]),
    ).rejects.toThrow();
    await committer.abortJob();
    await committer.abortJob();
    expect(await treeOf(files, root)).toEqual(OLD);
  });

  it('replaces old output as a whole, and only with overwrite', async (files, root) => {
    await createOld(files, root);
    await expect(stage(files, root)).rejects.toEqual(hasCode('LISPING_E_OUTPUT_EXISTS'));
    const committer = await stage(files, root, true);
    expect(await treeOf(files, root)).toMatchObject(OLD);
    await committer.commitJob();
    expect(await treeOf(files, root)).toEqual(NEW);
    await (await stage(files, root, true)).commitJob();
    expect(await treeOf(files, root)).toEqual(NEW);
  });

  it("never replaces a directory that is not a job's output", async (files, root) => {
    await files.create(`${root}/out/thesis.tex`, contentOf('mine'));
    await expect(stage(files, root, true)).rejects.toEqual(hasCode('LISPING_E_OUTPUT_EXISTS'));
    expect(await treeOf(files, root)).toEqual({ 'out/thesis.tex': 'mine' });
  });

  it('does not replace output that was committed meanwhile', async (files, root) => {
    const committer = await stage(files, root);
    await createOld(files, root);
    await expect(committer.commitJob()).rejects.toEqual(hasCode('LISPING_E_OUTPUT_EXISTS'));
    await committer.abortJob();
    expect(await treeOf(files, root)).toEqual(OLD);
  });
}
