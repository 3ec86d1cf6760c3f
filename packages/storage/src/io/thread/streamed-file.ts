// Gives random access to a file that another thread or process sends in ranges. The first request
// is the range that the file was opened for, plus some read-ahead for a last record that crosses
// its end. Each further request doubles the read-ahead.
import type { ByteRange } from '@lisping/core';
import type { RandomAccessFile } from '../file-system.ts';

/** A blocking source of the bytes of one file. */
export interface RangeSource {
  /** Asks for a range, and abandons the rest of the previous one. */
  request(range: ByteRange): void;
  /** Waits for the next bytes of the range, and returns their number. */
  take(buffer: Uint8Array): number;
  close(): void;
}

const READ_AHEAD_BYTES_MIN = 4 * 1024;
const READ_AHEAD_BYTES_MAX = 64 * 1024;

export function streamedFile(
  source: RangeSource,
  size: number,
  opened: ByteRange,
): RandomAccessFile {
  let readAhead = Math.min(Math.max(opened.length, READ_AHEAD_BYTES_MIN), READ_AHEAD_BYTES_MAX);
  let at = 0;
  let end = 0;
  return {
    size,
    read(buffer, position) {
      if (position >= size) return 0;
      if (position !== at || at === end) {
        const wanted = position === opened.start ? opened.length : 0;
        at = position;
        // A buffer of exactly the range's size shows that the caller wants no more.
        const extra = buffer.length === wanted ? 0 : readAhead;
        end = Math.min(size, position + wanted + extra);
        readAhead *= 2;
        source.request({ start: at, length: end - at });
      }
      const got = source.take(buffer);
      at += got;
      return got;
    },
    close: () => source.close(),
  };
}
