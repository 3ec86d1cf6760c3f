// `npm cit` skips the tests that are tagged `long`. This reporter makes that visible.
import type { Reporter } from 'vitest/node';
import { RUNS_LONG } from '../packages/test-support/src/hadoop/runs-long.ts';

export const skippedTestsReporter: Reporter = {
  onTestRunEnd(modules) {
    const skipped = modules.flatMap(({ children }) => [...children.allTests('skipped')]);
    const long = skipped.filter(({ tags }) => tags.includes('long')).length;
    if (RUNS_LONG || long === 0) return;
    process.stderr.write(
      `\n!!!! SKIPPED: ${long} long tests. Set LISPING_LONG=true to run them.\n`,
    );
  },
};
