// Fetches the ranges that a task's `ReadAhead` has chosen, all at once, and serves the task's reads
// from them. A task blocks on its reads, so this runs in another thread or process.
//
// A prediction changes no result. An early read checks the file's version like any other, and its
// failure is ignored. If the task needs those bytes, it reads them itself, with the usual retries
// and errors.
import type { ByteRange, FileSlice } from '@lisping/core';
import { readAll, type FileRef, type FileSystem } from '../file-system.ts';

type Slice = FileSlice<FileRef>;

export interface Limits {
  readonly requests: number;
  readonly bytes: number;
}

/** The most that is held for one task, whatever it asks for. */
export const PREFETCH_LIMITS: Limits = { requests: 64, bytes: 16 * 1024 * 1024 };

interface Fetch extends Slice {
  /** Null if the request has failed. The task's own read then repeats it, and reports any error. */
  readonly bytes: Promise<Uint8Array | null>;
  readonly controller: AbortController;
}

export class Prefetcher {
  readonly #files: Pick<FileSystem, 'read'>;
  #fetches = new Set<Fetch>();

  constructor(files: Pick<FileSystem, 'read'>) {
    this.#files = files;
  }

  /** Implements `Prefetch`. */
  prefetch(slices: readonly Slice[]): void {
    const previous = [...this.#fetches];
    const fetches = takeWithin(slices, PREFETCH_LIMITS)
      .filter(({ range }) => range.length > 0)
      .map((slice) => previous.find((each) => isSame(each, slice)) ?? this.#start(slice));
    this.#fetches = new Set(fetches);
    for (const each of previous) if (!this.#fetches.has(each)) each.controller.abort();
  }

  /**
   * Implements `FileSystem.read`. A fetched range has passed the same check of the file's version.
   */
  async *read(file: FileRef, range: ByteRange): AsyncGenerator<Uint8Array, void, undefined> {
    const found = [...this.#fetches].find((each) => contains(each, { file, range }));
    const bytes = await found?.bytes;
    if (found && bytes) {
      const offset = range.start - found.range.start;
      yield bytes.subarray(offset, offset + range.length);
      return;
    }
    found?.controller.signal.throwIfAborted(); // the task has been cancelled while it waited
    yield* this.#files.read(file, range);
  }

  /** Cancels the requests, and frees the buffers. */
  close(): void {
    this.prefetch([]);
  }

  #start({ file, range }: Slice): Fetch {
    const controller = new AbortController();
    const bytes = readAll(this.#files, file, range, controller).catch(() => null);
    return { file, range, bytes, controller };
  }
}

/** Returns the longest prefix of `slices` within the limits. */
export function takeWithin(slices: readonly Slice[], limits: Limits): Slice[] {
  const taken: Slice[] = [];
  let bytes = 0;
  for (const slice of slices) {
    bytes += slice.range.length;
    if (bytes > limits.bytes || taken.length === limits.requests) break;
    taken.push(slice);
  }
  return taken;
}

export function contains(outer: Slice, { file, range }: Slice): boolean {
  const isSameFile = outer.file.location === file.location && outer.file.version === file.version;
  const offset = range.start - outer.range.start;
  return isSameFile && offset >= 0 && offset + range.length <= outer.range.length;
}

function isSame(a: Slice, b: Slice): boolean {
  return a.range.length === b.range.length && contains(a, b);
}
