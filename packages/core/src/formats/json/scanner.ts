// The fast path of JSON Lines with a schema: it reads a line straight into a row.
//
// With the schema `{ price: 'decimal(9,2)' }`, the line `{"price":1.50,"note":[]}` gives a Decimal
// from the digits 150, and the note is only checked. The general path in `rows.ts` would build all
// values with `JSON.parse`, parse the line again for the exact digits, and then convert them.
//
// The scanner reports nothing. It declines any line that is invalid or does not fit, and leaves
// that to the general path.
import { detach, fromUnscaled, isLispingError } from '@lisping/core';
import { createToObject } from '../compile.ts';
import { findByName, includesName } from '../schema/name-index.ts';
import { foldName } from '../schema/names.ts';
import { isScalar, type Field, type MapType, type ScalarType } from '../types/column-type.ts';
import type { Conversion } from '../types/convert.ts';
import { codeUnitsOf, JsonCursor, SHORT_DIGITS_MAX } from './cursor.ts';
import { PropertyName } from './numerals.ts';
import type { UnknownPolicy } from './unknown.ts';

const POWERS_OF_TEN = Array.from({ length: SHORT_DIGITS_MAX + 1 }, (_, n) => Number(`1e${n}`));
/** Limits the memory for the names that a schema lacks, which may differ in every line. */
const OTHER_NAMES_MAX = 1024;

/** A column, or a field of a struct. */
export interface Member {
  readonly field: Field;
  /** True if the file's path gives the column a value. */
  readonly isInPath: boolean;
  /** False if the property of this name is ignored. */
  readonly isRead: boolean;
  /**
   * Returns the value for an object without the property, or undefined if such an object does not
   * fit.
   */
  readonly whenAbsent: () => unknown;
}

/** Marks a member for which an object has so far had only a property in another case. */
const MISSPELLED = Symbol('misspelled');

/** Reads the value at the cursor. Returns undefined to decline the line. */
type Scan = (cursor: JsonCursor) => unknown;

interface ScanRules extends Pick<Conversion, 'scalar'> {
  /** Whether to decline an object with a property that the schema lacks. */
  readonly refusesUnknown: boolean;
}

/**
 * Returns a function that gives the row of a line, or undefined if it declines the line. With the
 * policy `fail`, it declines a line with a column or field that the schema lacks. `declared` are
 * the names of all columns of the schema.
 */
export function createLineScanner(
  columns: readonly Member[],
  declared: readonly string[],
  { scalar }: Conversion,
  policy: UnknownPolicy,
): (line: string) => unknown {
  const fields = policy.kind === 'fail' ? policy.schema : [];
  const scanRow = objectScanner(
    columns,
    { names: declared, fields },
    {
      scalar,
      refusesUnknown: policy.kind === 'fail',
    },
  );
  const cursor = new JsonCursor();
  return (line) => {
    cursor.start(line);
    try {
      const row = scanRow(cursor);
      return cursor.isAtEnd() ? row : undefined;
    } catch (error) {
      // A type has refused to round a value, but the line may have another error that comes first.
      if (isLispingError(error)) return undefined;
      throw error;
    }
  };
}

function fieldScanner(field: Field, rules: ScanRules): Scan {
  const scan = presentScanner(field, rules);
  return field.isNullable ? (cursor) => (cursor.takeNull() ? null : scan(cursor)) : scan;
}

/** Scans a value other than null. */
function presentScanner(field: Field, rules: ScanRules): Scan {
  const { type } = field;
  switch (type.kind) {
    case 'scalar':
      return scalarScanner({ ...field, type }, rules);
    case 'list':
      return listScanner(fieldScanner(type.item, rules));
    case 'map':
      return mapScanner(type, rules);
    case 'struct': {
      const fields = type.declared ?? type.fields;
      const names = fields.map(({ name }) => name);
      return objectScanner(type.fields.map(asMember), { names, fields }, rules);
    }
  }
}

function asMember(field: Field): Member {
  return {
    field,
    isInPath: false,
    isRead: true,
    whenAbsent: () => (field.isNullable ? null : undefined),
  };
}

