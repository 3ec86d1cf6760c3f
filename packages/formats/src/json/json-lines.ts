// The JSON Lines format.
import {
  findInfinity,
  mayHaveBigExponent,
  mayHaveBigInteger,
  parseJson,
  replaceBigIntegers,
  type FormatContext,
  type InputFormat,
  type OutputFormat,
} from '@lisping/core';
import {
  createMalformedHandler,
  malformedError,
  type MalformedOption,
  type MalformedRecord,
  type OnMalformed,
  skipsMalformed,
} from '../malformed.ts';
import { assertChoice, assertFormatOptions } from '../options.ts';
import { UNTYPED_TEXT_TABLE } from '../schema/partition-columns.ts';
import {
  type DiagnosedSchema,
  columnsOf,
  tableOf,
  type Column,
  type Schema,
  type SchemaOptions,
  type Table,
} from '../schema/schema.ts';
import { refusesUnknown, type UnknownOption } from '../schema/unknown-fields.ts';
import type { TextOptions } from '../text/encodings.ts';
import { textFormat } from '../text/text-format.ts';
import { roundingError } from '../types/exact.ts';
import { INVALID_JSON_HINT, JSON_ARRAY_HINT, SEVERAL_VALUES_HINT } from './hints.ts';
import { findRoundedNumbers } from './numerals.ts';
import { jsonOutput } from './output.ts';
import { createJsonRowReader, HEAD_BYTES } from './rows.ts';
import { ShapeCache } from './shape.ts';
import { lineFormat, type LineReader } from '../lines/line-format.ts';

/** The hint for a run that replaces its input. The usual one, `bigints: 'string'`, would write numbers back as strings. */
const EXACT_SCHEMA_HINT =
  "Give the format a schema that declares its column as 'bigint' or as a decimal, such as 'decimal(38,18)'.";

export const JSON_OPTIONS: readonly string[] = [
  'schema',
  'optional',
  'malformed',
  'unknown',
  'bigints',
  'encoding',
];

/** The options of `jsonLines()` and `json()`. */
export interface JsonLinesOptions extends TextOptions, MalformedOption, UnknownOption {
  /**
   * What to do with an integer beyond ±(2^53 - 1), which a number cannot hold exactly. `'string'`
   * keeps its digits as a string; smaller integers remain numbers. [default: `'fail'`]
   */
  readonly bigints?: 'fail' | 'string';
}

/**
 * Reads JSON Lines (NDJSON): each line is parsed as one record, and blank lines are skipped. By
 * default, invalid JSON, an integer that could be rounded, or a number that would become Infinity
 * fails the task with `LISPING_E_RECORD`.
 *
 * With a `schema`, each line must be an object, and a record has those columns, with their types. A
 * missing property is null. A numeric column also reads a number in quotes. A map is read from an object or from a
 * list of pairs, and is written as an object if its keys have the type `string`.
 *
 * As output, it writes a bigint or a Decimal as bare digits and a Date in ISO 8601. NaN and infinities are errors. A
 * job's pair is written as `[key, value]`, unless it has no value or there is a schema.
 *
 * @typeParam T - The type of the records. It is not checked at run time.
 * @throws `LISPING_E_FORMAT` for an unknown or invalid option.
 * @example
 * job({ input: jsonLines<{ user: string }>(), map(event, emit) { emit(event.user, 1); } });
 */
export function jsonLines<const S extends Schema>(
  options: SchemaOptions<S> & Omit<JsonLinesOptions, 'bigints'>,
): Table<S>;
export function jsonLines<T = unknown>(
  options?: JsonLinesOptions,
): InputFormat<T> & OutputFormat<T>;
/** An overload that no call matches. It exists so that the type error for an invalid schema names the mistake. */
export function jsonLines<const S extends DiagnosedSchema<S>>(
  options: Omit<SchemaOptions, 'schema'> & { readonly schema: S } & Omit<
      JsonLinesOptions,
      'bigints'
    >,
): never;
export function jsonLines(
  options: JsonLinesOptions & Partial<SchemaOptions> = {},
): InputFormat<unknown> & OutputFormat<never> {
  assertFormatOptions('jsonLines', options, JSON_OPTIONS);
  const columns = columnsOf('jsonLines', options);
  const isClosed = refusesUnknown('jsonLines', options);
  if (columns === null)
    return { ...jsonInput(options, null), table: UNTYPED_TEXT_TABLE, ...jsonOutput(null) };
  const known = isClosed ? columns : undefined;
  return tableOf(
    'jsonLines',
    columns,
    (read) => jsonInput(options, read, known),
    jsonOutput,
    options,
  );
}

