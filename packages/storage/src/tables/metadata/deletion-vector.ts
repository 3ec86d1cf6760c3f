// Decodes a deletion vector: the positions of the deleted rows in one data file. Delta Lake and
// Iceberg 3 both store it as a magic number and a 64-bit Roaring bitmap, in the portable format of
// RoaringBitmap/RoaringFormatSpec.
//
// The high 32 bits of a position select a bitmap, the next 16 a container in it, and the container
// stores the low 16. So position 70,000 is the value 4,464 in container 1 of bitmap 0. A container
// is a sorted array, a bitset, or a list of runs of consecutive values.
//
// Lisping decodes the bitmap itself, since a library would add a WebAssembly instance. Each
// instance reserves virtual memory, which YARN limits
// (`hadoop-bridge/src/submit/virtual-memory.ts`).
import { crc32 } from 'node:zlib';
import { errorMessage } from '@lisping/core';
import { Cursor, DeletedRowsEncoder } from '@lisping/core/formats/tables';
import { corruptError } from '../errors.ts';

const MAGIC = 1_681_511_377;
/** A bitmap starts with a "cookie", which tells whether its containers may be lists of runs. */
const COOKIE_WITHOUT_RUNS = 12_346;
const COOKIE_WITH_RUNS = 12_347;
/** A container holds the positions that differ only in their lowest 16 bits. */
const CONTAINER_POSITIONS = 2 ** 16;
/** A container with more positions is a bitset, unless it holds runs. */
const ARRAY_POSITIONS_MAX = 4096;
/** A bitmap with runs lists the offsets of its containers only if it has this many. */
const OFFSETS_CONTAINERS_MIN = 4;

/**
 * The bytes that a vector in a file has besides its own: its length before it, and its checksum
 * after it.
 */
export const FRAME_BYTES = 8;

/**
 * Returns the vector within its frame.
 *
 * @throws `LISPING_E_TABLE_FORMAT` if the length or the checksum is wrong.
 */
export function unframe(framed: Buffer, file: string): Buffer {
  const vector = framed.subarray(4, -4);
  const isIntact =
    framed.length > FRAME_BYTES &&
    framed.readUInt32BE(0) === vector.length &&
    framed.readUInt32BE(framed.length - 4) === crc32(vector);
  if (!isIntact) throw corruptError(file, 'a deletion vector has the wrong length or checksum');
  return vector;
}

/**
 * Returns the positions in a vector, in the run-length encoding of `DeletedRowsEncoder`.
 *
 * @throws `LISPING_E_TABLE_FORMAT` if the vector is malformed, or does not have exactly `count`
 * positions.
 */
export function decodeDeletionVector(vector: Buffer, count: number, file: string): string {
  try {
    return new VectorReader(vector, count).read();
  } catch (error) {
    throw corruptError(file, `a deletion vector is invalid, since ${errorMessage(error)}`, error);
  }
}

class VectorReader {
  readonly #cursor: Cursor;
  readonly #count: number;
  readonly #encoder = new DeletedRowsEncoder();
  #rowsRead = 0;
  #previousEnd = 0;

  constructor(vector: Buffer, count: number) {
    this.#cursor = new Cursor(vector);
    this.#count = count;
  }

  read(): string {
    if (this.#uint32() !== MAGIC) throw new Error('it has an unknown magic number');
    const bitmaps = this.#cursor.take(8).readBigUInt64LE();
    for (let read = 0n; read < bitmaps; read++) this.#readBitmap(this.#uint32() * 2 ** 32);
    if (this.#rowsRead < this.#count) throw new Error(`it has fewer than ${this.#count} rows`);
    return this.#encoder.finish();
  }

  /** Reads a bitmap of 32 bits, whose positions count from `base`. */
  #readBitmap(base: number): void {
    const cookie = this.#uint16();
    const lastContainer = this.#uint16();
    const hasRuns = cookie === COOKIE_WITH_RUNS;
    if (!hasRuns && cookie !== COOKIE_WITHOUT_RUNS) throw new Error('it has an unknown cookie');
    const count = hasRuns ? lastContainer + 1 : this.#uint32();
    const runFlags = hasRuns ? this.#cursor.take(Math.ceil(count / 8)) : null;
    const headers = this.#cursor.take(4 * count);
    if (!hasRuns || count >= OFFSETS_CONTAINERS_MIN) this.#cursor.skip(4 * count);
    for (let at = 0; at < count; at++) {
      const start = base + headers.readUInt16LE(4 * at) * CONTAINER_POSITIONS;
      const size = headers.readUInt16LE(4 * at + 2) + 1;
      if (runFlags !== null && isSet(runFlags, at)) this.#readRuns(start);
      else if (size <= ARRAY_POSITIONS_MAX) this.#readArray(start, size);
      else this.#readBitset(start);
    }
  }

  #readRuns(start: number): void {
    for (let left = this.#uint16(); left > 0; left--) {
      const first = start + this.#uint16();
      this.#add(first, this.#uint16() + 1);
    }
  }

  #readArray(start: number, size: number): void {
    for (let left = size; left > 0; left--) this.#add(start + this.#uint16());
  }

  #readBitset(start: number): void {
    const bits = this.#cursor.take(CONTAINER_POSITIONS / 8);
    for (let at = 0; at < CONTAINER_POSITIONS; at++) if (isSet(bits, at)) this.#add(start + at);
  }

  #add(first: number, length = 1): void {
    const end = first + length;
    if (first < this.#previousEnd) throw new Error('its positions do not ascend');
    if (!Number.isSafeInteger(end)) throw new Error('a position is too large');
    this.#encoder.add(first, end);
    this.#previousEnd = end;
    this.#rowsRead += length;
    if (this.#rowsRead > this.#count) throw new Error(`it has more than ${this.#count} rows`);
  }

  #uint16(): number {
    return this.#cursor.take(2).readUInt16LE();
  }

  #uint32(): number {
    return this.#cursor.take(4).readUInt32LE();
  }
}

function isSet(bits: Buffer, at: number): boolean {
  return ((bits.readUInt8(at >> 3) >> (at & 7)) & 1) === 1;
}
