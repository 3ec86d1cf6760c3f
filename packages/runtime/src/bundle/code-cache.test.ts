// What an entry of the code cache holds after a thread exits. The tests of the command line cover
// corrupt entries.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scratch } from '@lisping/test-support/cli';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openCodeCache } from './code-cache.ts';

/**
 * Acts as a thread that compiles the scripts at `paths` and exits. Returns whether each had cached
 * bytecode.
 */
function compileAndExit(...paths: readonly string[]): boolean[] {
  const earlier = process.listeners('exit');
  const compile = openCodeCache(['key']);
  const hits = paths.map((path) => compile(path).cachedDataRejected === false);
  for (const listener of process.listeners('exit').filter((each) => !earlier.includes(each))) {
    process.off('exit', listener);
    listener(0);
  }
  return hits;
}

test('an entry keeps the scripts that the last thread has not loaded', () => {
  const directory = scratch();
  vi.stubEnv('XDG_CACHE_HOME', directory);
  onTestFinished(() => {
    vi.unstubAllEnvs();
  });
  const first = join(directory, 'first.js');
  const second = join(directory, 'second.js');
  writeFileSync(first, '1');
  writeFileSync(second, '2');

  expect(compileAndExit(first)).toEqual([false]);
  expect(compileAndExit(second)).toEqual([false]);
  expect(compileAndExit(first, second)).toEqual([true, true]);
});
