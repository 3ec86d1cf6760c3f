// Encodes the group key of a row for the shuffle, and decodes it in the reduce task.
import {
  compareUtf8,
  decodeKey,
  isPlainObject,
  isStruct,
  keyFormOf,
  withPath,
  type Encoded,
} from '@lisping/core';
import { createToObject } from '@lisping/core/formats';
import type { GroupKey } from '../logical/expressions.ts';
import { KeyBuffer } from './encoding.ts';
import type { TypedKey } from './hashing/typed-key.ts';
import { getterOf, type Getter } from './keys.ts';
import type { Operator } from './operator.ts';

/**
 * A group key, encoded for the shuffle. Equal keys have the same encoding, even `{ a, b }` and
 * `{ b, a }`, or 1 and 1n. The key's `form` is what the encoding loses: the order of its properties
 * and its numeric types. The form is shuffled with each row, and is usually empty. If the rows of a
 * group have different forms, an aggregate uses the smallest, and `flatMapGroups` uses the form of
 * the first row.
 */
export interface EncodedKey {
  /** The encoded key. If it is a `ByteWriter`, it is valid only until the next key is encoded. */
  readonly key: Encoded;
  readonly form: string;
  /**
   * A number from 0 to 2³¹ - 1. A map task tries to write the groups with the same number one after
   * another, so that key-blocks.ts can put neighboring integer keys into one shuffled pair.
   */
  readonly cluster?: number;
}

/** Gets, encodes and decodes the keys of one `groupBy`. `K` is a key as `keyOf` returns it. */
export interface Grouping<K = unknown> {
  /**
   * The key columns, if the key is given by column names. It is then encoded as an array of their
   * values.
   */
  readonly columns?: readonly string[];
  /** Returns the key of a row. The result may be reused by the next call. */
  keyOf(row: unknown): K;
  encode(key: K): EncodedKey;
  /**
   * Appends the key to `words`, for a hash lookup. Two keys get equal words only if encoding and
   * form are equal.
   */
  identify(key: K, words: TypedKey): void;
  decode(key: string, form?: string): unknown;
}

const EMPTY_KEY: EncodedKey = { key: '', form: '' };
/** The grouping that puts all rows into one group, as for an aggregate without `groupBy`. */
export const ONE_GROUP: Grouping = {
  keyOf: () => null,
  encode: () => EMPTY_KEY,
  identify: (_, words) => words.append(0),
  decode: () => ({}),
};

/**
 * The prefix of an encoded object key. The form of such a key is its property names as JSON, then
 * the form of its values.
 */
const OBJECT = '{';
/**
 * The most layouts (lists of property names) that are cached. Only keys with computed names have
 * more.
 */
const LAYOUTS_MAX = 1024;

/** Creates the `Grouping` of a `groupBy`. */
export function createGrouping(operator: Operator, by: GroupKey['by']): Grouping {
  return typeof by === 'function'
    ? byFunction(operator, operator.bind(by))
    : byColumns(operator, by);
}

function byColumns(operator: Operator, columns: readonly string[]): Grouping<readonly unknown[]> {
  const getters = columns.map((column) => getterOf(operator, column));
  const toKey = createToObject(columns);
  const values: unknown[] = getters.map(() => null);
  const buffer = new KeyBuffer();
  return {
    columns,
    keyOf(row) {
      for (let at = 0; at < getters.length; at++) values[at] = getters[at]!(row);
      return values;
    },
    encode(key) {
      try {
        return { key: buffer.encode(key), form: keyFormOf(key) };
      } catch (error) {
        throw operator.invalid('key', withPath(error, toKey([...key])));
      }
    },
    identify(key, words) {
      try {
        for (let at = 0; at < key.length; at++) words.append(key[at]);
      } catch (error) {
        throw operator.invalid('key', withPath(error, toKey([...key])));
      }
    },
    decode: (key, form) => toKey(decodeKey(key, form) as unknown[]),
  };
}

function byFunction(operator: Operator, keyOf: Getter): Grouping {
  const buffer = new KeyBuffer();
  const layoutOf = createLayouts();
  return {
    keyOf,
    encode(key) {
      try {
        // The encoder refuses an object with hidden properties, which would merge unequal keys.
        if (!isStruct(key) || !isPlainObject(key))
          return { key: buffer.encode(key), form: keyFormOf(key) };
        const { sorted, form } = layoutOf(key);
        const entries = sorted.map((name) => [name, key[name]]);
        return { key: buffer.encode(entries, OBJECT), form: form + keyFormOf(entries) };
      } catch (error) {
        throw operator.invalid('key', withPath(error, key));
      }
    },
    identify(key, words) {
      try {
        if (isStruct(key)) identifyObject(key, layoutOf(key), words);
        else words.append(key);
      } catch (error) {
        throw operator.invalid('key', withPath(error, key));
      }
    },
    decode(key, form = '') {
      if (!key.startsWith(OBJECT)) return decodeKey(key, form);
      const namesEnd = form.lastIndexOf(']') + 1;
      const entries = decodeKey(key.slice(1), form.slice(namesEnd)) as [string, unknown][];
      if (form === '') return Object.fromEntries(entries);
      const values = new Map(entries);
      const names = JSON.parse(form.slice(0, namesEnd)) as string[];
      return Object.fromEntries(names.map((name) => [name, values.get(name)]));
    },
  };
}

/**
 * Implements `identify` for an object key. Any other key is appended as one part, so the leading
 * null keeps an empty object from being mistaken for the number that is its layout's id.
 */
function identifyObject(
  key: Record<string, unknown>,
  { id, names }: Layout,
  words: TypedKey,
): void {
  words.append(null);
  words.append(id);
  for (const name of names) words.append(key[name]);
}

/**
 * The property names of an object. `form` is their original order, as JSON. Layouts with one `id`
 * are equal.
 */
interface Layout {
  readonly id: number;
  readonly names: readonly string[];
  readonly sorted: readonly string[];
  readonly form: string;
}

/**
 * Returns a function that computes the layout of an object. It is fast if the layout is that of the
 * last object.
 */
export function createLayouts(): (object: object) => Layout {
  const known = new Map<string, Layout>();
  let last: Layout = { id: 0, names: [], sorted: [], form: '[]' };
  let lastId = 0;
  return (object) => {
    if (hasNames(object, last.names)) return last;
    const names = Object.keys(object);
    const form = JSON.stringify(names);
    last = known.get(form) ?? { id: ++lastId, names, sorted: names.toSorted(compareUtf8), form };
    if (known.size >= LAYOUTS_MAX) known.clear();
    known.set(form, last);
    return last;
  };
}

function hasNames(object: object, names: readonly string[]): boolean {
  let count = 0;
  for (const name in object) if (name !== names[count++]) return false;
  return count === names.length;
}
