// Cuts a whole file into records at a delimiter, as Hadoop's `textinputformat.record.delimiter`
// does. Such a file is not splittable: from the middle of `\n\n\n`, a reader cannot tell where the
// delimiter `\n\n` begins.
import type { RecordParser } from '@lisping/core';
import { longRecordError, type RecordLimit } from '../text/record-limit.ts';

/** Receives a record in `bytes[from, to)` and its offset. Must not retain `bytes`. */
export type OnDelimited = (bytes: Uint8Array, from: number, to: number, offset: number) => void;

/** Creates the parser. The last record needs no delimiter. */
export function createDelimitedRecords(
  input: string,
  delimiter: Uint8Array,
  limit: RecordLimit,
  onRecord: OnDelimited,
): RecordParser {
  let buffer = Buffer.alloc(0); // begins with the incomplete last record
  let used = 0;
  let base = 0; // the file position of `buffer[0]`
  const assertFits = (from: number, to: number): void => {
    if (to - from > limit.bytes)
      throw longRecordError(limit, { input, offset: base + from }, buffer.subarray(from, to));
  };
  return {
    write(chunk) {
      const unsearched = Math.max(0, used - delimiter.length + 1);
      if (used + chunk.length > buffer.length) {
        buffer = Buffer.concat([buffer], Math.max(used + chunk.length, buffer.length * 2));
      }
      buffer.set(chunk, used);
      used += chunk.length;
      const bytes = buffer.subarray(0, used);
      let from = 0;
      let to = bytes.indexOf(delimiter, unsearched);
      for (; to >= 0; to = bytes.indexOf(delimiter, from)) {
        assertFits(from, to);
        onRecord(bytes, from, to, base + from);
        from = to + delimiter.length;
      }
      assertFits(from, used - delimiter.length + 1); // the last bytes may start a delimiter
      if (from > 0) buffer.copyWithin(0, from, used);
      used -= from;
      base += from;
      return true;
    },
    end() {
      assertFits(0, used);
      if (used > 0) onRecord(buffer, 0, used, base);
    },
  };
}
