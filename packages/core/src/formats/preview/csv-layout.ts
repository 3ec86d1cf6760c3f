// Guesses which records of a sample are rows, and what their columns are called.
import { plural, shorten } from '@lisping/core';
import type { CsvDialect } from '../csv/options.ts';
import { findCandidates } from '../schema/names.ts';
import { findFooter, type Footer } from './csv-footer.ts';
import {
  areDistinct,
  isPresent,
  looksLikeHeader,
  nameByPosition,
  type Fields,
} from './csv-header.ts';
import { countLinesAbove, splitRecords, type CsvFile } from './csv-records.ts';
import { countSubheaders, isRule } from './csv-subheader.ts';
import { findLaterHeader } from './csv-titles.ts';
import { keepLines, type Excerpt } from './excerpt.ts';
import { areMostlyTyped, areTyped } from './guess-spelled.ts';
import type { Sample } from './sample.ts';
import { assertColumnCount, countRowsAllowed, listColumns } from './width.ts';

const TITLE_LENGTH = 40;

/** The rows of one file, and the names of their fields. */
interface Table {
  readonly excerpt: Excerpt;
  readonly names: Fields;
  /** Without titles, blank rows, repeated headers and the footer. */
  readonly rows: readonly Fields[];
  readonly footer: Footer | null;
}

export interface Layout {
  readonly tables: readonly Table[];
  readonly header: boolean;
  readonly dialect: CsvDialect;
  /** The delimiter of each file. `dialect` has none if they differ. */
  readonly delimiters: ReadonlySet<string>;
  /** The first file, if it has lines above its header. */
  readonly preamble: CsvFile | null;
  readonly hasBlankRows: boolean;
  readonly notes: readonly string[];
}

/**
 * Returns the layout, and the part of the sample that it covers. That is less than all if the rows
 * lack most of many columns, since every row gets a cell for each.
 *
 * @throws `LISPING_E_LIMIT` if there are too many columns.
 */
export function guessLayout(whole: Sample): { layout: Layout; sample: Sample } {
  const layout = guessLayoutOfAll(whole);
  const { tables } = layout;
  const [first, ...others] = whole.excerpts;
  const width = new Set(tables.flatMap(({ names }) => names)).size;
  assertColumnCount(width, first.file.path);
  const bytes = whole.excerpts.reduce((sum, excerpt) => sum + excerpt.bytes.length, 0);
  const allowed = countRowsAllowed(width, bytes);
  if (tables.reduce((sum, { rows }) => sum + rows.length, 0) <= allowed)
    return { layout, sample: whole };
  const later = others.map((excerpt) => cutAfter(excerpt, allowed / whole.excerpts.length));
  const excerpts = [cutAfter(first, allowed), ...later] as const;
  const sample = { ...whole, excerpts, isComplete: false };
  return { layout: guessLayoutOfAll(sample), sample };
}

/** Ends the file after `count` lines. The reader would otherwise hold back these few lines. */
function cutAfter(excerpt: Excerpt, count: number): Excerpt {
  const start = keepLines(excerpt, count);
  return start === excerpt ? excerpt : { ...start, isWhole: true };
}

function guessLayoutOfAll(sample: Sample): Layout {
  const { dialect, files } = splitRecords(sample);
  const [file] = files;
  const hasPreamble =
    file !== undefined &&
    (file.title !== undefined ||
      (file.hasBlankRows && countLinesAbove(file) > 0) ||
      file.dialect.skipLines !== undefined);
  return allowShortRows({
    ...nameColumns(files, dialect),
    delimiters: new Set(files.map((each) => each.dialect.delimiter)),
    preamble: hasPreamble ? file : null,
    hasBlankRows: files.some(({ hasBlankRows }) => hasBlankRows),
  });
}

function nameColumns(
  files: readonly CsvFile[],
  dialect: CsvDialect,
): Pick<Layout, 'tables' | 'header' | 'dialect' | 'notes'> {
  const [file] = files;
  if (file === undefined) return { tables: [], header: false, dialect, notes: [] };
  const [first = [], ...others] = file.records;
  if (!looksLikeHeader(first, others)) {
    const { skipLines } = file.dialect;
    const names = nameByPosition(first.map(() => ''));
    const notes = ['The first line looks like a row. If it is a header, skip it with `skipLines`.'];
    if (skipLines !== undefined)
      notes.unshift(
        "`skipLines` skips the lines above the rows. For comments whose number varies, use `comment: '#'` instead.",
      );
    return {
      tables: files.map((each) => createTable(each, names, each.records)),
      header: false,
      dialect: { ...dialect, ...(skipLines !== undefined && { skipLines }) },
      notes,
    };
  }

  const names = trimNames(first);
  const tables = files.map((each) => {
    const [header = [], ...rows] = each.records;
    const ownRows = rows.filter((fields) => !repeatsHeader(fields, header));
    return createTable(each, adoptNames(trimNames(header), names), ownRows);
  });
  const rows = tables[0]?.rows ?? [];
  const endInDelimiter =
    rows.length > 0 &&
    rows.every((fields) => fields.length === first.length + 1 && fields.at(-1) === '');
  // Reading by position would mix up the columns of files whose headers differ.
  const headersDiffer = tables.some((table) => table.names.join() !== names.join());
  const skipsRule = !headersDiffer && files.every(({ records }) => isRule(records[1]));
  const countThrough = (at: number): number =>
    countLinesAbove({ ...file, records: file.records.slice(at) }) + 1;
  if (skipsRule) {
    const byPosition = nameByPosition(names);
    return {
      tables: files.map((each) => createTable(each, byPosition, each.records.slice(2))),
      header: false,
      dialect: { ...dialect, skipLines: countThrough(1) },
      notes: [
        'The row below the header has only dashes. So the call skips both, and reads the columns by position.',
      ],
    };
  }
  const subheaders = countSubheaders(others);
  const doubts = noteLaterHeader(file, countThrough);
  if (subheaders > 0)
    doubts.push(
      `${subheaders === 1 ? 'The row' : `The ${subheaders} rows`} below the header may belong to it, as units do. If so, set \`header: false\` and \`skipLines: ${countThrough(subheaders)}\`, and declare the columns in the order of the file.`,
    );
  if (headersDiffer || (areDistinct(names) && !endInDelimiter)) {
    const notes = [...noteTitles(file), ...noteDoubtfulHeader(names, rows), ...doubts];
    return { tables, header: true, dialect, notes };
  }

  const byPosition = nameByPosition(endInDelimiter ? [...names, ''] : names);
  const reason = endInDelimiter
    ? 'The rows end with a delimiter, and the header does not'
    : 'The header repeats a name';
  return {
    tables: tables.map((table) => ({ ...table, names: byPosition })),
    header: false,
    dialect: { ...dialect, skipLines: countThrough(0) },
    notes: [
      `${reason}. So the call skips the header, and reads the columns by position.`,
      ...doubts,
    ],
  };
}

