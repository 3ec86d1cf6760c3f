// A job may retain a byte line. It must survive later reads into the same chunk buffer, and writes
// to other lines.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { decodeUtf8 } from '@lisping/core';
import { allRecords, readSplits } from '../../../test/formats/support/read-splits.ts';
import { bytes } from '../index.ts';

const line = fc
  .tuple(
    fc.constantFrom(1, 60, 5000, 16_383, 16_384, 40_000),
    fc.nat(3),
    fc.constantFrom('\n', '\n', '\r\n', '\r'),
  )
  .map(([size, more, end]) => ({ text: 'x'.repeat(size + more), end }));
const lines = fc.array(line, { minLength: 1, maxLength: 20 });
/** First offsets, chosen so that later ones gain a digit or exceed 32 bits. */
const offsets = fc.constantFrom(0, 950, 99_800, 999_999, 2_147_483_000, 9_999_999_700, 2 ** 52);
const chunks = fc.constantFrom(1000, 16_384, 65_536, 262_144);

test('lines read from a split can be retained', async () => {
  await fc.assert(
    fc.property(lines, chunks, fc.integer({ min: 20_000, max: 200_000 }), (drawn, chunk, split) => {
      const file = Buffer.from(drawn.map(({ text, end }) => text + end).join(''));
      const kept = allRecords(readSplits(bytes(), new Uint8Array(file), split, chunk));
      let offset = 0;
      drawn.forEach(({ text, end }, i) => {
        const [found, at] = kept[i]!;
        expect([found.length, at]).toEqual([text.length, offset]);
        expect(found.every((byte) => byte === 0x78)).toBe(true);
        found.fill(0x79);
        offset += text.length + end.length;
      });
      expect(kept).toHaveLength(drawn.length);
    }),
    { numRuns: caseCount(60, { quick: 10 }) },
  );
});

test('numbered lines can be retained', async () => {
  await fc.assert(
    fc.property(lines, chunks, offsets, (drawn, chunk, first) => {
      const offsetOf = (i: number): number => first + i * 70;
      const numbered = Buffer.from(
        drawn.map(({ text }, i) => `${offsetOf(i)}\t${text}\n`).join(''),
      );
      const kept: [Uint8Array, number][] = [];
      const context = { decode: decodeUtf8, count() {}, warn() {} };
      const parser = bytes().openNumbered!('f', (found, at) => kept.push([found, at]), context);
      const buffer = new Uint8Array(chunk);
      for (let at = 0; at < numbered.length; at += chunk) {
        const part = numbered.subarray(at, at + chunk);
        buffer.set(part);
        parser.write(buffer.subarray(0, part.length));
      }
      parser.end();
      drawn.forEach(({ text }, i) => {
        const [found, at] = kept[i]!;
        expect([found.length, at]).toEqual([text.length, offsetOf(i)]);
        expect(found.every((byte) => byte === 0x78)).toBe(true);
        found.fill(0x79);
      });
      expect(kept).toHaveLength(drawn.length);
    }),
    { numRuns: caseCount(60, { quick: 10 }) },
  );
});
