// Detects join keys whose types differ between the two sides. If one side has the id 7 and the
// other '7', no row matches, so the run should stop. TypeScript cannot see this for a file without
// a schema.
//
// Each side records the types that occur at each position in its keys, with one key as an example
// of each. Only those few examples need to be compared with the other side.
//
// In a shuffle join, 7 and '7' reach different reduce tasks. So each map task sends its examples
// through the shuffle to one reduce task. Counters cannot carry them, since Hadoop allows only a
// few short names.
import { fieldNamesOf, isDecimal, isStruct, oppositeOf, type JoinSide } from '@lisping/core';
import { TIME_SPELLINGS, TIME_TYPES, type TimeType } from '@lisping/core/formats';

/**
 * The most sets of field names that a position records. Only structs with computed names have more.
 */
const SHAPES_MAX = 256;

/**
 * The types that one side has had at one position in its keys. Each map holds the first key seen as
 * an example.
 */
class Position {
  readonly types = new Map<ValueType, unknown>();
  /** The lengths of the arrays seen at this position. */
  readonly lengths = new Map<number, unknown>();
  readonly items: Position[] = [];
  /**
   * The shapes of the structs seen at this position. A shape is the sorted names of the fields, as
   * JSON.
   */
  readonly shapes = new Map<string, unknown>();
  readonly fields = new Map<string, Position>();
  /** The type of the last scalar, which is in `types` already. */
  #lastType: ValueType | undefined;

  /**
   * Records `value`, which is a part of `key`. Returns true if it has a type, a length or a shape
   * not seen before.
   */
  add(value: unknown, key: unknown): boolean {
    if (isStruct(value)) return this.#addStruct(value, key);
    if (!Array.isArray(value)) return this.#addScalar(value, key);
    let isNew = addOnce(this.lengths, value.length, key);
    if (isNew) addOnce(this.types, 'array', key);
    for (let at = 0; at < value.length; at++)
      if ((this.items[at] ??= new Position()).add(value[at], key)) isNew = true;
    return isNew;
  }

  #addStruct(struct: Record<string, unknown>, key: unknown): boolean {
    const names = fieldNamesOf(struct);
    const shape = JSON.stringify(names);
    if (this.shapes.size === SHAPES_MAX && !this.shapes.has(shape)) return false;
    let isNew = addOnce(this.shapes, shape, key);
    if (isNew) addOnce(this.types, 'struct', key);
    for (const name of names) {
      const field = this.fields.get(name) ?? new Position();
      this.fields.set(name, field);
      if (field.add(struct[name], key)) isNew = true;
    }
    return isNew;
  }

  #addScalar(value: unknown, key: unknown): boolean {
    const type = scalarTypeOf(value);
    if (type === this.#lastType) return false;
    this.#lastType = type;
    return addOnce(this.types, type, key);
  }
}

function addOnce<K>(examples: Map<K, unknown>, found: K, key: unknown): boolean {
  if (examples.has(found)) return false;
  examples.set(found, key);
  return true;
}

/** A type that one side has had at one position in its keys. */
export interface SeenType {
  /** Identifies the position and the type's family. */
  readonly id: string;
  /** True if the opposite side has had a type of that family there. */
  readonly isFound: boolean;
  /** Describes the problem if it has not. */
  readonly mismatch: string;
}

interface Mismatch {
  readonly keys: readonly [left: unknown, other: unknown];
  readonly consequence: string;
}

/**
 * A `float` is a number that is not a safe integer. An `integer` is any other number, or a bigint.
 * A text that spells a time has the type of that spelling, since it equals no time in another.
 */
type ValueType =
  'integer' | 'float' | 'Decimal' | 'string' | TimeText | 'boolean' | 'date' | 'array' | 'struct';
type TimeText = TimeType | 'other time text';
const NUMERIC: ReadonlySet<ValueType> = new Set(['integer', 'float', 'Decimal']);
const TIME_TEXTS: ReadonlySet<ValueType> = new Set([...TIME_TYPES, 'other time text'] as const);
const INEXACT = "but 0.1 does not equal decimal('0.1')";
const NEVER_MATCH = 'which never match';

/**
 * Tracks the key types seen on each side of a join. Callers must not add a key that is or contains
 * null.
 */
export class JoinKeyTypes {
  readonly #sides = { left: new Position(), other: new Position() };
  readonly #hasFixedLength: boolean;

  /** `hasFixedLength` is true if either side's key is a list of columns. */
  constructor(hasFixedLength: boolean) {
    this.#hasFixedLength = hasFixedLength;
  }

