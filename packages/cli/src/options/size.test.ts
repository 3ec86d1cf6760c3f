import { expect, test } from 'vitest';
import { parseSize } from './size.ts';

test.each([
  ['4096', 4096],
  ['10B', 10],
  ['64k', 65_536],
  ['64MB', 67_108_864],
  ['64MiB', 67_108_864],
  ['64 mb', 67_108_864],
  ['1.5GB', 1_610_612_736],
  ['1TiB', 1_099_511_627_776],
])('%s is %i bytes', (text, bytes) => {
  expect(parseSize(text)).toBe(bytes);
});

test.each(['', '0', '0MB', '-1', '1.5', 'MB', '64iB', '64XB', '0x10', '1e3', '9000000TB'])(
  'rejects %j',
  (text) => {
    expect(parseSize(text)).toBeUndefined();
  },
);
