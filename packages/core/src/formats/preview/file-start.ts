// Cuts a large file down to a valid file of the same format that has only its first records.
// They keep their offsets.
import {
  compressionOf,
  decodeUtf8,
  type InputFile,
  type InputFormat,
  type OnRecord,
  type RangeReader,
  type RecordParser,
} from '@lisping/core';
import {
  createDecompressingParser,
  expansionError,
  FILE_BYTES_MAX,
} from '../compression/decompress.ts';
import { detectFileFormat } from '../hive/file-format.ts';
import { COMMA, isWhiteSpace, OPEN_LIST } from '../json/characters.ts';
import { isLimitError, limitError, MIB, withFileName } from '../limit-error.ts';
import { footerOfFirstStripes } from '../orc/first-stripes.ts';
import { footerOfFirstGroups } from '../parquet/first-groups.ts';
import { visitRecords } from './first-records.ts';

const CHUNK_BYTES = 64 * 1024;
/** On a remote file system, each range is one request. */
const RANGE_BYTES = 4 * 1024 * 1024;
/** A file of up to this size is kept without a check. */
const UNCHECKED_BYTES_MAX = 16 * 1024 * 1024;
/** The largest uncompressed file that is read whole. */
const STORED_BYTES_MAX = 1024 * MIB;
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
 * @throws `LISPING_E_INPUT_READ` if a compressed or binary file is corrupt, and
 * `LISPING_E_LIMIT` if a record, or a file that cannot be cut, is too large.
 */
