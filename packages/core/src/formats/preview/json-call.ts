// Guesses the call of `jsonLines()` or `json()` that reads a sample.
import { replaceBigIntegers, shorten, type InputFormat } from '@lisping/core';
import { hasEmbedded } from '../json/embedded.ts';
import { MissingFields } from '../json/fields.ts';
import { jsonLines } from '../json/json-lines.ts';
import type { JsonLinesOptions } from '../json/record-reader.ts';
import { findRoundedNumbers } from '../json/numerals.ts';
import { HEAD_BYTES } from '../json/rows.ts';
import { json } from '../json/json.ts';
import type { Column } from '../schema/column.ts';
import { columnsOf, type SchemaOptions } from '../schema/schema.ts';
import { isRow } from '../types/convert.ts';
import { toSchema } from './content.ts';
import { areNamesData, collectProperties, guessColumns } from './guess-json.ts';
import { areMostlyObjects, parseJsonRecords, type JsonRecord } from './json-records.ts';
import { guardUnread, type Candidate, type Sample } from './sample.ts';
import { COLUMNS_MAX, countRowsAllowed } from './width.ts';

type CreateFormat = (options: JsonLinesOptions & Partial<SchemaOptions>) => InputFormat<unknown>;
const FORMATS: Readonly<Record<'json' | 'jsonLines', CreateFormat>> = { json, jsonLines };

export function guessJsonCall(sample: Sample): Candidate {
  const { format, files } = parseJsonRecords(sample);
  const records = files.flat();
  const values = records.map(({ value }) => value);
  const properties = collectProperties(values.filter(isRow));
  const width = properties.byName.size;
  const hasColumns = areMostlyObjects(values) && width > 0 && width <= COLUMNS_MAX;
  // A record cannot be a map. It is read without a schema instead, unless that would change its
  // numbers, and a column for each name is affordable.
  const prefersSchema = (): boolean =>
    records.length <= countRowsAllowed(width) && records.some(needsExactNumbers);
  if (!hasColumns || (areNamesData(properties) && !prefersSchema()))
    return guessUntypedCall(format, records, sample);

  const { columns, spelling, notes } = guessColumns(properties);
  const schema = toSchema(columns);
  const declared = columnsOf(format, { schema }) ?? [];
  const optional = [...new Set(files.flatMap((file) => findLateFields(declared, file)))];
  const options = {
    ...sample.textOptions,
    ...spelling,
    ...(optional.length > 0 && { optional }),
    ...guardUnread(sample),
  };
  return {
    format,
    options,
    columns,
    notes: [...notes, ...noteJsonTexts(declared)],
    createReader: () => FORMATS[format]({ ...options, schema }),
    show: (rows) => rows.filter(isRow),
  };
}

function noteJsonTexts(columns: readonly Column[]): string[] {
  const names = columns.filter(hasEmbedded).map(({ name }) => name);
  if (names.length === 0) return [];
  return [
    `The 'json' values in ${names.join(', ')} are strings of JSON text. Writing with \`jsonLines({ schema })\` restores the values. Output without a schema keeps them as strings.`,
  ];
}

function guessUntypedCall(
  format: keyof typeof FORMATS,
  records: readonly JsonRecord[],
  { textOptions }: Sample,
): Candidate {
  const notes = ['The call has no schema, since no objects with fixed names were found.'];
  const quotesIntegers = records.some(hasBigInteger);
  if (quotesIntegers) notes.push('`bigints` reads integers beyond 2^53 as strings.');
  const [rounded] = records.flatMap(({ text }) => findRoundedNumbers(quoteBigIntegers(text)));
  if (rounded !== undefined)
    notes.push(`It rounds numbers such as ${shorten(rounded, 60)} to the nearest double.`);
  const options = { ...textOptions, ...(quotesIntegers && ({ bigints: 'string' } as const)) };
  return {
    format,
    options,
    columns: new Map(),
    notes,
    createReader: () => FORMATS[format](options),
    show: (values) => values.map((value) => ({ value })),
  };
}

/**
 * Returns the paths that the start of a file lacks. The reader warns of them, unless they are
 * `optional`.
 */
function findLateFields(columns: readonly Column[], records: readonly JsonRecord[]): string[] {
  const missing = new MissingFields(columns, []);
  for (const { value, offset } of records) if (offset < HEAD_BYTES) missing.add(value);
  return missing.paths;
}

function needsExactNumbers(record: JsonRecord): boolean {
  return hasBigInteger(record) || findRoundedNumbers(record.text).length > 0;
}

function hasBigInteger({ text }: JsonRecord): boolean {
  return quoteBigIntegers(text) !== text;
}

function quoteBigIntegers(text: string): string {
  return replaceBigIntegers(text, (digits) => `"${digits}"`);
}
