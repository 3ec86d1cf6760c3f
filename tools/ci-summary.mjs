// Ends .ci/run: prints the slowest test files, then `N passed, N failed, N skipped`, and exits with 1
// on any failure.
// Arguments: the passed, failed and skipped counts of the checks, then vitest's JSON report if it ran.
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';

const SLOWEST_FILES = 20;

/** A file's time runs from the start of its first test to the end of its last. */
function printSlowest(files) {
  const slowest = files
    .map(({ name, startTime, endTime }) => ({ name, seconds: (endTime - startTime) / 1000 }))
    .sort((a, b) => b.seconds - a.seconds)
    .slice(0, SLOWEST_FILES);
  console.log('── the slowest test files');
  for (const { name, seconds } of slowest)
    console.log(`${seconds.toFixed(1).padStart(7)} s  ${relative('.', name)}`);
  console.log();
}

let [passed, failed, skipped] = process.argv.slice(2, 5).map(Number);
const report = process.argv[5];

function addTests() {
  const tests = JSON.parse(readFileSync(report, 'utf8'));
  passed += tests.numPassedTests;
  failed += tests.numFailedTests;
  skipped += tests.numPendingTests + tests.numTodoTests;
  // Count a file that fails while loading, although it has no failed test.
  failed += tests.testResults.filter(
    (file) => file.status === 'failed' && !file.assertionResults.some((t) => t.status === 'failed'),
  ).length;
  printSlowest(tests.testResults);
}

try {
  if (report !== undefined) addTests();
} catch (error) {
  console.log(`Cannot read the test report: ${error.message}`);
  failed += 1;
}

console.log(`${passed} passed, ${failed} failed, ${skipped} skipped`);
process.exitCode = failed === 0 ? 0 : 1;
