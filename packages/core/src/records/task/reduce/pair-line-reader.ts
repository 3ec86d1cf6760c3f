// Parses Hadoop Streaming lines, `[token TAB] key TAB value LF`, into the segment format. It is the
// inverse of `PairLineWriter`.
import { copyBytes } from '../../bytes/byte-writer.ts';
import { putVarint } from '../../bytes/varint.ts';
import { LispingError } from '../../errors/lisping-error.ts';
import { LENGTHS_BYTES_MAX } from '../segment/segment.ts';

const TAB = 0x09;
const LF = 0x0a;
// The varints outgrow the TAB and LF only for fields of 128 bytes or more.
const GROWTH_FACTOR = 1.1;

/** Converts lines to segment pairs. */
export class PairLineReader {
  /** The number of lines read. */
  count = 0;
  readonly #hasTokens: boolean;
  #pairs: Uint8Array = new Uint8Array(0);
  #length = 0;

  constructor(hasTokens: boolean) {
    this.#hasTokens = hasTokens;
  }

  /** Returns the pairs added since the last call. They are valid until the next `add`. */
  take(): Uint8Array {
    const taken = this.#pairs.subarray(0, this.#length);
    this.#length = 0;
    return taken;
  }

  /** Converts the complete lines in `bytes[from, to)`. */
  add(bytes: Uint8Array, from: number, to: number): void {
    const pairs = this.#reserve(Math.ceil((to - from) * GROWTH_FACTOR) + LENGTHS_BYTES_MAX);
    let length = this.#length;
    for (let at = from; at < to;) {
      if (this.#hasTokens) at = bytes.indexOf(TAB, at) + 1;
      let middle = -1; // the last TAB ends the key; with sortValues, the key contains one too
      let stop = at;
      for (let byte = bytes[stop]; byte !== LF; byte = bytes[++stop])
        if (byte === TAB) middle = stop;
      if (middle < 0 || stop >= to) throw malformedLineError(this.count);
      length = putVarint(pairs, length, middle - at);
      length = putVarint(pairs, length, stop - middle - 1);
      copyBytes(bytes, at, middle, pairs, length);
      length += middle - at;
      copyBytes(bytes, middle + 1, stop, pairs, length);
      length += stop - middle - 1;
      at = stop + 1;
      this.count++;
    }
    this.#length = length;
  }

  #reserve(more: number): Uint8Array {
    const needed = this.#length + more;
    if (this.#pairs.length < needed) {
      const grown = new Uint8Array(needed);
      grown.set(this.#pairs.subarray(0, this.#length));
      this.#pairs = grown;
    }
    return this.#pairs;
  }
}

function malformedLineError(line: number): LispingError {
  return new LispingError(
    'LISPING_E_INTERNAL',
    `Line ${line} of the reduce input is not a key-value pair`,
  );
}
