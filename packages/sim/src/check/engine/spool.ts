// Stores the records of one input, so that map tasks can read them in another order. A format can
// only parse forward, and a gzip file only from its start, so the records are parsed first and read
// backward or shuffled afterward.
//
// The records are stored in blocks. To read records 0 to 9,999 backward, a task loads the last
// block, gives its records to `map` from the last to the first, and then loads the block before it.
// The first blocks stay in memory, and the others go to temporary files, so the memory is bounded.
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  blockOf,
  ByteWriter,
  classOf,
  cloneValue,
  estimateBytes,
  isDate,
  isDecimal,
  isTangled,
  LispingError,
  type FileBase,
  type MapFile,
  type OnRecord,
  type RowCodec,
  type RowWriter,
} from '@lisping/core';
import type { Draws } from '@lisping/runtime/host/instruments';
import { createFileWriter } from '@lisping/storage/io';

/** The most memory for the records that are not written to files. */
const HELD_BYTES_MAX = 8 * 2 ** 20;
/** A block ends at this size. A small block becomes garbage before V8 promotes its records. */
const BLOCK_BYTES = 256 * 2 ** 10;
const COPIED_CLASSES = new Set<unknown>([
  null,
  Object.prototype,
  Array.prototype,
  Map.prototype,
  Set.prototype,
]);
/** The types of the primitive values that a row can have. `typeof null` is `object`. */
const ENCODED_TYPES = new Set(['string', 'number', 'boolean', 'bigint', 'object']);

/** The order of tasks, blocks and records. `Draws` shuffle them. */
export type Order = 'forward' | 'backward' | Draws;

/** The numbers of the records from `start` up to `end`, which it excludes. */
export interface RecordRange {
  readonly start: number;
  readonly end: number;
}

/** The input file from which records were parsed. A task needs it for `context.input`. */
export interface RecordOrigin {
  readonly path: string;
  readonly base: FileBase | undefined;
}

/** A record with its byte offset in its file. */
interface Entry {
  readonly record: unknown;
  readonly offset: number;
}

/** Consecutive records of one input file. */
interface Block extends RecordRange {
  readonly origin: RecordOrigin;
  /** Returns the entries from `start` up to `end`, which count from the block's first. */
  readonly load: (start: number, end: number) => readonly Entry[];
}

export class Spool {
  /** The number of records. */
  length = 0;
  /** The number of the first record of each input file that has any. */
  readonly fileStarts: number[] = [];
  readonly #directory: string;
  readonly #codec: RowCodec;
  readonly #writer: RowWriter;
  readonly #blocks: Block[] = [];
  readonly #files: string[] = [];
  readonly #heldBytesMax: number;
  #heldBytes = 0;
  /** The origin of the block that is being filled. */
  #origin: RecordOrigin | undefined;
  /** The entries of that block, which are either all `#held` or all `#encoded`. */
  #held: Entry[] = [];
  readonly #encoded = new ByteWriter();

  /** Only tests pass `heldBytesMax`. */
  constructor(directory: string, codec: RowCodec, heldBytesMax: number = HELD_BYTES_MAX) {
    this.#heldBytesMax = heldBytesMax;
    this.#directory = directory;
    this.#codec = codec;
    this.#writer = codec.createWriter();
  }

  /**
   * Appends a copy of a record, since a parser may reuse the original.
   *
   * @throws `LISPING_E_FORMAT` if the record cannot be copied, or if the memory is full and it
   * cannot be written to a file.
   */
  add(record: unknown, offset: number, origin: RecordOrigin): void {
    if (origin.path !== this.#origin?.path || origin.base !== this.#origin.base) {
      this.flush();
      this.#origin = origin;
      this.fileStarts.push(this.length);
    }
    this.length++;
    if (this.#heldBytes < this.#heldBytesMax) this.#hold(record, offset);
    else this.#encode(record, offset);
  }

  #hold(record: unknown, offset: number): void {
    const hasTangles = isTangled(record, partsOf);
    if (hasTangles || !canBeCopied(record)) {
      const message = hasTangles
        ? 'The records are circular or very deep, so they cannot be copied to reverse them'
        : 'The records are instances of a class, which cannot be copied to reverse them';
      throw new LispingError('LISPING_E_FORMAT', message);
    }
    const entry = { record: cloneValue(record), offset };
    this.#held.push(entry);
    this.#heldBytes += estimateBytes(entry);
    if (this.#heldBytes >= this.#heldBytesMax) this.flush();
  }

  #encode(record: unknown, offset: number): void {
    const message = 'The records of a format are not plain rows, so only a few can be reversed';
    if (isTangled(record) || !survivesEncoding(record))
      throw new LispingError('LISPING_E_FORMAT', message);
    this.#writer.write(this.#encoded, offset);
    try {
      this.#writer.write(this.#encoded, record);
    } catch (cause) {
      // A real run never encodes its input records, so this is no error of the program.
      throw new LispingError('LISPING_E_FORMAT', message, { cause });
    }
    if (this.#encoded.length >= BLOCK_BYTES) this.flush();
  }

  /** Ends the current block. Call it after the last record. */
  flush(): void {
    const start = this.#blocks.at(-1)?.end ?? 0;
    const origin = this.#origin;
    if (origin === undefined || start === this.length) return;
    const load = this.#held.length > 0 ? this.#keepHeld() : this.#writeEncoded();
    this.#blocks.push({ start, end: this.length, origin, load });
  }

  #keepHeld(): Block['load'] {
    const entries = this.#held;
    this.#held = [];
    // The watchdog may restart a task, which must not get the records that it has modified.
    return (start, end) =>
      entries
        .slice(start, end)
        .map(({ record, offset }) => ({ record: cloneValue(record), offset }));
  }

