// How a writer keeps the characters of a field from being read as syntax: by quotes, by escapes, or
// not at all.
import { InvalidValueError, shorten } from '@lisping/core';
import { createEscaper, isEscapedText } from './escaped-text.ts';
import type { CheckedCsvOptions } from './options.ts';

const ESCAPE_HINT =
  "Remove `quote: false` to quote such fields, or add `escape: '\\\\'` to escape them. The reader needs the same options.";

export interface FieldSyntax {
  /** Whether a text is read as one whole field if it is written as it is. */
  isOneField(this: void, text: string): boolean;
  /** Returns a text as it is written. @throws `LISPING_E_VALUE` if the dialect cannot hold it. */
  spell(this: void, text: string): string;
  /** Puts a text in quotes. It is null if the dialect has none. */
  readonly quoted: ((text: string) => string) | null;
}

export function createFieldSyntax(options: CheckedCsvOptions): FieldSyntax {
  const { delimiter, quote, escape } = options;
  if (quote !== false) return createQuotedSyntax(delimiter, quote, escape || quote);
  // The end of a field may also start a delimiter of several characters.
  const isOneField = (text: string): boolean =>
    !/[\r\n]/.test(text) && (text + delimiter).indexOf(delimiter) === text.length;
  if (isEscapedText(options)) return { isOneField, spell: createEscaper(options), quoted: null };
  const spell = (text: string): string => {
    if (isOneField(text)) return text;
    const found = /[\r\n]/.test(text) ? 'a line break' : 'the delimiter';
    const problem = `the field ${shorten(JSON.stringify(text), 100)} contains ${found}`;
    throw new InvalidValueError(problem, ESCAPE_HINT);
  };
  return { isOneField, spell, quoted: null };
}

function createQuotedSyntax(delimiter: string, quote: string, escape: string): FieldSyntax {
  // A reader would drop a leading byte order mark.
  const special = [quote, '\n', '\r', '\ufeff', ...delimiter.split('')];
  const isOneField = (text: string): boolean => !special.some((each) => text.includes(each));
  const quoted = (text: string): string => {
    const inner = escape === quote ? text : text.replaceAll(escape, () => escape + escape);
    return quote + inner.replaceAll(quote, () => escape + quote) + quote;
  };
  return { isOneField, spell: (text) => (isOneField(text) ? text : quoted(text)), quoted };
}

/**
 * @throws `LISPING_E_VALUE` if a reader would drop the start of the line, should it be the first of
 * a file.
 */
export function assertNoLeadingBom(line: string): void {
  if (line.startsWith('\ufeff'))
    throw new InvalidValueError('the row starts with a byte order mark', ESCAPE_HINT);
}
