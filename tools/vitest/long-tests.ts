// `npm cit` skips the tests that are tagged `long`. This reporter makes that visible.
import type { Reporter } from 'vitest/node';
import { RUNS_LONG } from '../../packages/test-support/src/hadoop/runs-long.ts';
import { IS_WINDOWS } from './platforms.ts';

export const skippedTestsReporter: Reporter = {
  onTestRunEnd(modules) {
    const skipped = modules.flatMap(({ children }) => [...children.allTests('skipped')]);
    if (RUNS_LONG || IS_WINDOWS || !skipped.some(({ tags }) => tags.includes('long'))) return;
    process.stderr.write(
      'These were the quick tests. `LISPING_LONG=true npm test` also runs the long ones, and those on Hadoop.\n',
    );
  },
};
