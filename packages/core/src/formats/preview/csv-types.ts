// Guesses the types of a CSV file's columns, and the options that say how their values are spelled.
import type { CsvTableOptions } from '../csv/options.ts';
import { includesName } from '../schema/name-index.ts';
import { orNull } from '../types/declaration.ts';
import type { SpellingOptions } from '../types/spellings.ts';
import { noteTextColumn } from './column-notes.ts';
import type { ColumnTypes } from './content.ts';
import { isPresent, NULLS, type Fields } from './csv-header.ts';
import { selectAccepted, type Layout } from './csv-layout.ts';
import { areTyped, guessSpelled } from './guess-spelled.ts';
import { DATE_ORDER, DECIMAL_MARK, findProof, haveTwoReadings, noteProof } from './readings.ts';

interface Types {
  readonly columns: ColumnTypes;
  readonly options: SpellingOptions & CsvTableOptions & { readonly optional?: readonly string[] };
  readonly notes: readonly string[];
}

export function guessTypes(layout: Layout): Types {
  const fieldsByName = collectColumns(layout);
  const nullWords = guessNullWords([...fieldsByName.values()]);
  const optional = [...fieldsByName.keys()].filter((name) =>
    layout.tables.some(({ names }) => !includesName(names, name)),
  );
  const isFilled = (field: string): boolean => field !== '' && !nullWords.includes(field);
  const textsByName = new Map(
    [...fieldsByName].map(([name, fields]) => [name, fields.filter(isFilled)]),
  );
  const { spelling, undecided, notes } = guessSpelling(textsByName, layout.delimiters);

  const columns: ColumnTypes = new Map();
  let isAllNullable = true;
  for (const [name, fields] of fieldsByName) {
    const texts = textsByName.get(name) ?? [];
    const type = includesName(undecided, name) ? 'string' : guessSpelled(texts, spelling);
    const hasNulls =
      texts.length === 0 || texts.length < fields.length || includesName(optional, name);
    // Any other type fails at a later `NA`, but a plain string would take it for text.
    const isNullable = hasNulls || (type === 'string' && nullWords.length > 0);
    columns.set(name, orNull(type, isNullable));
    isAllNullable &&= isNullable;
    if (type !== 'string') continue;
    notes.push(...noteTextColumn(name, texts, 'csv'));
    const ambiguous = nullWords.find((word) => fields.includes(word));
    if (ambiguous !== undefined)
      notes.push(
        `\`nulls\` also reads ${ambiguous} as null in the text column ${name}, unless it is quoted.`,
      );
  }
  if (layout.hasBlankRows && isAllNullable)
    notes.push(
      'Blank rows are not skipped, since every column allows null. At the end of a file, they need `footerLines`.',
    );
  const options = {
    ...spelling,
    ...(nullWords.length > 0 && { nulls: ['', ...nullWords] }),
    ...(optional.length > 0 && { optional }),
  };
  return { columns, options, notes };
}

/**
 * Returns the options that the values prove, and the columns that must stay text because `1.200`
 * could be either number.
 */
function guessSpelling(
  textsByName: ReadonlyMap<string, Fields>,
  delimiters: ReadonlySet<string>,
): { spelling: SpellingOptions; undecided: string[]; notes: string[] } {
  const order = findProof(DATE_ORDER, textsByName);
  const hasCommas = delimiters.size === 1 && delimiters.has(',');
  const mark = findProof(
    DECIMAL_MARK,
    new Map([...textsByName].filter(([, texts]) => !(hasCommas && mayBeLists(texts)))),
  );
  const doubtful = [...textsByName]
    .filter(([, texts]) => (!hasCommas || mixesPlaces(texts)) && haveTwoReadings(texts))
    .map(([name]) => name);
  // A point is the default. It needs the option for `1,200`, and if the reader finds the delimiter.
  const isMarkNeeded =
    mark?.value === ',' ||
    delimiters.size > 1 ||
    [...textsByName.values()].some((texts) => areGrouped(texts));
  const isMarkUsed = mark !== undefined && (isMarkNeeded || doubtful.length > 0);
  return {
    spelling: {
      ...(mark !== undefined && isMarkNeeded && { decimalMark: mark.value }),
      ...(order !== undefined && { dateOrder: order.value }),
    },
    undecided: mark === undefined ? doubtful : [],
    notes: [...(isMarkUsed ? [noteProof(mark)] : []), ...(order ? [noteProof(order)] : [])],
  };
}

/**
 * Returns true for `1,3`, `2` and `2,4`, which may be the boxes that were ticked in a survey. Few
 * files with commas as delimiters have a decimal comma, so it needs a value such as `0,5` or
 * `4,05`, or two digits after the comma of every value.
 */
function mayBeLists(texts: Fields): boolean {
  const areLists = texts.every((text) => /^[1-9]\d*(?:,[1-9]\d?)?$/.test(text));
  return areLists && !texts.every((text) => /,\d\d$/.test(text));
}

/** Returns true for `12` and `1.200`. A program that prints fractions pads all of them, or none. */
function mixesPlaces(texts: Fields): boolean {
  return texts.some((text) => /\.\d\d0$/.test(text)) && texts.some((text) => !text.includes('.'));
}

function areGrouped(texts: Fields): boolean {
  return (
    texts.some((text) => /[,\s'’]/.test(text)) &&
    guessSpelled(texts, { decimalMark: '.' }) !== guessSpelled(texts, {})
  );
}

/** Returns the fields of each column in the accepted rows. */
function collectColumns({ tables, dialect }: Layout): Map<string, string[]> {
  const columns = new Map<string, string[]>();
  for (const table of tables) {
    const accepted = selectAccepted(table, dialect);
    for (const [at, name] of table.names.entries()) {
      const fields = accepted.map((row) => row[at] ?? '');
      columns.set(name, columns.get(name)?.concat(fields) ?? fields);
    }
  }
  return columns;
}

/** Returns the usual spellings of null that keep a column from having a type other than string. */
function guessNullWords(columns: readonly Fields[]): string[] {
  return NULLS.filter((text) =>
    columns.some((fields) => fields.includes(text) && areTyped(fields.filter(isPresent))),
  );
}
