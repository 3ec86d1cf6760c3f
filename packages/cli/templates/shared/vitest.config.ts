// Configures `npm test`.
import { guards } from 'lisping/vite';
import { configDefaults, defineConfig } from 'vitest/config';

const SOURCES = '*.{ts,mts,cts,js,mjs,cjs}';

export default defineConfig({
  // A program that a test imports gets the same guards as in `lisping run`.
  plugins: [guards()],
  test: {
    // The commands and the clusters run jobs in UTC, so the tests do too.
    env: { TZ: 'UTC' },
    // A simulation takes a few seconds, and longer on a busy CI machine.
    testTimeout: 300_000,
    // vitest cannot see that a test depends on a program which it names by its path. So in watch
    // mode, a change to any source file reruns all tests. The second pattern is for a project
    // within a hidden directory, which `**` does not enter.
    forceRerunTriggers: [
      ...configDefaults.forceRerunTriggers,
      `**/${SOURCES}`,
      `**/.*/**/${SOURCES}`,
    ],
  },
});
