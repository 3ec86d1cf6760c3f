import { expect, test } from 'vitest';
import { jsonError } from './json-error.ts';

test('the hint for a Temporal value is not to spread it, which would give an empty object', () => {
  expect(jsonError({ on: Temporal.PlainDate.from('2026-03-01') })).toMatchObject({
    message: 'Invalid value: JSON cannot represent a PlainDate at on',
    hint: 'Convert it with `value.toString()`.',
  });
});
