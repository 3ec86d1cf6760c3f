// Finds the lines in which two outputs differ, whatever the order of their lines, and in bounded
// memory, however large they are.
//
// A first scan hashes each line into one of many buckets. It adds the hashes of the left output,
// and subtracts those of the right. Equal outputs leave every bucket at 0, which ends the search.
// Otherwise a second scan collects the lines of the other buckets. If three of a million lines
// differ, it collects only those and the few that share their buckets. If it finds more than fit in
// memory, it keeps those that come first in sorted order, and a further scan can go on from there.
import { closeSync, openSync, readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { crc32 } from 'node:zlib';
import { compareStrings, detach } from '@lisping/core';
import { LINES_MAX, toExcerpt, type Excerpt } from '../harness/difference.ts';

const BUCKETS = 2 ** 18;
const CHUNK_BYTES = 256 * 2 ** 10;
/** The most lines that one scan collects, and the most characters in them. */
const WINDOW: WindowSize = { lines: 100_000, characters: 2 ** 24 };
/**
 * Once one output has this many lines that the other lacks, the search ends without waiting for
 * their counterparts.
 */
const UNPAIRED_MAX = 1000;

/** A part of an output. */
export interface OutputFile {
  readonly path: string;
  readonly size: number;
  /** The lines at its start that are not rows. Compared runs may have other numbers of parts. */
  readonly headerLines: number;
  /** The text before each line. It names the output, if the program has several. */
  readonly prefix: string;
}

type Side = readonly OutputFile[];

interface WindowSize {
  readonly lines: number;
  readonly characters: number;
}

/** A line, and how many more copies the left output has of it than the right. */
type Surplus = readonly [line: string, count: number];

/** The lines that only the left output has, and those that only the right one has. */
export type DifferingLines = readonly [Excerpt, Excerpt];

/**
 * Returns the first few lines, in sorted order, that only one of two outputs has, or null if the
 * outputs have the same lines. The search ends once it has enough lines to show, so it may count
 * fewer than there are. Only tests pass `window`.
 */
export function findDifferingLines(
  left: Side,
  right: Side,
  window: WindowSize = WINDOW,
): DifferingLines | null {
  const onlyLeft = new LineTally();
  const onlyRight = new LineTally();
  for (const surpluses of findSurpluses(left, right, window)) {
    for (const [line, count] of surpluses)
      (count > 0 ? onlyLeft : onlyRight).add(line, Math.abs(count));
    const counts = [onlyLeft.count, onlyRight.count];
    if (Math.min(...counts) >= LINES_MAX || Math.max(...counts) > UNPAIRED_MAX) break;
  }
  if (onlyLeft.count + onlyRight.count === 0) return null;
  return [onlyLeft.excerpt, onlyRight.excerpt];
}

/** Counts lines, and keeps the first few. */
class LineTally {
  count = 0;
  readonly #first: string[] = [];

  get excerpt(): Excerpt {
    return toExcerpt(this.#first, this.count);
  }

  add(line: string, copies: number): void {
    this.count += copies;
    while (this.#first.length < Math.min(this.count, LINES_MAX)) this.#first.push(line);
  }
}

/**
 * Yields the lines of which the outputs have different numbers, in sorted order. Each list holds
 * the lines that one scan has found.
 */
function* findSurpluses(left: Side, right: Side, size: WindowSize): Generator<Surplus[]> {
  const scan = (visit: (line: string, hash: number, count: 1 | -1) => void): void => {
    for (const line of readLines(left)) visit(line, crc32(line), 1);
    for (const line of readLines(right)) visit(line, crc32(line), -1);
  };
  // An `Int32Array` adds modulo 2^32. The hash is made odd, so that any number of copies counts.
  const sums = new Int32Array(BUCKETS);
  scan((_line, hash, count) => {
    sums[hash % BUCKETS]! += count * (hash | 1);
  });
  if (sums.every((sum) => sum === 0)) return;

  let start: string | undefined = '';
  while (start !== undefined) {
    const window: SortedWindow = new SortedWindow(start, size);
    scan((line, hash, count) => {
      if (sums[hash % BUCKETS] !== 0) window.add(line, count);
    });
    yield window.sorted().filter(([, count]) => count !== 0);
    start = window.end;
  }
}

/**
 * Counts the lines from `start` on. Whenever it is full, it drops the later half of its lines, and
 * lowers its `end`. So the counts of all lines before `end` are exact.
 */
class SortedWindow {
  /** The first line that was dropped, if any. */
  end: string | undefined;
  readonly #start: string;
  readonly #size: WindowSize;
  #counts = new Map<string, number>();
  #characters = 0;

  constructor(start: string, size: WindowSize) {
    this.#start = start;
    this.#size = size;
  }

  add(line: string, count: number): void {
    if (line < this.#start || (this.end !== undefined && line >= this.end)) return;
    const known = this.#counts.get(line);
    if (known !== undefined) {
      this.#counts.set(line, known + count);
      return;
    }
    // A line is a slice of its chunk, and would keep all of that in memory.
    this.#counts.set(detach(line), count);
    this.#characters += line.length;
    const { lines, characters } = this.#size;
    if (this.#counts.size > lines || this.#characters > characters) this.#dropLaterHalf();
  }

  sorted(): Surplus[] {
    return [...this.#counts].sort(([a], [b]) => compareStrings(a, b));
  }

  #dropLaterHalf(): void {
    const dropped = this.sorted();
    const kept = dropped.splice(0, Math.ceil(dropped.length / 2));
    this.end = dropped[0]?.[0] ?? this.end;
    this.#counts = new Map(kept);
    this.#characters = kept.reduce((sum, [line]) => sum + line.length, 0);
  }
}

/** Yields the rows of some files, each as a line without its line break. */
export function* readLines(files: readonly OutputFile[]): Generator<string> {
  for (const { path, size, headerLines, prefix } of files) {
    let number = 0;
    for (const lines of readChunks(path, size))
      for (const line of lines) if (number++ >= headerLines) yield prefix + line;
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
