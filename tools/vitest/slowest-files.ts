// Ends a run of several files with the slowest ones, so that a test that has become costly is
// noticed.
import type { Reporter, TestModule } from 'vitest/node';

const LISTED_FILES = 10;

/** Returns the seconds in which a file was loaded, and ran its tests and hooks. */
function secondsOf(file: TestModule): number {
  const { collectDuration, duration } = file.diagnostic();
  return (collectDuration + duration) / 1000;
}

export const slowestFilesReporter: Reporter = {
  onTestRunEnd(files) {
    if (files.length <= LISTED_FILES) return;
    const slowest = files.toSorted((a, b) => secondsOf(b) - secondsOf(a)).slice(0, LISTED_FILES);
    const lines = slowest.map(
      (file) => `${secondsOf(file).toFixed(1).padStart(7)} s  ${file.relativeModuleId}\n`,
    );
    process.stdout.write(`The slowest files:\n${lines.join('')}\n`);
  },
};
