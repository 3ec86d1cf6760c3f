// The two run-length encodings of integers, as https://orc.apache.org/specification/ORCv1 defines
// them. A stream is a sequence of runs, and the header of each says how it is encoded. In version
// 2, `0a 27 10` is a short repeat: the header announces two bytes and five values, so the run is
// 10,000 five times.
import { REPEATS_MIN, toSignedByte } from './byte-runs.ts';
import {
  add,
  copyWords,
  narrow,
  negate,
  readPacked,
  readVarint,
  repeatFirst,
  unzigzag,
  type Longs,
} from './longs.ts';
import type { Next, Stream } from './stream.ts';
import type { ColumnStreams, StreamKind } from './stripe.ts';

const RUN_MAX = 512;
const RUN_KIND = { shortRepeat: 0, direct: 1, patchedBase: 2, delta: 3 } as const;
/** The widths in bits, by their codes. */
const WIDTHS = [
  1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 26, 28, 30,
  32, 40, 48, 56, 64,
];

export function openIntegers(
  streams: ColumnStreams,
  kind: StreamKind,
  sign: 'signed' | 'unsigned',
): Next<Longs> {
  const decoder = new RunDecoder(streams.open(kind), streams.runVersion, sign === 'signed');
  return (count) => decoder.read(count);
}

/**
 * Reads the lengths of strings or lists as offsets, of which there is one more. The lengths 2 and 1
 * give 0, 2 and 3. `check` must throw for lengths that are too large, since their sum may overflow.
 */
export function openOffsets(
  streams: ColumnStreams,
  check: (longest: number, total: number) => void,
): Next<Int32Array> {
  const nextLengths = openIntegers(streams, 'length', 'unsigned');
  return (count) => {
    const lengths = narrow(nextLengths(count));
    const offsets = new Int32Array(count + 1);
    let end = 0;
    let longest = 0;
    for (let at = 0; at < count; at++) {
      const length = lengths[at]! >>> 0;
      if (length > longest) longest = length;
      end += length;
      offsets[at + 1] = end;
    }
    check(longest, end);
    return offsets;
  };
}

class RunDecoder {
  readonly #input: Stream;
  readonly #version: 1 | 2;
  readonly #isSigned: boolean;
  /**
   * The current run. Its words from `#usedWords` to before `#filledWords` have not been returned
   * yet.
   */
  readonly #run: Longs = new Int32Array(2 * RUN_MAX);
  #usedWords = 0;
  #filledWords = 0;

  constructor(input: Stream, version: 1 | 2, isSigned: boolean) {
    this.#input = input;
    this.#version = version;
    this.#isSigned = isSigned;
  }

