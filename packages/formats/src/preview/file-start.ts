// Cuts a large file down to a valid file of the same format that has only its first records.
// They keep their offsets.
import {
  compressionOf,
  isLispingError,
  type Compression,
  type InputFile,
  type InputFormat,
  type RangeReader,
} from '@lisping/core';
import { createDecompressingParser } from '../compression/decompress.ts';
import { createDecoder } from '../decoder.ts';
import { detectFileFormat } from '../hive/file-format.ts';
import { COMMA, isWhiteSpace, OPEN_LIST } from '../json/characters.ts';
import { footerOfFirstStripes } from '../orc/first-stripes.ts';
import { footerOfFirstGroups } from '../parquet/first-groups.ts';

const CHUNK_BYTES = 64 * 1024;
/** The end of a block is looked for this far beyond the limit. */
const BLOCK_BYTES_MAX = 64 * 1024 * 1024;

export interface FileStart {
  /** Decompressed. */
  readonly bytes: Uint8Array;
  /**
   * About how many of the file's own bytes they stand for. It is less than its size if records are
   * missing.
   */
  readonly storedBytes: number;
}

/**
 * Reads about `limitBytes` of a file, up to the end of a record or block. A file in a format that
 * cannot be cut, such as `wholeFiles()` or one of the user's, is read whole.
 *
 * @throws `LISPING_E_INPUT_READ` if a compressed or binary file is corrupt.
 */
export function* readFileStart(
  format: InputFormat<unknown>,
  file: InputFile,
  limitBytes: number,
): RangeReader<FileStart> {
  const storedFormat = yield* findStoredFormat(format, file);
  // In a file that is converted to UTF-8, the offsets of records are not those of the stored bytes.
  if (format.encoding !== undefined && !format.splittable) return yield* readBytes(file, Infinity);
  if (storedFormat === 'text') return yield* readFirstRecords(format, file, limitBytes);
  if (storedFormat === 'json')
    return closeArray(yield* readFirstRecords(format, file, limitBytes), file);
  const length = yield* lengthOfFirstBlocks(format, storedFormat, file, limitBytes);
  if (length === file.size) return yield* readBytes(file, Infinity);
  const blocks = yield { start: 0, length };
  const footer = yield* footerOfFirstBlocks(storedFormat, file, length);
  return { bytes: Buffer.concat([blocks, footer]), storedBytes: length };
}

/** Makes JSON that was cut before an item of its array valid: `[1, 2,` becomes `[1, 2]`. */
function closeArray(start: FileStart, file: InputFile): FileStart {
  const { bytes, storedBytes } = start;
  if (storedBytes === file.size) return start;
  const last = bytes.findLastIndex((byte) => !isWhiteSpace(byte));
  if (bytes[last] !== COMMA && bytes[last] !== OPEN_LIST) return start;
  const kept = bytes[last] === COMMA ? bytes.subarray(0, last) : bytes;
  return { bytes: Buffer.concat([kept, Buffer.from(']')]), storedBytes };
}

/** Returns `text` for any format of lines, or else the name of the format that the file has. */
function* findStoredFormat(
  format: InputFormat<unknown>,
  { path, size }: InputFile,
): RangeReader<string> {
  if (format.csv !== undefined || format.openNumbered !== undefined) return 'text';
  if (format.name !== 'hive') return format.name;
  return compressionOf(path) === null ? yield* detectFileFormat(path, size) : 'text';
}

function* footerOfFirstBlocks(
  storedFormat: string,
  { path, size }: InputFile,
  length: number,
): RangeReader<Uint8Array> {
  if (storedFormat === 'parquet') return yield* footerOfFirstGroups(size, length);
  if (storedFormat === 'orc') return yield* footerOfFirstStripes(path, size, length);
  return new Uint8Array(0);
}

function* lengthOfFirstBlocks(
  format: InputFormat<unknown>,
  storedFormat: string,
  { path, size }: InputFile,
  limitBytes: number,
): RangeReader<number> {
  const hasMarkers = storedFormat === 'avro' || storedFormat === 'sequenceFile';
  const hasBlocks = hasMarkers || storedFormat === 'parquet' || storedFormat === 'orc';
  if (!hasBlocks || format.planSplits === undefined || compressionOf(path) !== null) return size;
  const searched = hasMarkers ? Math.min(size, limitBytes + BLOCK_BYTES_MAX) : size;
  const [, second] = yield* format.planSplits({ path, size: searched }, limitBytes);
  return second?.start ?? size;
}

function* readFirstRecords(
  format: InputFormat<unknown>,
  file: InputFile,
  limitBytes: number,
): RangeReader<FileStart> {
  for (let wanted = limitBytes; ; wanted *= 2) {
    const { bytes, storedBytes } = yield* readBytes(file, wanted);
    if (storedBytes === file.size) return { bytes, storedBytes };
    const end = startOfLastRecord(format, file, bytes);
    if (end !== null) return { bytes: bytes.subarray(0, end), storedBytes };
  }
}

/** Returns null unless a whole record precedes the last one. */
function startOfLastRecord(
  format: InputFormat<unknown>,
  { path, base }: InputFile,
  bytes: Uint8Array,
): number | null {
  let records = 0;
  let last = 0;
  const onRecord = (_: unknown, offset: number): void => {
    records++;
    last = offset;
  };
  const split = { file: path, fileSize: Infinity, start: 0, length: Infinity };
  const context = { decode: createDecoder(), base, count() {}, warn() {} };
  try {
    const parser = format.open(split, onRecord, context);
    for (let at = 0; at < bytes.length; at += CHUNK_BYTES)
      parser.write(bytes.subarray(at, at + CHUNK_BYTES));
  } catch (error) {
    // The invalid record stays in the file, for the task that reads it to report.
    if (isLispingError(error)) return bytes.length;
    throw error;
  }
  return records > 1 ? last : null;
}

/** Reads and decompresses a file until it ends or has given `limitBytes`. */
function* readBytes(file: InputFile, limitBytes: number): RangeReader<FileStart> {
  const compression = compressionOf(file.path);
  if (compression !== null) return yield* readCompressed(file, compression, limitBytes);
  const length = Math.min(file.size, limitBytes);
  return { bytes: yield { start: 0, length }, storedBytes: length };
}

function* readCompressed(
  { path, size }: InputFile,
  compression: Compression,
  limitBytes: number,
): RangeReader<FileStart> {
  const pieces: Uint8Array[] = [];
  let length = 0;
  let storedBytes = 0;
  const parser = createDecompressingParser(path, compression, {
    write(bytes) {
      pieces.push(new Uint8Array(bytes));
      length += bytes.length;
      return true;
    },
    end() {},
  });
  while (storedBytes < size && length < limitBytes) {
    const chunk = yield { start: storedBytes, length: Math.min(CHUNK_BYTES, size - storedBytes) };
    storedBytes += chunk.length;
    parser.write(chunk);
  }
  if (storedBytes === size) parser.end();
  return { bytes: Buffer.concat(pieces), storedBytes };
}
