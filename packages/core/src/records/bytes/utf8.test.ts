// Tests the UTF-8 encoder and decoder against TextEncoder and TextDecoder.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { ESCAPES } from '../codec/escape.ts';
import { LispingError } from '../errors/lisping-error.ts';
import { ByteWriter } from './byte-writer.ts';
import { decodeUtf8 } from './native-text.ts';
import { isValidUtf8 } from './utf8-validate.ts';
import { encodeUtf8, writeEscapedUtf8, writePlain, writeUtf8 } from './utf8-encode.ts';

const reference = new TextDecoder('utf-8', { ignoreBOM: true });
const strict = new TextDecoder('utf-8', { ignoreBOM: true, fatal: true });

// Uniform random bytes rarely hit the boundary cases of UTF-8, so favor those.
const byte = fc.oneof(
  fc.constantFrom(0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0, 0xc1, 0xc2, 0xdf, 0xe0, 0xe2),
  fc.constantFrom(0xed, 0xef, 0xf0, 0xf3, 0xf4, 0xf5, 0xff, 0xbb, 0x41),
  fc.integer({ min: 0, max: 255 }),
);
const bytes = fc.array(byte, { maxLength: 40 }).map((list) => Uint8Array.from(list));

function isStrictlyValid(input: Uint8Array): boolean {
  try {
    strict.decode(input);
    return true;
  } catch {
    return false;
  }
}

test('decodes arbitrary bytes like TextDecoder', async () => {
  await fc.assert(
    fc.property(bytes, (input) => {
      expect(decodeUtf8(input)).toBe(reference.decode(input));
      expect(isValidUtf8(input, 0, input.length)).toBe(isStrictlyValid(input));
    }),
    { numRuns: caseCount(5000, { quick: 400 }) },
  );
});

test('decodes sequences with every non-ASCII lead byte like TextDecoder', () => {
  for (let lead = 0x80; lead < 0x100; lead++) {
    for (let next = 0; next < 0x100; next += 0x0f) {
      const input = Uint8Array.of(lead, next, 0x80, 0xbf, 0x41);
      expect(decodeUtf8(input)).toBe(reference.decode(input));
    }
  }
});

test('round-trips a long string', () => {
  const text = 'aé世𝒳'.repeat(5000);
  expect(decodeUtf8(encodeUtf8(text))).toBe(text);
});

test('encodes well-formed text like TextEncoder, and rejects a lone surrogate', async () => {
  await fc.assert(
    fc.property(
      fc.string({ unit: fc.integer({ min: 0, max: 0xffff }).map((u) => String.fromCharCode(u)) }),
      (text) => {
        if (/\p{Surrogate}/u.test(text)) expect(() => encodeUtf8(text)).toThrow(LispingError);
        else expect([...encodeUtf8(text)]).toEqual([...new TextEncoder().encode(text)]);
      },
    ),
    { numRuns: caseCount(2000) },
  );
  expect(() => encodeUtf8('a\ud800')).toThrow(/lone surrogate/);
  expect(() => encodeUtf8('\udc00')).toThrow(/lone surrogate/);
});

test('finds each special character at each position of a string that it encodes natively', () => {
  for (let code = 0; code <= 0x80; code++) {
    for (let at = 0; at < 27; at++) {
      const char = String.fromCharCode(code);
      const text = char.padStart(at + 1, 'a').padEnd(27, 'a');
      const escaped = '\t\n\r\\'.includes(char) ? JSON.stringify(text).slice(1, -1) : text;
      const out = new ByteWriter();
      writeEscapedUtf8(out, text, ESCAPES);
      expect(decodeUtf8(out.take())).toBe(escaped);
      expect(writePlain(out, text)).toBe(code < 0x80 && JSON.stringify(char).length === 3);
    }
  }
});

test('a long string, which is encoded natively, has the same error for a lone surrogate', () => {
  const text = 'é😀'.repeat(20);
  const out = new ByteWriter();
  writeUtf8(out, text);
  expect(out.take()).toEqual(new TextEncoder().encode(text));
  expect(() => writeUtf8(out, `${text}\ud800`)).toThrow(/lone surrogate/);
});
