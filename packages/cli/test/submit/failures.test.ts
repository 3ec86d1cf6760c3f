// Makes jobs fail on a real cluster and checks the error that `lisping submit` reports. The cases
// are in test/support/failures. CI runs the subset that `catalog.ts` lists. LISPING_FAILURES=all
// runs every case and prints its error; LISPING_FAILURES=TEXT runs those whose name contains TEXT.
import type { ErrorReport } from '@lisping/core';
import { beforeAll, describe, expect, test } from 'vitest';
import {
  hadoopCluster,
  skipReason,
  STARTING_MS,
  type HadoopCluster,
} from '@lisping/test-support/hadoop';
import { RUNS_ALL_CASES } from '@lisping/test-support/cases';
import { CASES_IN_CI, FAILURE_CASES } from '../support/failures/catalog.ts';
import type { FailureCase } from '../support/failures/failure-case.ts';
import { runCase, type CaseResult } from '../support/failures/run-case.ts';
import { formatError } from '../../src/render/diagnostics/error.ts';
import { createOutput } from '../../src/render/terminal/output.ts';

const CASE_TIMEOUT_MS = 480_000; // Some cases wait for a Hadoop timeout of several minutes.

const filter = process.env['LISPING_FAILURES'];
const selected = selectCases();

function selectCases(): readonly FailureCase[] {
  if (filter !== undefined)
    return FAILURE_CASES.filter(({ name }) => filter === 'all' || name.includes(filter));
  if (RUNS_ALL_CASES) return FAILURE_CASES;
  return process.env['CI'] === 'true' ? CASES_IN_CI : [];
}

test('the catalog has at least 25 cases, with unique names', () => {
  const names = FAILURE_CASES.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
  expect(names.length).toBeGreaterThanOrEqual(25);
});

describe.skipIf(selected.length === 0 || skipReason() !== null)('on a real cluster', () => {
  let cluster: HadoopCluster;

  beforeAll(async () => {
    cluster = await hadoopCluster();
  }, STARTING_MS);

  // Most of a job's time is JVM startup, so the cases run concurrently.
  for (const failureCase of selected) {
    test.concurrent(failureCase.name, { timeout: CASE_TIMEOUT_MS }, async () => {
      const user = `lisping-${process.pid}-${FAILURE_CASES.indexOf(failureCase)}`;
      const actual = await runCase(cluster, failureCase, user);
      if (filter !== undefined) printError(failureCase, actual);
      expectOutcome(failureCase, actual);
    });
  }
});

function expectOutcome({ expected, output = 'none' }: FailureCase, actual: CaseResult): void {
  const { error, application } = actual.json;
  if (expected.error === undefined) expect(error).toBeUndefined();
  else expect(error).toMatchObject(expected.error);
  if (expected.message !== undefined) {
    expect(error).toHaveProperty('message', expect.stringMatching(expected.message));
  }
  if (expected.hint !== undefined) {
    expect(error).toHaveProperty('hint', expect.stringMatching(expected.hint));
  }
  expect(actual.exit).toBe(expected.exit);
  if (expected.beforeSubmission === true) expect(application).toBeUndefined();
  else if (expected.error !== undefined) expect(application).toMatch(/^application_/);
  switch (output) {
    case 'none':
      expect(actual.output).toBeNull();
      break;
    case 'complete':
      expect(actual.output).toContain('_SUCCESS');
      break;
    case 'foreign':
      expect(actual.output).not.toBeNull();
  }
  expect(actual.staging).toEqual([]);
}

/** Prints the error as a user would see it, so that its wording can be reviewed. */
function printError({ name }: FailureCase, { exit, json }: CaseResult): void {
  const error = json['error'] as ErrorReport | undefined;
  const text =
    error === undefined ? 'succeeded\n' : formatError(error, '', createOutput(process.stdout));
  process.stdout.write(`── ${name} (exit ${exit})\n${text}\n`);
}
