import { expect, test } from 'vitest';
import { ByteWriter } from './byte-writer.ts';
import { appendVarint } from './varint.ts';

test.each([
  [127, [0x7f]],
  [128, [0x80, 0x01]],
  [300, [0xac, 0x02]],
  [2 ** 32 + 1, [0x81, 0x80, 0x80, 0x80, 0x10]],
  [2 ** 53 - 1, [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x0f]],
])('writes %d', (value, bytes) => {
  const out = new ByteWriter();
  appendVarint(out, value);
  expect([...out.take()]).toEqual(bytes);
});
