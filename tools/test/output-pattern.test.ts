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

test.each([
  ['Pass  1: map | 6 records | 0.103s', 'Pass  1: map | 6 records | 12.500s', true],
  ['Pass  1: map | 6 records | 0.103s', 'Pass  1: map | 7 records | 0.103s', false],
  ['   Duration  2.966s', '   Duration  1m 07s', true],
  ['error No input', '[4.462s] Running 13%\nerror No input', true],
  ['3  2026-03-02T13:30:26.921Z  append  +1', '3  2026-04-01T08:00:00.000Z  append  +1', true],
  ['3  2026-03-02T13:30:26.921Z  ada', '3  2026-04-01T08:00:00.000Z  ada', false],
])('whether %j shows %j is %s', (shown, printed, isAccepted) => {
  expect(isShownBy(shown, printed)).toBe(isAccepted);
});