export function* readFileStart(
  format: InputFormat<unknown>,
  file: InputFile,
  limitBytes: number,
): RangeReader<FileStart> {
  const storedFormat = yield* findStoredFormat(format, file);
  // In a file that is converted to UTF-8, the offsets of records are not those of the stored bytes.
  if (format.encoding !== undefined && !format.splittable)
    return yield* readWholeFile(format, file);
  if (storedFormat === 'text') return yield* readFirstRecords(format, file, limitBytes);
  if (storedFormat === 'json')
    return closeArray(yield* readFirstRecords(format, file, limitBytes), file);
  const length = yield* lengthOfFirstBlocks(format, storedFormat, file, limitBytes);
  if (length === file.size) return yield* readWholeFile(format, file);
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

/**
 * Reads a file up to the start of the last record that ends within `limitBytes`. If that is the
 * first record, the limit is doubled. The parser finds the place first, so that a record that is
 * too long is refused before it is kept.
 */
function* readFirstRecords(
  format: InputFormat<unknown>,
  file: InputFile,
  limitBytes: number,
): RangeReader<FileStart> {
  const first = yield* readBytes(file, limitBytes);
  if (first.storedBytes === file.size) return first;
  let records = 0;
  let lastOffset = 0;
  const parser = openTrial(format, file, (_, offset) => {
    records++;
    lastOffset = offset;
  });
  let wanted = limitBytes;
  let parsed = 0;
  let end = Infinity;
  yield* visitBytes(file, (bytes) => {
    for (let at = 0; at < bytes.length && end === Infinity;) {
      const piece = bytes.subarray(at, at + Math.min(CHUNK_BYTES, wanted - parsed));
      at += piece.length;
      parsed += piece.length;
      // An invalid record stays in the file, for the task that reads it to report.
      if (!parser.write(piece)) end = wanted;
      else if (parsed === wanted && records > 1) end = lastOffset;
      else if (parsed === wanted) wanted *= 2;
    }
    return end === Infinity;
  });
  if (end <= limitBytes) return { ...first, bytes: first.bytes.subarray(0, end) };
  return yield* readBytes(file, end);
}

/**
 * Reads and decompresses all of a file. A large file is first parsed without being
 * kept, so that it is refused before it fills the memory.
 *
 * @param format - Null if it is unknown. Only the size is then checked.
 * @throws `LISPING_E_LIMIT` if the file, or one of its records, is too large.
 */
export function* readWholeFile(
  format: InputFormat<unknown> | null,
  file: InputFile,
): RangeReader<FileStart> {
  const first = yield* readBytes(file, UNCHECKED_BYTES_MAX);
  if (first.storedBytes === file.size) return first;
  if (compressionOf(file.path) !== null) yield* checkCompressed(format, file);
  else yield* checkStored(format, file);
  return yield* readBytes(file, Infinity);
}

function* checkCompressed(format: InputFormat<unknown> | null, file: InputFile): RangeReader<void> {
  let parser = format && openTrial(format, file, () => {});
  let size = 0;
  yield* visitBytes(file, (bytes) => {
    if (parser?.write(bytes) === false) parser = null;
    size += bytes.length;
    if (size > FILE_BYTES_MAX) throw expansionError(file.path);
    return true;
  });
}

function* checkStored(format: InputFormat<unknown> | null, file: InputFile): RangeReader<void> {
  if (file.size > STORED_BYTES_MAX) {
    const hint =
      'A simulation holds its input in memory. Simulate a smaller file, and test this one with `lisping check`.';
    throw withFileName(limitError('it exceeds 1 GiB, the limit for a simulation', hint), file.path);
  }
  if (format === null) return;
  try {
    yield* visitRecords(format, file, { chunkBytes: RANGE_BYTES, warn() {}, onRecord: () => true });
  } catch (error) {
    // Any other error is left for the task that reads the file to report.
    if (isLimitError(error)) throw error;
  }
}

/**
 * Opens a parser of a stream. Its `write` returns false at an invalid record, and throws only at a
 * limit.
 */
function openTrial(
  format: InputFormat<unknown>,
  { path, base }: InputFile,
  onRecord: OnRecord<unknown>,
): { readonly write: (bytes: Uint8Array) => boolean } {
  const split = { file: path, fileSize: Infinity, start: 0, length: Infinity };
  const context = { decode: decodeUtf8, base, count() {}, warn() {} };
  let parser: RecordParser | undefined;
  const write = (bytes: Uint8Array): boolean => {
    try {
      parser ??= format.open(split, onRecord, context);
      return parser.write(bytes);
    } catch (error) {
      if (isLimitError(error)) throw error;
      return false;
    }
  };
  return { write };
}

/** Reads and decompresses up to `limitBytes` of a file. */
function* readBytes(file: InputFile, limitBytes: number): RangeReader<FileStart> {
  if (compressionOf(file.path) === null) {
    const length = Math.min(file.size, limitBytes);
    return { bytes: yield { start: 0, length }, storedBytes: length };
  }
  const pieces: Uint8Array[] = [];
  let length = 0;
  const storedBytes = yield* visitBytes(file, (bytes) => {
    pieces.push(new Uint8Array(bytes));
    length += bytes.length;
    return length <= limitBytes;
  });
  if (length <= limitBytes) return { bytes: Buffer.concat(pieces), storedBytes };
  // The cut may lie in the last chunk of the file.
  return {
    bytes: Buffer.concat(pieces, limitBytes),
    storedBytes: Math.min(storedBytes, file.size - 1),
  };
}

/**
 * Passes the decompressed bytes of a file to `write`, until that returns false. Returns how many of
 * the file's own bytes it has read.
 */
function* visitBytes(
  { path, size }: InputFile,
  write: (bytes: Uint8Array) => boolean,
): RangeReader<number> {
  const compression = compressionOf(path);
  const sink = { write, end() {} };
  const parser = compression === null ? sink : createDecompressingParser(path, compression, sink);
  let storedBytes = 0;
  while (storedBytes < size) {
    const range = yield { start: storedBytes, length: Math.min(RANGE_BYTES, size - storedBytes) };
    for (let at = 0; at < range.length; at += CHUNK_BYTES) {
      const chunk = range.subarray(at, at + CHUNK_BYTES);
      storedBytes += chunk.length;
      if (!parser.write(chunk)) return storedBytes;
    }
  }
  parser.end();
  return storedBytes;
}
