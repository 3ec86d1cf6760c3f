// Whole checks of the corpus and the examples. They show false alarms, and a property that hides
// another's finding.
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../support/cli.ts';
import { check } from 'lisping';
import { expect, test } from 'vitest';
import {
  COMMON_OPTIONS,
  expectMistake,
  expectNoAlarm,
  hasWholeCheckInLong,
  RIGHT,
  WRONG,
} from './support/corpus.ts';

const example = (...names: string[]): string => join(ROOT, 'examples', ...names);
const EXAMPLES = readdirSync(example()).filter((name) => existsSync(example(name, 'job.ts')));

test.each(WRONG.filter((job) => !hasWholeCheckInLong(job)))('wrong/%s: %s is %s', expectMistake);

test.each(RIGHT.filter((job) => !hasWholeCheckInLong(job)))('right/%s passes', expectNoAlarm);

test.each(EXAMPLES)('examples/%s passes', async (name) => {
  const input = example(name, 'input');
  const result = await check(example(name, 'job.ts'), { input, ...COMMON_OPTIONS });
  expect(result.error).toBeUndefined();
  expect(result.verdict).toBe('passed');
});
