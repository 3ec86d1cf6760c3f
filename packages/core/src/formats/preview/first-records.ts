// Reads the first records of a file, and no more of it than they need.
import {
  compressionOf,
  decodeUtf8,
  LispingError,
  type ByteRange,
  type FormatContext,
  type InputFile,
  type InputFormat,
  type RangeReader,
} from '@lisping/core';
import { createDecompressingParser } from '../compression/decompress.ts';

const CHUNK_BYTES = 256 * 1024;
/**
 * After this many bytes, reading continues only until the caller's minimum of records is reached.
 */
const SAMPLE_BYTES = 4 * 1024 * 1024;
/**
 * Keeps a quote that is never closed, or a file without line breaks, from being read to its end.
 */
export const RECORD_BYTES_MAX: number = 16 * 1024 * 1024;
/** Stops a parser. Formats pass on a LispingError, and would wrap any other. */
const ENOUGH = new LispingError('LISPING_E_INTERRUPTED', 'Enough records were read');

/** Reads the first records of one file in a format. */
export type Read = <R>(format: InputFormat<R>) => RangeReader<R[]>;

/**
 * Returns up to `max` records. After `SAMPLE_BYTES` of the file, it stops reading as soon as it has
 * `min`.
 */
export function* firstRecords<R>(
  format: InputFormat<R>,
  file: InputFile,
  { min, max, chunkBytes = CHUNK_BYTES }: { min: number; max: number; chunkBytes?: number },
  warn: FormatContext['warn'],
): RangeReader<R[]> {
  const records: R[] = [];
  let bytesRead = 0;
  let bytesAtRecord = 0;
  yield* visitRecords(format, file, {
    chunkBytes,
    warn,
    onRecord(record) {
      bytesAtRecord = bytesRead;
      return records.push(record) < max;
    },
    beforeRead({ length }, isBlock) {
      if (bytesRead > SAMPLE_BYTES && records.length >= min) return false;
      if (!isBlock && bytesRead - bytesAtRecord > RECORD_BYTES_MAX) {
        const message = `A record in ${file.path} exceeds 16 MiB`;
        const hint = 'If it is one document, read it with wholeFiles().';
        throw new LispingError('LISPING_E_LIMIT', message, { hint });
      }
      bytesRead += length;
      return true;
    },
  });
  return records;
}

/** Each function returns whether to go on. */
interface RecordVisitor<R> extends Pick<FormatContext, 'warn' | 'onSimilarFields' | 'sideFile'> {
  readonly chunkBytes: number;
  onRecord(record: R): boolean;
  /** `isBlock` means that the format has asked for the range. */
  beforeRead?(range: ByteRange, isBlock: boolean): boolean;
}

/** Decompresses and parses a file from its start, until it ends or the visitor has seen enough. */
export function* visitRecords<R>(
  format: InputFormat<R>,
  { path, size, base }: InputFile,
  visitor: RecordVisitor<R>,
): RangeReader<void> {
  const { chunkBytes, warn, onSimilarFields, sideFile } = visitor;
  const compression = compressionOf(path);
  const length = compression === null ? size : Infinity;
  const inner = format.open(
    { file: path, fileSize: length, start: 0, length },
    (record) => {
      if (!visitor.onRecord(record)) throw ENOUGH;
    },
    { decode: decodeUtf8, base, count() {}, warn, onSimilarFields, sideFile },
  );
  const parser = compression === null ? inner : createDecompressingParser(path, compression, inner);
  try {
    for (let start = 0; ; start += chunkBytes) {
      const next = start < size ? { start, length: Math.min(chunkBytes, size - start) } : null;
      const range = parser.nextRange ? parser.nextRange() : next;
      if (range === null) break;
      if (visitor.beforeRead?.(range, parser.nextRange !== undefined) === false) return;
      if (!parser.write(yield range)) break;
    }
    parser.end();
  } catch (error) {
    if (error !== ENOUGH) throw error;
  }
}
