// Parses one field of Hive's text, with all that is nested in it, to the value that the schema
// declares. The table's type decides how the text is parsed, and the result is then converted as
// from a binary format.
import { LispingError, plural, type TableColumn, type TextLayout } from '@lisping/core';
import { createFromGetters } from '../../compile.ts';
import { refuseRead } from '../../schema/read-row.ts';
import { convertValue } from '../../schema/typed-values.ts';
import type { Field, ScalarType, StructType } from '../../types/column-type.ts';
import { exceedsDigitLimit } from '../../types/spellings.ts';
import { indexOfName } from '../stored-columns.ts';
import { isInstant, localTimeError } from '../times.ts';
import { createFindEnd, createUnescape, splitFields } from './delimiters.ts';
import { createScalarParser, parseLocalTime } from './scalars.ts';

/**
 * Takes undefined for a field that its line or its struct lacks. It throws a `MismatchError` for a
 * value that does not fit the schema, or a `SurplusFieldsError`.
 */
export type ParseField = (text: string | undefined) => unknown;

/** Parses a field that is present, and is not the text for null. */
type ParsePresent = (text: string) => unknown;

export interface FieldSource {
  readonly file: string;
  readonly layout: TextLayout;
  /** Whether a struct may have more fields than are known. */
  readonly allowsSurplus: boolean;
  /** Reports a text that Hive cannot parse, and so reads as null. */
  onInvalid(field: Field, text: string): void;
  /** Reports a number of which Hive drops some digits. */
  onRounded(field: Field, text: string): void;
}

/** Ends the parsing of a line. The reader catches it, and reports a malformed record. */
export class SurplusFieldsError extends Error {
  constructor(subject: string, found: number, declared: number) {
    super(`${subject} has ${plural(found, 'field')} instead of ${declared}`);
  }
}

/** `level` is that of the delimiter within the field, which is 1 for a column. */
export function createFieldParser(
  stored: TableColumn | undefined,
  field: Field,
  level: number,
  source: FieldSource,
): ParseField {
  const parse = createPresentParser(stored, field, level, source);
  const { nullText } = source.layout;
  return (text) => {
    if (text !== undefined && text !== nullText) return parse(text);
    return field.isNullable ? null : refuseRead(field, text === undefined ? undefined : null);
  };
}

function createPresentParser(
  stored: TableColumn | undefined,
  field: Field,
  level: number,
  source: FieldSource,
): ParsePresent {
  const { type } = field;
  const parts = stored?.children ?? [];
  if (stored === undefined || type.kind !== (parts.length === 0 ? 'scalar' : stored.type)) {
    const message = `The table of ${source.file} has no ${type.name} "${field.path}"`;
    const hint = '`lisping head` prints the schema of a table.';
    throw new LispingError('LISPING_E_TABLE_MISMATCH', message, { hint });
  }
  switch (type.kind) {
    case 'scalar':
      return createLeafParser(stored.type, { ...field, type }, source);
    case 'struct':
      return createStructParser(parts, { ...field, type }, level, source);
    case 'list': {
      const findEnd = createFindEnd(source.layout, level);
      const parseItem = createFieldParser(parts[0], type.item, level + 1, source);
      return (text) => (text === '' ? [] : splitFields(text, findEnd).map(parseItem));
    }
    case 'map': {
      const key = { ...type.key, isNullable: true };
      const parseKey = createFieldParser(parts[0], key, level + 2, source);
      const parseValue = createFieldParser(parts[1], type.value, level + 2, source);
      return createMapParser(parseKey, parseValue, level, source.layout);
    }
  }
}

function createLeafParser(
  storedType: string,
  field: Field<ScalarType>,
  source: FieldSource,
): ParsePresent {
  // Hive escapes only strings.
  const parse = /^(string|char|varchar)/.test(storedType)
    ? createUnescape(source.layout)
    : createScalarParser(storedType);
  const needsZone = isInstant(field);
  const onRounded = (text: string): void => source.onRounded(field, text);
  return (text) => {
    if (needsZone && parseLocalTime(text) !== undefined) throw localTimeError(source.file, field);
    const stored = parse(text, onRounded);
    if (stored !== undefined) return convertValue(field.type, stored) ?? refuseRead(field, text);
    // Hive may round a decimal with too many digits, so null could be a wrong answer.
    if (!field.isNullable || exceedsDigitLimit(field.type, text)) refuseRead(field, text);
    if (text !== '') source.onInvalid(field, text);
    return null;
  };
}

function createStructParser(
  stored: readonly TableColumn[],
  { path, type }: Field<StructType>,
  level: number,
  source: FieldSource,
): ParsePresent {
  const findEnd = createFindEnd(source.layout, level);
  const getters = type.fields.map((field) => {
    const position = indexOfName(stored, field);
    const parse = createFieldParser(stored[position], field, level + 1, source);
    return (texts: readonly string[]) => parse(texts[position]);
  });
  const names = type.fields.map(({ name }) => name);
  const toStruct = createFromGetters(names, getters);
  return (text) => {
    const texts = splitFields(text, findEnd);
    if (texts.length > stored.length && !source.allowsSurplus)
      throw new SurplusFieldsError(`The struct "${path}"`, texts.length, stored.length);
    return toStruct(texts);
  };
}

/**
 * As in Hive, an entry with a null key is left out, and the first of two entries with the same key
 * counts.
 */
function createMapParser(
  parseKey: ParseField,
  parseValue: ParseField,
  level: number,
  layout: TextLayout,
): ParsePresent {
  const findEntryEnd = createFindEnd(layout, level);
  const findKeyEnd = createFindEnd(layout, level + 1);
  return (text) => {
    const pairs = new Map<unknown, [unknown, unknown]>();
    for (const entry of text === '' ? [] : splitFields(text, findEntryEnd)) {
      const keyEnd = findKeyEnd(entry, 0);
      const keyText = entry.slice(0, keyEnd);
      const key = parseKey(keyText);
      const identity = typeof key === 'object' ? keyText : key;
      if (key === null || pairs.has(identity)) continue;
      const valueText = keyEnd < entry.length ? entry.slice(keyEnd + 1) : undefined;
      pairs.set(identity, [key, parseValue(valueText)]);
    }
    return [...pairs.values()];
  };
}
