// Reports the time of each test file, and starts the files that are known to be slow first.
//
// A slow file that starts late keeps one worker busy long after the others have finished. Vitest
// orders files by the times of its previous run, but a fresh checkout has none. So slow-files.tsv
// keeps the slowest files of a run of `.ci/run`. CONTRIBUTING.md says how to record it again.
import { appendFileSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { BaseSequencer, type Reporter, type TestModule, type TestSpecification } from 'vitest/node';

const LISTED_FILES = 10;

/** Returns the seconds in which a file was loaded, and ran its tests and hooks. */
function secondsOf(file: TestModule): number {
  const { collectDuration, duration } = file.diagnostic();
  return (collectDuration + duration) / 1000;
}

/**
 * Ends a run of several files with the slowest ones, so that a test that has become costly is
 * noticed. If `LISPING_TEST_TIMES` names a file, it appends the times of all test files to that.
 */
export const fileTimesReporter: Reporter = {
  onTestRunEnd(files) {
    const lines = files
      .toSorted((a, b) => secondsOf(b) - secondsOf(a))
      .map((file) => `${secondsOf(file).toFixed(1)}\t${file.relativeModuleId}\n`);
    const log = process.env['LISPING_TEST_TIMES'];
    if (log !== undefined) appendFileSync(log, lines.join(''));
    if (files.length > LISTED_FILES)
      process.stdout.write(
        `The slowest files, in seconds:\n${lines.slice(0, LISTED_FILES).join('')}\n`,
      );
  },
};

/** Puts the files of slow-files.tsv first, the slowest in front. The rest keep vitest's order. */
export class SlowFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const table = readFileSync(new URL('slow-files.tsv', import.meta.url), 'utf8');
    const rows = Array.from(table.matchAll(/^(\S+)\t(.+)$/gm));
    const recorded = new Map(rows.map(([, seconds, path]) => [path, Number(seconds)]));
    const recordedSeconds = ({ moduleId }: TestSpecification): number =>
      recorded.get(relative(this.ctx.config.root, moduleId)) ?? 0;
    return (await super.sort(files)).toSorted((a, b) => recordedSeconds(b) - recordedSeconds(a));
  }
}
