import { LispingError, type ErrorCode } from '@lisping/core';
import { expect, test } from 'vitest';
import { forEachPath } from './for-each-path.ts';

const neverAborted = new AbortController().signal;

/** Returns an operation that fails with `code` for the paths that start with "bad". */
function failWith(code: ErrorCode): (path: string) => Promise<string> {
  return async (path) => {
    if (path.startsWith('bad')) throw new LispingError(code, `${path} failed`);
    return path;
  };
}

test('continues after a failure, and counts later failures in the first error', async () => {
  const paths = ['a', 'bad 1', 'b', 'bad 2', 'c'];
  expect(await forEachPath(paths, neverAborted, failWith('LISPING_E_HDFS_MISSING'))).toMatchObject({
    results: ['a', 'b', 'c'],
    error: { code: 'LISPING_E_HDFS_MISSING', message: 'bad 1 failed; 1 more failed' },
  });
});

test('skips the remaining paths after a network error', async () => {
  const paths = ['a', 'bad', 'b', 'c'];
  expect(await forEachPath(paths, neverAborted, failWith('LISPING_E_NETWORK'))).toMatchObject({
    results: ['a'],
    error: { message: 'bad failed; 2 more skipped' },
  });
});

test('stops when aborted, and returns the results so far', async () => {
  const abort = new AbortController();
  const outcome = await forEachPath(['a', 'b', 'c'], abort.signal, async (path) => {
    if (path === 'b') abort.abort();
    abort.signal.throwIfAborted();
    return path;
  });
  expect(outcome).toMatchObject({
    results: ['a'],
    error: { code: 'LISPING_E_INTERRUPTED', message: 'Interrupted after 1 of 3 paths' },
  });
});

test('gives a glob without matches its own hint', async () => {
  const operation = failWith('LISPING_E_HDFS_MISSING');
  const { error } = await forEachPath(['bad/*.csv'], neverAborted, operation);
  expect(error?.hint).toMatch(/^The glob matches nothing/);
});
