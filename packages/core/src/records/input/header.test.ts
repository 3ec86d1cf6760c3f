// Tests which bytes the parsers of a file's later splits get as its header.
import { expect, test } from 'vitest';
import { HEADER_BYTES_MAX, headerOf } from './header.ts';

const ENDLESS = { headerLength: () => null };

test('a header is a copy of as many bytes as the format says', () => {
  const head = Uint8Array.of(1, 2, 3);
  const header = headerOf({ headerLength: () => 2 }, 'f', head);
  head.fill(0);
  expect(header).toEqual(Uint8Array.of(1, 2));
  expect(headerOf({}, 'f', head)).toBeUndefined();
});

test('a header without an end is the whole file, unless that may go on', () => {
  const short = new Uint8Array(HEADER_BYTES_MAX - 1);
  expect(headerOf(ENDLESS, 'f', short)?.length).toBe(short.length);
  expect(() => headerOf(ENDLESS, 'f', new Uint8Array(HEADER_BYTES_MAX))).toThrow('does not end');
});
