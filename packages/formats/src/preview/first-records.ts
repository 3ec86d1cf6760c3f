// Reads the first records of a file, and no more of it than they need.
import {
  compressionOf,
  LispingError,
  type FormatContext,
  type InputFile,
  type InputFormat,
  type Reading,
} from '@lisping/core';
import { createDecompressingParser } from '../compression/decompress.ts';
import { createDecoder } from '../decoder.ts';

const CHUNK_BYTES = 256 * 1024;
/** After this many bytes, only the records that are shown are still read. */
const SAMPLE_BYTES = 4 * 1024 * 1024;
/** Keeps a quote that is never closed, or a file without line breaks, from being read to its end. */
const RECORD_BYTES_MAX = 16 * 1024 * 1024;
/** Stops a parser. Formats pass on a LispingError, and would wrap any other. */
const ENOUGH = new LispingError('LISPING_E_INTERRUPTED', 'Enough records were read');

/** Returns `max` records, or only `min` or more if they are large. */
export function* firstRecords<R>(
  format: InputFormat<R>,
  { path, size, basePath }: InputFile,
  { min, max, chunkBytes = CHUNK_BYTES }: { min: number; max: number; chunkBytes?: number },
  warn: FormatContext['warn'],
): Reading<R[]> {
  const records: R[] = [];
  let [bytesRead, bytesAtRecord] = [0, 0];
  const compression = compressionOf(path);
  const length = compression === null ? size : Infinity;
  const inner = format.open(
    { file: path, fileSize: length, start: 0, length },
    (record) => {
      bytesAtRecord = bytesRead;
      if (records.push(record) >= max) throw ENOUGH;
    },
    { decode: createDecoder(), basePath, count() {}, warn },
  );
  const parser = compression === null ? inner : createDecompressingParser(path, compression, inner);
  try {
    for (let start = 0; ; start += chunkBytes) {
      const next = start < size ? { start, length: Math.min(chunkBytes, size - start) } : null;
      const range = parser.nextRange ? parser.nextRange() : next;
      if (range === null) break;
      if (bytesRead > SAMPLE_BYTES && records.length >= min) return records;
      if (!parser.nextRange && bytesRead - bytesAtRecord > RECORD_BYTES_MAX) {
        const hint = 'If it is one document, read it with wholeFiles().';
        throw new LispingError('LISPING_E_RECORD', `A record in ${path} exceeds 16 MiB`, { hint });
      }
      bytesRead += range.length;
      if (!parser.write(yield range)) break;
    }
    parser.end();
  } catch (error) {
    if (error !== ENOUGH) throw error;
  }
  return records;
}