  read(count: number): Longs {
    const run = this.#run;
    const longs = new Int32Array(2 * count);
    for (let at = 0; at < longs.length;) {
      if (this.#usedWords === this.#filledWords) {
        const runLength = this.#version === 1 ? this.#decodeVersion1() : this.#decodeVersion2();
        this.#filledWords = 2 * runLength;
        this.#usedWords = 0;
      }
      const end = Math.min(this.#filledWords, this.#usedWords + longs.length - at);
      copyWords(run, this.#usedWords, end, longs, at);
      at += end - this.#usedWords;
      this.#usedWords = end;
    }
    return longs;
  }

  /**
   * Decodes literal varints, or a first value and a small constant step. Returns the length of the
   * run.
   */
  #decodeVersion1(): number {
    const header = toSignedByte(this.#input.byte());
    if (header < 0) {
      for (let at = 0; at < -header; at++) readVarint(this.#input, this.#run, at, this.#isSigned);
      return -header;
    }
    const step = toSignedByte(this.#input.byte());
    readVarint(this.#input, this.#run, 0, this.#isSigned);
    this.#extend(header + REPEATS_MIN, step, step >> 31);
    return header + REPEATS_MIN;
  }

  /** Decodes a run of any of the four kinds, and returns its length. */
  #decodeVersion2(): number {
    const header = this.#input.byte();
    const kind = header >> 6;
    if (kind === RUN_KIND.shortRepeat) {
      const repeats = (header & 7) + REPEATS_MIN;
      this.#decodeDirect(1, 8 * ((header >> 3) + 1));
      this.#extend(repeats, 0, 0);
      return repeats;
    }
    const width = decodeWidth(header >> 1);
    const count = ((header & 1) << 8) + this.#input.byte() + 1;
    if (kind === RUN_KIND.direct) this.#decodeDirect(count, width);
    else if (kind === RUN_KIND.delta) this.#decodeDeltas(count, width);
    else this.#decodePatched(count, width);
    return count;
  }

  /**
   * Continues the first value to `count` values, with the constant step whose words are `low` and
   * `high`.
   */
  #extend(count: number, low: number, high: number): void {
    const run = this.#run;
    const isConstant = low === 0 && high === 0;
    if (isConstant) repeatFirst(run, count);
    else for (let at = 1; at < count; at++) add(run, at, at - 1, low, high);
  }

  #decodeDirect(count: number, width: number): void {
    const run = this.#run;
    readPacked(this.#input, run, 0, count, width);
    if (this.#isSigned) for (let at = 0; at < count; at++) unzigzag(run, at);
  }

  /**
   * Decodes a first value, a first step, and the sizes of the other steps, which have the sign of
   * the first.
   */
  #decodeDeltas(count: number, width: number): void {
    const run = this.#run;
    readVarint(this.#input, run, 0, this.#isSigned);
    readVarint(this.#input, run, 1, true);
    // Here, the code of the smallest width means that all steps are equal.
    if (width === 1 || count <= 2) {
      this.#extend(count, run[2]!, run[3]!);
      return;
    }
    readPacked(this.#input, run, 2, count, width);
    const isDescending = run[3]! < 0;
    if (isDescending) for (let at = 2; at < count; at++) negate(run, at);
    for (let at = 1; at < count; at++) add(run, at, at - 1, run[2 * at]!, run[2 * at + 1]!);
  }

  /**
   * Decodes a base, narrow distances from it, and patches with the upper bits of the few distances
   * that are wider.
   */
  #decodePatched(count: number, width: number): void {
    const third = this.#input.byte();
    const fourth = this.#input.byte();
    const patchWidth = decodeWidth(third);
    const gapWidth = (fourth >> 5) + 1;
    const entryWidth = WIDTHS.find((each) => each >= gapWidth + patchWidth);
    if (entryWidth === undefined) throw new Error('a patch of an integer is too wide');
    const base = this.#readBase((third >> 5) + 1);
    readPacked(this.#input, this.#run, 0, count, width);
    const entries = new BigUint64Array(fourth & 31);
    readPacked(this.#input, new Int32Array(entries.buffer), 0, entries.length, entryWidth);
    const distances = new BigUint64Array(this.#run.buffer);
    let position = 0;
    for (const entry of entries) {
      position += Number(entry >> BigInt(patchWidth));
      if (position >= count) throw new Error('a patch of an integer lies outside its run');
      distances[position]! |= BigInt.asUintN(patchWidth, entry) << BigInt(width);
    }
    const low = Number(BigInt.asIntN(32, base));
    const high = Number(base >> 32n);
    for (let at = 0; at < count; at++) add(this.#run, at, at, low, high);
  }

  /** Reads a sign bit and a big-endian magnitude. */
  #readBase(length: number): bigint {
    const first = this.#input.byte();
    let magnitude = BigInt(first & 0x7f);
    for (let at = 1; at < length; at++) magnitude = (magnitude << 8n) | BigInt(this.#input.byte());
    return first < 0x80 ? magnitude : -magnitude;
  }
}

/** Returns the width whose code is in the lowest five bits. */
function decodeWidth(bits: number): number {
  return WIDTHS[bits & 31]!;
}
