import { LispingError } from '@lisping/core';
import { expect, test, vi } from 'vitest';
import { withRetries } from './retry.ts';

test.each([
  ['LISPING_E_JOB_THREW', 4],
  ['LISPING_E_STOPPED', 1],
  ['LISPING_E_LIMIT', 1],
] as const)('a task that fails with %s gets %i attempts', async (code, attempts) => {
  const attempt = vi.fn<() => Promise<void>>(() =>
    Promise.reject(new LispingError(code, 'failed')),
  );
  await expect(withRetries('map task 0', () => {}, attempt)).rejects.toMatchObject({ code });
  expect(attempt).toHaveBeenCalledTimes(attempts);
});
