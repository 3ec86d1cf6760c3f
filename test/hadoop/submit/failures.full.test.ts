// Runs the whole catalog of failures on a real cluster, and checks the error that `lisping submit`
// reports. REWRITE=1 also prints each error, and records YARN's answers for
// recorded-failures.test.ts. Select cases with `-t`.
import type { ErrorReport } from '@lisping/core';
import { test } from 'vitest';
import { hadoopCluster } from '../../support/hadoop/index.ts';
import { FAILURE_CASES, RECORDED_CASES } from '../support/failures/catalog.ts';
import type { FailureCase } from '../support/failures/failure-case.ts';
import { JOB_TIMEOUT_MS } from '../support/failures/fixture.ts';
import { writeRecording } from '../support/failures/recording.ts';
import { expectOutcome, runCase, type CaseResult } from '../support/failures/run-case.ts';
import { formatError } from '../../../packages/cli/src/render/diagnostics/error.ts';
import { createOutput } from '../../../packages/cli/src/render/terminal/output.ts';

// Much of a job's time is waiting, so the cases run concurrently.
for (const failureCase of FAILURE_CASES) {
  test.concurrent(failureCase.name, { timeout: JOB_TIMEOUT_MS }, async () => {
    const cluster = await hadoopCluster();
    const actual = await runCase(cluster, failureCase);
    expectOutcome(failureCase, actual);
    if (process.env['REWRITE'] !== '1') return;
    printError(failureCase, actual);
    if (RECORDED_CASES.includes(failureCase))
      await writeRecording(cluster, failureCase, String(actual.json['application']));
  });
}

/** Prints the error as a user would see it, so that its wording can be reviewed. */
function printError({ name }: FailureCase, { exit, json }: CaseResult): void {
  const error = json['error'] as ErrorReport | undefined;
  const text =
    error === undefined ? 'succeeded\n' : formatError(error, '', createOutput(process.stdout));
  process.stdout.write(`── ${name} (exit ${exit})\n${text}\n`);
}
