// Tests globs, lists, hidden files and extensions. The expectations were recorded on Hadoop 3.4.2.
import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { localFileSystem } from '../local/file-system.ts';
import { toLocation } from '../native-path.ts';
import { findFiles } from './find-files.ts';
import { expandBraces, listAlternatives } from './glob/braces.ts';

const FILES = [
  'a/x1',
  'a/x2',
  'a/y1',
  'b/x1',
  'b/_x2',
  'b/.x3',
  'c,d/e',
  'f[1]',
  'g{',
  'deep/in/z',
  'deep/w',
];
let root: string;

beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'lisping-glob-'));
  chmodSync(root, 0o755);
  for (const name of FILES) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), name);
  }
});
afterAll(() => rmSync(root, { recursive: true }));

async function resolved(...patterns: readonly string[]): Promise<string[]> {
  const list = patterns.map((pattern) => join(root, pattern)).join(',');
  return (await findFiles(localFileSystem, toLocation(list))).map((file) =>
    file.path.slice(root.length + 1),
  );
}

describe('input paths', () => {
  it.each([
    ['a', ['a/x1', 'a/x2', 'a/y1']],
    ['a/x*', ['a/x1', 'a/x2']],
    ['a/?1', ['a/x1', 'a/y1']],
    ['*/x1', ['a/x1', 'b/x1']],
    ['a/[x]?', ['a/x1', 'a/x2']],
    ['a/[^x]?', ['a/y1']],
    ['a/[w-x]1', ['a/x1']],
    ['{a,b}/x1', ['a/x1', 'b/x1']],
    ['{a/y,b/x}1', ['a/y1', 'b/x1']],
    ['b/*', ['b/x1']],
    ['b', ['b/x1']],
    ['f\\[1\\]', ['f[1]']],
    ['c?d', ['c,d/e']],
    // A matching directory contributes the files directly in it.
    ['deep/*', ['deep/in/z', 'deep/w']],
  ])('%s', async (pattern, expected) => {
    expect(await resolved(pattern)).toEqual(expected);
  });

  it('fails on an unreadable directory instead of skipping it', async () => {
    chmodSync(join(root, 'a'), 0);
    const isRoot = process.geteuid?.() === 0; // root ignores permissions
    if (isRoot) process.seteuid?.(65534);
    try {
      await expect(resolved('*/x1')).rejects.toThrow(/Cannot read .*a\/x1 \(EACCES\)/);
    } finally {
      if (isRoot) process.seteuid?.(0);
      chmodSync(join(root, 'a'), 0o755);
    }
  });

  it('keeps the given order and duplicates', async () => {
    expect(await resolved('b/x1', 'a/x*', 'b/x1')).toEqual(['b/x1', 'a/x1', 'a/x2', 'b/x1']);
  });

  it('says how to name a table when a path is missing', async () => {
    await expect(resolved('shop.totals')).rejects.toMatchObject({
      hint: expect.stringContaining('table://DATABASE.TABLE'),
    });
  });

  it('rejects a subdirectory, a hidden name and a glob without matches', async () => {
    await expect(resolved('deep')).rejects.toThrow(
      expect.objectContaining({ code: 'LISPING_E_INPUT_IS_DIRECTORY' }),
    );
    await expect(resolved('b/_x2')).rejects.toThrow(
      expect.objectContaining({ code: 'LISPING_E_INPUT_MISSING' }),
    );
    await expect(resolved('a/z*')).rejects.toThrow(
      expect.objectContaining({ code: 'LISPING_E_INPUT_MISSING' }),
    );
  });
});

describe('file extensions', () => {
  function resolveNewFile(name: string): Promise<string[]> {
    writeFileSync(join(root, name), 'plain\n');
    return resolved(name);
  }

  // Hadoop always decompresses these.
  it.each(['a.lz4', 'a.LZ4'])('rejects %s', async (name) => {
    await expect(resolveNewFile(name)).rejects.toThrow(
      expect.objectContaining({ code: 'LISPING_E_INPUT_COMPRESSED' }),
    );
  });

  it.each(['gz', 'a.gz.txt', 'a.tgz', 'a.zip', 'a.xz', 'a.lzo', 'a.br', 'a.Z', 'a.gzip'])(
    'accepts %s as uncompressed',
    async (name) => {
      expect(await resolveNewFile(name)).toEqual([name]);
    },
  );
});

