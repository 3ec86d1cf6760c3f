// Formats the result of `lisping head`.
import { isDate, isDecimal, shorten, type Warning } from '@lisping/core';
import type { Preview } from '@lisping/core/formats/preview';
import { warningLines } from './diagnostics/warnings.ts';
import { escapeLine } from './terminal/escape.ts';
import { header, table, wrap } from './terminal/layout.ts';
import type { Output } from './terminal/output.ts';

const CELL_LENGTH = 60;
/** A name from a file may have any length, and every row is padded to it. */
const HEADING_LENGTH = 1000;
/** Deeper values are elided, since printing them would overflow the stack. */
const DEPTH_MAX = 500;
/** The helper to print for a tagged column type: `['map', 'int']` is printed as `mapOf('int')`. */
const HELPERS = new Map<unknown, string>([
  ['map', 'mapOf'],
  ['nullable', 'nullable'],
]);

interface Head extends Preview {
  readonly file: string;
  readonly call: string;
  readonly warnings: readonly Warning[];
}

export type Table = Pick<Preview, 'columns' | 'rows'>;

interface ProgramHead {
  readonly title: readonly string[];
  /** By the name of their output, which is empty if the program has only one. */
  readonly tables: ReadonlyMap<string, Table>;
  readonly warnings: readonly Warning[];
}

export function formatHead(head: Head, output: Output): string {
  const { file, format, call, notes, warnings } = head;
  const sections = [
    formatTable(head, output),
    call,
    notes.map((note) => wrap(escapeLine(note), 0, output.width)).join('\n'),
  ];
  return formatPage([file, format], sections, warnings, output);
}

export function formatProgramHead(
  { title, tables, warnings }: ProgramHead,
  output: Output,
): string {
  const sections = [...tables].map(([name, each]) => {
    const text = each.rows.length === 0 ? 'No rows to show' : formatTable(each, output);
    return name === '' || title.at(-1) === name ? text : `${output.style('bold', name)}\n${text}`;
  });
  return formatPage(title, sections, warnings, output);
}

function formatPage(
  title: readonly string[],
  sections: readonly string[],
  warnings: readonly Warning[],
  output: Output,
): string {
  const all = [...sections, warningLines(warnings, output).join('\n')];
  const text = all.filter((section) => section !== '').join('\n\n');
  return `${header('lisping head', title.map(escapeLine), output)}${text}\n`;
}

function formatTable({ columns, rows }: Table, output: Output): string {
  const cells = rows.map((row) =>
    columns.map((name) => (Object.hasOwn(row, name) ? cellOf(row[name]) : '')),
  );
  const headings = columns.map((name) => shorten(escapeLine(name), HEADING_LENGTH));
  return table(headings, cells, output);
}

function cellOf(value: unknown): string {
  const plain = toJson(value);
  const text = typeof plain === 'string' ? plain : JSON.stringify(plain);
  return shorten(escapeLine(text), CELL_LENGTH);
}

/** Replaces the values that JSON lacks by strings. */
export function toJson(value: unknown): unknown {
  return convertNested(value, 0);
}

function convertNested(value: unknown, depth: number): unknown {
  if (depth > DEPTH_MAX) return '…';
  if (typeof value === 'bigint' || (typeof value === 'number' && !Number.isFinite(value)))
    return String(value);
  if (isDecimal(value)) return value.toString();
  if (isDate(value)) return value.toISOString().replace('T00:00:00.000Z', '');
  if (value instanceof Uint8Array) return `0x${Buffer.from(value).toString('hex')}`;
  if (Array.isArray(value)) return value.map((each) => convertNested(each, depth + 1));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [name, convertNested(each, depth + 1)]),
  );
}

/** Returns the source code that reads the input `name`. */
export function formatCall(name: string, { format, options, maxRejected }: Preview): string {
  const source = Object.keys(options).length === 0 ? '' : sourceOf(options, '');
  const input = `'${name}', ${format}(${source})`;
  if (maxRejected === undefined) return `read(${input})`;
  return `tryRead(${input}, { maxRejected: ${maxRejected} }).rows`;
}

/**
 * Returns a value as JavaScript source. Strings are escaped, since a column's name comes from the
 * file, and must not inject code or terminal commands.
 */
function sourceOf(value: unknown, indent: string): string {
  if (typeof value === 'string')
    return `'${escapeLine(value.replace(/['\\]/g, '\\$&').replaceAll('\r', '\\r').replaceAll('\t', '\\t'))}'`;
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) {
    const items = value.map((each) => sourceOf(each, indent));
    const helper = items.length > 1 ? HELPERS.get(value[0]) : undefined;
    return helper ? `${helper}(${items.slice(1).join(', ')})` : `[${items.join(', ')}]`;
  }
  const properties = Object.entries(value).map(([name, each]) => {
    const key = /^[a-z_$][\w$]*$/i.test(name) ? name : sourceOf(name, '');
    // Unless it is computed, this key sets the prototype.
    return `${indent}  ${name === '__proto__' ? `['${name}']` : key}: ${sourceOf(each, `${indent}  `)},\n`;
  });
  return `{\n${properties.join('')}${indent}}`;
}
