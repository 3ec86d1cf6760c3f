// Blocks must contain exactly the lines of `bytes()`, in order and ending in LF, and the record
// counter must not depend on the block size.
import fc from 'fast-check';
import { decodeUtf8, encodeUtf8 } from '@lisping/core';
import { expect, test } from 'vitest';
import { readSplits, type SplitRead } from '../../test/support/read-splits.ts';
import { bytes, lineBlocks, NUMBERED_LINES } from '../index.ts';

const RECORDS = 'lisping.map_input_records';
const file = fc
  .array(fc.constantFrom('\n', '\r', '\r\n', '\n\n', 'a', 'b\t', 'é', '\uFEFF', ' ', 'longer'), {
    maxLength: 40,
    size: 'max',
  })
  .map((pieces) => encodeUtf8(pieces.join('')));

/** Returns a split's lines with their offsets (-1 if unknown), and the engine's record count. */
function linesOf({ records, counters }: SplitRead<Uint8Array>): [[string, number][], number] {
  const lines = records.flatMap(([block, offset]): [string, number][] => {
    const text = decodeUtf8(block, 0, block.length);
    expect(text.endsWith('\n')).toBe(true);
    return text
      .slice(0, -1)
      .split('\n')
      .map((line, i) => [line, i === 0 ? offset : -1]);
  });
  return [lines, records.length + (counters[RECORDS] ?? 0)];
}

test('matches bytes() for any file and split size', () => {
  fc.assert(
    fc.property(
      file,
      fc.integer({ min: 1, max: 40 }),
      fc.integer({ min: 1, max: 60 }),
      (input, splitBytes, chunkBytes) => {
        const wanted = readSplits(bytes(), input, splitBytes, chunkBytes);
        const blocks = readSplits(lineBlocks(), input, splitBytes, chunkBytes);
        wanted.forEach(({ records }, i) => {
          const [lines, count] = linesOf(blocks[i]!);
          expect(lines.map(([line]) => line)).toEqual(
            records.map(([line]) => decodeUtf8(line, 0, line.length)),
          );
          expect(count).toBe(records.length);
          lines.forEach(([, offset], at) => {
            if (offset >= 0) expect(offset).toBe(records[at]![1]);
          });
        });
      },
    ),
    { numRuns: 800 },
  );
});

test('strips the offsets from numbered lines and counts the lines', () => {
  const records: [string, number][] = [];
  const counters: Record<string, number> = {};
  const context = {
    decode: decodeUtf8,
    warn() {},
    count: (name: string, n: number) => void (counters[name] = (counters[name] ?? 0) + n),
  };
  const parser = lineBlocks().openNumbered!(
    'f',
    (block, offset) => records.push([decodeUtf8(block, 0, block.length), offset]),
    context,
  );
  parser.write(encodeUtf8('12\tone\n16\t\n17\ta\tb\n21\thal'));
  parser.write(encodeUtf8('f\n26\tlast'));
  parser.end();
  expect(records).toEqual([
    ['one\n\na\tb\n', 12],
    ['half\n', 21],
    ['last\n', 26],
  ]);
  expect(counters).toEqual({ [NUMBERED_LINES]: 5, [RECORDS]: 2 });
});

test('reads any numbered lines in any chunk size', () => {
  const unit = fc.constantFrom('a', '\t', '\u0001', '\u008A', 'é', '0', '9');
  const line = fc.string({ unit, maxLength: 20 });
  fc.assert(
    fc.property(
      fc.array(line, { minLength: 1, maxLength: 30 }),
      fc.nat(1100),
      fc.integer({ min: 1, max: 90 }),
      (lines, start, chunkBytes) => {
        let at = start;
        const offsets = lines.map((each) => {
          const offset = at;
          at += encodeUtf8(each).length + 1;
          return offset;
        });
        const input = encodeUtf8(lines.map((each, i) => `${offsets[i]}\t${each}\n`).join(''));
        const records: string[] = [];
        const begun: number[] = [];
        const parser = lineBlocks().openNumbered!(
          'f',
          (block, offset) => {
            records.push(decodeUtf8(block));
            begun.push(offset);
          },
          { decode: decodeUtf8, count() {}, warn() {} },
        );
        for (let from = 0; from < input.length; from += chunkBytes) {
          parser.write(input.subarray(from, from + chunkBytes));
        }
        parser.end();
        expect(records.join('')).toBe(lines.map((each) => `${each}\n`).join(''));
        expect(begun).toEqual(offsets.filter((offset) => begun.includes(offset)));
      },
    ),
    { numRuns: 800 },
  );
});
