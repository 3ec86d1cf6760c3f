// The output side of `csv()`. The fields of a row are those of the key, then those of the value.
import {
  InvalidValueError,
  isDecimal,
  json,
  LispingError,
  type PartFormatter,
} from '@lisping/core';
import { optionError } from '../options.ts';
import { createValuesOf, spread, type Encoder, type OutputColumns } from '../schema/write-row.ts';
import { HEAD_BYTES, looksLikeUtf8 } from '../text/signatures.ts';
import { isRow } from '../types/convert.ts';
import { asCsvColumn, type CsvOptions } from './options.ts';

const NAMES = ['columns', 'header', 'delimiter', 'schema', 'nulls', 'optional'];
const OTHER_NULL_HINT = "Spell null in another way, as in `nulls: ['NULL']`.";

/** @throws `LISPING_E_FORMAT` for an option that applies only to input. */
export function openCsvOutput(options: CsvOptions, typed?: OutputColumns): PartFormatter {
  const { header = false, delimiter = ',', nulls = [''] } = options;
  const columns = typed?.columns.map(({ name }) => name) ?? options.columns;
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined || NAMES.includes(name)) continue;
    const hint = `Valid options for output: ${NAMES.join(', ')}.`;
    throw optionError('csv', `"${name}" applies only to input`, hint);
  }
  if (header && columns === undefined) {
    const hint = "Name the columns, as in `csv({ columns: ['word', 'count'], header: true })`.";
    throw optionError('csv', 'output with a "header" needs "columns"', hint);
  }
  // A reader would drop a leading byte order mark, and skip a blank line.
  const special = ['"', '\n', '\r', '\ufeff', ...delimiter.split('')];
  const needsQuotes = (text: string): boolean => special.some((each) => text.includes(each));
  const line = (fields: readonly unknown[]): string => {
    const texts = fields.map(textOf).map((text) => (needsQuotes(text) ? quoted(text) : text));
    return `${texts.join(delimiter) || '""'}\n`;
  };
  const typedLine = typed && createTypedLine(typed, { delimiter, nulls, needsQuotes });
  const headerLine = header && columns !== undefined ? line(columns) : '';
  const checkStart = createStartCheck(headerLine);
  return {
    header: headerLine,
    quote: '"',
    format(key, value) {
      if (typedLine !== undefined) return checkStart(typedLine(key, value));
      const items = value === undefined ? [key] : [key, value];
      return line(columns === undefined ? unnamedFields(items) : namedFields(items, columns));
    },
  };
}

/** Passes on the lines of a file, unless they start it in a way that a reader refuses as not UTF-8 text. */
function createStartCheck(headerLine: string): (line: string) => string {
  let start = headerLine;
  return (line) => {
    if (start.length >= HEAD_BYTES) return line;
    start += line;
    if (looksLikeUtf8(Buffer.from(start).toString('latin1', 0, HEAD_BYTES))) return line;
    throw new InvalidValueError(
      'the first rows would make the file look like UTF-16 or binary data',
      "Remove the control characters from the strings, or write them as 'bytes'.",
    );
  };
}

function quoted(text: string): string {
  return `"${text.replaceAll('"', '""')}"`;
}

interface Syntax {
  readonly delimiter: string;
  readonly nulls: readonly string[];
  readonly needsQuotes: (text: string) => boolean;
}

/** Writes a row so that a reader with the same options tells each value from null, or else fails. */
function createTypedLine(
  output: OutputColumns,
  { delimiter, nulls, needsQuotes }: Syntax,
): (key: unknown, value: unknown) => string {
  const [nullText = ''] = nulls;
  if (needsQuotes(nullText))
    throw optionError('csv', 'the first of "nulls" would need quotes', OTHER_NULL_HINT);
  const encoder: Encoder = ({ type: { toText, isText }, isNullable }) => {
    return (value, path) => {
      const text = toText(value, path);
      if (!nulls.includes(text)) return needsQuotes(text) ? quoted(text) : text;
      if (isText || !isNullable) return quoted(text);
      const problem = `column "${path}" is ${text}, which would be read back as null`;
      throw new InvalidValueError(problem, `Remove '${text}' from \`nulls\`.`);
    };
  };
  const valuesOf = createValuesOf(output, encoder);
  const [only] = output.columns;
  return (key, value) => {
    const line = valuesOf(key, value)
      .map((text) => (typeof text === 'string' ? text : nullText))
      .join(delimiter);
    if (line !== '') return `${line}\n`;
    // A reader skips a blank line, and takes `""` for an empty string if it can.
    if (only === undefined || !asCsvColumn(only).type.isText) return '""\n';
    const problem = `the only column, "${only.name}", is null, which would be a blank line`;
    throw new InvalidValueError(problem, OTHER_NULL_HINT);
  };
}

function unnamedFields(items: readonly unknown[]): unknown[] {
  if (items.some(isRow)) {
    throw rowError('an object has no column order', 'Set `columns` in csv(), or emit an array.');
  }
  return items.flatMap(spread);
}

/** Places the properties of objects by name. The other fields fill the remaining columns in order. */
function namedFields(items: readonly unknown[], columns: readonly string[]): unknown[] {
  const hint = (): string =>
    `Emit one field per column: ${columns.join(', ')}. Use null for an empty field.`;
  const named = new Map<string, unknown>();
  for (const [name, field] of items.filter(isRow).flatMap((row) => Object.entries(row))) {
    if (!columns.includes(name)) throw rowError(`there is no column "${name}"`, hint());
    if (named.has(name)) throw rowError(`column "${name}" is in both key and value`, hint());
    named.set(name, field);
  }
  const others = items.filter((item) => !isRow(item)).flatMap(spread);
  const count = named.size + others.length;
  if (count !== columns.length) {
    throw rowError(`expected ${columns.length} fields, got ${count}`, hint());
  }
  return columns.map((name) => (named.has(name) ? named.get(name) : others.shift()));
}

function textOf(field: unknown): string {
  if (field === null || field === undefined) return '';
  if (typeof field === 'string' || typeof field === 'bigint' || isDecimal(field))
    return field.toString();
  return String(json().encode(field));
}

function rowError(problem: string, hint: string): LispingError {
  return new LispingError('LISPING_E_VALUE', `Cannot write a CSV row: ${problem}`, { hint });
}
