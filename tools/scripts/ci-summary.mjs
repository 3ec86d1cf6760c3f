// Ends .ci/run: prints the time of each stage, the failed tests, and
// `N passed, N failed, N skipped`. It exits with 1 on any failure. Arguments: the seconds of the
// whole run, the file of the checks, and the JSON report of each run of vitest.
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';

const [totalSeconds, checksFile, ...reports] = process.argv.slice(2);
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

/** Counts the tests of one report, and returns its files. */
function addTests(report) {
  let tests;
  try {
    tests = JSON.parse(readFileSync(report, 'utf8'));
  } catch (error) {
    console.log(`Cannot read a test report: ${error.message}`);
    counts.failed += 1;
    return [];
  }
  counts.passed += tests.numPassedTests;
  counts.failed += tests.numFailedTests;
  counts.skipped += tests.numPendingTests + tests.numTodoTests;
  // Count a file that fails while loading, although it has no failed test.
  counts.failed += tests.testResults.filter(
    (file) => file.status === 'failed' && !file.assertionResults.some((t) => t.status === 'failed'),
  ).length;
  return tests.testResults;
}

/**
 * Repeats the failures at the end, since a CI service may show only the last part of a long log.
 */
function printFailures(files) {
  for (const file of files.filter(({ status }) => status === 'failed')) {
    console.log(`── FAILED: ${relative('.', file.name)}`);
    for (const { status, fullName } of file.assertionResults)
      if (status === 'failed') console.log(`   ${fullName}`);
  }
}

addChecks();
printFailures(reports.flatMap(addTests));

console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
process.exitCode = counts.failed === 0 ? 0 : 1;
