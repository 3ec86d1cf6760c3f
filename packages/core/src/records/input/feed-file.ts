// Implements `FormatContext.readFile`.
import type { ByteRange, RecordParser } from './format.ts';

const CHUNK_BYTES = 1024 * 1024;

/** Writes a file of `size` bytes to a parser, until the parser wants no more. */
export function feedFile(
  parser: RecordParser,
  size: number,
  read: (range: ByteRange) => Uint8Array,
): void {
  for (let start = 0; start < size; start += CHUNK_BYTES)
    if (!parser.write(read({ start, length: Math.min(CHUNK_BYTES, size - start) }))) break;
  parser.end();
}
