// An input format whose records are blocks of lines, so that the engine's per-record overhead is
// paid once per block.
import { copyOf, type InputFormat } from '@lisping/core';
import { assertFormatOptions } from '../options.ts';
import { withHeadCheck } from '../text/head-check.ts';
import { createLineSplitter, lineEnd } from './line-splitter.ts';
import { NUMBERED_LINES } from './numbered-lines.ts';
import { createLfSplitter } from './lf-splitter.ts';
import { stripOffsets } from './strip-offsets.ts';

const LF = 0x0a;
const CR = 0x0d;

/** The engine counts one record per block. The format adds the rest, so that this counts lines. */
const RECORDS = 'lisping.map_input_records';

const LINE_BLOCKS: InputFormat<Uint8Array> &
  Required<Pick<InputFormat<Uint8Array>, 'openNumbered'>> = {
  name: 'lineBlocks',
  splittable: true,
  open({ start, length }, emit, context) {
    const end = start + length;
    return createLineSplitter(start, end, ({ bytes, from, to, base, firstOffset }) => {
      if (firstOffset > end) return false;
      // The split's last line is the one that contains the position `end`.
      const ownTo = base + to <= end ? to : lineEnd(bytes, Math.max(from, end - base), to);
      const block = normalizeLineEndings(copyOf(bytes, from, ownTo));
      context.count(RECORDS, linesOf(block) - 1);
      emit(block, firstOffset);
      return ownTo === to;
    });
  },
  openNumbered: (file, emit, context) =>
    createLfSplitter((numbered, from, to) => {
      const bytes = copyOf(numbered, from, to);
      const { offset, lines, length } = stripOffsets(bytes, file);
      context.count(NUMBERED_LINES, lines);
      context.count(RECORDS, lines - 1);
      emit(bytes.subarray(0, length), offset);
    }),
};

/** Converts CR and CRLF to LF, and terminates the last line. */
function normalizeLineEndings(lines: Uint8Array): Uint8Array {
  const isWhole = lines.at(-1) === LF || lines.at(-1) === CR;
  if (isWhole && !Buffer.from(lines.buffer).includes(CR)) return lines;
  const ended = new Uint8Array(lines.length + 1);
  let used = 0;
  for (let i = 0; i < lines.length; i++) {
    if (lines[i] === LF && lines[i - 1] === CR) continue; // the CR has already become an LF
    ended[used++] = lines[i] === CR ? LF : lines[i]!;
  }
  if (!isWhole) ended[used++] = LF;
  return ended.subarray(0, used);
}

function linesOf(block: Uint8Array): number {
  const search = Buffer.from(block.buffer, 0, block.length);
  let count = 0;
  for (let at = search.indexOf(LF); at >= 0; at = search.indexOf(LF, at + 1)) count++;
  return count;
}

/**
 * Reads blocks of complete lines as bytes, each line ending in LF. This is the fastest format for a
 * mapper that scans the bytes itself, because it has no per-line overhead.
 *
 * Block boundaries differ between hosts, so the output must depend only on the lines. `lisping sim`
 * checks this.
 *
 * @example
 * job({
 *   input: lineBlocks(),
 *   map(block, emit) { emit('lines', block.filter((byte) => byte === 0x0a).length); },
 *   combine: sum,
 *   reduce(key, counts, emit) { emit(key, sum(counts)); },
 * });
 */
export function lineBlocks(options?: Record<string, never>): InputFormat<Uint8Array> {
  assertFormatOptions('lineBlocks', options, []);
  return withHeadCheck(LINE_BLOCKS, null);
}
