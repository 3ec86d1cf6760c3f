// The default input format, with one record per line.
import type { InputFormat } from '@lisping/core';
import { assertFormatOptions } from '../options.ts';
import type { TextOptions } from '../text/encodings.ts';
import { textFormat } from '../text/text-format.ts';
import { lineFormat } from './line-format.ts';

const LINES: InputFormat<string> = lineFormat<string>('lines', (_file, emit) => ({ line: emit }));

/**
 * Reads each line as a string, without its line ending. This is the default `input`, and matches
 * Hadoop's `TextInputFormat`: LF, CR and CRLF end a line, and a byte order mark at the start of a
 * file is dropped. Invalid bytes become U+FFFD, with the warning `LISPING_W_ENCODING`.
 *
 * @example
 * job({ input: lines(), map(line, emit) { emit(line, 1); } });
 */
export function lines(options?: TextOptions): InputFormat<string> {
  assertFormatOptions('lines', options, ['encoding']);
  return textFormat(LINES, options);
}
