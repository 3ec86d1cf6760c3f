import { expect, test } from 'vitest';
import { LispingError } from './lisping-error.ts';

test('an error has only the details that it was given as properties', () => {
  const error = new LispingError('LISPING_E_FILE', 'Missing', { lockId: 'a' });
  expect(Object.keys(error)).toEqual(['name', 'code', 'hint', 'lockId']);
});
