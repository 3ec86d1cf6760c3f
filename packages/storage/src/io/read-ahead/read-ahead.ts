// Predicts what a map task will read next, so that a `Prefetcher` can fetch it while the task
// computes.
//
// It keeps two windows, each with half of the budget. One moves over the task's files, and the
// other over the ranges that the parser has announced in the current file. For example, while a
// task decodes the first row group of the large file `a`, the windows hold the small file `b`, the
// footer of the large file `c`, and the next groups of `a`.
//
// A task blocks on each read, so by itself it has one request in flight, and even a tiny Parquet
// file needs four reads. The prediction is made in the task, since only its parser knows which
// ranges it will need. A task that stops early may have fetched up to its budget needlessly.
import { isDeepStrictEqual } from 'node:util';
import type { ByteRange, FileSlice } from '@lisping/core';
import type { FileRef, Prefetch } from '../file-system.ts';
import { contains, PREFETCH_LIMITS, takeWithin, type Limits } from './prefetcher.ts';

type Slice = FileSlice<FileRef>;

/** A file up to this size is fetched whole, since that takes about as long as one more request. */
const SMALL_FILE_BYTES = 1024 * 1024;
/** A read up to this size at either end of a file is taken for its header or footer. */
const METADATA_BYTES_MAX = 256 * 1024;
const MEMORY_SHARE = 1 / 8;

/** Returns the part of a task's memory that it may use to read ahead. */
export function readAheadBytes(memoryBytes: number): number {
  return Math.min(PREFETCH_LIMITS.bytes, Math.floor(memoryBytes * MEMORY_SHARE));
}

export class ReadAhead {
  readonly #slices: readonly Slice[];
  readonly #window: Limits;
  /** Absent until the task has opened a remote file. */
  #prefetch: Prefetch | undefined;
  /** The current slice, and the next ones. */
  #upcoming: readonly Slice[] = [];
  /** The announced ranges of the current file, from the one that was read last. */
  #announced: readonly Slice[] = [];
  /**
   * How much the parser has read at each end of a large file. It will probably do the same in the
   * next files.
   */
  #headerBytes = 0;
  #footerBytes = 0;
  #requested: readonly Slice[] = [];

  constructor(slices: readonly Slice[], budgetBytes: number = PREFETCH_LIMITS.bytes) {
    this.#slices = slices;
    this.#window = { requests: PREFETCH_LIMITS.requests / 2, bytes: budgetBytes / 2 };
  }

  /** Moves on to the slice at `position`, whose file is remote. */
  beginSlice(position: number, prefetch: Prefetch): void {
    this.#prefetch = prefetch;
    this.#upcoming = this.#slices.slice(position, position + this.#window.requests);
    this.#announced = [];
    this.#request();
  }

  /**
   * Implements `FormatContext.willRead`. A range that exceeds the window is streamed when its turn
   * comes.
   */
  willRead(ranges: readonly ByteRange[]): void {
    const file = this.#largeFile();
    if (file === undefined) return;
    this.#announced = ranges
      .filter(({ length }) => length <= this.#window.bytes)
      .map((range) => ({ file, range }));
    this.#request();
  }

  /** Moves the windows before the parser reads a range of the current file. */
  beforeRead(range: ByteRange): void {
    const file = this.#largeFile();
    if (file === undefined) return;
    const { start, length } = range;
    if (length <= METADATA_BYTES_MAX) {
      if (start === 0) this.#headerBytes ||= length;
      if (start + length === file.size) this.#footerBytes ||= length;
    }
    const position = this.#announced.findIndex((each) => contains(each, { file, range }));
    if (position > 0) this.#announced = this.#announced.slice(position);
    this.#request();
  }

  /** Cancels the requests and frees the buffers. A host that outlives its task must call this. */
  close(): void {
    if (this.#requested.length > 0) this.#prefetch?.([]);
  }

  /** Returns the current file, unless it is fetched whole. */
  #largeFile(): FileRef | undefined {
    const [current] = this.#upcoming;
    return current === undefined || this.#isSmall(current) ? undefined : current.file;
  }

  #isSmall({ file, range }: Slice): boolean {
    return (
      range.length === file.size && file.size <= Math.min(SMALL_FILE_BYTES, this.#window.bytes)
    );
  }

  #predictFirstReads(slice: Slice): Slice[] {
    if (this.#isSmall(slice)) return [slice];
    const { file } = slice;
    const header = { start: 0, length: this.#headerBytes };
    const footer = { start: file.size - this.#footerBytes, length: this.#footerBytes };
    return [header, footer]
      .filter(({ length }) => length > 0 && length <= file.size)
      .map((range) => ({ file, range }));
  }

  #request(): void {
    const firstReads = this.#upcoming.flatMap((slice) => this.#predictFirstReads(slice));
    const wanted = [this.#announced, firstReads].flatMap((all) => takeWithin(all, this.#window));
    if (isDeepStrictEqual(wanted, this.#requested)) return;
    this.#requested = wanted;
    this.#prefetch?.(wanted);
  }
}
