// The fast paths for integers and plain strings must agree with the general code.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { ByteWriter } from '../bytes/byte-writer.ts';
import { decodeUtf8 } from '../bytes/native-text.ts';
import { encodeUtf8 } from '../bytes/utf8-encode.ts';
import type { Codec } from './codec.ts';
import { json } from './json.ts';
import { text } from './text.ts';
import { wireOf } from './wire.ts';

function written(codec: Codec<unknown>, value: unknown): string {
  const out = new ByteWriter();
  out.writeByte(0x3e);
  wireOf(codec).write(out, value, 'value');
  return decodeUtf8(out.bytes, 1, out.length);
}

/** Returns plain strings of several lengths, with `special` at every position. */
function around(special: string): string[] {
  return [0, 22, 23, 24, 25, 26].flatMap((length) =>
    Array.from(
      { length: length + 1 },
      (_, at) => 'x'.repeat(at) + special + ' '.repeat(length - at),
    ),
  );
}

test.each(['', '"', '\\', '\t', '\n', '\r', '\0', '\x1f', '\x7f', 'é', '\u0122', '😀'])(
  'encodes a string with %j at any position',
  (special) => {
    for (const value of around(special)) {
      expect(written(json(), value)).toBe(JSON.stringify(value));
      expect(json().decode(encodeUtf8(JSON.stringify(value)))).toBe(value);
      const escaped = value.replace(/[\\\t\n\r]/, (char) => JSON.stringify(char).slice(1, -1));
      expect(written(text(), value)).toBe(escaped);
    }
  },
);

test('does not let the native encoder replace a lone surrogate', () => {
  for (const value of around('\ud800')) {
    expect(written(json(), value)).toBe(JSON.stringify(value));
    expect(() => written(text(), value)).toThrow('lone surrogate');
  }
});

test('encodes and decodes integers as JSON does', async () => {
  const edges = fc.constantFrom(-0, 9, 10, -10, 2 ** 31 - 1, 2 ** 31, -(2 ** 31), 1e15, -1e14);
  await fc.assert(
    fc.property(fc.oneof(edges, fc.integer(), fc.maxSafeInteger()), (value) => {
      expect(written(json(), value)).toBe(JSON.stringify(value));
      expect(json().decode(encodeUtf8(JSON.stringify(value)))).toBe(value + 0);
    }),
    { numRuns: caseCount(500) },
  );
});

test.each(['', '-', '-01', '--1', '"', '"a"b"', '"a\\"', '"\t"'])('rejects %j', (encoded) => {
  expect(() => json().decode(encodeUtf8(encoded))).toThrow('not valid JSON');
});