function createTable(file: CsvFile, names: Fields, rows: readonly Fields[]): Table {
  const { excerpt } = file;
  const footer = findFooter(file, rows);
  const footerRows = excerpt.isWhole ? (footer?.records.length ?? 0) : 0;
  return { excerpt, names, rows: rows.slice(0, rows.length - footerRows), footer };
}

/** The reader matches names across surrounding spaces, unless two would then be equal. */
function trimNames(header: Fields): Fields {
  const trimmed = header.map((name) => name.trim());
  return areDistinct(trimmed) || !areDistinct(header) ? trimmed : header;
}

/** Spells the names of a header like the `declared` ones that the reader matches them with. */
function adoptNames(header: Fields, declared: Fields): Fields {
  // The map keeps the last entry for a key, and the first of the declared names must win.
  const adopted = new Map(
    declared.toReversed().map((name) => [findCandidates(header, name, declared)[0], name]),
  );
  return header.map((own) => adopted.get(own) ?? own);
}

/** Joined files repeat their header, each perhaps after a byte order mark. */
function repeatsHeader(fields: Fields, header: Fields): boolean {
  return (
    header.length > 1 &&
    fields.at(-1) === header.at(-1) &&
    fields.join().replace(/^\uFEFF/, '') === header.join()
  );
}

function noteTitles(file: CsvFile): string[] {
  if (file.title === undefined) return [];
  const title = JSON.stringify(shorten(file.title, TITLE_LENGTH));
  return [
    `The call passes over ${plural(countLinesAbove(file), 'line')} above the header, with the title ${title}.`,
  ];
}

function noteLaterHeader({ records }: CsvFile, countThrough: (at: number) => number): string[] {
  const at = findLaterHeader(records);
  if (at === 0) return [];
  const example = JSON.stringify(shorten(records[at]?.join() ?? '', TITLE_LENGTH));
  return [
    `The call reads ${example} as a row. If that is the header, take the names from it, and set \`skipLines: ${countThrough(at) - 1}\`.`,
  ];
}

function noteDoubtfulHeader(header: Fields, rows: readonly Fields[]): string[] {
  // In a file of only text, nothing tells a header from a row.
  const columns = listColumns(rows);
  const isAllText = header.every((_, at) => !areMostlyTyped((columns[at] ?? []).filter(isPresent)));
  const hasTypedName = header.some((name) => areTyped([name]));
  if (!isAllText && !hasTypedName) return [];
  const plainText = isAllText ? ' For plain text, use lines().' : '';
  return [
    `The first line looks like a header. If it is a row, set \`header: false\`, and list the columns in the order of the file, with names that are not numbers.${plainText}`,
  ];
}

/**
 * Adds `relaxColumnCount` if some rows lack their last fields, unless it would drop the surplus
 * fields of others.
 */
function allowShortRows(layout: Layout): Layout {
  const uneven = findUnevenRows(layout.tables);
  // A line without any delimiter is more likely prose than a row.
  const areShort = uneven.every(({ length, expected }) => length > 1 && length < expected);
  if (!layout.header || uneven.length === 0 || !areShort) return layout;
  return {
    ...layout,
    dialect: { ...layout.dialect, relaxColumnCount: true },
    notes: [
      ...layout.notes,
      'Some rows are short. `relaxColumnCount` reads their last columns as null.',
    ],
  };
}

/** Returns the number of fields in each row that has more or fewer than its table has columns. */
export function findUnevenRows(tables: Layout['tables']): { length: number; expected: number }[] {
  return tables.flatMap(({ names, rows }) =>
    rows
      .filter(({ length }) => length !== names.length)
      .map(({ length }) => ({ length, expected: names.length })),
  );
}

/** Leaves out the rows that the reader will reject for their length. */
export function selectAccepted({ names, rows }: Table, { relaxColumnCount }: CsvDialect): Fields[] {
  return rows.filter(({ length }) => length === names.length || relaxColumnCount === true);
}
