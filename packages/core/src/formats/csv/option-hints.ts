// The hints for a CSV record with invalid syntax or the wrong length. Each names the option of
// `csv()` that may be wrong.
import { formatCount } from '@lisping/core';
import type { MalformedRecord } from '../malformed.ts';
import { guessDelimiter } from './guess-dialect.ts';
import type { CheckedCsvOptions } from './options.ts';
import type { Preamble } from './preamble.ts';

export const ALL_COLUMNS = "all columns in the file's order";
const SPACE_HINT = 'If a space follows each delimiter, set `trim: true`.';
export const TITLE_HINT = 'If there is a title above the header, skip its lines with `skipLines`.';

type Place = MalformedRecord['record'];

/** Describes a syntax error. In the first records of a file, the delimiter may be its cause. */
export function describeSyntax(
  detail: string,
  record: Place,
  options: CheckedCsvOptions,
  isAtStart: boolean,
): MalformedRecord {
  const { delimiter, quote, trim } = options;
  const hints = [
    isAtStart ? delimiterHint(record.text, options) : null,
    !trim && record.text.includes(`${delimiter} ${quote}`) ? SPACE_HINT : null,
    quoteHint(options),
  ];
  const hint = hints.filter((each) => each !== null).join(' ');
  return { problem: 'Invalid CSV', detail, record, hint };
}

/** Describes a record that exceeds `maxRecordBytes`. */
export function describeLength(
  record: Place,
  { quote, maxRecordBytes }: CheckedCsvOptions,
): MalformedRecord {
  const cause = quote === false ? '' : ', perhaps because a quote is not closed';
  const detail = `the record has more than ${formatCount(maxRecordBytes)} bytes${cause}`;
  const hints = [
    ...(quote === false ? [] : ['If quotes are part of the data, set `quote: false`.']),
    'If the record is that long, raise `maxRecordBytes`.',
  ];
  return { problem: 'Invalid CSV', detail, record, hint: hints.join(' ') };
}

/** R's `write.table` gives each row a first field that the header does not name. */
export function rowNamesHint(preamble: Preamble): string {
  const columns = `a column for the row's name, and then ${ALL_COLUMNS},`;
  const advice = byPositionAdvice(preamble.options, columns, headerLine(preamble));
  return `If each row starts with a name that the header lacks, as R writes it, ${advice}.`;
}

/** Returns the number of the header's last line. */
export function headerLine({ header }: Preamble): number {
  return header === null ? 0 : header.record.nextLine - 1;
}

/**
 * Returns the hint for a row that has one empty field more than its header, or null for any other
 * row. The field cannot just be dropped: a row looks the same if an unquoted delimiter has shifted
 * its fields, and its last column is empty.
 */
export function trailingDelimiterHint(
  expected: number,
  fields: readonly string[],
  preamble: Preamble,
): string | null {
  const { options } = preamble;
  if (!options.header || fields.length !== expected + 1 || fields.at(-1) !== '') return null;
  const type = options.table === null ? '' : " of the type 'string?'";
  const advice = byPositionAdvice(
    options,
    `${ALL_COLUMNS}, and one more${type},`,
    headerLine(preamble),
  );
  const removal = options.relaxColumnCount ? 'remove `relaxColumnCount`, ' : '';
  return `If every row ends with a delimiter, ${removal}${advice}. Otherwise check for an unquoted delimiter in a field.`;
}

/**
 * Says how to read `columns` by position, below the first `lines` of the file. The option `columns`
 * can be combined with neither a schema nor a header.
 */
export function byPositionAdvice(
  options: CheckedCsvOptions,
  columns: string,
  lines: number,
): string {
  const { header, table, delimiter, isDelimiterFound } = options;
  const naming = `name ${columns} in ${table === null ? '`columns`' : 'the schema'}`;
  if (!header) return naming;
  const declaring = isDelimiterFound ? `, \`delimiter: ${JSON.stringify(delimiter)}\`` : '';
  // With a declared delimiter, `1.200` is read as 1.2 unless the program says otherwise.
  const mayNeedDecimalMark = isDelimiterFound && options.decimalMark === undefined;
  const marking = mayNeedDecimalMark
    ? ". If a comma is the file's decimal mark, also set `decimalMark: ','`"
    : '';
  return `set \`header: false\`${declaring} and \`skipLines: ${lines}\`, and ${naming}${marking}`;
}

/** Lists the remedies for a syntax error that the job does not use yet. */
function quoteHint({ quote, escape, quotedNewlines, relaxQuotes }: CheckedCsvOptions): string {
  return [
    quote === false
      ? 'If the escape character is part of the data, remove `escape`.'
      : `If quotes are part of the data, set ${relaxQuotes ? '' : '`relaxQuotes: true` or '}\`quote: false\`.`,
    ...(escape === quote ? ['If they are escaped with a backslash, set `escape`.'] : []),
    ...(quotedNewlines ? [] : ['If fields contain line breaks, set `quotedNewlines: true`.']),
  ].join(' ');
}

/** Suggests the delimiter that a line seems to have, unless the job uses it already. */
export function delimiterHint(line: string, { delimiter }: CheckedCsvOptions): string | null {
  const guess = guessDelimiter(line);
  if (delimiter.includes(guess) || !line.includes(guess)) return null;
  return `The file may need \`delimiter: ${JSON.stringify(guess)}\`.`;
}

export function footerHint(lines: number): string {
  return `If every file ends with such a footer, set \`footerLines: ${lines}\`.`;
}