describe('a file name with glob characters', () => {
  it.each([
    ['c,d/e', String.raw`c{\,}d/e`],
    ['f[1]', String.raw`f\[1\]`],
    ['g{', String.raw`g\{`],
  ])('reads %s, also if it is escaped', async (name, pattern) => {
    expect(await resolved(name)).toEqual([name]);
    expect(await resolved(pattern)).toEqual([name]);
  });

  it('gets no escaping hint if the file does not exist', async () => {
    const hint = expect.not.stringContaining('write');
    await expect(resolved('c,x')).rejects.toThrow(expect.objectContaining({ hint }));
  });
});

describe("Hadoop's glob quirks", () => {
  /** Creates empty files with the given names, and returns those that the pattern matches. */
  async function found(pattern: string, ...names: readonly string[]): Promise<string[]> {
    const directory = mkdtempSync(join(root, '..', 'lisping-names-'));
    try {
      for (const name of names) {
        mkdirSync(dirname(join(directory, name)), { recursive: true });
        writeFileSync(join(directory, name), '');
      }
      const files = await findFiles(localFileSystem, toLocation(join(directory, pattern)));
      return files.map((file) => file.path.slice(directory.length + 1));
    } finally {
      rmSync(directory, { recursive: true });
    }
  }

  it('orders matches like Java URIs', async () => {
    const inOrder = ['a!b', 'a b', 'a#b', 'a%b', 'a}b', 'a-b', 'z', '𝒳', '｡'];
    expect(await found('*', ...inOrder.toReversed())).toEqual(inOrder);
    const directories = ['a!b/x', 'a b/x', 'a-/x', 'a/x'];
    expect(await found('*/x', ...directories.toReversed())).toEqual(directories);
  });

  it.each([
    ['a[?]b', ['a.b']],
    ['a[*]b', ['a*b', 'a.b']],
    ['a\\?b', ['a?b']],
    ['[]-]', [']', '-']],
    ['[^^]', [']', '-']],
    ['[!^]', [']', '-']],
    ['{-,]}', [']', '-']],
    ['{{-}}', ['-']],
    ['a{,?}b', ['a?b', 'a*b', 'a.b', 'ab']],
    ['[+--]', ['-']],
    ['*/../-', ['-']],
    ['./-/', ['-']],
    ['*\n*', ['x\ny']],
    ['x?y', ['x\ny']],
  ])('%j', async (pattern, expected) => {
    const names = ['a*b', 'a.b', 'a?b', 'ab', '-', ']', '^', 'x\ny'];
    expect(await found(pattern, ...names)).toEqual(expected);
  });

  it('lists a file twice if two alternatives with a slash match it', async () => {
    expect(await found('{d/a,d/a}', 'd/a')).toEqual(['d/a', 'd/a']);
    expect(await found('d/{a,a}', 'd/a')).toEqual(['d/a']);
  });

  it('does not treat a slash after an opening brace as the root', async () => {
    await expect(findFiles(localFileSystem, toLocation(`{${root}/a,${root}/b}`))).rejects.toThrow(
      expect.objectContaining({ code: 'LISPING_E_INPUT_MISSING' }),
    );
  });

  it.each(['[a', '{a', 'a\\', '[]', '[^]', '[b-a]', '[[a]', '\\d*', '\\i'])(
    'rejects the invalid pattern %s',
    async (pattern) => {
      await expect(found(pattern, 'a')).rejects.toThrow(
        expect.objectContaining({ code: 'LISPING_E_USAGE' }),
      );
    },
  );
});

