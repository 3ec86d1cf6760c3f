// Gives every split of a CSV file the column names from the start of the file.
import { assert, type FormatContext } from '@lisping/core';
import { createTextLines } from '../lines/text-lines.ts';
import { DECLINED, isRow, type CsvLineReader } from './line-reader.ts';
import type { CheckedCsvOptions } from './options.ts';

/**
 * Returns the position after the skipped lines and the header, or null if they do not end in
 * `head`.
 */
export function csvHeaderLength(options: CheckedCsvOptions, head: Uint8Array): number | null {
  const { header, skipLines, quote, quotedNewlines } = options;
  if (!header && skipLines === 0) return 0;
  const text = Buffer.from(head.buffer, head.byteOffset, head.length).toString('latin1');
  const lines = /([^\r\n]*)(?:\r\n?|\n)/y;
  lines.lastIndex = text.startsWith('\xef\xbb\xbf') ? 3 : 0;
  let skipped = 0;
  let quotes = 0;
  for (let match = lines.exec(text); match !== null; match = lines.exec(text)) {
    if (skipped++ < skipLines) {
      if (!header && skipped === skipLines) return lines.lastIndex;
      continue;
    }
    if (quotedNewlines && quote !== false) quotes += match[1]!.split(quote).length - 1;
    if (quotes % 2 === 0 && isRow(match[1]!, options)) return lines.lastIndex;
  }
  return null;
}

/** Passes `reader` the lines of `context.header`, and then the split's lines that follow those. */
export function afterHeader(
  reader: CsvLineReader,
  file: string,
  context: FormatContext,
): CsvLineReader {
  const { header = new Uint8Array(0) } = context;
  const { length } = header;
  // Invalid bytes in these lines are reported once, by the split that contains them.
  const silent = { ...context, count() {}, warn() {} };
  const lines = createTextLines({ file, fileSize: length, start: 0, length }, reader.line, silent);
  lines.write(header);
  lines.end();
  let hasStart = length > 0; // whether `reader` has seen the start of the file
  return {
    ...reader,
    scanLine: (bytes, from, to, offset) =>
      hasStart && offset >= length ? reader.scanLine(bytes, from, to, offset) : DECLINED,
    line(text, offset) {
      hasStart ||= offset === 0;
      assert(hasStart, 'a split of a CSV file receives its header');
      if (offset >= length) reader.line(text, offset);
    },
  };
}
