// The output side of `csv()`. The fields of a row are those of the key, then those of the value.
import { isDate, json, LispingError, type PartFormatter } from '@lisping/core';
import { optionError } from '../options.ts';
import type { Column } from '../schema/schema.ts';
import { createValuesOf, isRow, spread } from '../schema/write-row.ts';
import type { CsvOptions } from './options.ts';

const NAMES = ['columns', 'header', 'delimiter', 'schema', 'nulls', 'optional'];

/** @throws `LISPING_E_FORMAT` for an option that applies only to input. */
export function openCsvOutput(options: CsvOptions, typed?: readonly Column[]): PartFormatter {
  const { header = false, delimiter = ',', nulls: [nullText = ''] = [] } = options;
  const columns = typed?.map(({ name }) => name) ?? options.columns;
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
  const quoted = (text: string): string =>
    special.some((each) => text.includes(each)) ? `"${text.replaceAll('"', '""')}"` : text;
  const line = (fields: readonly unknown[]): string =>
    `${fields.map((field) => quoted(textOf(field))).join(delimiter) || '""'}\n`;
  const valuesOf = typed && createValuesOf(typed);
  return {
    header: header && columns !== undefined ? line(columns) : '',
    quote: '"',
    format(key, value) {
      if (valuesOf !== undefined) {
        const values = valuesOf(key, value);
        return line(values.map((each) => (isDate(each) ? each.toISOString() : (each ?? nullText))));
      }
      const items = value === undefined ? [key] : [key, value];
      return line(columns === undefined ? unnamedFields(items) : namedFields(items, columns));
    },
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
  if (typeof field === 'string' || typeof field === 'bigint') return String(field);
  return String(json().encode(field));
}

function rowError(problem: string, hint: string): LispingError {
  return new LispingError('LISPING_E_VALUE', `Cannot write a CSV row: ${problem}`, { hint });
}
