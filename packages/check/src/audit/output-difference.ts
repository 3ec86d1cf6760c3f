// Finds the lines in which two outputs differ, whatever the order of their lines, and in bounded
// memory, however large they are.
//
// A first scan hashes each line into one of many buckets. It adds the hashes of the left output,
// and subtracts those of the right. Equal outputs leave every bucket at 0, which ends the search.
// Otherwise a second scan collects the lines of the other buckets. If a million lines differ in
// three, it collects only those and the few that share their buckets. If it finds more than fit in
// memory, it keeps those that come first in sorted order, and a further scan can go on from there.
import { closeSync, openSync, readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { crc32 } from 'node:zlib';
import { compareStrings, detach } from '@lisping/core';
import { differByRounding, LINES_MAX } from '../difference.ts';

const BUCKETS = 2 ** 18;
const CHUNK_BYTES = 256 * 2 ** 10;
/** The most lines that one scan collects, and the most characters in them. */
const WINDOW: WindowSize = { lines: 100_000, characters: 2 ** 24 };
/**
 * If one output has this many lines in a row that the other lacks, the search ends without waiting
 * for their counterparts.
 */
const UNPAIRED_MAX = 1000;
/** A number that has a fraction, and may have more digits than a sum of doubles gets right. */
const FRACTION = /\d+\.\d+(?:e[+-]\d+)?/g;
const LONG_NUMBER_LENGTH = 16;

/** A part of an output. */
export interface OutputFile {
  readonly path: string;
  readonly size: number;
  /** The lines at its start that are not rows. Compared runs may have other numbers of parts. */
  readonly headerLines: number;
}

type Side = readonly OutputFile[];

interface WindowSize {
  readonly lines: number;
  readonly characters: number;
}

export interface DifferenceOptions {
  /** Ignores a difference in the last digits of a long fraction, as in 0.30000000000000004. */
  readonly allowsRounding: boolean;
  /** Only tests set it. */
  readonly window?: WindowSize;
}

/** A line, and how many more copies the left output has of it than the right. */
interface Surplus {
  readonly line: string;
  count: number;
}

/**
 * Returns the first few lines, in sorted order, that only the left output has, and those that only
 * the right one has. Returns null if the outputs have the same lines.
 */
export function findDifferingLines(
  left: Side,
  right: Side,
  options: DifferenceOptions,
): readonly [string[], string[]] | null {
  const onlyLeft: string[] = [];
  const onlyRight: string[] = [];
  for (const { line, count } of findSurpluses(left, right, options)) {
    const copies = Array.from({ length: Math.min(Math.abs(count), UNPAIRED_MAX) }, () => line);
    (count > 0 ? onlyLeft : onlyRight).push(...copies);
    while (options.allowsRounding && startWithRoundingPair(onlyLeft, onlyRight)) {
      onlyLeft.shift();
      onlyRight.shift();
    }
    const lengths = [onlyLeft.length, onlyRight.length];
    if (Math.min(...lengths) >= LINES_MAX || Math.max(...lengths) > UNPAIRED_MAX) break;
  }
  if (onlyLeft.length + onlyRight.length === 0) return null;
  return [onlyLeft.slice(0, LINES_MAX), onlyRight.slice(0, LINES_MAX)];
}

function startWithRoundingPair([left]: readonly string[], [right]: readonly string[]): boolean {
  return left !== undefined && right !== undefined && differByRounding(left, right);
}

/** Yields the lines of which the outputs have different numbers, in sorted order. */
function* findSurpluses(
  left: Side,
  right: Side,
  { allowsRounding, window: size = WINDOW }: DifferenceOptions,
): Generator<Surplus> {
  const scan = (visit: (key: string, hash: number, surplus: Surplus) => void): void => {
    for (const [side, count] of [[left, 1] as const, [right, -1] as const]) {
      for (const line of readLines(side)) {
        const key = allowsRounding ? roundFractions(line) : line;
        visit(key, crc32(key), { line, count });
      }
    }
  };
  // An `Int32Array` adds modulo 2^32. The hash is made odd, so that any number of copies counts.
  const sums = new Int32Array(BUCKETS);
  const bucketOf = (hash: number): number => hash % BUCKETS;
  scan((_key, hash, { count }) => {
    sums[bucketOf(hash)]! += count * (2 * Math.floor(hash / 2) + 1);
  });
  if (sums.every((sum) => sum === 0)) return;

  let start: string | undefined = '';
  while (start !== undefined) {
    const window: SortedWindow = new SortedWindow(start, size);
    scan((key, hash, surplus) => {
      if (sums[bucketOf(hash)] !== 0) window.add(key, surplus);
    });
    yield* window.surpluses();
    start = window.end;
  }
}

/**
 * Counts the lines from `start` on. Whenever it is full, it drops the later half of its lines, and
 * lowers its `end`. So the counts of all lines before `end` are exact.
 */
class SortedWindow {
  /** The first key that was dropped, if any. */
  end: string | undefined;
  readonly #start: string;
  readonly #size: WindowSize;
  #surpluses = new Map<string, Surplus>();
  #characters = 0;

  constructor(start: string, size: WindowSize) {
    this.#start = start;
    this.#size = size;
  }

  add(key: string, { line, count }: Surplus): void {
    if (key < this.#start || (this.end !== undefined && key >= this.end)) return;
    const known = this.#surpluses.get(key);
    if (known !== undefined) {
      known.count += count;
      return;
    }
    const copy = detach(line); // a line keeps its whole chunk alive
    this.#surpluses.set(key === line ? copy : detach(key), { line: copy, count });
    this.#characters += key.length;
    const { lines, characters } = this.#size;
    if (this.#surpluses.size > lines || this.#characters > characters) this.#dropLaterHalf();
  }

  #dropLaterHalf(): void {
    const entries = this.#sorted();
    const kept = entries.splice(0, Math.ceil(entries.length / 2));
    this.end = entries[0]?.[0] ?? this.end;
    this.#surpluses = new Map(kept);
    this.#characters = kept.reduce((sum, [key]) => sum + key.length, 0);
  }

  #sorted(): [string, Surplus][] {
    return [...this.#surpluses].sort(([a], [b]) => compareStrings(a, b));
  }

  surpluses(): Surplus[] {
    return this.#sorted().flatMap(([, surplus]) => (surplus.count === 0 ? [] : [surplus]));
  }
}

/**
 * Rounds the long fractions in a line to 12 digits, so that most lines which differ only by a
 * rounding error become equal. `differByRounding` then recognizes the few others.
 */
function roundFractions(line: string): string {
  return line.replace(FRACTION, (text) => {
    if (text.length < LONG_NUMBER_LENGTH) return text;
    return String(Number(Number(Number(text).toPrecision(12)).toFixed(12)));
  });
}

/** Yields the rows of some files, each as a line without its line break. */
export function* readLines(files: readonly OutputFile[]): Generator<string> {
  for (const { path, size, headerLines } of files) {
    let number = 0;
    for (const lines of readChunks(path, size))
      for (const line of lines) if (number++ >= headerLines) yield line;
  }
}

function* readChunks(path: string, size: number): Generator<string[]> {
  const chunk = Buffer.allocUnsafe(Math.min(size, CHUNK_BYTES));
  const decoder = new StringDecoder('utf8');
  const file = openSync(path, 'r');
  try {
    let rest = '';
    for (let got = readSync(file, chunk); got > 0; got = readSync(file, chunk)) {
      const lines = decoder.write(chunk.subarray(0, got)).split('\n');
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? '';
      yield lines;
    }
    rest += decoder.end();
    if (rest !== '') yield [rest];
  } finally {
    closeSync(file);
  }
}
