// Derives unusual records from a parsed record. A variant keeps the record's shape and changes its
// text, so that the job's input format could have produced it.
//
// For example, the variants of `{ city: 'Oslo' }` have the city `''`, `'Os'`, `'OSLO'`, `'Éslo'`
// and so on.

/** A changed copy of a value. */
export interface RecordVariant<T = unknown> {
  /** Completes "a record that ...". */
  readonly change: string;
  readonly value: T;
}

const MAX_FIELDS = 16;
/** Deeper fields are not varied, since each variant copies all the objects above its field. */
const MAX_DEPTH = 8;
const MAX_WORDS = 12;
/**
 * The length of a long word. A regular expression that backtracks exponentially hangs on it, but a
 * polynomial one ends.
 */
const LONG_WORD = 64;
const LONG_TEXT = 2_000;

export const VERY_LONG = 'is very long';

export function variantsOf(value: unknown, depth = 0): RecordVariant[] {
  if (typeof value === 'string') return textVariants(value);
  if (value instanceof Uint8Array) return byteVariants(value);
  if (depth === MAX_DEPTH) return [];
  if (Array.isArray(value)) {
    const items: readonly unknown[] = value;
    return fieldVariants([...items.entries()], depth, (index, field) => items.with(index, field));
  }
  if (typeof value !== 'object' || value === null) return [];
  return fieldVariants(Object.entries(value), depth, (name, field) => ({
    ...value,
    [name]: field,
  }));
}

function fieldVariants<Name>(
  fields: readonly (readonly [Name, unknown])[],
  depth: number,
  withField: (name: Name, field: unknown) => unknown,
): RecordVariant[] {
  return fields.slice(0, MAX_FIELDS).flatMap(([name, field]) =>
    // Only JSON nests arrays, and it allows empty ones.
    [
      ...(Array.isArray(field) ? [{ change: 'is empty', value: [] }] : []),
      ...variantsOf(field, depth + 1),
    ].map(({ change, value }) => ({
      change: `has a field ${JSON.stringify(name)} that ${change}`,
      value: withField(name, value),
    })),
  );
}

function byteVariants(bytes: Uint8Array): RecordVariant[] {
  const text = new TextDecoder().decode(bytes);
  return textVariants(text).map(({ change, value }) => ({
    change,
    value: new TextEncoder().encode(value),
  }));
}

function textVariants(whole: string): RecordVariant<string>[] {
  const text = whole.slice(0, LONG_TEXT);
  const words = [...text.matchAll(/\p{L}+|\d+|\s+/gu)];
  const first = words.slice(0, MAX_WORDS);
  const cuts = [text.length >> 1, text.length - 1, ...first.map(({ index }) => index)];
  const changes: Record<string, string[]> = {
    'is empty': [''],
    'is blank': [' '],
    'is truncated': cuts.map((end) => text.slice(0, end)),
    'lacks its start': [text.slice(text.length >> 1)],
    'has another case': [text.toUpperCase(), text.toLowerCase()],
    'has non-ASCII characters': ['É', 'İß', '中', '😀', 'e\u0301', '\u00A0'].flatMap((other) => [
      text.replace(/\p{L}|$/u, other),
      text + other,
    ]),
    // A pattern backtracks when a long match is followed by a character that it rejects.
    'has a long word': [...first, ...words.slice(MAX_WORDS).slice(-2)].flatMap(
      ({ 0: word, index }) => {
        // Leading zeros keep a number's value, which may bound a loop.
        const long = word.padStart(LONG_WORD, /\d/.test(word) ? '0' : word);
        const before = text.slice(0, index) + long;
        const after = text.slice(index + word.length);
        return [before, `${before}!${after}`, `${before}${after}!`, `${before}§${after}`];
      },
    ),
    [VERY_LONG]: ['', '!'].map((end) => text.padEnd(LONG_TEXT, ` ${text}`) + end),
  };
  const seen = new Set([whole]);
  return Object.entries(changes).flatMap(([change, values]) =>
    values
      .filter((value) => !seen.has(value) && seen.add(value))
      .map((value) => ({ change, value })),
  );
}
