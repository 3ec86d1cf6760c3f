// The default input format, with one record per line.
import {
  builtInOutput,
  describeValue,
  encodeUtf8,
  InvalidValueError,
  type InputFormat,
  type OutputFormat,
  type PartFormatter,
} from '@lisping/core';
import { assertFormatOptions, optionError } from '../options.ts';
import type { TextOptions } from '../text/encodings.ts';
import { acceptsInvalidText, createRejectingHandler, isInvalid } from '../text/invalid-text.ts';
import { readRecordLimit } from '../text/record-limit.ts';
import { textFormat } from '../text/text-format.ts';
import { createDelimitedRecords } from './delimited-records.ts';
import { lineFormat } from './line-format.ts';
import { readLineLimit, withLineLimit } from './line-limit.ts';

const LINES: InputFormat<string> = lineFormat<string>('lines', (_file, emit) => ({ line: emit }));

/** The options of `lines()`. */
export interface LinesOptions extends TextOptions {
  /**
   * The exact text that ends a record, such as `'\n\n'` for paragraphs. With it, files are not
   * splittable. [default: LF, CR or CRLF]
   */
  readonly delimiter?: string;
}

/**
 * Reads each line as a string, without its line ending. This is the default `input`, and matches
 * Hadoop's `TextInputFormat`: LF, CR and CRLF end a line, and a byte order mark at the start of a
 * file is dropped. A line with bytes that are invalid in the `encoding` fails the task with
 * `LISPING_E_RECORD`, unless the run allows `LISPING_W_ENCODING`.
 *
 * As output, it writes each row, which must be a string without a line break, as one line.
 *
 * @example
 * job({ input: lines(), map(line, emit) { emit(line, 1); } });
 */
export function lines(options: LinesOptions = {}): InputFormat<string> & OutputFormat<string> {
  assertFormatOptions('lines', options, ['delimiter', 'encoding', 'maxRecordBytes'], {
    separator: 'delimiter',
  });
  const { delimiter } = options;
  const input =
    delimiter === undefined
      ? textFormat(withLineLimit(LINES, readLineLimit('lines', options)), options)
      : textFormat(delimitedLines(delimiter, options), options, true);
  const openOutput = (): PartFormatter => {
    if (Object.values(options).every((value) => value === undefined))
      return { header: '', format: formatLine };
    throw optionError('lines', 'its options apply only to input', 'Write with `lines()`.');
  };
  return { ...input, ...builtInOutput('lines', openOutput) };
}

function formatLine(key: unknown, value: unknown): string {
  if (typeof key === 'string' && value === undefined && !/[\r\n]/.test(key)) return `${key}\n`;
  throw new InvalidValueError(
    `${value === undefined ? describeValue(key) : 'a pair'} is not one line of text`,
    'Write a string without a line break, or use jsonLines().',
  );
}

function delimitedLines(delimiter: unknown, options: LinesOptions): InputFormat<string> {
  if (typeof delimiter !== 'string' || delimiter === '') {
    throw optionError(
      'lines',
      '"delimiter" must be a string that is not empty',
      "Use a delimiter such as '\\n\\n', or omit it to read lines.",
    );
  }
  const limit = readRecordLimit('lines', options, {
    noun: 'record',
    advice: 'Check that the file has the `delimiter`, with the same line endings.',
  });
  return {
    name: 'lines',
    splittable: false,
    open: ({ file }, emit, context) =>
      createDelimitedRecords(file, encodeUtf8(delimiter), limit, (bytes, from, to, offset) => {
        const decoded = context.decode(bytes, from, to);
        const text = offset === 0 ? decoded.replace(/^\uFEFF/, '') : decoded;
        if (text.includes('\uFFFD') && isInvalid(context, bytes, from, to)) {
          const found = { record: { input: file, offset, text } };
          if (!acceptsInvalidText(context, 'lines', found, createRejectingHandler(context))) return;
        }
        emit(text, offset);
      }),
  };
}
