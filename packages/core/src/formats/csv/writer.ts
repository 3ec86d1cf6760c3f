// The output side of `csv()`. The fields of a row are those of the key, then those of the value.
import {
  InvalidValueError,
  isDecimal,
  json,
  LispingError,
  type PartFormatter,
} from '@lisping/core';
import { optionError } from '../options.ts';
import { assertOrderIsKnown } from '../schema/column-order.ts';
import { includesName } from '../schema/name-index.ts';
import { createValuesOf, spread, type Encoder, type OutputColumns } from '../schema/write-row.ts';
import { HEAD_BYTES, looksLikeUtf8 } from '../text/signatures.ts';
import { isRow } from '../types/convert.ts';
import { createFieldSyntax, type FieldSyntax } from './field-syntax.ts';
import { createRowJoiner, type JoinRow } from './row-joiner.ts';
import { asCsvColumn, type CheckedCsvOptions, type CsvOptions } from './options.ts';

const NAMES = [
  'columns',
  'header',
  'delimiter',
  'quote',
  'escape',
  'schema',
  'nulls',
  'optional',
  'unknown',
];

/** @throws `LISPING_E_FORMAT` for an option that applies only to input. */
export function openCsvOutput(
  options: CsvOptions,
  checked: CheckedCsvOptions,
  typed?: OutputColumns,
): PartFormatter {
  const { header, quote, escape } = checked;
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
  if ([quote, escape].some((char) => char !== false && !/^[!-~]$/.test(char))) {
    const problem = 'for output, "quote" and "escape" must be printable ASCII characters';
    throw optionError('csv', problem, "Use the default quote, and an escape such as '\\\\'.");
  }
  if (!header && typed !== undefined) {
    assertOrderIsKnown(typed.columns, {
      subject: 'Writing CSV without a header',
      alternative: 'Or set `header: true`.',
    });
  }
  const syntax = createFieldSyntax(checked);
  const spellAll = (fields: readonly unknown[]): (string | null)[] =>
    fields.map((field, at) =>
      field === null || field === undefined
        ? null
        : syntax.spell(textOf(field, columns?.[at] ?? at + 1)),
    );
  const names = header && columns !== undefined ? spellAll(columns) : null;
  const headerLine = names === null ? '' : createRowJoiner(checked, syntax, null, false)(names);
  const hasRequired = typed?.columns.some(({ isNullable }) => !isNullable) ?? false;
  const join = createRowJoiner(checked, syntax, names, hasRequired);
  const typedLine = typed && createTypedLine(typed, checked, syntax, join);
  const checkStart = createStartCheck(headerLine);
  return {
    header: headerLine,
    ...(quote !== false && { quote }),
    ...(quote !== false && escape !== false && escape !== quote && { escape }),
    format(key, value) {
      if (typedLine !== undefined) return checkStart(typedLine(key, value));
      const items = value === undefined ? [key] : [key, value];
      return join(
        spellAll(columns === undefined ? unnamedFields(items) : namedFields(items, columns)),
      );
    },
  };
}

/**
 * Passes on the lines of a file, unless they start it in a way that a reader refuses as not UTF-8
 * text.
 */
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

/**
 * Writes a row so that a reader with the same options tells each value from null, or else fails.
 */
function createTypedLine(
  output: OutputColumns,
  { nulls }: CheckedCsvOptions,
  syntax: FieldSyntax,
  join: JoinRow,
): (key: unknown, value: unknown) => string {
  const [nullText = ''] = nulls;
  const { isOneField, spell, quoted } = syntax;
  if (!isOneField(nullText))
    throw optionError('csv', 'the first of "nulls" would need quotes', otherNullHint(nullText));
  const encoder: Encoder = ({ type: { toText, isText }, isNullable }) => {
    return (value, path) => {
      const text = toText(value, path);
      // A reader compares a field with `nulls` without its quotes, but with its escapes.
      const spelling = spell(text);
      if (!nulls.includes(quoted === null ? spelling : text)) return spelling;
      if (!isNullable) return quoted?.(text) ?? spelling;
      if (isText && quoted !== null) return quoted(text);
      const shown = isText ? JSON.stringify(text) : text;
      const problem = `column "${path}" is ${shown}, which would be read back as null`;
      const hint = nulls.length > 1 ? `Remove '${text}' from \`nulls\`.` : otherNullHint(text);
      throw new InvalidValueError(problem, hint);
    };
  };
  const valuesOf = createValuesOf(output, encoder);
  const [only] = output.columns;
  return (key, value) => {
    const spellings = valuesOf(key, value).map((text) => (typeof text === 'string' ? text : null));
    // A reader takes `""` for an empty string if it can.
    const isLostNull =
      spellings.length === 1 &&
      (spellings[0] ?? nullText) === '' &&
      quoted !== null &&
      only !== undefined &&
      asCsvColumn(only).type.isText;
    if (!isLostNull) return join(spellings);
    const problem = `the only column, "${only.name}", is null, which would be a blank line`;
    throw new InvalidValueError(problem, otherNullHint(nullText));
  };
}

function otherNullHint(current: string): string {
  return `Spell null in another way, as in \`nulls: ['${current === 'NULL' ? '(null)' : 'NULL'}']\`.`;
}

function unnamedFields(items: readonly unknown[]): unknown[] {
  if (items.some(isRow)) {
    throw rowError('an object has no column order', 'Set `columns` in csv(), or emit an array.');
  }
  return items.flatMap(spread);
}

/**
 * Places the properties of objects by name. The other fields fill the remaining columns in order.
 */
function namedFields(items: readonly unknown[], columns: readonly string[]): unknown[] {
  const hint = (): string =>
    `Emit one field per column: ${columns.join(', ')}. Use null for an empty field.`;
  const named = new Map<string, unknown>();
  for (const [name, field] of items.filter(isRow).flatMap((row) => Object.entries(row))) {
    if (!includesName(columns, name)) throw rowError(`there is no column "${name}"`, hint());
    if (named.has(name)) throw rowError(`column "${name}" is in both key and value`, hint());
    named.set(name, field);
  }
  const others = items.filter((item) => !isRow(item)).flatMap(spread);
  const count = named.size + others.length;
  if (count !== columns.length) {
    throw rowError(`expected ${columns.length} fields, got ${count}`, hint());
  }
  let taken = 0;
  return columns.map((name) => (named.has(name) ? named.get(name) : others[taken++]));
}

/** `column` is the field's name or number, for errors. */
function textOf(field: unknown, column: string | number): string {
  if (typeof field === 'string' || typeof field === 'bigint' || isDecimal(field))
    return field.toString();
  try {
    return String(json().encode(field));
  } catch (error) {
    if (!(error instanceof InvalidValueError)) throw error;
    throw new InvalidValueError(
      `${error.problem}, in column ${JSON.stringify(column)}`,
      error.hint,
    );
  }
}

function rowError(problem: string, hint: string): LispingError {
  return new LispingError('LISPING_E_VALUE', `Cannot write a CSV row: ${problem}`, { hint });
}
