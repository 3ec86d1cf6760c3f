// What Avro files and SequenceFiles have in common: a header, and then blocks with a random sync
// marker between them. The planner searches for markers, so a split is an exact range of blocks.
// The reader never searches, so it cannot skip a corrupt block.
//
// For example, to plan a split of 128 MiB, the planner jumps about that far ahead, and cuts at the
// next marker.
import {
  LispingError,
  type ByteRange,
  type FormatContext,
  type InputFormat,
  type OnRecord,
  type RangeReader,
} from '@lisping/core';
import { decompressBlock, type BlockCodec } from '../compression/block.ts';
import { binaryFormat, offsetInBlock } from './binary-format.ts';
import { Cursor, EndOfBytes } from './cursor.ts';
import type { StoredText } from './stored-text.ts';

/** How much is read at a time from a split. On a remote file system, each piece is one request. */
const PIECE_BYTES = 1024 * 1024;
/**
 * How much is read at a time to parse a header or to find a marker. Writers put markers up to about
 * 100 KB apart.
 */
const PROBE_BYTES = 128 * 1024;
/** The limit of a header or a block, before and after decompression. */
const BLOCK_BYTES_MAX = 256 * 1024 * 1024;

export interface Block<R> {
  readonly count: number;
  /** Decodes the next record, or returns undefined to skip it. */
  next(offset: number): R | undefined;
  /** Throws unless the records have used all of the block. */
  end?(): void;
}

/** Decodes the next `length` bytes as UTF-8. */
export type ReadText = (cursor: Cursor, length: number) => string;

export function createReadText({ decode }: StoredText): ReadText {
  return (cursor, length) => {
    const start = cursor.skip(length);
    return decode(cursor.bytes, start, cursor.at);
  };
}

/** Reads the blocks of one split. */
export interface BlockParser<R> {
  readonly parseBlock: (cursor: Cursor) => Block<R>;
  /** What decodes the strings of the records. */
  readonly text: StoredText;
}

export interface SplitContext extends FormatContext {
  readonly file: string;
}

/**
 * The functions that take a cursor are called again, with more bytes, if they read past its end. So
 * they must have no other effects.
 */
export interface SyncedFormat<H, R> {
  readonly name: string;
  readonly kind: string;
  readonly parseHeader: (cursor: Cursor, file: string) => H & { readonly marker: Uint8Array };
  /** Whether a marker is the first or the last part of a block. */
  readonly markerAt: 'start' | 'end';
  readonly createBlockParser: (header: H, context: SplitContext) => BlockParser<R>;
}

export function syncedFormat<H, R>(format: SyncedFormat<H, R>): InputFormat<R> {
  const { name, kind, parseHeader, markerAt } = format;
  return binaryFormat({
    name,
    kind,
    *planSplits({ path, size }, splitBytes) {
      const window = new Window(0, size, PROBE_BYTES);
      const { marker } = yield* window.parse((cursor) => parseHeader(cursor, path));
      const shift = markerAt === 'end' ? marker.length : 0;
      const splits: ByteRange[] = [];
      for (let start = 0; start < size;) {
        const from = Math.max(window.position, start + Math.max(1, splitBytes - shift));
        const end = Math.min(size, (yield* window.find(marker, from)) + shift);
        splits.push({ start, length: end - start });
        start = end;
      }
      return splits;
    },
    *read({ file, fileSize, start, length }, emit, context) {
      const end = start + length;
      const head = new Window(0, start === 0 ? end : fileSize, PROBE_BYTES);
      const header = yield* head.parse((cursor) => parseHeader(cursor, file));
      const window = start === 0 ? head : new Window(start, end, PIECE_BYTES);
      window.pieceBytes = PIECE_BYTES;
      const { parseBlock, text } = format.createBlockParser(header, { ...context, file });
      while (window.position < end) {
        const blockStart = window.position;
        const block = yield* window.parse(parseBlock);
        const range = { start: blockStart, length: window.position - blockStart };
        emitBlock(block, range, text, emit);
      }
    },
  });
}

