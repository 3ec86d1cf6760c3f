import { expect, test } from 'vitest';
import { validateRow } from '../rows/row.ts';
import { jsonError } from './json-error.ts';

test(
  'the hint for a Temporal value is not to spread it, which would give an empty object',
  { tags: 'needs-temporal' },
  () => {
    expect(jsonError({ on: Temporal.PlainDate.from('2026-03-01') })).toMatchObject({
      message: 'Invalid value: JSON cannot represent a PlainDate at on',
      hint: 'Convert it with `value.toString()`.',
    });
  },
);

test('raw JSON is no plain value, in a job or in a row', () => {
  const value = { id: JSON.rawJSON('1.50') };
  expect(jsonError(value).message).toContain('a result of JSON.rawJSON() at id');
  expect(() => validateRow(value)).toThrow('JSON.rawJSON() is not allowed in a row, at id');
});
