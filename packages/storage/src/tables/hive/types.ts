// Parses the types of a Hive table's columns. For example, `map<string,array<int>>` becomes a map
// with two children: a key of the type `string`, and a value that is a list of `int32`.
import { shorten, type TableColumn } from '@lisping/core';
import type { MetastoreColumn } from '@lisping/storage/io';

/**
 * The scalar types whose names differ in a `TableColumn`. The others, such as `char(5)`, keep
 * Hive's name.
 */
const SCALARS: ReadonlyMap<string, string> = new Map([
  ['tinyint', 'byte'],
  ['smallint', 'short'],
  ['int', 'int32'],
  ['integer', 'int32'],
  ['float', 'float32'],
  ['double', 'number'],
  ['decimal', 'decimal(10,0)'],
  ['date', 'day'],
  ['timestamp', 'datetime'],
  ['timestamp_ntz', 'datetime'],
  ['timestamp with local time zone', 'timestamp'],
  ['binary', 'bytes'],
]);
/** A quoted name, a punctuation mark, or a word with its arguments, such as `decimal(9,2)`. */
const TOKEN = /`[^`]*`|[<>,:]|[^<>,:(]+(?:\([^()]*\))?/g;
const DEPTH_MAX = 100;

/**
 * A column whose type cannot be parsed, or has a union in it, keeps the start of that type's text
 * for messages. No schema can read it.
 */
export function parseColumn({ name, type }: MetastoreColumn): TableColumn {
  const tokens = (type.match(TOKEN) ?? []).map((token) => token.trim()).filter(Boolean);
  const column = parseType(name, tokens.reverse(), 0);
  return column !== null && tokens.length === 0 ? column : createColumn(name, shorten(type, 200));
}

function createColumn(name: string, type: string, children?: readonly TableColumn[]): TableColumn {
  return { name, storedNames: [name], type, isNullable: true, ...(children && { children }) };
}

/**
 * Removes the tokens of one type from `tokens`, which are in reverse order. Returns null if they
 * are no known type.
 */
function parseType(name: string, tokens: string[], depth: number): TableColumn | null {
  const word = tokens.pop()?.toLowerCase();
  if (word === undefined || depth > DEPTH_MAX) return null;
  if (tokens.at(-1) !== '<')
    return createColumn(name, SCALARS.get(word) ?? normalizeArguments(word));
  const children: TableColumn[] = [];
  do {
    tokens.pop(); // `<` or `,`
    const child = parseType(takeChildName(word, children.length, tokens), tokens, depth + 1);
    if (child === null) return null;
    children.push(child);
  } while (tokens.at(-1) === ',');
  return tokens.pop() === '>' ? createNested(name, word, children) : null;
}

/** Only the fields of a struct have names in the text, each before a colon. */
function takeChildName(parent: string, position: number, tokens: string[]): string {
  if (parent === 'map') return position === 0 ? 'key' : 'value';
  if (parent !== 'struct') return 'element';
  const name = tokens.pop() ?? '';
  tokens.pop(); // `:`
  return name.replaceAll('`', '');
}

function createNested(name: string, word: string, children: TableColumn[]): TableColumn | null {
  if (word === 'struct') return createColumn(name, 'struct', children);
  if (word === 'array' && children.length === 1) return createColumn(name, 'list', children);
  const [key, value] = children;
  if (word !== 'map' || key === undefined || value === undefined) return null;
  return createColumn(name, 'map', [{ ...key, isNullable: false }, value]);
}

/** Turns `decimal(9, 2)` into `decimal(9,2)`, and `decimal(9)` into `decimal(9,0)`. */
function normalizeArguments(word: string): string {
  return word.replaceAll(' ', '').replace(/^(decimal\(\d+)\)$/, '$1,0)');
}
