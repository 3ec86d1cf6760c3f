// Reads a split of CSV with one record per line. The scanner gets each line in the bytes of its
// block, and only a line that it declines is decoded for the reader.
import type { FormatContext, OpenSplit, RecordParser } from '@lisping/core';
import { createLineSplitter, lineEnd } from '../lines/line-splitter.ts';
import { isInvalid } from '../text/invalid-text.ts';
import { markInvalid } from '../text/marked-text.ts';
import { DECLINED, type CsvLineReader } from './line-reader.ts';
import { findLineBreak } from './scanner.ts';

/** Reads the same lines as `createTextLines`. */
export function openCsvLines(
  split: OpenSplit,
  reader: CsvLineReader,
  context: FormatContext,
): RecordParser {
  const end = split.start + split.length;
  const readText = (bytes: Uint8Array, from: number, to: number, offset: number): number => {
    const stop = findLineBreak(bytes, from, to);
    const line = context.decode(bytes, from, stop);
    const hasInvalidBytes = line.includes('\uFFFD') && isInvalid(context, bytes, from, stop);
    const marked = hasInvalidBytes ? markInvalid(context, bytes, from, stop) : undefined;
    reader.line({ text: line, offset, marked });
    return stop;
  };
  const splitter = createLineSplitter(
    split.start,
    end,
    ({ bytes, from, to, base, firstOffset }) => {
      for (let at = from, offset = firstOffset; at < to; offset = base + at) {
        if (offset > end) return false;
        const stop = reader.scanLine(bytes, at, to, offset);
        at = lineEnd(bytes, stop === DECLINED ? readText(bytes, at, to, offset) : stop, to);
      }
      return true;
    },
  );
  return {
    write: (chunk) => splitter.write(chunk),
    end() {
      splitter.end();
      reader.end();
    },
  };
}
