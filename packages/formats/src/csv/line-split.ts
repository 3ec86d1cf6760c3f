// Reads a split of CSV with one record per line. The scanner gets each line in the bytes of its
// block, and only a line that it declines is decoded for the reader.
import type { FormatContext, OpenSplit, RecordParser } from '@lisping/core';
import { createLineSplitter, lineEnd } from '../lines/line-splitter.ts';
import { isInvalid, reportInvalidText } from '../text/invalid-text.ts';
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
    if (line.includes('\uFFFD') && isInvalid(context, bytes, from, stop))
      reportInvalidText(context, 'lines', split.file, offset);
    reader.line(line, offset);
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
