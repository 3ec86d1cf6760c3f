import { expect, test } from 'vitest';
import { isShownBy } from './output-pattern.ts';

const PRINTED = 'lisping sim\n\n  12 rows  a.fold(…)\n  PASSED  Rerun with: lisping sim\n';

test.each([
  ['all of it', PRINTED, true],
  ['lines that are left out', 'lisping sim\n…\n  PASSED  Rerun with: lisping sim\n', true],
  ['a line that is cut', '…\n  12 rows  a.fold(…)\n  PASSED  Rerun…\n', true],
  ['a line that is missing without a mark', 'lisping sim\n  PASSED  Rerun…\n', false],
  ['a cut that would reach into the next line', 'lisping…\n', false],
  ['an ellipsis at the start of a line', '…\n…Rerun with: lisping sim\n', false],
  ['an ellipsis within a line', '…\n  PASSED…sim\n', false],
])('a block with %s', (_, shown, isAccepted) => {
  expect(isShownBy(shown, PRINTED)).toBe(isAccepted);
});
