// Guesses the delimiter of a CSV file, and its comments, from its first lines.
import { FIELDS_MAX } from './width.ts';

export const DELIMITERS: readonly string[] = [',', '\t', ';', '|', '\x01'];
const COMMENT = '#';
/** The first line with which Excel is told the delimiter. */
const DECLARATION = /^"?sep=(.)"?[,;\t]*$/i;

/** The options of `csv()` that find the rows and the fields of a file. */
export interface Dialect {
  readonly delimiter: string;
  readonly skipLines?: number;
  readonly comment?: string;
}

/**
 * Guesses the delimiter of a file, and how to skip the comments with which it starts. A header or a
 * row may start with `#` too, as in `#ff0000,red`, so a file has comments only if such a line has
 * another number of fields than the rows.
 */
export function guessDialect(lines: readonly string[]): Dialect {
  const declared = DECLARATION.exec(lines[0] ?? '')?.[1];
  if (declared !== undefined && declared !== '"') return { delimiter: declared, skipLines: 1 };
  const isFilled = (line: string): boolean => line.trim() !== '';
  const isMarked = (line: string): boolean => line.startsWith(COMMENT);
  const plain = { delimiter: guessDelimiter(lines.find(isFilled) ?? '') };
  const row = lines.find((line) => isFilled(line) && !isMarked(line));
  if (row === undefined) return plain;
  const delimiter = guessDelimiter(row);
  const hasOtherWidth = (line: string): boolean =>
    countFields(line, delimiter) !== countFields(row, delimiter);
  if (!lines.slice(0, lines.indexOf(row)).filter(isMarked).some(hasOtherWidth)) return plain;

  const isComment = (line: string): boolean =>
    isMarked(line) && (hasOtherWidth(line) || line.startsWith(`${COMMENT} `));
  const skipLines = lines.findIndex((line) => isFilled(line) && !isComment(line));
  // Prefer `skipLines`, because `comment` would also drop a row beyond the sample that starts with
  // `#`.
  const later = lines.slice(skipLines).filter(isMarked);
  const hasLaterComments = later.length > 0 && later.every(isComment);
  return hasLaterComments ? { delimiter, comment: COMMENT } : { delimiter, skipLines };
}

function countFields(line: string, delimiter: string): number {
  return line.replace(/"[^"]*"/g, '').split(delimiter, FIELDS_MAX + 1).length;
}

/**
 * Returns the delimiter that is most frequent in a line, outside quotes. The commas of a line such
 * as `lamp;19,99` do not count, since they may be decimal marks.
 */
export function guessDelimiter(text: string): string {
  const hasOnlyMarks = /[;\t]/.test(text) && !/(?<!\d),|,(?!\d)|,\d+,/.test(text);
  const line = hasOnlyMarks ? text.replaceAll(',', '') : text;
  const countOf = (delimiter: string): number => countFields(line, delimiter);
  return DELIMITERS.reduce((best, each) => (countOf(each) > countOf(best) ? each : best));
}
