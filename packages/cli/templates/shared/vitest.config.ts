// Configures `npm test`.
import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    // The commands and the clusters run jobs in UTC, so the tests do too.
    env: { TZ: 'UTC' },
    // A simulation takes a few seconds, and longer on a busy CI machine.
    testTimeout: 300_000,
  },
});