function scalarScanner(field: Field<ScalarType>, rules: ScanRules): Scan {
  const { type } = field;
  if (type.json === 'embedded') return (cursor) => cursor.readEmbedded();
  const convert = rules.scalar(field);
  const scanAny: Scan = (cursor) => {
    const value = cursor.readScalar();
    return value === undefined ? undefined : convert(value);
  };
  const { fromCodeUnits } = type;
  if (type.json === 'quoted' && fromCodeUnits !== undefined)
    return (cursor) => cursor.readCodeUnits(fromCodeUnits) ?? scanAny(cursor);
  // A type that refuses to round compares its value with the text, so it needs that text.
  if (type.json === 'quoted' || type.refusesRounding) return scanAny;
  const convertShort = shortNumberConverter(type);
  return (cursor) => cursor.readShortNumber(convertShort) ?? scanAny(cursor);
}

/** Converts the number `unscaled / 10^scale` to a type. */
function shortNumberConverter({
  json,
  roundsFractions,
  fromValue,
}: ScalarType): (unscaled: number, scale: number) => unknown {
  // Adding 0 turns -0 into 0.
  if (json === 'decimal') return (unscaled, scale) => fromValue(fromUnscaled(unscaled + 0, scale));
  // Both operands are exact, so the quotient is rounded once, as the text would be.
  if (roundsFractions) return (unscaled, scale) => fromValue(unscaled / POWERS_OF_TEN[scale]!);
  return (unscaled, scale) => (scale === 0 ? fromValue(unscaled) : undefined);
}

function listScanner(scanItem: Scan): Scan {
  return (cursor) => {
    if (!cursor.takeListStart()) return undefined;
    if (cursor.takeListEnd()) return [];
    const items = scanSeparated(cursor, scanItem);
    return cursor.takeListEnd() ? items : undefined;
  };
}

/** Scans one or more items with commas between them. */
function scanSeparated(cursor: JsonCursor, scanItem: Scan): unknown[] | undefined {
  const items: unknown[] = [];
  do {
    const item = scanItem(cursor);
    if (item === undefined) return undefined;
    items.push(item);
  } while (cursor.takeComma());
  return items;
}

/** Scans a map in either of its forms: `{"a": 1}` or `[["a", 1]]`. */
function mapScanner(type: MapType, rules: ScanRules): Scan {
  const scanKey = fieldScanner(type.key, rules);
  const scanValue = fieldScanner(type.value, rules);
  const scanPairs = listScanner((cursor) => {
    const key = cursor.takeListStart() ? scanKey(cursor) : undefined;
    if (key === undefined || !cursor.takeComma()) return undefined;
    const value = scanValue(cursor);
    return value !== undefined && cursor.takeListEnd() ? [key, value] : undefined;
  });
  if (!isScalar(type.key)) return scanPairs;

  const convertName = rules.scalar(type.key);
  const scanProperty: Scan = (cursor) => {
    const name = cursor.readName();
    if (name === undefined) return undefined;
    const key = convertName(new PropertyName(name));
    const value = scanValue(cursor);
    return key === undefined || value === undefined ? undefined : [key, value];
  };
  return (cursor) => {
    if (!cursor.takeObjectStart()) return scanPairs(cursor);
    if (cursor.takeObjectEnd()) return [];
    const pairs = scanSeparated(cursor, scanProperty);
    return cursor.takeObjectEnd() ? pairs : undefined;
  };
}

const skipAny: Scan = (cursor) => cursor.skipValue() || undefined;
const decline: Scan = () => undefined;

/**
 * Moves past a property that is not read. `field` is undefined if the schema lacks the property.
 */
function unreadScanner(field: Field | undefined, rules: ScanRules): Scan {
  if (!rules.refusesUnknown) return skipAny;
  if (field === undefined) return decline;
  return isScalar(field) ? skipAny : fieldScanner(field, rules);
}

/** All columns of a schema or fields of a struct, including those that are not read. */
interface Declared {
  readonly names: readonly string[];
  /** They are needed only to refuse unknown properties. */
  readonly fields: readonly Field[];
}

