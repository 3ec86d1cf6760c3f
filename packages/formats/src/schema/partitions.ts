// Hive's `column=value` directories, which hold the columns that a table's files leave out.
import { describeValue, InvalidValueError, isDate, type PartitionColumn } from '@lisping/core';
import { FROM_TEXT } from './text-values.ts';

const NULL = '__HIVE_DEFAULT_PARTITION__';
// The characters that Hive's FileUtils.escapePathName escapes.
// oxlint-disable-next-line no-control-regex
const SPECIAL = /[\0-\x1f"#%'*/:=?\\\x7f{[\]^]/g;
const NAME_BYTES_MAX = 255;

/** Returns the values that the directories of a file give to columns, as text. */
export function partitionsOf(path: string): Map<string, string | null> {
  const values = new Map<string, string | null>();
  for (const name of path.split('/').slice(0, -1)) {
    const partition = parsePartitionName(name);
    if (partition !== null) values.set(partition.column, partition.value);
  }
  return values;
}

/** Returns the column and the value, as text, of a directory. Returns null if it is not a partition. */
export function parsePartitionName(name: string): { column: string; value: string | null } | null {
  const [, column, text] = /^([^=]+)=(.*)$/s.exec(name) ?? [];
  if (column === undefined || text === undefined) return null;
  return { column: unescape(column), value: text === NULL || text === '' ? null : unescape(text) };
}

/**
 * Returns the name that Lisping would give to a directory that another program has written. That may
 * escape other characters, and write a typed value differently, such as `03` or `3.0` for 3.
 * `parseUntyped` reads the values of a column whose type is not known.
 */
export function normalizePartitionName(
  name: string,
  columns: readonly PartitionColumn[],
  parseUntyped: (text: string) => unknown = FROM_TEXT.string,
): string {
  const partition = parsePartitionName(name);
  if (partition === null) return name;
  const { column, value } = partition;
  const type = columns.find((each) => each.name === column)?.type;
  const parse = Object.entries(FROM_TEXT).find(([known]) => known === type)?.[1] ?? parseUntyped;
  const typed = value === null ? null : (parse(value) ?? value);
  return `${escape(column)}=${textOf(typed)}`;
}

/** Reads text as the first type that it could have. */
export function parseAsAnyType(text: string): unknown {
  return FROM_TEXT.bigint(text) ?? FROM_TEXT.number(text) ?? FROM_TEXT.date(text);
}

/** Returns the name of the directory for the rows that have this value in this column. */
export function partitionName(column: string, value: unknown): string {
  const name = `${escape(column)}=${textOf(value)}`;
  if (name.length * 3 <= NAME_BYTES_MAX || Buffer.byteLength(name) <= NAME_BYTES_MAX) return name;
  const problem = `column "${column}" is too long for the name of a directory`;
  throw new InvalidValueError(problem, 'Partition by a column with short values.');
}

function textOf(value: unknown): string {
  if (value === null || value === '') return NULL;
  if (value === NULL) return `%5F${NULL.slice(1)}`;
  if (typeof value === 'string' && !/\p{Surrogate}/u.test(value)) return escape(value);
  if (typeof value === 'boolean' || typeof value === 'bigint') return String(value);
  if (typeof value === 'number' && Number.isFinite(value)) return String(value);
  if (isDate(value) && !Number.isNaN(value.getTime()))
    return escape(value.toISOString().replace('T00:00:00.000Z', ''));
  throw new InvalidValueError(
    `${describeValue(value)} cannot name a directory`,
    'Partition by columns that hold a string, number, bigint, boolean, Date or null.',
  );
}

function escape(text: string): string {
  return text.replace(SPECIAL, (char) => `%${Buffer.from(char).toString('hex').toUpperCase()}`);
}

/** Other writers also escape UTF-8. A `%` without two digits stays as it is. */
function unescape(text: string): string {
  return text.replace(/(?:%[\da-f]{2})+/gi, (run) =>
    Buffer.from(run.replaceAll('%', ''), 'hex').toString(),
  );
}