function jsonInput(
  options: JsonLinesOptions,
  columns: readonly Column[] | null,
  known?: readonly Column[],
): InputFormat<unknown> {
  return textFormat(
    lineFormat('jsonLines', prepareJsonReader('jsonLines', options, columns, known)),
    options,
  );
}

/** What `json()` adds to a source. Its "lines" are the records of a whole file. */
export interface WholeJsonFile {
  /** Returns the line on which the current record starts. */
  currentLine(): number;
  /** Throws the error for a record that is not valid JSON. */
  failInvalid(text: string, cause: unknown): never;
}

/** Checks the options, and returns a function that creates the reader of one split. */
export function prepareJsonReader(
  format: 'json' | 'jsonLines',
  options: JsonLinesOptions,
  columns: readonly Column[] | null,
  known: readonly Column[] | undefined,
): (
  input: string,
  emit: LineSource['emit'],
  context: FormatContext,
  whole?: WholeJsonFile,
) => LineReader {
  const skips = skipsMalformed(format, options);
  const { bigints = 'fail' } = options;
  assertChoice(format, 'bigints', bigints, ['fail', 'string']);
  return (input, emit, context, whole) => {
    const onMalformed = withLine(createMalformedHandler(skips, context), whole);
    const source = { input, emit, context, onMalformed, skips, whole };
    return columns === null ? readUntyped(source, bigints) : readTyped(source, columns, known);
  };
}

function withLine(handle: OnMalformed, whole: WholeJsonFile | undefined): OnMalformed {
  return (malformed) => handle({ ...malformed, line: whole?.currentLine() });
}

/** The lines of one split, and where their records and errors go. */
interface LineSource {
  readonly input: string;
  readonly emit: (record: unknown, offset: number) => void;
  readonly context: FormatContext;
  readonly onMalformed: OnMalformed;
  /** True with `malformed: 'skip'`. */
  readonly skips: boolean;
  readonly whole: WholeJsonFile | undefined;
}

function readTyped(
  source: LineSource,
  columns: readonly Column[],
  known?: readonly Column[],
): LineReader {
  const { input, emit, context, onMalformed } = source;
  const rows = createJsonRowReader(columns, input, context, onMalformed, known);
  const parseRow = (text: string, offset: number): unknown => {
    const value = parseLine(source, text, offset);
    return value === undefined ? undefined : rows.read(value, text, offset);
  };
  // True within the first MiB of the file. A column that no line there has is reported as missing.
  let isInHead = source.whole !== undefined;
  return {
    line(text, offset) {
      isInHead ||= offset === 0;
      if (isInHead && offset >= HEAD_BYTES) {
        isInHead = false;
        rows.reportMissing(`The first MiB of ${input}`);
      }
      const row = rows.scan(text, offset) ?? parseRow(text, offset);
      if (row !== undefined) emit(row, offset);
    },
    end() {
      if (isInHead) rows.reportMissing(input);
    },
  };
}

