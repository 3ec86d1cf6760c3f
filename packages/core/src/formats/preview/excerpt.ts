// Holds the start of a text file in memory, so that several formats can be tried on it at the cost
// of one read.
import {
  compressionOf,
  decodeUtf8,
  type FormatContext,
  type InputFile,
  type InputFormat,
  type RangeReader,
} from '@lisping/core';
import { visitRecords } from './first-records.ts';

const LF = 0x0a;
const CR = 0x0d;
const CHUNK_BYTES = 256 * 1024;
/**
 * A decoder may need this much input beyond the size of its output, since it decodes whole blocks.
 */
const BLOCK_BYTES = 1024 * 1024;
/** Enough for the lines of a footer. */
export const ENDING_BYTES: number = 32 * 1024;
/** Gives each chunk of a file as a record. */
const CHUNKS: InputFormat<Uint8Array> = {
  name: 'chunks',
  splittable: false,
  open: (_, emit) => ({
    write(chunk) {
      emit(new Uint8Array(chunk), 0);
      return true;
    },
    end() {},
  }),
};

export interface Excerpt {
  readonly file: InputFile;
  /** Decompressed. They may end within a record. */
  readonly bytes: Buffer;
  readonly isWhole: boolean;
  /** The last bytes of a file that is not whole, if they were read. */
  readonly ending?: Buffer;
}

export interface Rejected {
  readonly text: string;
  readonly reason: string;
  readonly hint?: string | undefined;
}

/** Reads up to `limit` bytes of a file's text. */
export function* readExcerpt(file: InputFile, limit: number): RangeReader<Excerpt> {
  if (compressionOf(file.path) === null) {
    const bytes = Buffer.from(yield { start: 0, length: Math.min(file.size, limit) });
    return { file, bytes, isWhole: file.size <= limit };
  }
  const chunks: Uint8Array[] = [];
  let length = 0;
  let isWhole = true;
  yield* visitRecords(CHUNKS, file, {
    chunkBytes: CHUNK_BYTES,
    warn() {},
    onRecord(chunk) {
      chunks.push(chunk);
      length += chunk.length;
      isWhole = length <= limit;
      return isWhole;
    },
    beforeRead({ start }) {
      isWhole = start <= limit + BLOCK_BYTES;
      return isWhole;
    },
  });
  return { file, bytes: Buffer.concat(chunks, Math.min(length, limit)), isWhole };
}

/** Adds the end of the file, unless that would take decompressing all of it. */
export function* addEnding(excerpt: Excerpt): RangeReader<Excerpt> {
  const { path, size } = excerpt.file;
  if (excerpt.isWhole || compressionOf(path) !== null) return excerpt;
  const length = Math.min(size, ENDING_BYTES);
  return { ...excerpt, ending: Buffer.from(yield { start: size - length, length }) };
}

/** Cuts an excerpt after `count` lines, if it has more. */
export function keepLines(excerpt: Excerpt, count: number): Excerpt {
  const { bytes } = excerpt;
  let end = 0;
  for (let lines = 0; lines < count; end++) {
    if (end === bytes.length) return excerpt;
    if (endsLine(bytes, end)) lines++;
  }
  return { ...excerpt, bytes: bytes.subarray(0, end), isWhole: false };
}

/** Returns true for an LF, and for a CR without one. In UTF-16, a zero lies between the two. */
function endsLine(bytes: Buffer, at: number): boolean {
  if (bytes[at] !== CR) return bytes[at] === LF;
  return bytes[bytes[at + 1] === 0 ? at + 2 : at + 1] !== LF;
}

/**
 * Parses an excerpt as `tryRead()` would. A record that the excerpt cuts is neither emitted nor
 * rejected.
 */
export function visitExcerpt<R>(
  format: InputFormat<R>,
  { file, bytes, isWhole }: Excerpt,
  emit: (record: R, offset: number) => void,
  warn: FormatContext['warn'] = () => {},
): Rejected[] {
  const rejected: Rejected[] = [];
  const split = { file: file.path, fileSize: Infinity, start: 0, length: Infinity };
  const parser = format.open(split, emit, {
    decode: decodeUtf8,
    base: file.base,
    count() {},
    warn,
    reject(record, hint) {
      rejected.push({ ...record, hint });
    },
  });
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES)
    parser.write(bytes.subarray(at, at + CHUNK_BYTES));
  if (isWhole) parser.end();
  return rejected;
}

/** Collects the records of `visitExcerpt`. */
export function parseExcerpt<R>(
  format: InputFormat<R>,
  excerpt: Excerpt,
  warn?: FormatContext['warn'],
): { records: R[]; rejected: Rejected[] } {
  const records: R[] = [];
  const rejected = visitExcerpt(format, excerpt, (record) => records.push(record), warn);
  return { records, rejected };
}
