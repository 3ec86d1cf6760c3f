// A replica that misreports a failure still gets the right output, so only S12 detects it.
import { findKill } from '@lisping/test-support/mutation';
import { expect, test } from 'vitest';

test.each([
  {
    anchor: "batch, 'corrupt', corrupt,",
    replacement: "batch, 'missing', corrupt,",
    detail: 'as missing, but none of its fetches had that result',
  },
  {
    anchor: "reason: 'disk-full'",
    replacement: "reason: 'store-full'",
    detail: 'reported store-full, but its host returned no such result',
  },
])('a false report is detected: $replacement', { tags: 'long' }, async ({ detail, ...edit }) => {
  const edits = [{ file: 'protocol/src/replica/attempts.ts', ...edit }];
  const kill = await findKill({ edits }, { schedules: 200 });
  expect(kill?.failedChecks).toMatchObject([
    { name: 'reported-failures-happened', detail: expect.stringContaining(detail) },
  ]);
});
