// The contract of `FileSystem`, as tests for every implementation.
import { compareStrings } from '@lisping/core';
import { expect, test } from 'vitest';
import { fileAt, readAll, type Content, type FileSystem } from '../../../src/io/index.ts';

/** Calls `use` with a file system and the location of an unused directory in it. */
export type WithFileSystem = (
  use: (files: FileSystem, root: string) => Promise<void>,
) => Promise<void>;

export const contentOf = (...chunks: string[]): Content =>
  async function* () {
    for (const chunk of chunks) yield Buffer.from(chunk);
  };

export const failing: Content = async function* () {
  yield Buffer.from('half');
  throw new Error('The source failed');
};

export const hasCode = (code: string): unknown => expect.objectContaining({ code });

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

  it('lets one of several concurrent calls create a file exclusively', async (files, root) => {
    const texts = ['a', 'b', 'c', 'd'];
    const create = (text: string): Promise<boolean> =>
      files.createExclusive(`${root}/x/lock`, Buffer.from(text));
    const results = await Promise.all(texts.map(create));
    expect(results.filter(Boolean)).toHaveLength(1);
    expect(await treeOf(files, root)).toEqual({ 'x/lock': texts[results.indexOf(true)] });
    await files.deleteAtMostOnce(`${root}/x/lock`);
    expect(await create('e')).toBe(true);
    expect(await treeOf(files, root)).toEqual({ 'x/lock': 'e' });
  });

  it('moves files and directories, under any name', async (files, root) => {
    for (const name of ['a/b c+%20é/d', 'a/e', 'ab', 'to/x'])
      await files.create(`${root}/${name}`, contentOf(name));
    await files.move(`${root}/a`, `${root}/to/0`);
    await files.move(`${root}/to/x`, `${root}/y=1`);
    expect(await treeOf(files, root)).toEqual({
      'to/0/b c+%20é/d': 'a/b c+%20é/d',
      'to/0/e': 'a/e',
      ab: 'ab',
      'y=1': 'to/x',
    });
  });
}
