// Tests when the `hadoop` command gets the user's paths, a list of files, or neither.
import { planSplits } from '@lisping/core';
import { FileSystems } from '@lisping/storage/io';
import { beforeAll, expect, test } from 'vitest';
import { contentOf } from '../../../../storage/test/io/support/contract.ts';
import type { StreamingInput } from '../streaming-job.ts';
import { commandInput } from './command-inputs.ts';

const { memory } = new FileSystems(() => expect.unreachable());
beforeAll(async () => {
  for (const path of ['/t/_tmp/a', '/t/day/a', '/t/day/_SUCCESS', '/u/a', '/u/a._COPYING_'])
    await memory.create(path, contentOf());
});

function inputOf(paths: readonly string[], changes?: Partial<StreamingInput>) {
  const files = paths.map((path) => ({ path, size: 100, blockSize: 10 }));
  const splits = planSplits(files, null, () => true);
  const given = { paths: ['/t'], recursive: true, manifest: null };
  return commandInput(memory, {
    files,
    splits,
    splitBytes: null,
    ...given,
    ...changes,
  });
}

test.each([
  ['/t/day', false, '/t/day'],
  ['/t/d*/*', false, '/t/d*/*'],
  ['/t/*/*', false, '/t/day/a'],
  ['/t/**/a', false, '/t/day/a'],
  ['/u', false, '/t/day/a'],
  ['/t', true, '/t/day/a'],
])('%s, recursive: %s', async (path, recursive, expected) => {
  const input = await inputOf(['/t/day/a'], { paths: [path], recursive });
  expect(input).toEqual({ paths: [expected], splitBytes: null });
});

test('escapes the listed files, and gives no list that is empty or too long', async () => {
  expect((await inputOf(['/t/a[1],b']))?.paths).toEqual([String.raw`/t/a\[1\]{\,}b`]);
  expect(await inputOf([])).toBeNull();
  expect(await inputOf(['/t/_a=1'])).toBeNull();
  expect(await inputOf(Array.from({ length: 1000 }, () => '/name'.repeat(120)))).toBeNull();
});

test('gives no arguments with which Hadoop would compute other splits', async () => {
  const splits = [
    { file: 0, start: 7, length: 93 },
    { file: 0, start: 0, length: 7 },
  ];
  expect(await inputOf(['/a'], { splits })).toBeNull();
  expect(await inputOf(['/a.bz2'])).toMatchObject({ splitBytes: Number.MAX_SAFE_INTEGER });
  expect(await inputOf(['/a.bz2', '/b'])).toBeNull();
});
