// Reads the rows of JSON Lines with a schema.
import {
  counterOf,
  digitsOf,
  mayHaveBigInteger,
  parseDecimal,
  shorten,
  type FormatContext,
} from '@lisping/core';
import { createToObject } from '../compile.ts';
import { malformedError, type MalformedRecord, type OnMalformed } from '../malformed.ts';
import type { ColumnMatcher } from '../schema/column-matcher.ts';
import {
  isUnused,
  mayBeAbsent,
  MismatchError,
  mismatchOf,
  refuseRead,
} from '../schema/read-row.ts';
import { describeUnknown } from '../schema/unknown-fields.ts';
import { childrenOf, type Field, type ScalarType } from '../types/column-type.ts';
import { createConverter, isRow, type Conversion } from '../types/convert.ts';
import { BOOLEAN, numericValueOf } from '../types/numbers.ts';
import type { SpellingOptions } from '../types/spellings.ts';
import { hasEmbedded, quoteEmbedded } from './embedded.ts';
import { MissingFields } from './fields.ts';
import { JSON_ARRAY_HINT, mismatchHint } from './hints.ts';
import { findRoundedNumbers, membersOf, Numeral, parseExactly, PropertyName } from './numerals.ts';
import { createLineScanner, type Member } from './scanner.ts';
import { SimilarFields } from './similar-fields.ts';
import { withSpellings } from './spellings.ts';
import { findMisspelling, findUnknown, type Misspelling, type UnknownPolicy } from './unknown.ts';

/**
 * A column is reported as missing if no line within this many bytes of the file's start has it.
 * Only the first split is searched, so that the result does not depend on the number of workers.
 */
export const HEAD_BYTES: number = 1024 * 1024;

const FROM_JSON: Conversion = {
  scalar:
    ({ type }) =>
    (value) =>
      fromJson(type, value),
  refuse: refuseRead,
  absent: () => null,
  pairsOf: (_, object) =>
    membersOf(object).map(([name, value]): unknown[] => [new PropertyName(name), value]),
};

/**
 * For `tryRead()`. JSON can escape half of a surrogate pair, which would fail the run in an output.
 */
const FROM_WELL_FORMED_JSON: Conversion = {
  ...FROM_JSON,
  scalar:
    ({ type }) =>
    (value) =>
      hasLoneSurrogate(value) ? undefined : fromJson(type, value),
};

/** For an undeclared field, whose value is as `JSON.parse` gives it. */
const FROM_PLAIN_JSON: Conversion = {
  ...FROM_JSON,
  scalar:
    ({ type }) =>
    (value) => {
      if (type.json === 'embedded') return value;
      return fromJson(type, typeof value === 'number' ? new Numeral(String(value)) : value);
    },
};

function hasLoneSurrogate(value: unknown): boolean {
  const text = value instanceof PropertyName ? value.text : value;
  return typeof text === 'string' && !text.isWellFormed();
}

/**
 * Returns undefined if the value does not fit. A number may be in quotes, as BigQuery exports
 * integers, and a boolean may be 1 or 0, as in SQLite.
 */
function fromJson(type: ScalarType, value: unknown): unknown {
  if (typeof value === 'string') return type.fromText(value);
  if (value instanceof PropertyName)
    return type.fromText(type.json === 'embedded' ? JSON.stringify(value.text) : value.text);
  if (type === BOOLEAN && typeof value === 'number') return type.fromText(String(value));
  if (type === BOOLEAN && value instanceof Numeral) return type.fromText(value.text);
  if (type.json === 'quoted' || value === Infinity || value === -Infinity) return undefined;
  // A float32 is compared with the digits: 0.1 is written back as 0.1, although it is another
  // double.
  if (type.refusesRounding && typeof value === 'number' && value !== 0)
    return type.fromText(String(value));
  if (!(value instanceof Numeral)) return type.fromValue(value);
  if (type.json === 'decimal' || type.refusesRounding) return type.fromText(value.text);
  if (!type.roundsFractions && isFraction(value)) return undefined;
  return type.fromValue(numericValueOf(value.text));
}

function isFraction({ text }: Numeral): boolean {
  const exact = parseDecimal(text);
  return exact === undefined || digitsOf(exact).after > 0;
}

/**
 * Returns true if a field has a decimal, which `JSON.parse` would round, or a map, whose keys it
 * may reorder or drop.
 */
function needsExactParse(field: Field): boolean {
  const { type } = field;
  if (type.kind === 'scalar') return type.json === 'decimal';
  return type.kind === 'map' || childrenOf(field).some(needsExactParse);
}

/** Matches every fraction that a double would round to an integer, and few others. */
const NEARLY_INTEGER = /\.(?:0{7}|9{7})|\d{9}\.|\de-\d{3}/i;

/** An error elides deeper values, which could overflow the stack. */
const SHOWN_DEPTH_MAX = 32;

/** Returns a value as an error shows it. */
function shown(value: unknown, depth = 0): unknown {
  if (depth > SHOWN_DEPTH_MAX) return '…';
  if (Array.isArray(value)) return value.map((each) => shown(each, depth + 1));
  if (isRow(value))
    return Object.fromEntries(
      Object.entries(value).map(([name, each]) => [name, shown(each, depth + 1)]),
    );
  if (!(value instanceof Numeral)) return value;
  const number = value instanceof PropertyName ? undefined : numericValueOf(value.text);
  return String(number) === value.text ? number : value.text;
}

