// `bytes()`, which is both an input format and a codec.
import { type BuiltInCodec, bytesCodec, type InputFormat, type OpenSplit } from '@lisping/core';
import { assertFormatOptions } from '../options.ts';
import type { RecordLimitOption } from '../text/record-limit.ts';
import { readLineLimit, withLineLimit } from './line-limit.ts';
import { forEachSlab } from './line-slabs.ts';
import { createLineSplitter, type LineBlock } from './line-splitter.ts';
import { createNumberedByteLines } from './numbered-lines.ts';

const LF = 0x0a;
const CR = 0x0d;

/** Usable as a job's `input`, `key`, `value` or `output`. */
export type BytesFormat = InputFormat<Uint8Array> & BuiltInCodec<Uint8Array>;

const BYTE_LINES: InputFormat<Uint8Array> = {
  name: 'bytes',
  splittable: true,
  open(split: OpenSplit, emit) {
    const end = split.start + split.length;
    return createLineSplitter(split.start, end, (block) => emitLines(block, end, emit));
  },
  openNumbered: createNumberedByteLines,
};

/** Emits the lines of a block. Returns false on reaching a line beyond the split. */
function emitLines(
  { bytes, from, to, base, firstOffset }: LineBlock,
  end: number,
  emit: (line: Uint8Array, offset: number) => void,
): boolean {
  let offset = firstOffset;
  return forEachSlab(bytes, from, to, LF, (slab, slabStart) => {
    for (let at = 0; at < slab.length;) {
      if (offset > end) return false;
      let stop = at;
      while (stop < slab.length && slab[stop] !== LF && slab[stop] !== CR) stop++;
      emit(slab.subarray(at, stop), offset);
      const isCrLf = slab[stop] === CR && slab[stop + 1] === LF;
      at = stop + (isCrLf ? 2 : 1);
      offset = base + slabStart + at;
    }
    return true;
  });
}

/**
 * Raw bytes, for data that is not UTF-8 or for speed.
 *
 * As `input`, it reads the same lines as `lines()` without decoding them. A line may be retained,
 * but it shares a buffer of about 16 KiB with its neighbors, so `slice()` it to keep only a few.
 *
 * As a codec, it encodes a `Uint8Array`. Keys are hashed and sorted unescaped, and a key with a
 * TAB, LF or CR fails the task with `LISPING_E_KEY`. See also `emitRange`.
 *
 * @example
 * job({ input: bytes(), key: bytes(), map(line, emit) { emit(line.slice(0, 8), 1); } });
 */
export function bytes(options: RecordLimitOption = {}): BytesFormat {
  assertFormatOptions('bytes', options, ['maxRecordBytes']);
  return { ...bytesCodec, ...withLineLimit(BYTE_LINES, readLineLimit('bytes', options)) };
}