function emitBlock<R>(
  block: Block<R>,
  range: ByteRange,
  text: StoredText,
  emit: OnRecord<R>,
): void {
  if (block.count < 0) throw new Error('a count in it is negative');
  text.beginBlock(range.start);
  for (let index = 0; index < block.count; index++) {
    const offset = offsetInBlock(range, index, block.count);
    const record = block.next(offset);
    if (record !== undefined && text.accepts(record, offset)) emit(record, offset);
  }
  block.end?.();
}

/** Returns what `parse` makes of the start of a file. */
export function parseStart<T>(size: number, parse: (cursor: Cursor) => T): RangeReader<T> {
  return new Window(0, size, PROBE_BYTES).parse(parse);
}

/** Reads a range of a file forward, in pieces. */
class Window {
  pieceBytes: number;
  readonly #end: number;
  /** The position in the file of the cursor's first byte. */
  #start: number;
  #cursor = new Cursor(new Uint8Array(0));

  constructor(start: number, end: number, pieceBytes: number) {
    this.#start = start;
    this.#end = end;
    this.pieceBytes = pieceBytes;
  }

  get position(): number {
    return this.#start + this.#cursor.at;
  }

  /**
   * Runs `parse` at the current position. If it runs out of bytes, reads more and runs it again
   * from that position.
   */
  *parse<T>(parse: (cursor: Cursor) => T): RangeReader<T> {
    for (;;) {
      const { at } = this.#cursor;
      try {
        return parse(this.#cursor);
      } catch (error) {
        if (!(error instanceof EndOfBytes) || this.#start + error.end > this.#end) throw error;
        if (error.end - at > BLOCK_BYTES_MAX)
          throw new Error('a block exceeds 256 MiB, or its length is corrupt', { cause: error });
        yield* this.#load(this.#start + at, this.#start + error.end);
      }
    }
  }

  /** Returns the position of the first `marker` from `from` on, or the end. */
  *find(marker: Uint8Array, from: number): RangeReader<number> {
    while (from + marker.length <= this.#end) {
      const { bytes } = this.#cursor;
      const found = bytes.indexOf(marker, from - this.#start);
      if (found >= 0) return this.#start + found;
      from = Math.max(from, this.#start + bytes.length - marker.length + 1);
      yield* this.#load(from, from);
    }
    return this.#end;
  }

  /** Moves to `start`, and reads one piece beyond `end`. */
  *#load(start: number, end: number): RangeReader<void> {
    const kept = this.#cursor.bytes.subarray(start - this.#start);
    const next = start + kept.length;
    const length = Math.min(this.#end, Math.max(end, next) + this.pieceBytes) - next;
    this.#cursor = new Cursor(Buffer.concat([kept, yield { start: next, length }]));
    this.#start = start;
  }
}

/** `codec` is null for bytes that are not compressed. */
export function decompressed(codec: BlockCodec | null, bytes: Uint8Array): Cursor {
  return new Cursor(codec === null ? bytes : decompressBlock(codec, bytes, BLOCK_BYTES_MAX));
}

export function assertMarker(cursor: Cursor, marker: Uint8Array): void {
  if (!cursor.take(marker.length).equals(marker)) throw new Error('a sync marker is corrupt');
}

/**
 * Returns the entry of a table for a name in a file's header. `what` is a noun, such as `codec`.
 */
export function supported<T>(
  table: Readonly<Record<string, T>>,
  name: string,
  what: string,
  file: string,
): T {
  if (Object.hasOwn(table, name)) return table[name]!;
  const message = `Cannot read ${file}: the ${what} ${JSON.stringify(name)} is not supported`;
  const hint = `Write the file again with one of these: ${Object.keys(table).join(', ')}.`;
  throw new LispingError('LISPING_E_INPUT_READ', message, { hint });
}