  #writeEncoded(): Block['load'] {
    const path = join(this.#directory, `spool-${this.#files.length}`);
    this.#files.push(path);
    const file = createFileWriter(path, path);
    try {
      file.write(this.#encoded.bytes.subarray(0, this.#encoded.length));
      file.finish();
    } finally {
      file.close();
    }
    this.#encoded.length = 0;
    return (start, end) => this.#decode(readFileSync(path)).slice(start, end);
  }

  #decode(bytes: Uint8Array): Entry[] {
    const reader = this.#codec.createReader();
    const block = blockOf(bytes);
    const entries: Entry[] = [];
    while (reader.at < bytes.length) {
      const offset = Number(reader.read(block, reader.at));
      entries.push({ record: reader.read(block, reader.at), offset });
    }
    return entries;
  }

  /** Returns the input of a map task that reads the records of `range`. */
  read(range: RecordRange, order: Order): MapFile[] {
    const blocks = this.#blocks.filter(({ start, end }) => start < range.end && end > range.start);
    return inOrder(blocks, order).map(({ start, origin, load }) =>
      asMapFile(origin, (emit) => {
        const entries = load(Math.max(0, range.start - start), range.end - start);
        for (const { record, offset } of inOrder(entries, order)) emit(record, offset);
      }),
    );
  }

  /** Deletes the temporary files. */
  discard(): void {
    for (const path of this.#files.splice(0)) rmSync(path, { force: true });
  }
}

export function inOrder<T>(items: readonly T[], order: Order): readonly T[] {
  if (order === 'forward') return items;
  if (order === 'backward') return items.toReversed();
  return sortedByRank(items, (_, index) => order.bits(index));
}

/** Returns the items in ascending order of their ranks, each of which is computed once. */
export function sortedByRank<T>(
  items: readonly T[],
  rank: (item: T, index: number) => number,
): T[] {
  return items
    .map((item, index) => ({ item, rank: rank(item, index) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ item }) => item);
}

/** Returns a file without bytes, whose parser emits its records when it ends. */
function asMapFile(
  { path, base }: RecordOrigin,
  emitAll: (emit: OnRecord<unknown>) => void,
): MapFile {
  return {
    path,
    read: (feed) =>
      feed({
        base,
        next: () => null,
        open: (emit) => ({ write: () => false, end: () => emitAll(emit) }),
      }),
  };
}

/**
 * Returns false if a value holds an instance of a user's class, which `cloneValue` would share. A
 * format may reuse such an instance for the next record, or keep a view of its buffer in it.
 */
function canBeCopied(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return true;
  if (isDecimal(value) || isDate(value)) return true;
  return partsOf(value)?.every(canBeCopied) ?? false;
}

/** Returns the contents of an object that `cloneValue` copies, and null for any other. */
function partsOf(value: object): unknown[] | null {
  if (!COPIED_CLASSES.has(classOf(value))) return null;
  const isCollection = value instanceof Map || value instanceof Set;
  return isCollection ? [...(value as Iterable<unknown>)] : (Object.values(value) as unknown[]);
}

/**
 * Returns true if no function can tell a value from its decoded copy. That holds for the records of
 * the built-in formats. A user's format may give others, such as a `Buffer`, which would be decoded
 * as a `Uint8Array`.
 */
function survivesEncoding(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return ENCODED_TYPES.has(typeof value);
  // Some rows of a CSV file without a schema inherit from a proxy of `Object.prototype`, which
  // `classOf` sees through.
  const prototype = classOf(value);
  if (prototype !== Object.prototype && prototype !== Array.prototype)
    return prototype === Uint8Array.prototype || isDecimal(value) || isValidDate(value);
  for (const name in value) if (!survivesEncoding(value[name as never])) return false;
  return true;
}

function isValidDate(value: object): boolean {
  return isDate(value) && !Number.isNaN(value.getTime());
}
