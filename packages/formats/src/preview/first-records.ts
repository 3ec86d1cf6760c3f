// Reads the first records of a file, and no more of it than they need.
import { compressionOf, LispingError } from '@lisping/core';
import type { FormatContext, InputFile, InputFormat, Reading } from '@lisping/core';
import { createDecompressingParser } from '../compression/decompress.ts';
import { createDecoder } from '../decoder.ts';

const CHUNK_BYTES = 256 * 1024;
/** Stops a parser. Formats pass on a LispingError, and would wrap any other. */
const ENOUGH = new LispingError('LISPING_E_INTERRUPTED', 'Enough records were read');

export function* firstRecords<R>(
  format: InputFormat<R>,
  { path, size }: InputFile,
  count: number,
  warn: FormatContext['warn'] = () => undefined,
): Reading<R[]> {
  const records: R[] = [];
  const compression = compressionOf(path);
  const length = compression === null ? size : Infinity;
  const inner = format.open(
    { file: path, fileSize: length, start: 0, length },
    (record) => {
      if (records.push(record) >= count) throw ENOUGH;
    },
    { decode: createDecoder(), count() {}, warn },
  );
  const parser = compression === null ? inner : createDecompressingParser(path, compression, inner);
  try {
    for (let start = 0; ; start += CHUNK_BYTES) {
      const next = start < size ? { start, length: Math.min(CHUNK_BYTES, size - start) } : null;
      const range = parser.nextRange ? parser.nextRange() : next;
      if (range === null || !parser.write(yield range)) break;
    }
    parser.end();
  } catch (error) {
    if (error !== ENOUGH) throw error;
  }
  return records;
}
