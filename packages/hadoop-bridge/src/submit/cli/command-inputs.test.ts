// Tests when the `hadoop` command gets the user's paths, and when it gets a list of files.
import { expect, test } from 'vitest';
import type { Hdfs } from '../../hdfs/hdfs.ts';
import { commandInputs } from './command-inputs.ts';

const LISTINGS: Readonly<Record<string, readonly string[]>> = {
  '/t': ['_tmp', 'day'],
  '/t/_tmp': ['a'],
  '/t/day': ['a', '_SUCCESS'],
};
const statusOf = (path: string) => ({ path, kind: path in LISTINGS ? 'directory' : 'file' });
// The cast is safe: expanding a pattern uses only these operations and fields.
const hdfs = {
  status: (path: string) => Promise.resolve(statusOf(path)),
  list: (path: string) =>
    Promise.resolve((LISTINGS[path] ?? []).map((name) => statusOf(`${path}/${name}`))),
} as unknown as Hdfs;

test.each([
  ['/t/day', false, '/t/day'],
  ['/t/d*/*', false, '/t/d*/*'],
  ['/t/*/*', false, '/t/day/a'],
  ['/t/**/a', false, '/t/day/a'],
  ['/t', true, '/t/day/a'],
])('%s, recursive: %s', async (path, recursive, expected) => {
  const files = [{ path: '/t/day/a' }];
  expect(await commandInputs(hdfs, { paths: [path], recursive, files })).toEqual([expected]);
});

test('escapes the listed files, and refuses a list that is empty or too long', async () => {
  const list = (...paths: string[]) =>
    commandInputs(hdfs, { paths: ['/t'], recursive: true, files: paths.map((path) => ({ path })) });
  expect(await list('/t/a[1],b')).toEqual([String.raw`/t/a\[1\]{\,}b`]);
  await expect(list()).rejects.toThrow(/a list of 0/);
  const many = Array.from({ length: 1000 }, () => '/name'.repeat(120));
  await expect(list(...many)).rejects.toThrow(/a list of 1,000/);
});
