// Recognizes the lines and records of a CSV file that are not rows. The writer uses the same tests,
// and quotes a row that a reader would otherwise skip or refuse.
import type { CheckedCsvOptions } from './options.ts';
import type { CsvFields } from './rows.ts';

const SPACE = 0x20;
const BLANK = /^[ \t]*$/;

/** False for an empty line or a comment. */
export function isRecord(line: string, { comment }: CheckedCsvOptions): boolean {
  return line !== '' && (comment === null || !line.startsWith(comment));
}

/** Returns true if a field has only spaces and tabs. */
export function isBlankField(field: string): boolean {
  // The first character decides most fields.
  return field === '' || (field.charCodeAt(0) <= SPACE && BLANK.test(field));
}

/** Returns true for a record such as `,,`, which a spreadsheet saves for a cleared row. */
export function isBlankRow(row: CsvFields): boolean {
  return (row.spellings ?? row.fields).every(
    (field, at) => isBlankField(field) && !row.isQuoted(at),
  );
}

/**
 * Returns true for a record such as `Orders for April,,`, which is how a title or a note is saved.
 */
export function hasOnlyFirstField(fields: readonly string[]): boolean {
  return fields.every((field, at) => (at === 0 ? !isBlankField(field) : isBlankField(field)));
}

/**
 * Ends CSV that Lisping prints, if its last rows look like cleared rows or notes. A row of nulls
 * has no other spelling, and the printed file has no name that marks it as a program's output.
 * Readers skip this empty line, and no spreadsheet writes one with a CR into a file of bare LFs.
 */
export const END_MARK = '\r\n';

/** Returns `END_MARK` if printed CSV that ends with this text needs it, and otherwise ''. */
export function markEnd(tail: string): string {
  // A line of only delimiters, and then only lines that end with one. Blanks may surround them.
  const isMistakable = (text: string): boolean =>
    /(?:^|\n)([^\w\n"])\1*\n(?:.*\1\n){0,5}$/.test(text);
  const withoutSpaces = tail.replaceAll(' ', '');
  return [tail, withoutSpaces, withoutSpaces.replaceAll('\t', '')].some(isMistakable)
    ? END_MARK
    : '';
}

/** Creates a test for whether a line is neither empty, nor a comment, nor a blank row. */
export function createContentTest({
  delimiter,
  comment,
}: CheckedCsvOptions): (bytes: Buffer, start: number, stop: number) => boolean {
  const blanks = new Set(Buffer.from(` \t\r\n${delimiter}`));
  return (bytes, start, stop) => {
    if (comment !== null && bytes.toString('latin1', start, start + comment.length) === comment)
      return false;
    for (let at = start; at < stop; at++) if (!blanks.has(bytes[at]!)) return true;
    return false;
  };
}

/**
 * Returns true if a record has several lines, each with `width` fields. Two stray quotes give such
 * a record, as in `1,"big nail LF 2,pipe 5"`.
 */
export function looksLikeSeveralRows(text: string, delimiter: string, width: number): boolean {
  const lines = text.split(/[\r\n]/).filter((line) => line !== '');
  return (
    width > 1 && lines.length > 1 && lines.every((line) => line.split(delimiter).length === width)
  );
}
