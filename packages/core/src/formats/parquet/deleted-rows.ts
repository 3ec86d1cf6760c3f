// The positions of a file's deleted rows, in the compact text in which they reach a task. The text
// is Base64 of varints: the length of a gap, the length of a run of deleted rows, the next gap, and
// so on. A few bytes can stand for billions of rows, so nothing here expands a run into its
// positions.
//
// For example, the deleted rows 3, 4, 5 and 9 are the varints 3, 3, 3, 1.
import { appendVarint, ByteWriter } from '@lisping/core';

const VARINT_BASE = 128;

/**
 * The rows from `start` up to, but not including, `end`. Positions count from the start of the
 * file.
 */
interface Run {
  readonly start: number;
  readonly end: number;
}

/** Encodes runs of deleted rows. It joins those that touch or overlap. */
export class DeletedRowsEncoder {
  readonly #out = new ByteWriter();
  #writtenEnd = 0;
  /** The last run, which is not written while it can still grow. */
  #start = 0;
  #end = 0;

  /**
   * Adds the rows from `start` to before `end`. Runs must be added in the order of their starts.
   */
  add(start: number, end: number): void {
    if (start > this.#end) {
      this.#writeRun();
      this.#start = start;
    }
    this.#end = Math.max(this.#end, end);
  }

  /** Returns the text, which is empty if no row is deleted. Call it once. */
  finish(): string {
    this.#writeRun();
    return Buffer.from(this.#out.bytes.buffer).toString('base64', 0, this.#out.length);
  }

  #writeRun(): void {
    if (this.#end === this.#start) return;
    appendVarint(this.#out, this.#start - this.#writtenEnd);
    appendVarint(this.#out, this.#end - this.#start);
    this.#writtenEnd = this.#end;
  }
}

/** Encodes positions, which may be in any order, and may repeat. */
export function encodeDeletedRows(positions: readonly number[]): string {
  const encoder = new DeletedRowsEncoder();
  for (const position of Float64Array.from(positions).sort()) encoder.add(position, position + 1);
  return encoder.finish();
}

/** Returns the text for the rows that either text deletes. */
export function mergeDeletedRows(first: string, second: string): string {
  if (first === '' || second === '') return first + second;
  const encoder = new DeletedRowsEncoder();
  const others = decodeRuns(second);
  let other = others.next().value;
  const addOthersBefore = (position: number): void => {
    for (; other !== undefined && other.start < position; other = others.next().value)
      encoder.add(other.start, other.end);
  };
  for (const { start, end } of decodeRuns(first)) {
    addOthersBefore(start);
    encoder.add(start, end);
  }
  addOthersBefore(Infinity);
  return encoder.finish();
}

function* decodeRuns(encoded: string): Generator<Run, undefined> {
  const bytes = Buffer.from(encoded, 'base64');
  let at = 0;
  const readVarint = (): number => {
    let value = 0;
    for (let unit = 1; ; unit *= VARINT_BASE) {
      const byte = bytes.readUInt8(at++);
      value += (byte % VARINT_BASE) * unit;
      if (byte < VARINT_BASE) return value;
    }
  };
  for (let end = 0; at < bytes.length;) {
    const start = end + readVarint();
    end = start + readVarint();
    yield { start, end };
  }
}

/**
 * Decodes the text for one row group at a time. For groups in ascending order, it decodes each run
 * once.
 */
export class DeletedRows {
  readonly #encoded: string;
  #runs: Iterator<Run, undefined> | undefined;
  /** The first run that ends after `#position`. */
  #run: Run | undefined;
  /** The end of the previous mask. */
  #position = 0;

  constructor(encoded: string) {
    this.#encoded = encoded;
  }

  /**
   * Returns 1 for each deleted row among the `count` rows from `first` on, or null if none of them
   * is deleted.
   */
  maskOf(first: number, count: number): Uint8Array | null {
    if (this.#runs === undefined || first < this.#position) {
      this.#runs = decodeRuns(this.#encoded);
      this.#run = this.#runs.next().value;
    }
    this.#position = first + count;
    let mask: Uint8Array | null = null;
    while (this.#run !== undefined && this.#run.start < this.#position) {
      const { start, end } = this.#run;
      if (end > first)
        (mask ??= new Uint8Array(count)).fill(1, Math.max(0, start - first), end - first);
      if (end > this.#position) break;
      this.#run = this.#runs.next().value;
    }
    return mask;
  }
}

export function countDeletedRows(encoded: string): number {
  let count = 0;
  for (const { start, end } of decodeRuns(encoded)) count += end - start;
  return count;
}
