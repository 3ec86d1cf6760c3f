// Guesses the call of `csv()` that reads a sample: first its syntax, then the names of its columns,
// then their types.
import { isLispingError, plural, type InputFormat } from '@lisping/core';
import { csv } from '../csv/csv.ts';
import type { CsvDialect } from '../csv/options.ts';
import { toSchema, type Row } from './content.ts';
import { noteInnerTotal, planFooters } from './csv-footer.ts';
import { areDistinct } from './csv-header.ts';
import { findUnevenRows, selectAccepted, type Layout } from './csv-layout.ts';
import { countLinesAbove, keepStart } from './csv-records.ts';
import { guessTypes } from './csv-types.ts';
import { parseExcerpt } from './excerpt.ts';
import { guardUnread, type Candidate, type Sample } from './sample.ts';

export function guessCsvCall(layout: Layout, sample: Sample, rowCount: number): Candidate {
  const { tables, header, dialect } = layout;
  const types = guessTypes(layout);
  const { columns } = types;
  const show = (): Row[] => showAsWritten(layout, rowCount);
  const advice = adviceOn(layout, sample);
  if (columns.size === 0) {
    const { notes } = layout;
    const createReader = (): InputFormat<unknown> => csv(dialect);
    return { format: 'csv', options: { ...dialect }, columns, show, notes, advice, createReader };
  }

  const typing = { ...types.options, ...guardUnread(sample) };
  const open = (skipping: CsvDialect): InputFormat<unknown> =>
    csv({ header, ...dialect, ...skipping, ...typing, schema: toSchema(columns) });
  const skipping = skipHiddenTitles(layout, open);
  const footers = planFooters(
    tables.map(({ footer }) => footer),
    sample,
  );
  return {
    format: 'csv',
    options: { header, ...dialect, ...skipping, ...footers.options, ...typing },
    columns,
    show,
    notes: [
      ...layout.notes,
      ...('skipLines' in skipping ? [] : noteTitles(layout)),
      ...footers.notes,
      ...noteInnerTotal(tables.map(({ rows }) => rows)),
      ...types.notes,
    ],
    advice,
    // A footer is left out of the check even if the call keeps it. tryRead() must not be suggested
    // for it, since that would drop a row that could be data.
    createReader(excerpt) {
      const footer = tables.find((table) => table.excerpt === excerpt)?.footer;
      return open({
        ...skipping,
        ...(excerpt.isWhole && footer && { footerLines: footer.lineCount }),
      });
    },
  };
}

/**
 * Returns `skipLines` if the reader cannot find the header without it, as below a very long title.
 * Otherwise the call is better without it, since the next file may have another title.
 */
function skipHiddenTitles(
  { header, preamble }: Layout,
  open: (skipping: CsvDialect) => InputFormat<unknown>,
): CsvDialect {
  if (!header || preamble === null) return {};
  const countRows = (skipping: CsvDialect): number | undefined => {
    try {
      const { records, rejected } = parseExcerpt(open(skipping), keepStart(preamble.excerpt));
      return records.length - rejected.length;
    } catch (error) {
      if (isLispingError(error)) return undefined;
      throw error;
    }
  };
  const skipping = { skipLines: countLinesAbove(preamble) };
  return countRows({}) === countRows(skipping) ? {} : skipping;
}

/** Says that the call passes over the lines above the header, although no option shows it. */
function noteTitles({ header, preamble }: Layout): string[] {
  if (!header || preamble === null) return [];
  const lines = plural(countLinesAbove(preamble), 'line');
  return [
    `The schema finds the header below ${lines} of titles or comments, so the call needs no \`skipLines\`.`,
  ];
}

/** Names the option for a delimiter that was not recognized, or for rows with surplus fields. */
function adviceOn({ tables, header, preamble }: Layout, sample: Sample): string[] {
  if (tables.length > 0 && tables.every(({ names }) => names.length === 1)) {
    return [
      "The first line has only one column. If it is not a title, and has an unusual delimiter, pass that as in `delimiter: '~'`.",
    ];
  }
  // The user sees the first uneven row just above this advice, so that row must be too long. Most
  // of the other uneven rows must be too, or else the file may be a log with rows of any length.
  const areLong = findUnevenRows(tables).map(({ length, expected }) => length > expected);
  if (areLong[0] !== true || areLong.filter(Boolean).length <= areLong.length / 2) return [];
  const hasRowNames = tables.every(
    ({ names, rows }) =>
      rows.every(({ length }) => length === names.length + 1) &&
      areDistinct(rows.map(([first = '']) => first)),
  );
  if (header && hasRowNames) {
    const skipLines = (preamble === null ? 0 : countLinesAbove(preamble)) + 1;
    return [
      `Every row has one more field than the header. The first may be a row name, as R's write.table() saves it. Unless the cause is an unquoted delimiter inside a field, read the columns by position: set \`header: false\` and \`skipLines: ${skipLines}\`, and declare a column for every field.`,
    ];
  }
  const removal = 'unknown' in guardUnread(sample) ? ", and leave out `unknown: 'fail'`" : '';
  return [
    `Some rows have more fields than the ${header ? 'header' : 'first line'}. If the cause is not an unquoted delimiter inside a field, drop the surplus fields: set \`relaxColumnCount: true\`${removal}.`,
  ];
}

/** Returns the first rows of the first file, with the text of each field. */
function showAsWritten({ tables: [table], dialect }: Layout, rowCount: number): Row[] {
  if (table === undefined) return [];
  return selectAccepted(table, dialect)
    .slice(0, rowCount)
    .map((fields) => Object.fromEntries(table.names.map((name, at) => [name, fields[at] ?? ''])));
}