function objectScanner(members: readonly Member[], declared: Declared, rules: ScanRules): Scan {
  const scanners = members.map(({ field }) => fieldScanner(field, rules));
  const toObject = createToObject<unknown>(members.map(({ field }) => field.name));
  const values: unknown[] = members.map(() => undefined);
  const byFoldedName = indexByFoldedName(members);

  const skipUnknown = unreadScanner(undefined, rules);
  const createSkipper = (name: string): Scan => {
    if (includesName(declared.names, name))
      return unreadScanner(findByName(declared.fields, name), rules);
    const resembled = byFoldedName.get(foldName(name));
    if (resembled === undefined) return skipUnknown;
    // The exact name may still follow, and then replaces the mark.
    return (cursor) => {
      for (const at of resembled) if (values[at] === undefined) values[at] = MISSPELLED;
      return skipUnknown(cursor);
    };
  };
  const names = new NameReader(members, createSkipper);

  const scanProperties = (cursor: JsonCursor): boolean => {
    let property: Property | undefined = names.beforeFirst;
    do {
      property = names.readAfter(property, cursor);
      if (property === undefined) return false;
      const { member } = property;
      if (typeof member !== 'number') {
        if (member(cursor) === undefined) return false;
      } else {
        values[member] = scanners[member]!(cursor);
        if (values[member] === undefined) return false;
      }
    } while (cursor.takeComma());
    return cursor.takeObjectEnd();
  };

  return (cursor) => {
    if (!cursor.takeObjectStart()) return undefined;
    for (let at = 0; at < values.length; at++) values[at] = undefined;
    if (!cursor.takeObjectEnd() && !scanProperties(cursor)) return undefined;
    for (let at = 0; at < values.length; at++) {
      if (values[at] === undefined) values[at] = members[at]!.whenAbsent();
      if (values[at] === undefined || values[at] === MISSPELLED) return undefined;
    }
    return toObject(values);
  };
}

/** Returns the positions of the members that a property can misspell, by their folded name. */
function indexByFoldedName(members: readonly Member[]): Map<string, number[]> {
  const positions = new Map<string, number[]>();
  for (const [at, { field, isInPath }] of members.entries()) {
    if (!isInPath) positions.getOrInsert(foldName(field.name), []).push(at);
  }
  return positions;
}

interface Property {
  /** The usual spelling of its name and colon, such as `"id":`. */
  readonly label: Uint16Array;
  /** The position of its member, or else the function that skips its value. */
  member: number | Scan;
  /** The property that followed it most recently. */
  next: Property | null;
}

/**
 * Reads the names of an object's properties. Most files repeat one order of properties. So it first
 * compares the text with the name that came next last time, which needs neither a new string nor a
 * lookup.
 */
class NameReader {
  readonly beforeFirst: Property = createProperty('', decline);
  /** Stands for the current name if that is beyond the limit. */
  readonly #unlisted: Property = createProperty('', decline);
  readonly #createSkipper: (name: string) => Scan;
  readonly #properties = new Map<string, Property>();
  readonly #capacity: number;

  constructor(members: readonly Member[], createSkipper: (name: string) => Scan) {
    this.#createSkipper = createSkipper;
    this.#capacity = members.length + OTHER_NAMES_MAX;
    for (const [at, { field, isRead }] of members.entries())
      this.#properties.set(
        field.name,
        createProperty(field.name, isRead ? at : createSkipper(field.name)),
      );
  }

  /** Returns undefined unless a valid name comes next. */
  readAfter(previous: Property, cursor: JsonCursor): Property | undefined {
    const expected = previous.next;
    if (expected !== null && cursor.takeExactly(expected.label)) return expected;
    const name = cursor.readName();
    if (name === undefined) return undefined;
    previous.next = this.#properties.get(name) ?? this.#add(name);
    if (previous.next !== null) return previous.next;
    this.#unlisted.member = this.#createSkipper(name);
    return this.#unlisted;
  }

  #add(name: string): Property | null {
    if (this.#properties.size >= this.#capacity) return null;
    const property = createProperty(name, this.#createSkipper(name));
    this.#properties.set(detach(name), property);
    return property;
  }
}

function createProperty(name: string, member: Property['member']): Property {
  return { label: codeUnitsOf(`${JSON.stringify(name)}:`), member, next: null };
}
