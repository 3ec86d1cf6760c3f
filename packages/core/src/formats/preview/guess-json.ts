// Guesses the types of JSON values. Every field gets a type, since `json` holds what no other type
// does.
//
// For example, `{"a":1}` and `{"a":2,"b":true}` give the struct `{ a: 'int', b: 'boolean?' }`, and
// `1` and `"x"` give `json`.
import { Numeral } from '../json/numerals.ts';
import { isRow } from '../types/convert.ts';
import { mapOf, orNull, type Declaration } from '../types/declaration.ts';
import type { SpellingOptions } from '../types/spellings.ts';
import { noteTextColumn } from './column-notes.ts';
import type { ColumnTypes, Row } from './content.ts';
import { guessQuoted } from './guess-spelled.ts';
import { guessNumeric } from './guess.ts';
import { DATE_ORDER, findProof, noteProof } from './readings.ts';
import { COLUMNS_MAX } from './width.ts';

/** Rare names are data from this number on, if their values are of one kind. */
const MAP_NAMES_MIN = 32;
/** Above this number, rare names are data whatever their values. */
const STRUCT_NAMES_MAX = 200;
/** A name is rare if at most this share of the objects has it. */
const RARE_SHARE = 0.1;
/** A deeper value is kept as `json`, since the schema of a recursive tree would be unreadable. */
const DEPTH_MAX = 12;

/** The values that some objects have, by the name of their property. */
export interface Properties {
  readonly objectCount: number;
  readonly byName: ReadonlyMap<string, readonly unknown[]>;
}

/** Where values are in a record, and what is known or collected about the whole record. */
interface Place {
  readonly path: readonly string[];
  readonly spelling: SpellingOptions;
  /** The texts of the values that got no better type than text, by their path. */
  readonly untyped: Map<string, readonly string[]>;
  /** How many more fields the schema may get. An object that would exceed this stays `json`. */
  readonly budget: { fields: number };
}

export function collectProperties(objects: readonly Row[]): Properties {
  const byName = new Map<string, unknown[]>();
  for (const object of objects)
    for (const name of Object.keys(object)) byName.getOrInsert(name, []).push(object[name]);
  return { objectCount: objects.length, byName };
}

/** Returns true if the names are many, and rare on average, as product codes are. */
export function areNamesData({ objectCount, byName }: Properties): boolean {
  if (byName.size < MAP_NAMES_MIN) return false;
  // A single object cannot show that its names are rare.
  if (objectCount === 1) return byName.size > STRUCT_NAMES_MAX;
  const values = [...byName.values()].flat();
  if (values.length / byName.size > Math.max(1, RARE_SHARE * objectCount)) return false;
  const kinds = new Set(values.filter((value) => value !== null).map(classify));
  return kinds.size <= 1 || byName.size > STRUCT_NAMES_MAX;
}

function classify(value: unknown): string {
  if (isNumeric(value)) return 'number';
  return Array.isArray(value) ? 'list' : typeof value;
}

function isNumeric(value: unknown): value is number | Numeral {
  return typeof value === 'number' || value instanceof Numeral;
}

/** Guesses the columns of records. If their strings prove an order of days, it guesses again. */
export function guessColumns(properties: Properties): {
  readonly columns: ColumnTypes;
  readonly spelling: SpellingOptions;
  readonly notes: readonly string[];
} {
  const guess = (spelling: SpellingOptions) => {
    const untyped: Place['untyped'] = new Map();
    const budget = { fields: COLUMNS_MAX };
    const columns = new Map(guessFields(properties, { path: [], spelling, untyped, budget }));
    return { columns, spelling, untyped };
  };
  const plain = guess({});
  const order = findProof(DATE_ORDER, plain.untyped);
  const { columns, spelling, untyped } = order ? guess({ dateOrder: order.value }) : plain;
  const notes = [...untyped].flatMap(([path, texts]) => noteTextColumn(path, texts, 'json'));
  return { columns, spelling, notes: order ? [noteProof(order), ...notes] : notes };
}

/** Guesses the type of each property. One that some object lacks allows null. */
function guessFields({ objectCount, byName }: Properties, place: Place): [string, Declaration][] {
  place.budget.fields -= byName.size;
  return [...byName].map(([name, values]) => [
    name,
    guessChild(values.length < objectCount ? [...values, null] : values, place, name),
  ]);
}

function guessChild(values: readonly unknown[], place: Place, name: string): Declaration {
  const present = values.filter((value) => value !== null);
  if (present.length === 0) return 'string?';
  return orNull(
    guessPresent(present, { ...place, path: [...place.path, name] }),
    present.length < values.length,
  );
}

function guessPresent(values: readonly unknown[], place: Place): Declaration {
  if (values.every((value) => typeof value === 'boolean')) return 'boolean';
  if (values.every((value) => typeof value === 'string')) return guessString(values, place);
  if (values.every(isNumeric)) return guessNumeric(values.map(spell)) ?? 'json';
  if (values.every((value) => typeof value !== 'object' || isNumeric(value))) {
    place.untyped.set(place.path.join('.'), values.map(spell));
    return 'json';
  }
  if (place.path.length > DEPTH_MAX) return 'json';
  if (values.every(Array.isArray)) return [guessChild(values.flat(), place, 'element')];
  return values.every(isRow) ? guessObject(collectProperties(values), place) : 'json';
}

function spell(scalar: unknown): string {
  return scalar instanceof Numeral ? scalar.text : String(scalar);
}

function guessString(texts: readonly string[], { path, spelling, untyped }: Place): Declaration {
  const type = guessQuoted(texts, spelling);
  if (type !== undefined) return type;
  untyped.set(path.join('.'), texts);
  // Only an escape of JSON can spell half of a surrogate pair.
  return texts.every((text) => text.isWellFormed()) ? 'string' : 'json';
}

function guessObject(properties: Properties, place: Place): Declaration {
  if (properties.byName.size === 0) return 'json';
  if (areNamesData(properties))
    return mapOf('string', guessChild([...properties.byName.values()].flat(), place, 'value'));
  if (properties.byName.size > place.budget.fields) return 'json';
  return Object.fromEntries(guessFields(properties, place));
}