function describeMisspelling({ field, key }: Misspelling): Omit<MalformedRecord, 'record'> {
  const spelling = JSON.stringify(shorten(key, 200));
  return {
    problem: `Column "${field.path}" is spelled ${spelling}`,
    hint: `Keys of JSON must match in case and spaces. Spell it ${spelling} in the schema. If the input has both spellings, declare both with ?, and combine them in map().`,
  };
}

export interface JsonRowReader {
  /**
   * The fast path. Returns the row of a line, or undefined if the line needs `JSON.parse` and
   * `read`.
   */
  scan(text: string, offset: number): unknown;
  /** The general path. Returns undefined for a line that is skipped as malformed. */
  read(value: unknown, text: string, offset: number): unknown;
  /**
   * Reports the columns and the nested fields that no object has had. `searched` describes the
   * lines so far.
   */
  reportMissing(searched: string): void;
  /** Tells the driver if a field that no object has had may have been renamed. */
  reportSimilar(): void;
  /** What the objects so far have shown. */
  readonly similar: SimilarFields;
}

/**
 * Creates the reader for one file. A property that a line lacks is null, unless the file's path
 * gives it a value.
 */
export function createJsonRowReader(
  matcher: ColumnMatcher,
  input: string,
  context: FormatContext,
  onMalformed: OnMalformed,
  policy: UnknownPolicy,
  spelling: SpellingOptions = {},
): JsonRowReader {
  const members = matcher.matchRecords(input, context);
  const columns = members.map(({ field }) => field);
  const missing = new MissingFields(
    columns,
    members.filter(({ isInPath }) => isInPath).map(({ field }) => field),
    (field) => mayBeAbsent(field, context.base),
  );
  const toObject = createToObject<unknown>(columns.map(({ name }) => name));
  const conversion = withSpellings(
    context.reject === undefined ? FROM_JSON : FROM_WELL_FORMED_JSON,
    spelling,
  );
  const converters = columns.map((column) => createConverter(column, conversion));
  const inspected = policy.kind === 'fail' ? policy.schema : columns;
  const hasExactColumn = inspected.some(needsExactParse);
  const isLossy = (text: string): boolean =>
    hasExactColumn ||
    mayHaveBigInteger(text) ||
    NEARLY_INTEGER.test(text) ||
    (context.isRewrite === true && findRoundedNumbers(text).length > 0);
  const embedding = inspected.filter(hasEmbedded);
  const restoreLosses = (parsed: unknown, text: string): unknown => {
    if (embedding.length > 0) return parseExactly(quoteEmbedded(text, embedding));
    return isLossy(text) ? parseExactly(text) : parsed;
  };
  const valueOf = (object: Record<string, unknown>, member: Member, at: number): unknown => {
    const { field, isRead, whenAbsent } = member;
    if (isRead && Object.hasOwn(object, field.name)) return converters[at]!(object[field.name]);
    const value = whenAbsent();
    return value === undefined ? refuseRead(field, undefined) : value;
  };
  const spelled = members
    .filter(({ field, isInPath }) => !isInPath && !isUnused(field))
    .map(({ field }) => field);
  const similar = new SimilarFields(
    spelled,
    matcher.declared,
    withSpellings(FROM_PLAIN_JSON, spelling),
  );
  const noteFields = (object: unknown): void => {
    similar.add(object, true);
    missing.add(object);
  };
  const scanLine = createLineScanner(members, matcher.declared, conversion, policy);
  return {
    scan(text, offset) {
      const row = scanLine(text);
      // A row does not tell a null from an absent property, so the search for missing fields needs
      // the line.
      if (row !== undefined && offset < HEAD_BYTES && missing.hasUnseen)
        noteFields(JSON.parse(text));
      return row;
    },
    read(parsed, text, offset) {
      const object = restoreLosses(parsed, text);
      if (!isRow(object)) {
        return onMalformed({
          problem: 'Expected a JSON object',
          record: { input, offset, text },
          hint:
            Array.isArray(object) && isRow(object[0])
              ? `${JSON_ARRAY_HINT} Arrays within that array can only be read without a schema.`
              : 'With a schema, each record must be an object. To read other values, use the format without one.',
        });
      }
      if (offset < HEAD_BYTES && missing.hasUnseen) noteFields(parsed);
      const misspelling = findMisspelling(object, spelled, matcher.declared);
      if (misspelling !== undefined) {
        const malformed = { ...describeMisspelling(misspelling), record: { input, offset, text } };
        // The record fits the schema, so `malformed: 'skip'` must not drop it.
        const fits = misspelling.field.isNullable;
        if (fits && context.reject === undefined) throw malformedError(malformed);
        return onMalformed(malformed);
      }
      const unknown = policy.kind === 'fail' ? findUnknown(object, policy.schema) : undefined;
      if (unknown !== undefined)
        return onMalformed(describeUnknown(unknown, { input, offset, text }));
      try {
        return toObject(members.map((member, at) => valueOf(object, member, at)));
      } catch (error) {
        if (!(error instanceof MismatchError)) throw error;
        const { field, value } = error;
        const mismatch = mismatchOf(field, shown(value), { input, offset, text });
        const hint = mismatchHint(field, value, columns, spelling) ?? mismatch.hint;
        return onMalformed({ ...mismatch, hint });
      }
    },
    reportMissing: (searched) => missing.report(searched, context),
    reportSimilar() {
      if (similar.find(context.base, (field) => !similar.has(field)).length > 0)
        context.count(counterOf('similarFields'), 1);
    },
    similar,
  };
}
