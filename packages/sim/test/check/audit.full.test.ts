// The audit finds the same mistakes in a job file with top-level `await`, which it cannot evaluate
// synchronously.
import { expect, test } from 'vitest';
import { audit, failureOf, WRONG_PROGRAMS } from './support/audit.ts';

test.each(WRONG_PROGRAMS)('a wrong program fails: %s', async (_, failure, program) => {
  expect(failureOf(await audit(program, { isAsync: true }))).toMatch(failure);
});
