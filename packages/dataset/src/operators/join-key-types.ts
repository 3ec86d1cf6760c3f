// Finds the keys of a join that have different types, which TypeScript cannot see in a file without a
// schema. Each task looks at all of its keys, but only a few examples need to meet in one place.

export type Side = 'left' | 'other';

/** What one side has had at one position in its keys. Each map gives the first key that showed it. */
class Position {
  readonly types = new Map<string, unknown>();
  /** The lengths of the arrays. */
  readonly lengths = new Map<number, unknown>();
  readonly items: Position[] = [];

  /** Notes a `value` within `key`, and returns whether it shows something new. */
  add(value: unknown, key: unknown): boolean {
    if (!Array.isArray(value)) return addOnce(this.types, scalarTypeOf(value), key);
    let isNew = addOnce(this.lengths, value.length, key);
    if (isNew) addOnce(this.types, 'array', key);
    for (let at = 0; at < value.length; at++)
      if ((this.items[at] ??= new Position()).add(value[at], key)) isNew = true;
    return isNew;
  }
}

function addOnce<K>(examples: Map<K, unknown>, found: K, key: unknown): boolean {
  if (examples.has(found)) return false;
  examples.set(found, key);
  return true;
}

/** A key of each side. */
type Mismatch = readonly [left: unknown, other: unknown];

/** The types of the keys of a join so far. No key is or contains null. */
export class JoinKeyTypes {
  readonly #sides = { left: new Position(), other: new Position() };
  readonly #hasFixedLength: boolean;

  /** `hasFixedLength` says that one of the two keys is a list of columns. */
  constructor(hasFixedLength: boolean) {
    this.#hasFixedLength = hasFixedLength;
  }

  /** Returns whether the key shows something new. Adding only such keys gives the same mismatches. */
  add(side: Side, key: unknown): boolean {
    return this.#sides[side].add(key, key);
  }

  /** Describes two keys whose types differ, if there are any. */
  describeMismatch(): string | undefined {
    const found = findMismatch(this.#sides.left, this.#sides.other, this.#hasFixedLength);
    return found && `a key of type ${typeOf(found[0])} with one of type ${typeOf(found[1])}`;
  }
}

function findMismatch(
  left: Position,
  other: Position,
  hasFixedLength: boolean,
): Mismatch | undefined {
  // Arrays such as paths vary in length. If those of `other` do, the length is not part of the type.
  const comparesLengths = hasFixedLength || other.lengths.size === 1;
  let found = differing(left.types, other.types);
  if (comparesLengths) found ??= differing(left.lengths, other.lengths);
  for (const [at, item] of left.items.entries()) {
    const otherItem = other.items[at];
    if (otherItem !== undefined) found ??= findMismatch(item, otherItem, false);
  }
  return found;
}

function differing<K>(left: Map<K, unknown>, other: Map<K, unknown>): Mismatch | undefined {
  for (const [found, key] of left)
    for (const [otherFound, otherKey] of other) if (found !== otherFound) return [key, otherKey];
  return undefined;
}

/** Numbers and bigints compare by value, so they are one type. */
function scalarTypeOf(value: unknown): string {
  if (typeof value === 'bigint') return 'number';
  return typeof value === 'object' ? 'date' : typeof value;
}

function typeOf(key: unknown): string {
  return Array.isArray(key) ? `[${key.map(typeOf).join(', ')}]` : scalarTypeOf(key);
}