describe('where Lisping departs from Hadoop', () => {
  const TREE = ['t/a.log', 't/x/b.log', 't/x/y/c.log', 't/x/y/d.txt', 't/z.txt'];
  const HIDDEN = ['t/_tmp/e.log', 't/x/.stage/deep/f.log', 't/x/_SUCCESS'];
  const AMBIGUOUS = ['n/a[1]', 'n/a1', 'n/d[1]/f', 'n/d1/f', 'n/only*', 'n/p', 'n/p,q', 'q'];
  const start = process.cwd();
  let directory: string;

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'lisping-tree-'));
    process.chdir(directory);
    for (const name of [...TREE, ...HIDDEN, ...AMBIGUOUS, 'loop/in/f']) {
      mkdirSync(dirname(name), { recursive: true });
      writeFileSync(name, '');
    }
    symlinkSync('..', 'loop/in/up');
    mkdirSync('links');
    symlinkSync('../t/x/y', 'links/y');
  });
  afterAll(() => {
    process.chdir(start);
    rmSync(directory, { recursive: true });
  });

  const found = async (pattern: string, recursive = false): Promise<string[]> =>
    (
      await findFiles(localFileSystem, toLocation(pattern), { depth: recursive ? 'all' : 'top' })
    ).map(({ path }) => path);

  it.each([
    ['t/**/*.log', ['t/a.log', 't/x/b.log', 't/x/y/c.log']],
    ['t/**', TREE],
    ['t/**/*', TREE],
    ['t/**/**/c.log', ['t/x/y/c.log']],
    ['t/**/y', ['t/x/y/c.log', 't/x/y/d.txt']],
    ['t/{**/d,z}.txt', ['t/x/y/d.txt', 't/z.txt']],
    ['t/*/*.log', ['t/x/b.log']],
    ['t/_tmp/*', ['t/_tmp/e.log']],
    ['t/{_tmp,x}/*.log', ['t/_tmp/e.log', 't/x/b.log']],
    ['n/only*', ['n/only*']],
    [String.raw`n/a\[1\]`, ['n/a[1]']],
    [String.raw`n/p{\,}q`, ['n/p,q']],
  ])('%s', async (pattern, expected) => {
    expect(await found(pattern)).toEqual(expected);
  });

  it('reads directories recursively, following links', async () => {
    expect(await found('t', true)).toEqual(TREE);
    expect(await found('t/*', true)).toEqual(TREE);
    expect(await found('links', true)).toEqual(['links/y/c.log', 'links/y/d.txt']);
  });

  it.each([
    ['loop', /cycle in the input: loop\/in\/up /],
    ['loop/**/f', /cycle in the input: loop\/in\/up /],
    ['t/**.log', /must be a whole path component/],
    ['t/**/f.log', /No input matches/],
    ['n/a[1]', /Ambiguous input: n\/a\[1\] is a path/],
    ['n/d[1]/*', /Ambiguous input: n\/d\[1\] is a path/],
    ['n/p,q', /Ambiguous input: n\/p,q is a path/],
  ])('rejects %s', async (pattern, message) => {
    await expect(found(pattern, true)).rejects.toThrow(message);
  });
});

it('expandBraces expands only braces that contain a slash', () => {
  expect(expandBraces('p{a/b,c/d}s')).toEqual(['pa/bs', 'pc/ds']);
  expect(expandBraces('{a/b,c/d,{e,f}}')).toEqual(['a/b', 'c/d', '{e,f}']);
  expect(expandBraces('{a,b}/{b,{c/d,e/f}}')).toEqual(['{a,b}/b', '{a,b}/c/d', '{a,b}/e/f']);
  expect(expandBraces('{a,b}/c')).toEqual(['{a,b}/c']);
  expect(expandBraces('/}{a/b}')).toEqual(['/}a/b']);
});

it.each([
  ['a/{b,c{d,}}/e', ['a/b/e', 'a/cd/e', 'a/c/e']],
  ['{a,b}/{c,d}', ['a/c', 'a/d', 'b/c', 'b/d']],
  ['{a,b*}/*.{c,d}', ['a/*.{c,d}']],
  ['{a/*,b/*}', ['a/*', 'b/*']],
  ['{,*/}a*', []],
  ['a{\\,}\\{{b,\\*}', ['a{\\,}\\{b', 'a{\\,}\\{\\*']],
])('the paths that %s lists are %j', (pattern, paths) => {
  expect([...listAlternatives(pattern)]).toEqual(paths);
});
