// The hints for JSON that cannot be read. Each names a change after which the value is read as it
// was written.
import { parseDecimal } from '@lisping/core';
import {
  childrenOf,
  isScalar,
  type ColumnType,
  type Field,
  type ScalarType,
} from '../types/column-type.ts';
import { allowNullHint, isRow } from '../types/convert.ts';
import { BIGINT, INT, NUMBER } from '../types/numbers.ts';
import { explainDayNumber, suggestSpelling } from '../types/spelling-hints.ts';
import type { SpellingOptions } from '../types/spellings.ts';
import { BYTES, STRING } from '../types/strings.ts';
import { canWiden, widenDecimal, widerTypesOf } from '../types/widen.ts';
import { Numeral, PropertyName } from './numerals.ts';

export const JSON_ARRAY_HINT = 'If the file is a JSON array of records, read it with json().';
export const SEVERAL_VALUES_HINT =
  'Read the file with json(), which needs no line breaks between values.';
export const INVALID_JSON_HINT =
  'Each line must be one complete JSON value. If values span several lines, read the file with json().';
export const NOT_JSON_HINT =
  'Each line must be one JSON value. Remove any other text, such as a comment or a code fence.';
export const INVALID_OBJECT_HINT =
  'Correct the line. JSON allows no comments, and no comma after the last item or after a record.';
export const NOT_FINITE_HINT =
  "JSON has no NaN or Infinity, although Python's json.dumps() writes them. Write null in their place, as pandas's to_json() does.";

const WITHOUT_SCHEMA = 'use the format without a schema, and convert the values in map().';

/**
 * Returns the hint for a value that does not fit `field`, which is within one of `columns`. Returns
 * undefined if the type's own hint applies, as for a misspelled time.
 */
export function mismatchHint(
  field: Field,
  value: unknown,
  columns: readonly Field[],
  spelling: SpellingOptions,
): string | undefined {
  if (value === undefined)
    return `Check its name in the schema, including the case. If some records lack it, it must allow null. ${allowNullHint(field)}`;
  if (value === null)
    return isMapKey(field, columns)
      ? `The key of a map cannot be null. To read it, ${WITHOUT_SCHEMA}`
      : undefined;
  const text = value instanceof PropertyName ? value.text : value;
  if (typeof text === 'string' && isScalar(field)) {
    const spellingHint = suggestSpelling(field, text, spelling);
    if (spellingHint !== undefined) return spellingHint;
  }
  const { type } = field;
  if (type.kind === 'scalar' && type !== STRING && type !== BYTES && !canWiden(type))
    return type.json === 'quoted' && !isText(value) ? nonTextTimeHint(field, value) : undefined;
  const wider = canWiden(type) ? numericTypeFor(value, type) : undefined;
  if (wider !== undefined) return `To read this number, declare it as ${spell(wider, field)}.`;
  const hint = otherKindHint(field, value);
  if (hint === undefined)
    return `No numeric type holds this number. To read its text, declare it as ${spell('json', field)}.`;
  return `${hint} If the column mixes several kinds of values, declare it as ${spell('json', field)}.`;
}

/** The hint for a time that is not text, such as a number of milliseconds. */
function nonTextTimeHint(field: Field, value: unknown): string | undefined {
  const asDays = typeof value === 'number' ? explainDayNumber(field, String(value)) : undefined;
  if (asDays !== undefined) return asDays;
  const name = numericTypeFor(value, field.type);
  if (name === undefined) return otherKindHint(field, value);
  const type = field.type.name;
  const conversion = type === 'date' ? 'new Date(n)' : `${type}(new Date(n))`;
  return `To read a number, declare it as ${spell(name, field)}. If it counts milliseconds since 1970, convert it in map() with \`${conversion}\`. Multiply seconds by 1000 first.`;
}

/**
 * Says how to declare a value that is not of the field's kind. Returns undefined for a number that
 * no type holds.
 */
function otherKindHint(field: Field, value: unknown): string | undefined {
  if (Array.isArray(value))
    return "To read an array, declare a list with the type of its items, as in ['string'].";
  if (isRow(value))
    return "To read an object, declare a struct with its fields, as in { name: 'string' }, or a map, as in mapOf('string', 'int').";
  if (typeof value === 'boolean')
    return `To read a boolean, declare it as ${spell('boolean', field)}.`;
  if (isText(value)) {
    const form = field.type === BYTES ? 'Bytes are Base64 in JSON. ' : '';
    return `${form}To read this text, declare it as ${spell('string', field)}.`;
  }
  const name = numericTypeFor(value, field.type);
  return name && `To read a number, declare it as ${spell(name, field)}.`;
}

/**
 * Names a type that holds a number exactly, and also the values of `current`, so that the next hint
 * does not lead back. Returns undefined if there is none, or if the value is neither a number nor
 * the text of one.
 */
function numericTypeFor(value: unknown, current: ColumnType): string | undefined {
  if (typeof value !== 'number' && typeof value !== 'string' && !(value instanceof Numeral))
    return undefined;
  const text = value instanceof Numeral ? value.text : String(value);
  const exact = parseDecimal(text);
  if (exact === undefined) return undefined;
  const holds = (type: ScalarType): boolean => {
    const read = type.fromText(text);
    const isNumber = typeof read === 'number' || typeof read === 'bigint';
    return isNumber && parseDecimal(String(read))?.compare(exact) === 0;
  };
  const candidates = canWiden(current) ? widerTypesOf(current) : [INT, BIGINT, NUMBER];
  const wider = candidates.find(holds) ?? widenDecimal(current, exact) ?? [NUMBER].find(holds);
  return wider?.name;
}

function isText(value: unknown): boolean {
  return typeof value === 'string' || value instanceof PropertyName;
}

function isMapKey(field: Field, within: readonly Field[]): boolean {
  return within.some(
    (each) =>
      (each.type.kind === 'map' && each.type.key === field) || isMapKey(field, childrenOf(each)),
  );
}

/** Spells a type for `field` as a schema does. */
function spell(name: string, { isNullable }: Field): string {
  return `'${name}${isNullable ? '?' : ''}'`;
}
