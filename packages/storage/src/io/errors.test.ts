import { expect, test } from 'vitest';
import { withReadErrors, withWriteErrors } from './errors.ts';

test.each([
  ['EACCES', 'LISPING_E_FILE', 'LISPING_E_FILE'],
  ['EIO', 'LISPING_E_INPUT_READ', 'LISPING_E_OUTPUT_WRITE'],
])('%s is %s in a read, and %s in a write', (code, ofRead, ofWrite) => {
  const fail = (): never => {
    throw Object.assign(new Error(code), { code });
  };
  expect(() => withReadErrors('a', fail)).toThrow(expect.objectContaining({ code: ofRead }));
  expect(() => withWriteErrors('a', fail)).toThrow(expect.objectContaining({ code: ofWrite }));
});
