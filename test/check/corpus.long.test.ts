// Tests the slower wrong jobs of the corpus against their property, and runs a whole check of a few
// job files. corpus.full.test.ts has the other whole checks.
import { describe, test } from 'vitest';
import {
  expectMistake,
  expectNoAlarm,
  expectPropertyToFind,
  hasWholeCheckInLong,
  isQuick,
  RIGHT,
  WRONG,
} from './support/corpus.ts';

test.each(WRONG.filter((job) => !isQuick(job) && !hasWholeCheckInLong(job)))(
  'wrong/%s: %s is %s',
  expectPropertyToFind,
);

describe('a whole check', () => {
  test.each(WRONG.filter(hasWholeCheckInLong))('wrong/%s: %s is %s', expectMistake);

  test.each(RIGHT.filter(hasWholeCheckInLong))('right/%s passes', expectNoAlarm);
});
