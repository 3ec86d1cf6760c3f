import { expect, test } from 'vitest';
import { LispingError } from '../errors/lisping-error.ts';
import { decodeUtf8, putUtf8 } from './native-text.ts';

const TOO_LONG = 2 ** 29;

test('encodes and decodes in a Uint8Array that is a view of part of its buffer', () => {
  const bytes = new Uint8Array(32).subarray(5);
  expect(putUtf8('aé😀', bytes, 2)).toBe(7);
  expect([...bytes.subarray(1, 5)]).toEqual([0, 0x61, 0xc3, 0xa9]);
  expect(decodeUtf8(bytes, 3, 9)).toBe('é😀');
});

test('a record too long for a string fails with LISPING_E_RECORD', () => {
  const decode = (): string => decodeUtf8(Buffer.alloc(TOO_LONG), 0, TOO_LONG);
  expect(decode).toThrow(LispingError);
  expect(decode).toThrow(
    expect.objectContaining({
      code: 'LISPING_E_RECORD',
      message: `A record of ${TOO_LONG} bytes exceeds the maximum string length`,
    }),
  );
});
