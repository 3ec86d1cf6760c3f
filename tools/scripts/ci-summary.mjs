// Ends .ci/run: prints the time of each stage, the slowest test files, the failed tests, and
// `N passed, N failed, N skipped`. It exits with 1 on any failure.
// Arguments: the seconds of the whole run, the file of the checks, and vitest's JSON report if the tests ran.
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';

const SLOWEST_FILES = 30;

const [totalSeconds, checksFile, report] = process.argv.slice(2);
const counts = { passed: 0, failed: 0, skipped: 0 };

function printTimes(title, rows) {
  console.log(`── ${title}`);
  for (const { name, seconds } of rows) console.log(`${seconds.toFixed(0).padStart(6)} s  ${name}`);
  console.log();
}

/** Each line of the file has a verdict, the seconds and a name, with tabs between them. */
function addChecks() {
  const stages = [];
  for (const line of readFileSync(checksFile, 'utf8').trimEnd().split('\n')) {
    const [verdict, seconds, name] = line.split('\t');
    counts[verdict] += 1;
    const label = verdict === 'passed' ? name : `${name} (${verdict.toUpperCase()})`;
    stages.push({ name: label, seconds: Number(seconds) });
  }
  printTimes('the stages, some of which overlap', [
    ...stages,
    { name: 'the whole run', seconds: Number(totalSeconds) },
  ]);
}

function addTests() {
  const tests = JSON.parse(readFileSync(report, 'utf8'));
  counts.passed += tests.numPassedTests;
  counts.failed += tests.numFailedTests;
  counts.skipped += tests.numPendingTests + tests.numTodoTests;
  // Count a file that fails while loading, although it has no failed test.
  counts.failed += tests.testResults.filter(
    (file) => file.status === 'failed' && !file.assertionResults.some((t) => t.status === 'failed'),
  ).length;
  // A file's time runs from the start of its first test to the end of its last.
  const files = tests.testResults.map(({ name, startTime, endTime }) => ({
    name: relative('.', name),
    seconds: (endTime - startTime) / 1000,
  }));
  files.sort((a, b) => b.seconds - a.seconds);
  printTimes('the slowest test files', files.slice(0, SLOWEST_FILES));
  printFailures(tests.testResults);
}

/** Repeats the failures at the end, since a CI service may show only the last part of a long log. */
function printFailures(files) {
  for (const file of files.filter(({ status }) => status === 'failed')) {
    console.log(`── FAILED: ${relative('.', file.name)}`);
    for (const { status, fullName } of file.assertionResults)
      if (status === 'failed') console.log(`   ${fullName}`);
  }
}

addChecks();
try {
  if (report !== undefined) addTests();
} catch (error) {
  console.log(`Cannot read the test report: ${error.message}`);
  counts.failed += 1;
}

console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
process.exitCode = counts.failed === 0 ? 0 : 1;
