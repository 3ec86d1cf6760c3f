// Turns the text of each JSON record into a value or a typed row. `json()` and `jsonLines()` share
// this reader and its options, and differ in their `Framing`.
import {
  findInfinity,
  mayHaveBigExponent,
  mayHaveBigInteger,
  parseJson,
  replaceBigIntegers,
  shorten,
  type FormatContext,
  type OnRecord,
  type InputFormat,
} from '@lisping/core';
import type { LineReader } from '../lines/line-format.ts';
import {
  createMalformedHandler,
  malformedError,
  type MalformedOption,
  type MalformedRecord,
  type OnMalformed,
  skipsMalformed,
} from '../malformed.ts';
import type { ColumnMatcher } from '../schema/column-matcher.ts';
import { UNTYPED_TEXT_TABLE } from '../schema/partition-columns.ts';
import { assertChoice, assertFormatOptions } from '../options.ts';
import type { Column } from '../schema/column.ts';
import { columnsOf, type SchemaOptions } from '../schema/schema.ts';
import { refusesUnknown, type UnknownOption } from '../schema/unknown-fields.ts';
import type { TextOptions } from '../text/encodings.ts';
import { acceptsInvalidText } from '../text/invalid-text.ts';
import { hasInvalidMark } from '../text/marked-text.ts';
import { roundingError } from '../types/exact.ts';
import { checkSpellingOptions, type SpellingOptions } from '../types/spellings.ts';
import { mayHideField } from './invalid-members.ts';
import { limitNesting } from './nesting.ts';
import { findRoundedNumbers } from './numerals.ts';
import { createJsonRowReader, HEAD_BYTES } from './rows.ts';
import { ShapeCache } from './shape.ts';
import { createSurveyReader } from './survey.ts';
import type { UnknownPolicy } from './unknown.ts';

/**
 * The hint for a run that replaces its input. The usual one, `bigints: 'string'`, would write
 * numbers back as strings.
 */
const EXACT_SCHEMA_HINT =
  "Give the format a schema that declares its column as 'bigint' or as a decimal, such as 'decimal(38,18)'.";

/** An error shows this many characters of a number. */
const NUMERAL_SHOWN_MAX = 100;

const JSON_OPTIONS: readonly string[] = [
  'schema',
  'optional',
  'malformed',
  'unknown',
  'bigints',
  'decimalMark',
  'dateOrder',
  'encoding',
  'maxRecordBytes',
];

/** The options of `jsonLines()` and `json()`. */
export interface JsonLinesOptions
  extends TextOptions, MalformedOption, UnknownOption, SpellingOptions {
  /**
   * What to do with an integer beyond ±(2^53 - 1), which a number cannot hold exactly. `'string'`
   * keeps its digits as a string; smaller integers remain numbers. [default: `'fail'`]
   */
  readonly bigints?: 'fail' | 'string';
}

/** What depends on how a format divides a file into records. */
export interface Framing {
  /** True if a reader always starts at the start of its file. */
  readonly readsWholeFile: boolean;
  /** Returns the line on which the current record starts, if the format counts lines. */
  currentLine(): number | undefined;
  /** Parses a record, and reports invalid JSON. Returns undefined if there is no value to emit. */
  parse(text: string, offset: number, source: RecordSource): unknown;
}

/** One split, and where its records and errors go. */
export interface RecordSource {
  readonly format: string;
  readonly input: string;
  readonly emit: OnRecord<unknown>;
  readonly context: FormatContext;
  readonly onMalformed: OnMalformed;
  /** True with `malformed: 'skip'`. */
  readonly skips: boolean;
  readonly framing: Framing;
}

/** How the records of a format with a schema become rows. */
export interface RowType {
  readonly matcher: ColumnMatcher;
  readonly policy: UnknownPolicy;
}

/** Creates the reader of one split. */
export type OpenReader<R> = (
  input: string,
  emit: OnRecord<R>,
  context: FormatContext,
  framing: Framing,
) => LineReader;

/**
 * Returns null without a schema.
 *
 * @throws `LISPING_E_FORMAT` for an unknown option or an invalid schema.
 */
export function checkJsonOptions(
  format: string,
  options: JsonLinesOptions & Partial<SchemaOptions>,
): { columns: Column[]; policy: UnknownPolicy } | null {
  assertFormatOptions(format, options, JSON_OPTIONS);
  checkSpellingOptions(format, options);
  const columns = columnsOf(format, options);
  const refuses = refusesUnknown(format, options);
  if (columns === null) return null;
  return { columns, policy: refuses ? { kind: 'fail', schema: columns } : { kind: 'ignore' } };
}

/** Returns what a dataset must know of a JSON format without a schema. */
export function untypedJson(
  format: string,
  options: JsonLinesOptions,
): Pick<InputFormat<unknown>, 'table' | 'skipsMalformed'> {
  return { table: UNTYPED_TEXT_TABLE, skipsMalformed: skipsMalformed(format, options) };
}

/** @throws `LISPING_E_FORMAT` if `malformed` or `bigints` is invalid. */
export function prepareJsonReader(
  format: string,
  options: JsonLinesOptions,
  type: RowType | null,
): OpenReader<unknown> {
  const skips = skipsMalformed(format, options);
  const { bigints = 'fail' } = options;
  assertChoice(format, 'bigints', bigints, ['fail', 'string']);
  return (input, emit, context, framing) => {
    const onMalformed = withLine(createMalformedHandler(skips, context), framing);
    const source = { format, input, emit, context, onMalformed, skips, framing };
    const reader = type === null ? readUntyped(source, bigints) : readTyped(source, type, options);
    return limitNesting(reader, input);
  };
}

