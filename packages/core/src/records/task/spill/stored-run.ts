// The format of sorted pairs on disk. A map task writes one run per partition each time its buffer
// is full, and does not merge them, because the reduce task has to merge anyway. A stored segment
// is therefore a list of runs, and a run is a sequence of blocks:
//
//   4 bytes   the length of the body, little-endian
//   4 bytes   its CRC-32
//   the body: pairs in the format of `segment.ts`, and then one byte that says whether they are compressed
//
// A block is verified before any of its pairs reaches the job.
import type { ByteWriter } from '../../bytes/byte-writer.ts';
import { free } from '../../bytes/free.ts';
import { LispingError } from '../../errors/lisping-error.ts';
import type { SegmentSource } from '../segment/segment.ts';

const HEADER_BYTES = 8;
const PLAIN = 0;
const COMPRESSED = 1;

/** Computes a CRC-32, continuing from `previous`, as `zlib.crc32` does. */
type Crc32 = (bytes: Uint8Array, previous?: number) => number;

/** Compresses the blocks of one attempt. The caller frees the whole buffer of each result. */
export interface SpillCodec {
  /**
   * Returns null if the pairs are better stored as they are. Equal sequences of blocks must give
   * equal results.
   */
  readonly compress: (pairs: Uint8Array) => Uint8Array | null;
  readonly decompress: (stored: Uint8Array) => Uint8Array;
}

/** What a host provides for writing and reading blocks. */
export interface BlockHost {
  readonly crc32: Crc32;
  readonly spillCodec: SpillCodec;
}

/** The place of a run in a file, in bytes. */
export interface RunExtent {
  readonly offset: number;
  readonly length: number;
}

/** A segment's entry in the index of a map output. It is plain data. */
export interface SegmentInfo {
  /** The runs in emit order, none of them empty. */
  readonly runs: readonly RunExtent[];
  /** The CRC-32 of the bytes of all runs. It identifies the segment on a cluster. */
  readonly checksum: number;
}

/** Fills `buffer` from a position in a file. Returns the bytes read, fewer only at its end. */
export type ReadAt = (buffer: Uint8Array, position: number) => number;

/** A segment in a host's storage. */
export interface StoredSegment extends SegmentInfo {
  /** Reads the file that holds the runs. The runner reads each byte of a run once, in order. */
  readonly read: ReadAt;
}

/** A run, and the file that holds it. */
export interface StoredRun extends RunExtent {
  readonly read: ReadAt;
}

/**
 * Returns the total length of some runs in bytes.
 *
 * @example
 * const bytes = totalLength(segment.runs);
 */
export function totalLength(runs: readonly { readonly length: number }[]): number {
  return runs.reduce((sum, { length }) => sum + length, 0);
}

/**
 * Writes a run, and returns its length. It calls `fill` to append pairs until that appends none.
 */
export function writeRun(
  out: ByteWriter,
  { crc32, spillCodec }: BlockHost,
  fill: () => void,
  write: (block: Uint8Array) => void,
): number {
  for (let length = 0; ; length += out.length) {
    out.length = HEADER_BYTES;
    fill();
    if (out.length === HEADER_BYTES) return length;
    const compressed = spillCodec.compress(out.bytes.subarray(HEADER_BYTES, out.length));
    if (compressed !== null) {
      out.length = HEADER_BYTES;
      out.writeBytes(compressed, 0, compressed.length);
      free(compressed);
    }
    out.writeByte(compressed === null ? PLAIN : COMPRESSED);
    out.view.setUint32(0, out.length - HEADER_BYTES, true);
    out.view.setUint32(4, crc32(out.bytes.subarray(HEADER_BYTES, out.length)), true);
    write(out.bytes.subarray(0, out.length));
  }
}

/** Reads a run. Each read takes the body of one block along with the header of the next. */
export function readRun(
  { offset, length, read }: StoredRun,
  { crc32, spillCodec }: BlockHost,
): SegmentSource {
  let buffer = new Uint8Array(HEADER_BYTES);
  let filled = 0; // the last read took this many bytes
  let left = length;
  let decompressed: Uint8Array | null = null;
  const readNext = (size: number): void => {
    if (size > buffer.length) buffer = new Uint8Array(Math.min(size + (size >>> 3), left));
    if (size > left || read(buffer.subarray(0, size), offset + length - left) < size)
      throw corruptError('it is truncated');
    filled = size;
    left -= size;
  };
  return {
    next() {
      if (left === 0) return null;
      if (filled === 0) readNext(HEADER_BYTES);
      const header = new DataView(buffer.buffer, filled - HEADER_BYTES);
      const size = header.getUint32(0, true);
      const checksum = header.getUint32(4, true);
      readNext(size === left ? size : size + HEADER_BYTES);
      const body = buffer.subarray(0, size);
      if (size === 0 || crc32(body) !== checksum) throw corruptError('a checksum does not match');
      const stored = body.subarray(0, -1);
      if (decompressed !== null) free(decompressed);
      decompressed = body.at(-1) === COMPRESSED ? spillCodec.decompress(stored) : null;
      return decompressed ?? stored;
    },
  };
}

function corruptError(reason: string): LispingError {
  return new LispingError('LISPING_E_SEGMENT_CORRUPT', `Stored map output is corrupt: ${reason}`);
}

const FAN_IN_MAX = 128;
/** The share of the budget for the current blocks of all runs in a merge. */
const READ_SHARE = 1 / 8;
/** The fan-in is lowered rather than making blocks smaller than this. */
const BLOCK_BYTES_EFFICIENT = 8 * 1024;
const BLOCK_BYTES_MIN = 64;
const BLOCK_BYTES_MAX = 64 * 1024;

/** Returns the number of runs that a merge reads at once, and the size of a block, for a budget. */
export function mergeLimits(memoryBytes: number): { fanIn: number; blockBytes: number } {
  const readBytes = memoryBytes * READ_SHARE;
  const fanIn = clamp(readBytes / BLOCK_BYTES_EFFICIENT, 2, FAN_IN_MAX);
  return { fanIn, blockBytes: clamp(readBytes / fanIn, BLOCK_BYTES_MIN, BLOCK_BYTES_MAX) };
}

function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(max, Math.floor(value)));
}
