// Guesses the columns of Hive's text from a sample of its lines. The text has neither names nor
// types.
//
// A column gets a type only if Hive spells that type so. For example, `2016-01-15T23:30:00` stays a
// string, since Hive would read it as null in a TIMESTAMP.
import { plural, type RangeReader } from '@lisping/core';
import { hive } from '../hive/hive.ts';
import { createFindEnd, DEFAULT_TEXT_LAYOUT, splitFields } from '../hive/text/delimiters.ts';
import { createScalarParser } from '../hive/text/scalars.ts';
import { mapOf, orNull, type Declaration } from '../types/declaration.ts';
import type { Content, Row } from './content.ts';
import { guessFromText } from './guess.ts';
import { assertColumnCount, countRowsAllowed, listColumns, type ReadRows } from './width.ts';

const { delimiters, nullText } = DEFAULT_TEXT_LAYOUT;
/** Hive nests no deeper unless a table asks for it. */
const LEVEL_MAX = 7;
export const HIVE_NAMES_NOTE =
  'The file names no columns. Take their names from `DESCRIBE` in Hive.';

interface HiveGuess {
  readonly schema: Readonly<Record<string, Declaration>>;
  /** The columns that some lines lack. */
  readonly optional: readonly string[];
}

/** Returns true if most lines have one of Hive's delimiters. */
export function looksLikeHiveText(lines: readonly string[]): boolean {
  const filled = lines.filter((line) => line !== '');
  const delimited = filled.filter((line) => line.includes(delimiters[0]));
  return delimited.length > 0 && 2 * delimited.length >= filled.length;
}

/**
 * Guesses the columns from `texts`, the first lines of a file, and reads its first rows with them.
 *
 * @throws `LISPING_E_LIMIT` if there are too many columns.
 */
export function* readHiveContent(
  texts: readonly string[],
  file: string,
  read: ReadRows,
): RangeReader<Content> {
  const { schema, optional } = guessHiveColumns(texts, file);
  const rowsAllowed = countRowsAllowed(Object.keys(schema).length);
  const options = optional.length === 0 ? {} : { optional };
  return {
    format: 'hive',
    options,
    columns: new Map(Object.entries(schema)),
    rows: yield* read<Row>(hive({ schema, ...options }), rowsAllowed),
    notes: [`The types are a guess from ${plural(texts.length, 'row')}.`, HIVE_NAMES_NOTE],
  };
}

function guessHiveColumns(lines: readonly string[], file: string): HiveGuess {
  const rows = lines.map((line) => splitAt(line, 0));
  const widths = [...new Set(rows.map(({ length }) => length))];
  const width = Math.max(...widths);
  assertColumnCount(width, file);
  const columns = listColumns(rows);
  const names = Array.from({ length: width }, (_, at) => `column${at + 1}`);
  return {
    schema: Object.fromEntries(names.map((name, at) => [name, guessField(columns[at] ?? [], 1)])),
    optional: names.slice(Math.min(...widths)),
  };
}

function splitAt(text: string, level: number): string[] {
  return splitFields(text, createFindEnd(DEFAULT_TEXT_LAYOUT, level));
}

/** Every field of Hive allows null. A struct looks like a list, and is read as one. */
function guessField(fields: readonly string[], level: number): Declaration {
  const texts = fields.filter((text) => text !== nullText);
  if (!texts.some(createNestingTest(level))) return orNull(guessScalar(texts), true);
  const lists = texts.filter((text) => text !== '').map((text) => splitAt(text, level));
  const items = lists.flat();
  if (!lists.every((entries) => isMap(entries, level + 1)))
    return orNull([guessField(items, level + 1)], true);
  const values = items.map((entry) => splitAt(entry, level + 1)[1] ?? nullText);
  return orNull(mapOf('string', guessField(values, level + 2)), true);
}

/** Creates a test for whether a text has a delimiter of this level or a deeper one. */
function createNestingTest(level: number): (text: string) => boolean {
  if (level > LEVEL_MAX) return () => false;
  const findEnd = createFindEnd(DEFAULT_TEXT_LAYOUT, level);
  const isDeeper = createNestingTest(level + 1);
  return (text) => findEnd(text, 0) < text.length || isDeeper(text);
}

/** Returns true if a map would lose none of these entries. `level` is that of a key's end. */
function isMap(entries: readonly string[], level: number): boolean {
  const isNested = createNestingTest(level + 1);
  const keys = new Set<string>();
  for (const entry of entries) {
    const [key = nullText, ...values] = splitAt(entry, level);
    if (values.length !== 1 || key === nullText || keys.has(key) || isNested(key)) return false;
    keys.add(key);
  }
  return true;
}

function guessScalar(texts: readonly string[]): Declaration {
  const type = guessFromText(texts);
  const parse = createScalarParser(type);
  const isParsed = (text: string): boolean => parse(text, () => {}) !== undefined;
  return type !== 'timestamp' && texts.every(isParsed) ? type : 'string';
}
