// The keys of groups: how a row gives one, and how a reduce task gets it back.
import { decodeOrdered, isPlainObject, numericTypesOf } from '@lisping/core';
import { createToObject } from '@lisping/formats';
import type { GroupKey } from '../logical/expressions.ts';
import { detached, KeyCache, type Entry } from './key-cache.ts';
import { compareUtf8, encodeKey, getterOf, type Getter } from './keys.ts';
import type { Operator } from './operator.ts';

/**
 * A key as the shuffle gets it. Equal keys have one encoding, though `{ a, b }` equals `{ b, a }` and 1 equals
 * 1n. What the encoding leaves out is the key's `form`, which is shuffled beside each row: the order of
 * its properties and its numeric types. It is usually empty. If the rows of a group disagree, an
 * aggregate takes the smallest form, and `flatMapGroups` that of its first row.
 */
export interface EncodedKey {
  readonly key: string;
  readonly form: string;
}

/** The key of a `groupBy`. */
export interface Grouping {
  /** Present if the key is encoded as an array of these columns. */
  readonly columns?: readonly string[];
  readonly keyOf: (row: unknown) => EncodedKey;
  readonly decode: (key: string, form?: string) => unknown;
}

const EMPTY_KEY: EncodedKey = { key: '', form: '' };
export const ONE_GROUP: Grouping = { keyOf: () => EMPTY_KEY, decode: () => ({}) };

/** Starts the encoding of a key that is an object. Its form is its names as JSON, and then its types. */
const OBJECT = '{';

export function createGrouping(operator: Operator, by: GroupKey['by']): Grouping {
  return typeof by === 'function'
    ? byFunction(operator, operator.bind(by))
    : byColumns(operator, by);
}

function byColumns(operator: Operator, columns: readonly string[]): Grouping {
  const getters = columns.map((column) => getterOf(operator, column));
  const cache = new KeyCache<EncodedKey>();
  const toKey = createToObject(columns);
  const values: unknown[] = getters.map(() => null);
  return {
    columns,
    keyOf(row) {
      let entry = cache.root();
      for (let at = 0; at < getters.length; at++) {
        values[at] = getters[at]!(row);
        entry = cache.follow(entry, values[at]);
      }
      return entry?.value ?? remember(entry, encodeKey(operator, values), numericTypesOf(values));
    },
    decode: (key, form) => toKey(decodeOrdered(key, form) as unknown[]),
  };
}

function byFunction(operator: Operator, get: Getter): Grouping {
  const cache = new KeyCache<EncodedKey>();
  return {
    keyOf(row) {
      const key = get(row);
      const entry = cache.follow(cache.root(), key);
      if (entry?.value) return entry.value;
      if (!isObject(key)) return remember(entry, encodeKey(operator, key), numericTypesOf(key));
      const sorted = Object.entries(key).sort(([a], [b]) => compareUtf8(a, b));
      const form = JSON.stringify(Object.keys(key)) + numericTypesOf(sorted);
      return remember(entry, OBJECT + encodeKey(operator, sorted), form);
    },
    decode(key, form = '') {
      if (!key.startsWith(OBJECT)) return decodeOrdered(key, form);
      const namesEnd = form.lastIndexOf(']') + 1;
      const entries = decodeOrdered(key.slice(1), form.slice(namesEnd)) as [string, unknown][];
      if (form === '') return Object.fromEntries(entries);
      const values = new Map(entries);
      const names = JSON.parse(form.slice(0, namesEnd)) as string[];
      return Object.fromEntries(names.map((name) => [name, values.get(name)]));
    },
  };
}

function remember(entry: Entry<EncodedKey> | null, key: string, form: string): EncodedKey {
  if (entry === null) return { key, form };
  entry.value = { key: detached(key), form };
  return entry.value;
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && isPlainObject(value);
}
