/**
 * Formats plain data for a timeline. A long value is cut, but not simply at its end: a log grows
 * there, so all of its versions would look alike. The text instead keeps the part that differs from
 * the previous version, as in `{term: 3, log: [… 11 items, "x4"]}`.
 */
import { plural, shorten } from '@lisping/core';
import { isEqual, isPlainObject, type PlainObject } from '../plain-data.ts';

/** A value of up to this many characters is shown in full. */
const LENGTH_MAX = 80;
/** The same for a part of a longer value. */
const PART_LENGTH_MAX = 48;
/** The most items of a long array, and the most fields of a long object, that are shown. */
const ITEMS_MAX = 3;
const FIELDS_MAX = 6;
/** The characters of a long string that are shown before its first difference. */
const CONTEXT_LENGTH = 8;

/**
 * Formats a value, given its previous version if it has one. An object with a `kind` is printed as
 * `granted {token: 2}`.
 */
export function formatValue(value: unknown, previous?: unknown): string {
  return formatWithin(LENGTH_MAX, value, previous);
}

/**
 * Remembers the last value of each series, such as the writes of one node, and formats the next one
 * against it.
 */
export class ValueSeries {
  private readonly last = new Map<string, { readonly value: unknown; readonly text: string }>();

  /** A value that repeats the last one gets the same text. */
  format(series: string, value: unknown): string {
    const previous = this.last.get(series);
    if (previous !== undefined && isEqual(previous.value, value)) return previous.text;
    const text = formatValue(value, previous?.value);
    this.last.set(series, { value, text });
    return text;
  }
}

function formatWithin(length: number, value: unknown, previous: unknown): string {
  const text = formatInFull(value);
  if (text.length <= length) return text;
  if (typeof value === 'string')
    return abbreviateString(value, typeof previous === 'string' ? previous : '');
  if (isPlainObject(value)) return abbreviateObject(value, isPlainObject(previous) ? previous : {});
  if (!isCollection(value)) return shorten(text, length);
  return prefixOf(value) + abbreviateItems([...value], isCollection(previous) ? [...previous] : []);
}

function abbreviateString(text: string, previous: string): string {
  const start = Math.max(0, commonPrefixLength(text, previous) - CONTEXT_LENGTH);
  const shown = shorten(text.slice(start), PART_LENGTH_MAX);
  return JSON.stringify(start === 0 ? shown : `…${shown}`);
}

/** Shows the items from the first one that differs. If none does, it shows the last. */
function abbreviateItems(items: readonly unknown[], previous: readonly unknown[]): string {
  const start = Math.min(commonPrefixLength(items, previous), items.length - 1);
  const parts = items
    .slice(start, start + ITEMS_MAX)
    .map((item, offset) => formatWithin(PART_LENGTH_MAX, item, previous[start + offset]));
  const rest = items.length - start - parts.length;
  return `[${[...omitted(start, 'item'), ...parts, ...omitted(rest, 'item')].join(', ')}]`;
}

/** Shows the fields that differ, and the others as far as there is room. */
function abbreviateObject(object: PlainObject, previous: PlainObject): string {
  const names = [...new Set([...fieldNames(object), ...fieldNames(previous)])];
  const changed = names.filter((name) => !isEqual(object[name], previous[name]));
  const shown = [...new Set([...changed, ...names])].slice(0, FIELDS_MAX);
  const formatField = (name: string): string => {
    if (!Object.hasOwn(object, name)) return `${name}: (removed)`;
    return `${name}: ${formatWithin(PART_LENGTH_MAX, object[name], previous[name])}`;
  };
  const fields = names.filter((name) => shown.includes(name)).map(formatField);
  return joinFields(object, [...fields, ...omitted(names.length - shown.length, 'field')]);
}

function omitted(count: number, noun: string): string[] {
  return count === 0 ? [] : [`… ${plural(count, noun)}`];
}

function commonPrefixLength(one: ArrayLike<unknown>, other: ArrayLike<unknown>): number {
  const limit = Math.min(one.length, other.length);
  let length = 0;
  while (length < limit && isEqual(one[length], other[length])) length++;
  return length;
}

function formatInFull(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (isCollection(value)) return `${prefixOf(value)}[${[...value].map(formatInFull).join(', ')}]`;
  if (!isPlainObject(value)) return String(value);
  const fields = fieldNames(value).map((name) => `${name}: ${formatInFull(value[name])}`);
  return joinFields(value, fields);
}

function isCollection(value: unknown): value is Iterable<unknown> {
  return typeof value === 'object' && value !== null && Symbol.iterator in value;
}

function prefixOf(collection: Iterable<unknown>): string {
  if (collection instanceof Uint8Array) return 'bytes ';
  if (collection instanceof Map) return 'Map ';
  return collection instanceof Set ? 'Set ' : '';
}

/** Leaves out a `kind` that is printed before the braces. */
function fieldNames(object: PlainObject): string[] {
  return Object.keys(object).filter((name) => name !== 'kind' || typeof object[name] !== 'string');
}

function joinFields({ kind }: PlainObject, fields: readonly string[]): string {
  const body = `{${fields.join(', ')}}`;
  if (typeof kind !== 'string') return body;
  return fields.length === 0 ? kind : `${kind} ${body}`;
}