function readUntyped(source: LineSource, bigints: 'fail' | 'string'): LineReader {
  const { input, emit, context, onMalformed } = source;
  // A number that cannot be read exactly is valid JSON, so `malformed: 'skip'` does not drop its line.
  const onInexact = context.reject === undefined ? withLine(fail, source.whole) : onMalformed;
  const shapes = new ShapeCache();
  const accept = (value: unknown, text: string, offset: number): void => {
    if (context.isRewrite === true) assertNoneRounded(input, text);
    emit(value, offset);
  };
  return {
    line(text, offset) {
      let value = shapes.parse(text);
      if (value !== undefined) return accept(value, text, offset);
      value = parseLine(source, text, offset);
      if (value === undefined) return;
      if (mayHaveBigInteger(text) || mayHaveBigExponent(text)) {
        const integers: string[] = [];
        const quoted = replaceBigIntegers(text, (literal) => {
          integers.push(literal);
          return `"${literal}"`;
        });
        const inexact = findInexact(bigints === 'fail' ? integers[0] : undefined, quoted);
        if (inexact !== undefined) {
          const hint = context.isRewrite === true ? EXACT_SCHEMA_HINT : inexact.hint;
          return onInexact({ ...inexact, hint, record: { input, offset, text } });
        }
        if (quoted !== text) value = JSON.parse(quoted);
      }
      shapes.miss(text, value);
      accept(value, text, offset);
    },
  };
}

/** Returns undefined for a blank line, and for an invalid one that is skipped or rejected. */
function parseLine(
  { input, context, onMalformed, skips, whole }: LineSource,
  text: string,
  offset: number,
): unknown {
  if (whole === undefined && text.trim() === '') return undefined;
  try {
    return JSON.parse(text);
  } catch (cause) {
    whole?.failInvalid(text, cause);
    const { problem, hint, losesRecords } = diagnoseInvalid(text, offset);
    const malformed = { problem, hint, record: { input, offset, text }, cause };
    // The usual remedy, to skip such lines, would lose valid records.
    if (losesRecords && !skips && !context.reject) fail(malformed);
    onMalformed(malformed);
    return undefined;
  }
}

/**
 * Throws if parsing the line rounds a number, which a run that replaces the file would then write back changed. Plain
 * integers are not checked here, because the option `bigints` covers them.
 */
function assertNoneRounded(file: string, line: string): void {
  const rounded = findRoundedNumbers(line).find((numeral) => /[.e]/i.test(numeral));
  if (rounded === undefined) return;
  throw roundingError(file, rounded, EXACT_SCHEMA_HINT);
}

/** Explains a line that is not one JSON value. `losesRecords` is true if skipping the line would drop valid data. */
function diagnoseInvalid(
  text: string,
  offset: number,
): { problem: string; hint: string; losesRecords: boolean } {
  if (hasSeveralValues(text))
    return {
      problem: 'Several JSON values on one line',
      hint: SEVERAL_VALUES_HINT,
      losesRecords: true,
    };
  const startsArray = offset === 0 && /^\s*\[/.test(text);
  const hint = startsArray ? JSON_ARRAY_HINT : INVALID_JSON_HINT;
  return { problem: 'Invalid JSON', hint, losesRecords: startsArray };
}

/** A string, which may be cut off, a bracket, or a run of other characters. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"?|[[\]{}]|[^\s"[\]{}]+/g;

/** Returns whether a line starts with two complete JSON values. */
function hasSeveralValues(text: string): boolean {
  let depth = 0;
  let start = 0;
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') depth--;
    if (depth > 0) continue;
    const end = index + token.length;
    if (parseJson(text.slice(start, end)) === undefined) return false;
    if (start > 0) return true;
    start = end;
  }
  return false;
}

function fail(malformed: MalformedRecord): never {
  throw malformedError(malformed);
}

/** Describes a big integer that may not become a string, or else a number in `text` that is too large. */
function findInexact(
  integer: string | undefined,
  text: string,
): Omit<MalformedRecord, 'record'> | undefined {
  if (integer !== undefined) {
    return {
      problem: 'Inexact integer',
      detail: `${integer} is too large for a number, which loses precision from 2^53 on`,
      hint: "Set `bigints: 'string'` to read such integers as strings.",
    };
  }
  const infinite = findInfinity(text);
  if (infinite === undefined) return undefined;
  return {
    problem: 'Inexact number',
    detail: `${infinite} is too large, and would become Infinity`,
    hint: "Write it as a JSON string, or declare its column as 'json' in a schema.",
  };
}
