// Joins the fields of a row to a line that a reader takes for that row. Readers skip blank records
// and repeated headers, and refuse what looks like several rows or like a header in another order.
// Such a row gets more quotes.
import { InvalidValueError } from '@lisping/core';
import { assertNoLeadingBom, type FieldSyntax } from './field-syntax.ts';
import { isBlankField, looksLikeSeveralRows } from './non-rows.ts';
import { doubtsLineBreaks, type CheckedCsvOptions } from './options.ts';
import { ReorderedHeader } from './repeated-header.ts';

/** The fields of a row as they are written, with their quotes or escapes. */
type Spellings = readonly (string | null)[];

/** Returns a line with its line break. @throws `LISPING_E_VALUE` if the dialect cannot hold it. */
export type JoinRow = (spellings: Spellings) => string;

/**
 * @param header - The header of the file, if it has one.
 * @param quotesBlanks - True if a reader with the same options skips a blank record.
 */
export function createRowJoiner(
  options: CheckedCsvOptions,
  { quoted }: FieldSyntax,
  header: Spellings | null,
  quotesBlanks: boolean,
): JoinRow {
  const { delimiter, quote, nulls } = options;
  // Without a schema, null is an empty field, except in escaped text.
  const [nullText = ''] = nulls;
  // `join` writes null as an empty text.
  const join = (spellings: Spellings): string =>
    (nullText === '' ? spellings : spellings.map((text) => text ?? nullText)).join(delimiter);
  const headerText = header !== null && header.length > 1 ? join(header) : null;
  if (quoted === null) {
    return (spellings) => {
      const line = join(spellings);
      assertNoLeadingBom(line);
      if (line === headerText) throw repeatedHeaderError();
      if (line !== '') return `${line}\n`;
      throw new InvalidValueError(
        'the only field is empty, which would be a blank line',
        'Remove `quote: false`, or add a column.',
      );
    };
  }

  const isBare = (text: string | null): text is string => text !== null && text[0] !== quote;
  const quoteFirst = (spellings: Spellings): string => {
    const first = spellings.findIndex(isBare);
    return join(spellings.map((text, at) => (at === first && isBare(text) ? quoted(text) : text)));
  };
  const isBlank = (text: string | null): boolean => isBlankField(text ?? nullText);
  const reordered = header && new ReorderedHeader(header.map((name) => name ?? ''));
  const isReorderedHeader = (line: string, spellings: Spellings): boolean =>
    line.length === headerText?.length && reordered!.matches(spellings.map((text) => text ?? ''));
  const isSuspectDialect = doubtsLineBreaks(options);
  const looksMerged = (line: string, width: number): boolean =>
    /[\r\n]/.test(line) && looksLikeSeveralRows(line.replaceAll(quote || '', ''), delimiter, width);
  return (spellings) => {
    let line = join(spellings);
    if (
      line === headerText ||
      isReorderedHeader(line, spellings) ||
      (quotesBlanks && spellings.every(isBlank))
    )
      line = quoteFirst(spellings);
    else if (isSuspectDialect && looksMerged(line, spellings.length))
      line = join(spellings.map((text) => (isBare(text) ? quoted(text) : text)));
    if (line === headerText) throw repeatedHeaderError();
    // A reader skips an empty line, so a null that is alone gets quotes too.
    return `${line || quoted('')}\n`;
  };
}

function repeatedHeaderError(): InvalidValueError {
  return new InvalidValueError(
    'the row equals the header, so a reader would skip it',
    'Filter it out if it is no data. Otherwise rename a column, or set `header: false`.',
  );
}
