// Which tests run. `npm cit` has five minutes on two cores, so it leaves out those that are tagged `long` and those on a
// real Hadoop, and says so; .ci/run runs them all.
import type { Reporter } from 'vitest/node';
import { RUNS_LONG } from './hadoop/src/runs-long.ts';

/** Says once, loudly, how many were left out. */
export const leftOutReporter: Reporter = {
  onTestRunEnd(modules) {
    const skipped = modules.flatMap(({ children }) => [...children.allTests('skipped')]);
    const long = skipped.filter(({ tags }) => tags.includes('long')).length;
    if (RUNS_LONG || long === 0) return;
    process.stderr.write(
      `\n!!!! SKIPPED: ${long} long tests; LISPING_LONG=true runs them, as .ci/run does\n`,
    );
  },
};
