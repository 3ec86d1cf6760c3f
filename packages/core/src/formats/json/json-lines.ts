// The JSON Lines format.
import {
  assert,
  findJsonTokens,
  parseJson,
  type InputFormat,
  type OutputFormat,
  type Untyped,
} from '@lisping/core';
import { lineFormat, type LineReader } from '../lines/line-format.ts';
import { readLineLimit, withLineLimit } from '../lines/line-limit.ts';
import { malformedError } from '../malformed.ts';
import {
  type DiagnosedSchema,
  tableOf,
  type Schema,
  type SchemaOptions,
  type Table,
} from '../schema/schema.ts';
import { textFormat } from '../text/text-format.ts';
import {
  INVALID_JSON_HINT,
  INVALID_OBJECT_HINT,
  JSON_ARRAY_HINT,
  NOT_FINITE_HINT,
  NOT_JSON_HINT,
  SEVERAL_VALUES_HINT,
} from './hints.ts';
import { jsonOutput } from './output.ts';
import {
  checkJsonOptions,
  prepareJsonReader,
  untypedJson,
  type Framing,
  type JsonLinesOptions,
  type RecordSource,
  type RowType,
} from './record-reader.ts';

const BOM = 0xfeff;
const LINES: Framing = { readsWholeFile: false, currentLine: () => undefined, parse: parseLine };

/**
 * Reads JSON Lines (NDJSON): each line is parsed as one record, and blank lines are skipped. By
 * default, invalid JSON, an integer that could be rounded, or a number that would become Infinity
 * fails the task with `LISPING_E_RECORD`.
 *
 * With a `schema`, each line must be an object, and a record has those columns, with their types. A
 * missing property is null. A numeric column also reads a number in quotes. A map is read from an
 * object or from a list of pairs, and is written as an object if its keys have the type `string`.
 *
 * As output, it writes a bigint or a Decimal as bare digits and a Date in ISO 8601. NaN and
 * infinities are errors. A job's pair is written as `[key, value]`, unless it has no value or there
 * is a schema.
 *
 * @typeParam T - The type of the records. It is not checked at run time.
 * @throws `LISPING_E_FORMAT` for an unknown or invalid option.
 * @example
 * job({ input: jsonLines<{ user: string }>(), map(event, emit) { emit(event.user, 1); } });
 */
export function jsonLines<const S extends Schema>(
  options: SchemaOptions<S> & Omit<JsonLinesOptions, 'bigints'>,
): Table<S>;
export function jsonLines<T = Untyped>(
  options?: JsonLinesOptions,
): InputFormat<T> & OutputFormat<T>;
/**
 * @hidden Takes a schema without `as const`, whose rows have no type. It is the last overload, so
 * that the type error for an invalid schema names the mistake.
 */
export function jsonLines<const S extends DiagnosedSchema<S>>(
  options: Omit<SchemaOptions, 'schema'> & { readonly schema: S } & Omit<
      JsonLinesOptions,
      'bigints'
    >,
): Table<Schema>;
export function jsonLines(
  options: JsonLinesOptions & Partial<SchemaOptions> = {},
): InputFormat<unknown> & OutputFormat<never> {
  const schema = checkJsonOptions('jsonLines', options);
  if (schema === null)
    return {
      ...createInput(options, null),
      ...untypedJson('jsonLines', options),
      ...jsonOutput(null),
    };
  return tableOf(
    'jsonLines',
    schema.columns,
    (matcher) => createInput(options, { matcher, policy: schema.policy }),
    jsonOutput,
    options,
  );
}

function createInput(options: JsonLinesOptions, type: RowType | null): InputFormat<unknown> {
  const openReader = prepareJsonReader('jsonLines', options, type);
  const format = lineFormat('jsonLines', (file, emit, context) =>
    droppingBoms(openReader(file, emit, context, LINES)),
  );
  const advice = 'If the file is one large JSON array, read it with json().';
  return textFormat(withLineLimit(format, readLineLimit('jsonLines', options, advice)), options);
}

/** Drops byte order marks from the start of each line, where joining files leaves them. */
function droppingBoms(reader: LineReader): LineReader {
  const drop = (text: string): string =>
    text.charCodeAt(0) === BOM ? text.replace(/^\uFEFF+/, '') : text;
  const { line, invalidLine } = reader;
  assert(invalidLine !== undefined, 'a JSON reader handles invalid text');
  return {
    ...reader,
    line: (text, offset) => line(drop(text), offset),
    invalidLine: (text, offset, marked) => invalidLine(drop(text), offset, drop(marked)),
  };
}

/** Returns undefined for a blank line, and for an invalid one that is skipped or rejected. */
function parseLine(
  text: string,
  offset: number,
  { input, context, onMalformed, skips }: RecordSource,
): unknown {
  if (text.trim() === '') return undefined;
  try {
    return JSON.parse(text);
  } catch (cause) {
    const { problem, hint, losesRecords } = diagnoseInvalid(text, offset);
    const malformed = { problem, hint, record: { input, offset, text }, cause };
    // The usual remedy, to skip such lines, would lose valid records.
    if (losesRecords && !skips && !context.reject) throw malformedError(malformed);
    onMalformed(malformed);
    return undefined;
  }
}

/**
 * Explains a line that is not one JSON value. `losesRecords` is true if skipping the line would
 * drop valid data.
 */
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
  const hint = startsArray ? JSON_ARRAY_HINT : suggestRepair(text.trim(), offset);
  return { problem: 'Invalid JSON', hint, losesRecords: startsArray };
}

/** Names json() only for a line that may be a part of a longer value. */
function suggestRepair(line: string, offset: number): string {
  if (!/^(?:["[\]{},]|-?\d|true|false|null)/.test(line)) return NOT_JSON_HINT;
  const tokens = [...findJsonTokens(line, TOKEN)];
  if (tokens.some((token) => /^[:,]*-?(?:NaN|Infinity)\b/.test(token))) return NOT_FINITE_HINT;
  const count = (bracket: string): number => tokens.filter((token) => token === bracket).length;
  if (!line.startsWith('{') || count('{') !== count('}')) return INVALID_JSON_HINT;
  const mayBeItem = offset > 0 && line.endsWith(',');
  return mayBeItem ? `${INVALID_OBJECT_HINT} ${JSON_ARRAY_HINT}` : INVALID_OBJECT_HINT;
}

/** A string, which may be cut off, a bracket, or a run of other characters. */
const TOKEN = /["[\]{}]|[^\s"[\]{}]+/g;

/** Returns whether a line starts with two complete JSON values. */
function hasSeveralValues(text: string): boolean {
  let depth = 0;
  let start = 0;
  let end = 0;
  for (const token of findJsonTokens(text, TOKEN)) {
    end = text.indexOf(token, end) + token.length;
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') depth--;
    if (depth > 0) continue;
    if (parseJson(text.slice(start, end).trim()) === undefined) return false;
    if (start > 0) return true;
    start = end;
  }
  return false;
}
