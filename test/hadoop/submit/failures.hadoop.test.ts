// Makes `lisping submit` fail on a real cluster, and checks its error: with a task that throws, and
// in every way that is found promptly before a job is submitted. The cases are in
// ../support/failures.
import { test } from 'vitest';
import { hadoopCluster } from '../../support/hadoop/index.ts';
import { BASIC_CASES } from '../support/failures/catalog.ts';
import { expectOutcome, runCase } from '../support/failures/run-case.ts';

for (const failureCase of BASIC_CASES) {
  test.concurrent(failureCase.name, async () => {
    expectOutcome(failureCase, await runCase(await hadoopCluster(), failureCase));
  });
}
