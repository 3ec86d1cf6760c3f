// Regroups a stream of chunks into blocks of complete lines, by the rules of Hadoop's
// LineRecordReader. LF, CR and CRLF end a line. A byte order mark at the start of the file is
// dropped. A split that does not start at 0 skips its first line, which the previous split reads.
//
// For example, the chunks `a LF b` and `c LF` give the blocks `a LF` and `bc LF`. In between, `b`
// is carried over.
import type { RecordParser } from '@lisping/core';

const LF = 0x0a;
const CR = 0x0d;

/** Complete lines in `bytes[from, to)`. The receiver must not retain `bytes`. */
export interface LineBlock {
  readonly bytes: Uint8Array;
  readonly from: number;
  readonly to: number;
  /** The file position of `bytes[0]`. */
  readonly base: number;
  /** The file offset of the first line. It is 0, not 3, after a dropped byte order mark. */
  readonly firstOffset: number;
}

/** Receives a block. Returns false once it reaches a line that starts beyond the split. */
export type OnBlock = (block: LineBlock) => boolean;

/** Creates the splitter for the split from `start` to `end`. */
export function createLineSplitter(start: number, end: number, onBlock: OnBlock): RecordParser {
  let carry: Uint8Array = new Uint8Array(0); // the incomplete last line
  let carryLength = 0;
  let carryOffset = start;
  let skipFirstLine = start !== 0;
  let wantsMore = true;

  const emitBlock = (bytes: Uint8Array, from: number, to: number, offset: number): void => {
    if (from === to || !wantsMore) return;
    let first = from;
    if (skipFirstLine) {
      skipFirstLine = false;
      first = lineEnd(bytes, from, to);
    }
    const base = offset - from;
    const firstOffset = base + first;
    if (firstOffset === 0 && hasBom(bytes, first, to)) first += 3;
    else if (first === to) return;
    wantsMore =
      firstOffset <= end &&
      (first === to || onBlock({ bytes, from: first, to, base, firstOffset }));
  };

  const appendToCarry = (bytes: Uint8Array, from: number): void => {
    const needed = carryLength + bytes.length - from;
    if (needed > carry.length) {
      const grown = new Uint8Array(Math.max(needed, carry.length * 2));
      grown.set(carry.subarray(0, carryLength));
      carry = grown;
    }
    carry.set(bytes.subarray(from), carryLength);
    carryLength = needed;
  };

  /** Continues the carried line and emits it if it ends. Returns the number of bytes consumed. */
  const complete = (chunk: Uint8Array): number => {
    const endsWithCr = carry[carryLength - 1] === CR;
    const taken = endsWithCr ? (chunk[0] === LF ? 1 : 0) : firstEnd(chunk);
    if (taken < 0) {
      appendToCarry(chunk, 0);
      return chunk.length;
    }
    appendToCarry(chunk.subarray(0, taken), 0);
    emitBlock(carry, 0, carryLength, carryOffset);
    carryOffset += carryLength;
    carryLength = 0;
    return taken;
  };

  return {
    write(chunk) {
      if (!wantsMore) return false;
      if (chunk.length === 0) return true;
      const from = carryLength > 0 ? complete(chunk) : 0;
      const to = Math.max(from, lastEnd(chunk, from));
      if (carryLength === 0) {
        emitBlock(chunk, from, to, carryOffset);
        carryOffset += to - from;
        appendToCarry(chunk, to);
      }
      // Stop if the carried line starts beyond the split.
      return (wantsMore &&= skipFirstLine || carryOffset <= end);
    },
    end() {
      emitBlock(carry, 0, carryLength, carryOffset);
      wantsMore = false;
    },
  };
}

/** Returns the position after the first line ending in `[from, to)`, or `to` if there is none. */
export function lineEnd(bytes: Uint8Array, from: number, to: number): number {
  for (let at = from; at < to; at++) {
    if (bytes[at] === LF) return at + 1;
    if (bytes[at] === CR) return at + 1 < to && bytes[at + 1] === LF ? at + 2 : at + 1;
  }
  return to;
}

/** Returns the position after the first line ending, or -1. A final CR may be half of a CRLF. */
function firstEnd(chunk: Uint8Array): number {
  const end = lineEnd(chunk, 0, chunk.length);
  const last = chunk[end - 1];
  if (end === chunk.length && last !== LF) return -1;
  return end;
}

/** Returns the position after the last line ending from `from` on, or -1. Ignores a final CR. */
function lastEnd(chunk: Uint8Array, from: number): number {
  for (let at = chunk.length - 1; at >= from; at--) {
    if (chunk[at] === LF || (chunk[at] === CR && at + 1 < chunk.length)) return at + 1;
  }
  return -1;
}

function hasBom(bytes: Uint8Array, from: number, to: number): boolean {
  return (
    to - from >= 3 && bytes[from] === 0xef && bytes[from + 1] === 0xbb && bytes[from + 2] === 0xbf
  );
}
