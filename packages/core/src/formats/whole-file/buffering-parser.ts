// Buffers a whole file in memory, for formats with one record per file.
import { copyOf, type OpenSplit, type RecordParser } from '@lisping/core';
import { EXCERPT_BYTES, longRecordError, type RecordLimit } from '../text/record-limit.ts';

/** Creates a parser that calls `onFile` once, at the end, with all the bytes. */
export function createBufferingParser(
  { file, fileSize }: OpenSplit,
  limit: RecordLimit,
  onFile: (bytes: Uint8Array) => void,
): RecordParser {
  const chunks: Uint8Array[] = [];
  let length = 0;
  return {
    write(chunk) {
      chunks.push(copyOf(chunk));
      length += chunk.length;
      if ((fileSize === Infinity ? length : fileSize) <= limit.bytes) return true;
      const head = Buffer.concat(chunks, Math.min(length, EXCERPT_BYTES));
      throw longRecordError(limit, { input: file, offset: 0 }, head);
    },
    end() {
      const whole = new Uint8Array(length);
      let at = 0;
      for (const chunk of chunks) {
        whole.set(chunk, at);
        at += chunk.length;
      }
      onFile(whole);
    },
  };
}
