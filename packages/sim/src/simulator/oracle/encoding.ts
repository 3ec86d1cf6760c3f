/**
 * Encodes keys and values for the oracle, the sequential run with which a simulation's output is
 * compared. It holds bytes as Latin-1 strings, which `<` compares as unsigned bytes and a `Map`
 * accepts as keys. This is slow, but simple and independent of the engine.
 */
import type { AnyJob } from '@lisping/core';

type Codec = AnyJob['key'];

/** An encoded key or value. */
export interface Encoded {
  /** The escaped form, which is hashed, sorted and compared. */
  readonly wire: string;
  /** The codec's own output, before escaping. Null for a missing value. */
  readonly plain: string | null;
}

/** Marks built-in codecs. A registered symbol, because a job may bundle its own copy of core. */
const BUILT_IN = Symbol.for('lisping.wire');
const ESCAPING_CODECS: ReadonlySet<string> = new Set(['text', 'bytes', 'codec']);
const ESCAPES: Readonly<Record<string, string>> = {
  '\\': '\\\\',
  '\t': '\\t',
  '\n': '\\n',
  '\r': '\\r',
};

/** Returns the name of a built-in codec, such as `text`, or `codec` for a user-defined one. */
export function nameOf(codec: Codec): string {
  const view: unknown = Reflect.get(codec, BUILT_IN);
  if (typeof view !== 'object' || view === null) return 'codec';
  return String(Reflect.get(view, 'name'));
}

/** Encodes a key or value. `undefined` is a missing value. Throws if the codec rejects the item. */
export function encode(codec: Codec, item: unknown, role: 'key' | 'value'): Encoded {
  const name = nameOf(codec);
  if (item === undefined) {
    if (role === 'key') throw new TypeError('The key is undefined');
    return { wire: ESCAPING_CODECS.has(name) ? '\\N' : '', plain: null };
  }
  if (name === 'text' && typeof item !== 'string') throw new TypeError('Expected a string');
  if (name === 'bytes' && !(item instanceof Uint8Array))
    throw new TypeError('Expected a Uint8Array');
  let encoded = codec.encode(item);
  if (name === 'json' && role === 'key') encoded = codec.encode(withSortedProperties(item));
  const plain = typeof encoded === 'string' ? byteString(encoded) : latin1(encoded);
  if (name === 'bytes' && role === 'key') {
    if (/[\t\n\r]/.test(plain)) throw new TypeError('A bytes key contains TAB, LF or CR');
    return { wire: plain, plain };
  }
  const wire = ESCAPING_CODECS.has(name)
    ? plain.replace(/[\\\t\n\r]/g, (c) => ESCAPES[c] ?? c)
    : plain;
  return { wire, plain };
}

function withSortedProperties(item: unknown): unknown {
  if (Array.isArray(item)) return item.map(withSortedProperties);
  if (typeof item !== 'object' || item === null) return item;
  const names = Object.keys(item).sort((a, b) => (a < b ? -1 : 1));
  return Object.fromEntries(
    names.map((name) => [name, withSortedProperties(Reflect.get(item, name))]),
  );
}

/** Decodes a key or value into a fresh object, as a reducer would receive it. */
export function decode(codec: Codec, { plain }: Encoded): unknown {
  return plain === null ? undefined : codec.decode(Buffer.from(plain, 'latin1'));
}

/** Encodes text as UTF-8 and returns the bytes as a Latin-1 string. */
export function byteString(text: string): string {
  if (/\p{Surrogate}/u.test(text)) throw new TypeError('The text contains a lone surrogate');
  return Buffer.from(text, 'utf8').toString('latin1');
}

export function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
}