  /**
   * Records a key, and returns true if it has a type, length or shape that is new on its side. Only
   * such a key can reveal a new mismatch, so callers need to compare the sides only then.
   */
  add(side: JoinSide, key: unknown): boolean {
    return this.#sides[side].add(key, key);
  }

  /** Returns true if every key of a side so far has been a list of `length` items. */
  areLists(side: JoinSide, length: number): boolean {
    const { types, lengths } = this.#sides[side];
    const isEach = <T>(seen: Map<T, unknown>, wanted: T): boolean =>
      [...seen.keys()].every((each) => each === wanted);
    return isEach(types, 'array') && isEach(lengths, length);
  }

  /**
   * Returns a function that tells whether the type of a scalar conflicts with a type that one side
   * has had so far.
   *
   * @param item - The position of the scalar in a key that is a list, or null if the scalar is the
   * whole key.
   */
  createConflictTest(side: JoinSide, item: number | null): (value: unknown) => boolean {
    const position = item === null ? this.#sides[side] : this.#sides[side].items[item];
    const seen = [...(position?.types.keys() ?? [])];
    // The values of a column rarely change their type, so cache the last answer.
    let lastType: ValueType | undefined;
    let conflicts = false;
    return (value) => {
      if (isStruct(value)) return true; // only the join compares the types of fields
      const type = scalarTypeOf(value);
      if (type !== lastType)
        conflicts = seen.some(
          (each) =>
            conflictOfTypes(type, each) !== null ||
            (each !== type && TIME_TEXTS.has(each) && TIME_TEXTS.has(type)),
        );
      lastType = type;
      return conflicts;
    };
  }

  /**
   * Tells for each type that a side has had whether the opposite side has had it in the same place.
   */
  listTypes(side: JoinSide): SeenType[] {
    return listSharedPositions(this.#sides.left, this.#sides.other).flatMap((position) => {
      const opposite = position[oppositeOf(side)].types;
      return [...position[side].types].map(([type, key]) => {
        const [otherKey] = opposite.values();
        const [left, other] = (side === 'left' ? [key, otherKey] : [otherKey, key]).map(typeOf);
        return {
          id: JSON.stringify([...position.path, familyOf(type)]),
          isFound: [...opposite.keys()].some((each) => familyOf(each) === familyOf(type)),
          mismatch: `a key of type ${left} with one of type ${other}, ${NEVER_MATCH}`,
        };
      });
    });
  }

  /**
   * Tells for each place whether the sides have a kind in common, where keys of one family come in
   * kinds that do not match: fractions as numbers or Decimals, the spellings of a time, and the
   * fields of a struct.
   */
  listKinds(): SeenType[] {
    return listSharedPositions(this.#sides.left, this.#sides.other).flatMap(
      ({ left, other, path }) =>
        compareKinds(left, other).map(({ name, isShared, ...mismatch }) => ({
          id: JSON.stringify([...path, name]),
          isFound: isShared,
          mismatch: describe(mismatch),
        })),
    );
  }

  /** Describes two keys whose types differ, if there are any. */
  describeMismatch(): string | undefined {
    const found = findMismatch(this.#sides.left, this.#sides.other, this.#hasFixedLength);
    return found && describe(found);
  }
}

/** One position in the keys of both sides. */
interface SharedPosition extends Readonly<Record<JoinSide, Position>> {
  readonly path: readonly (string | number)[];
}

/** Returns the positions at which both sides have had a value. */
function listSharedPositions(
  left: Position | undefined,
  other: Position | undefined,
  path: SharedPosition['path'] = [],
): SharedPosition[] {
  if (!left?.types.size || !other?.types.size) return [];
  return [
    { left, other, path },
    ...left.items.flatMap((item, at) => listSharedPositions(item, other.items[at], [...path, at])),
    ...[...left.fields].flatMap(([name, field]) =>
      listSharedPositions(field, other.fields.get(name), [...path, name]),
    ),
  ];
}

function describe({ keys, consequence }: Mismatch): string {
  const [left, other] = keys.map(typeOf);
  return `a key of type ${left} with one of type ${other}, ${consequence}`;
}

interface Kinds extends Mismatch {
  readonly name: string;
  readonly isShared: boolean;
}