function withLine(handle: OnMalformed, framing: Framing): OnMalformed {
  return (malformed) => handle({ ...malformed, line: framing.currentLine() });
}

function readTyped(
  source: RecordSource,
  { matcher, policy }: RowType,
  spelling: SpellingOptions,
): LineReader {
  const { input, emit, context, onMalformed, framing } = source;
  const rows = createJsonRowReader(matcher, input, context, onMalformed, policy, spelling);
  if (context.onSimilarFields !== undefined) return createSurveyReader(rows.similar, context);
  const parseRow = (text: string, offset: number): unknown => {
    const value = framing.parse(text, offset, source);
    return value === undefined ? undefined : rows.read(value, text, offset);
  };
  // True within the first MiB of the file. A column that no line there has is reported as missing.
  let isInHead = framing.readsWholeFile;
  const readRow = (text: string, offset: number): unknown => {
    isInHead ||= offset === 0;
    if (isInHead && offset >= HEAD_BYTES) {
      isInHead = false;
      rows.reportMissing(`The first MiB of ${input}`);
    }
    return rows.scan(text, offset) ?? parseRow(text, offset);
  };
  const line = (text: string, offset: number): void => {
    const row = readRow(text, offset);
    if (row !== undefined) emit(row, offset);
  };
  return {
    line,
    // Invalid bytes count only if they can affect the row.
    invalidLine(text, offset, marked) {
      isInHead ||= offset === 0;
      if (parseJson(text) === undefined || mayHideField(marked, matcher.selected)) {
        if (acceptsInvalid(source, text, offset)) line(text, offset);
        return;
      }
      const row = readRow(text, offset);
      if (row === undefined) return;
      if (!hasInvalidMark(readRow(marked, offset)) || acceptsInvalid(source, text, offset))
        emit(row, offset);
    },
    end() {
      if (isInHead) rows.reportMissing(input);
      rows.reportSimilar();
    },
  };
}

/** Returns whether to go on with a record that has invalid bytes where they matter. */
function acceptsInvalid(source: RecordSource, text: string, offset: number): boolean {
  const { format, input, context, onMalformed, framing } = source;
  // Invalid JSON must fail json(), which cannot know where the next record starts.
  if (framing.readsWholeFile && parseJson(text) === undefined) return true;
  return acceptsInvalidText(context, format, { record: { input, offset, text } }, onMalformed);
}

function readUntyped(source: RecordSource, bigints: 'fail' | 'string'): LineReader {
  const { input, emit, context, onMalformed, framing } = source;
  // A number that cannot be read exactly is valid JSON, so `malformed: 'skip'` does not drop its
  // line.
  const onInexact = context.reject === undefined ? withLine(fail, framing) : onMalformed;
  const shapes = new ShapeCache();
  const accept = (value: unknown, text: string, offset: number): void => {
    if (context.isRewrite === true) assertNoneRounded(input, text);
    emit(value, offset);
  };
  const reader: LineReader = {
    line(text, offset) {
      let value = shapes.parse(text);
      if (value !== undefined) return accept(value, text, offset);
      value = framing.parse(text, offset, source);
      if (value === undefined) return;
      if (mayHaveBigInteger(text) || mayHaveBigExponent(text)) {
        let refusedInteger: string | undefined;
        const quoted = replaceBigIntegers(text, (literal) => {
          if (bigints === 'fail') refusedInteger ??= literal;
          return `"${literal}"`;
        });
        const inexact =
          refusedInteger === undefined ? findOverflow(quoted) : describeBigInteger(refusedInteger);
        if (inexact !== undefined) {
          const hint = context.isRewrite === true ? EXACT_SCHEMA_HINT : inexact.hint;
          return onInexact({ ...inexact, hint, record: { input, offset, text } });
        }
        if (quoted !== text) value = JSON.parse(quoted);
      }
      shapes.miss(text, value);
      accept(value, text, offset);
    },
    // Without a schema, the program may use any part of a record.
    invalidLine(text, offset) {
      if (acceptsInvalid(source, text, offset)) reader.line(text, offset);
    },
  };
  return reader;
}

/**
 * Throws if parsing the line rounds a number, which a run that replaces the file would then write
 * back changed. Plain integers are not checked here, because the option `bigints` covers them.
 */
function assertNoneRounded(file: string, line: string): void {
  const rounded = findRoundedNumbers(line).find((numeral) => /[.e]/i.test(numeral));
  if (rounded === undefined) return;
  throw roundingError(file, shorten(rounded, NUMERAL_SHOWN_MAX), EXACT_SCHEMA_HINT);
}

function fail(malformed: MalformedRecord): never {
  throw malformedError(malformed);
}

type Inexact = Omit<MalformedRecord, 'record'>;

function describeBigInteger(integer: string): Inexact {
  return {
    problem: 'Inexact integer',
    detail: `${shorten(integer, NUMERAL_SHOWN_MAX)} is too large for a number, which loses precision from 2^53 on`,
    hint: "Set `bigints: 'string'` to read such integers as strings.",
  };
}

/** Describes a number in a record that is too large for a double, if it has one. */
function findOverflow(text: string): Inexact | undefined {
  const infinite = findInfinity(text);
  if (infinite === undefined) return undefined;
  return {
    problem: 'Inexact number',
    detail: `${shorten(infinite, NUMERAL_SHOWN_MAX)} is too large, and would become Infinity`,
    hint: "Write it as a JSON string, or declare its column as 'json' in a schema.",
  };
}
