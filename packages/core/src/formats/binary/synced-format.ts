// What Avro files and SequenceFiles have in common: a header, and then blocks with a random sync
// marker between them. The planner searches for markers, so a split is an exact range of blocks.
// The reader never searches, so it cannot skip a corrupt block.
//
// For example, to plan a split of 128 MiB, the planner jumps about that far ahead, and cuts at the
// next marker.
import {
  LispingError,
  shorten,
  type ByteRange,
  type FormatContext,
  type InputFormat,
  type OnRecord,
  type RangeReader,
} from '@lisping/core';
import { decompressBlock, type BlockCodec } from '../compression/block.ts';
import { OutputTooLong } from '../compression/decoder.ts';
import { limitError, MIB } from '../limit-error.ts';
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

interface SizeLimit {
  readonly part: string;
  readonly bytesMax: number;
  readonly hint: string;
}

/** A schema with 100,000 fields takes about 7 MB, and much more memory once it is parsed. */
const HEADER_LIMIT: SizeLimit = {
  part: 'its header',
  bytesMax: 16 * MIB,
  hint: 'Write it again with a smaller schema or less metadata.',
};
/** It applies before and after decompression. Writers end a block at about 64 KB to 1 MB. */
const BLOCK_LIMIT: SizeLimit = {
  part: 'a block or a record',
  bytesMax: 256 * MIB,
  hint: 'Write it again with smaller blocks. If one record is that large, divide it into several.',
};

function sizeError({ part, bytesMax, hint }: SizeLimit): LispingError {
  return limitError(`${part} exceeds the limit of ${bytesMax / MIB} MiB`, hint);
}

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
      const { marker } = yield* window.parse((cursor) => parseHeader(cursor, path), HEADER_LIMIT);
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
      const header = yield* head.parse((cursor) => parseHeader(cursor, file), HEADER_LIMIT);
      const window = start === 0 ? head : new Window(start, end, PIECE_BYTES);
      window.pieceBytes = PIECE_BYTES;
      const { parseBlock, text } = format.createBlockParser(header, { ...context, file });
      while (window.position < end) {
        const blockStart = window.position;
        const block = yield* window.parse(parseBlock, BLOCK_LIMIT);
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
  return new Window(0, size, PROBE_BYTES).parse(parse, HEADER_LIMIT);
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
  *parse<T>(parse: (cursor: Cursor) => T, limit: SizeLimit): RangeReader<T> {
    for (;;) {
      const { at } = this.#cursor;
      try {
        return parse(this.#cursor);
      } catch (error) {
        if (!(error instanceof EndOfBytes) || this.#start + error.end > this.#end) throw error;
        if (error.end - at > limit.bytesMax) throw sizeError(limit);
        // The bytes at least double, or a header of many entries would be parsed for each piece.
        const doubled = Math.min(2 * (this.#cursor.at - at), limit.bytesMax);
        yield* this.#load(this.#start + at, this.#start + Math.max(error.end, at + doubled));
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

/**
 * Decompresses a block, or a part of one whose earlier parts have given `usedBytes`. `codec` is
 * null for bytes that are not compressed.
 */
export function decompressed(codec: BlockCodec | null, bytes: Uint8Array, usedBytes = 0): Cursor {
  if (codec === null) return new Cursor(bytes);
  try {
    return new Cursor(decompressBlock(codec, bytes, BLOCK_LIMIT.bytesMax - usedBytes));
  } catch (error) {
    throw error instanceof OutputTooLong ? sizeError(BLOCK_LIMIT) : error;
  }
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
  const message = `Cannot read ${file}: the ${what} ${JSON.stringify(shorten(name, 200))} is not supported`;
  const hint = `Write the file again with one of these: ${Object.keys(table).join(', ')}.`;
  throw new LispingError('LISPING_E_INPUT_READ', message, { hint });
}