/** Compares each group of kinds of which both sides have had one. */
function compareKinds(left: Position, other: Position): Kinds[] {
  const selectTypes =
    (test: (type: ValueType) => boolean) =>
    ({ types }: Position) =>
      new Map(types.entries().filter(([type]) => test(type)));
  const groups: [
    name: string,
    select: (side: Position) => Map<string, unknown>,
    consequence: string,
  ][] = [
    ['fractions', selectTypes((type) => type === 'float' || type === 'Decimal'), INEXACT],
    ['times', selectTypes((type) => TIME_TEXTS.has(type)), NEVER_MATCH],
    ['shapes', ({ shapes }) => shapes, NEVER_MATCH],
  ];
  return groups.flatMap(([name, select, consequence]): Kinds | [] => {
    const [ofLeft, ofOther] = [select(left), select(other)];
    if (ofLeft.size === 0 || ofOther.size === 0) return [];
    // Free text, such as search terms, may spell a time by chance.
    const isFreeText = name === 'times' && left.types.has('string') && other.types.has('string');
    const isShared = isFreeText || ofLeft.keys().some((kind) => ofOther.has(kind));
    return {
      name,
      isShared,
      keys: [ofLeft.values().next().value, ofOther.values().next().value],
      consequence,
    };
  });
}

/** Keys of two types can be equal only if the types are of one family. */
function familyOf(type: ValueType): string {
  if (TIME_TEXTS.has(type)) return 'string';
  return NUMERIC.has(type) ? 'number' : type;
}

/**
 * Compares what the two sides have had at one position in their keys, and at all positions nested
 * in it.
 */
function findMismatch(
  left: Position,
  other: Position,
  hasFixedLength: boolean,
): Mismatch | undefined {
  // Arrays such as paths vary in length. If the arrays of `other` do, a different length is not a
  // mismatch.
  const comparesLengths = hasFixedLength || other.lengths.size === 1;
  let found = findConflict(left.types, other.types, conflictOfTypes);
  found ??= compareKinds(left, other).find(({ name, isShared }) => name === 'times' && !isShared);
  if (comparesLengths) found ??= findConflict(left.lengths, other.lengths, conflictOfUnequal);
  // The same holds for structs whose fields vary.
  if (other.shapes.size === 1) found ??= findConflict(left.shapes, other.shapes, conflictOfUnequal);
  for (const [at, item] of left.items.entries()) {
    const otherItem = other.items[at];
    if (otherItem !== undefined) found ??= findMismatch(item, otherItem, false);
  }
  for (const [name, field] of left.fields) {
    const otherField = other.fields.get(name);
    if (otherField !== undefined) found ??= findMismatch(field, otherField, false);
  }
  return found;
}

function conflictOfUnequal<K>(a: K, b: K): string | null {
  return a === b ? null : NEVER_MATCH;
}

function findConflict<K>(
  left: Map<K, unknown>,
  other: Map<K, unknown>,
  conflictOf: (a: K, b: K) => string | null,
): Mismatch | undefined {
  for (const [found, key] of left)
    for (const [otherFound, otherKey] of other) {
      const consequence = conflictOf(found, otherFound);
      if (consequence !== null) return { keys: [key, otherKey], consequence };
    }
  return undefined;
}

/**
 * Describes why keys of two types fail to match, or returns null if the types are compatible.
 * Numeric types compare by exact value, so a float rarely equals the Decimal that prints the same.
 */
function conflictOfTypes(a: ValueType, b: ValueType): string | null {
  if (a === b) return null;
  if (familyOf(a) !== familyOf(b)) return NEVER_MATCH;
  return NUMERIC.has(a) && a !== 'integer' && b !== 'integer' ? INEXACT : null;
}

function scalarTypeOf(value: unknown): ValueType {
  if (typeof value === 'number') return Number.isSafeInteger(value) ? 'integer' : 'float';
  if (typeof value === 'string') return classifyText(value);
  if (typeof value === 'bigint') return 'integer';
  if (typeof value === 'boolean') return 'boolean';
  return isDecimal(value) ? 'Decimal' : 'date';
}

/** It runs for every key, so it looks only at the separators of a time. */
function classifyText(text: string): 'string' | TimeText {
  const { length } = text;
  if (length < TIME_SPELLINGS.day.length || text[4] !== '-' || text[7] !== '-' || text[0]! > '9')
    return 'string';
  if (length === TIME_SPELLINGS.day.length) return 'day';
  if (text[13] !== ':') return 'string';
  if (text[10] === 'T' && text[19] === '.') {
    if (length === TIME_SPELLINGS.timestamp.length && text.endsWith('Z')) return 'timestamp';
    if (length === TIME_SPELLINGS.datetime.length) return 'datetime';
  }
  return 'other time text';
}

function typeOf(key: unknown): string {
  if (Array.isArray(key)) return `[${key.map(typeOf).join(', ')}]`;
  if (isStruct(key)) {
    const fields = fieldNamesOf(key).map((name) => `${name}: ${typeOf(key[name])}`);
    return fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`;
  }
  const type = scalarTypeOf(key);
  return type === 'integer' || type === 'float' ? 'number' : type;
}
