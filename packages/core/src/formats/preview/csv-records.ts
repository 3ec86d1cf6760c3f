// Splits the files of a sample into records, and guesses the options of `csv()` that this takes.
import { isLispingError } from '@lisping/core';
import { csv } from '../csv/csv.ts';
import type { CsvDialect } from '../csv/options.ts';
import type { TextOptions } from '../text/encodings.ts';
import { DELIMITERS, guessDelimiter, guessDialect, type Dialect } from '../csv/guess-dialect.ts';
import { isBlank, type Fields } from './csv-header.ts';
import { countTitles } from './csv-titles.ts';
import { keepLines, parseExcerpt, type Excerpt, type Rejected } from './excerpt.ts';
import { areMostlyTyped } from './guess-spelled.ts';
import { readFirstLines, type Sample } from './sample.ts';
import { assertColumnCount, listColumns } from './width.ts';

/** The lines that show where the table of a file starts. */
const START_LINES = 200;
/** The records that show whether fields are padded. */
const PADDED_RECORDS = 1000;

export interface CsvFile {
  readonly excerpt: Excerpt;
  /** The options that split this file. Its `skipLines` covers comments, but no title. */
  readonly dialect: CsvDialect & Dialect;
  /** From the header or the first row on, without blank ones. */
  readonly records: readonly Fields[];
  /** The first text above `records`. */
  readonly title: string | undefined;
  readonly hasBlankRows: boolean;
  readonly validCount: number;
  readonly invalidCount: number;
}

/** Returns the files that have records, and the options that they share. */
export function splitRecords({ excerpts, textOptions }: Sample): {
  dialect: CsvDialect;
  files: CsvFile[];
} {
  const first = findDialect(excerpts[0], textOptions);
  const comments = first.comment === undefined ? {} : { comment: first.comment };
  const starts = excerpts.map((excerpt, at) => ({
    excerpt,
    own: at === 0 ? first : findDialect(excerpt, textOptions, first.delimiter),
  }));
  const { syntax, files } = chooseSyntax((options) =>
    starts.map(({ excerpt, own }) =>
      parseFile(excerpt, { ...comments, ...own, ...textOptions, ...options }),
    ),
  );
  const filled = files.filter(({ records }) => records.length > 0);
  // Without the option, the reader finds the delimiter of each file.
  const { delimiter } = filled[0]?.dialect ?? first;
  const isNamed =
    delimiter !== ',' && filled.every(({ dialect }) => dialect.delimiter === delimiter);
  return {
    dialect: { ...comments, ...(isNamed && { delimiter }), ...textOptions, ...syntax },
    files: filled,
  };
}

/**
 * Guesses the delimiter from the first line, unless that is a title with another one. `usual` is
 * the delimiter of the input's first file.
 */
function findDialect(excerpt: Excerpt, textOptions: TextOptions, usual?: string): Dialect {
  const plain = guessDialect(readFirstLines(excerpt, textOptions));
  const startsTable = (delimiter: string): boolean => {
    const dialect = { ...plain, delimiter, ...textOptions, relaxQuotes: true };
    const { records, title } = parseFile(keepStart(excerpt), dialect);
    const [top = [], next = top] = records;
    if (title !== undefined) return guessDelimiter(top.join(delimiter)) === delimiter;
    const even = records.filter(({ length }) => length === top.length);
    const isEven = next.length === top.length && 2 * even.length > records.length;
    return top.length > 1 && isEven && (delimiter === usual || delimiter === plain.delimiter);
  };
  const expected = usual === undefined ? [] : [usual];
  const delimiter = [...new Set([...expected, plain.delimiter, ...DELIMITERS])].find(startsTable);
  return { ...plain, delimiter: delimiter ?? usual ?? plain.delimiter };
}

export function keepStart(excerpt: Excerpt): Excerpt {
  return keepLines(excerpt, START_LINES);
}

function parseFile(excerpt: Excerpt, dialect: CsvFile['dialect']): CsvFile {
  const parsed = parseLeniently(excerpt, dialect);
  const filled = parsed.records.filter((fields) => !isBlank(fields));
  const titleCount = countTitles(filled);
  return {
    excerpt,
    dialect,
    records: filled.slice(titleCount),
    title: titleCount === 0 ? undefined : filled[0]?.find((field) => field.trim() !== ''),
    hasBlankRows: filled.length < parsed.records.length,
    validCount: parsed.records.length,
    invalidCount: parsed.rejected.length,
  };
}

/** Reads one record per line if stray quotes keep the reader from telling where records end. */
function parseLeniently(
  excerpt: Excerpt,
  dialect: CsvDialect,
): { records: Fields[]; rejected: Rejected[] } {
  try {
    return parseExcerpt(csv(dialect), excerpt);
  } catch (error) {
    if (!isLispingError(error) || error.code !== 'LISPING_E_RECORD') throw error;
    return parseExcerpt(csv({ ...dialect, quotedNewlines: false }), excerpt);
  }
}

/**
 * Sets `trim` if fields are padded, or if a space before a quote is what makes records invalid.
 * Quotes are relaxed if that reads every record, and joins none.
 */
function chooseSyntax(parse: (syntax: CsvDialect) => CsvFile[]): {
  syntax: CsvDialect;
  files: CsvFile[];
} {
  const attempt = (syntax: CsvDialect) => {
    const files = parse(syntax);
    for (const { records, excerpt } of files)
      assertColumnCount(records[0]?.length ?? 0, excerpt.file.path);
    const count = files.reduce((sum, { validCount }) => sum + validCount, 0);
    const invalid = files.reduce((sum, { invalidCount }) => sum + invalidCount, 0);
    const padded = files.reduce((sum, file) => sum + countPaddedColumns(file), 0);
    return { syntax, files, count, invalid, padded };
  };
  let best = attempt({});
  if (best.padded > 0 || best.invalid > 0) {
    const trimmed = attempt({ trim: true });
    if (trimmed.padded < best.padded || trimmed.invalid < best.invalid) best = trimmed;
  }
  if (best.invalid === 0) return best;
  const relaxed = attempt({ ...best.syntax, relaxQuotes: true });
  return relaxed.count === best.count + best.invalid ? relaxed : best;
}

/** A few spaces in a column of text do not count, since text stays as it was typed. */
function countPaddedColumns({ records }: CsvFile): number {
  const [top = [], ...rows] = records.slice(0, PADDED_RECORDS);
  const columns = listColumns(rows);
  return top.filter((name, at) => {
    const fields = [name, ...(columns[at] ?? [])].filter((field) => field !== '');
    const padded = fields.filter((field) => /^[ \t]|[ \t]$/.test(field));
    if (padded.length === 0) return false;
    const values = fields.slice(1).map((field) => field.trim());
    return (
      2 * padded.length > fields.length || areMostlyTyped(values.filter((text) => text !== ''))
    );
  }).length;
}

/** Returns the `skipLines` that ends just above a file's first record, as the reader counts it. */
export function countLinesAbove({ excerpt, dialect, records: [top = []] }: CsvFile): number {
  const start = keepStart(excerpt);
  const startsAtTop = (skipLines: number): boolean =>
    parseLeniently(start, { ...dialect, skipLines }).records[0]?.join() === top.join();
  let count = dialect.skipLines ?? 0;
  while (count < START_LINES && !startsAtTop(count)) count++;
  // The reader passes over blank lines, but `skipLines` counts them.
  while (count < START_LINES && startsAtTop(count + 1)) count++;
  return count;
}
