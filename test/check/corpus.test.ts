// Tests wrong jobs of the corpus against only the property that must find their mistake.
// corpus.long.test.ts has the slower ones.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { corpusPath, expectPropertyToFind, isQuick, RIGHT, WRONG } from './support/corpus.ts';

test.each(WRONG.filter(isQuick))('wrong/%s: %s is %s', expectPropertyToFind);

test('the tables list every job of the corpus', () => {
  const listed = [
    ...WRONG.map(([job, , status]) => join('wrong', status, `${job}.ts`)),
    ...RIGHT.map(([job]) => join('right', `${job}.ts`)),
  ];
  const files = readdirSync(corpusPath(), { recursive: true, encoding: 'utf8' });
  const jobs = files.filter((file) => /^(wrong|right)\b.*\.ts$/.test(file));
  expect(new Set(listed)).toEqual(new Set(jobs));
});
