// The format for JSON that is not divided into lines. It reads the text of each record as JSON
// Lines reads a line.
import {
  json as jsonCodec,
  type Codec,
  type FormatContext,
  type InputFormat,
  type RecordParser,
  type Untyped,
} from '@lisping/core';
import { malformedError, type MalformedRecord } from '../malformed.ts';
import {
  inputOf,
  type DiagnosedSchema,
  type RowOf,
  type Schema,
  type SchemaOptions,
} from '../schema/schema.ts';
import type { TextOptions } from '../text/encodings.ts';
import { isInvalid } from '../text/invalid-text.ts';
import { markInvalid } from '../text/marked-text.ts';
import { longRecordError, readRecordLimit, type RecordLimit } from '../text/record-limit.ts';
import { textFormat } from '../text/text-format.ts';
import {
  checkJsonOptions,
  prepareJsonReader,
  untypedJson,
  type Framing,
  type JsonLinesOptions,
  type OpenReader,
  type RowType,
} from './record-reader.ts';
import { JsonSplitter } from './splitter.ts';
import { createInvalidLineHandler, endingWith, type LineReader } from '../lines/line-format.ts';

const INVALID = {
  problem: 'Invalid JSON',
  hint: 'Correct the file, or get it again if it is truncated. JSON allows no comments, code fences, trailing commas or NaN. json() cannot skip invalid JSON, because the start of the next record is then unknown. If each line is one record, jsonLines() can skip the invalid lines.',
};
const LONG_RECORD = {
  noun: 'record',
  advice:
    'Check the record for an unclosed string or bracket. If the file is one large object, read it with wholeFiles(), and parse it in map().',
};

/**
 * Reads JSON: each item of a top-level array is a record, and so is every other top-level value. A
 * file may have any number of such values, with or without white space between them. Each file is
 * streamed by one task.
 *
 * The options and the records are those of `jsonLines()`, which is also the format for writing.
 * `malformed: 'skip'` and `tryRead()` apply to a record that does not fit the schema. Invalid JSON
 * always fails the task with `LISPING_E_RECORD`, because the start of the next record is then
 * unknown.
 *
 * Without options, it is also the codec for JSON data, and the default for a job's values. Anything
 * that JSON would silently change, such as NaN, a Date, a Map or a nested undefined, fails the task
 * with `LISPING_E_KEY` or `LISPING_E_VALUE`. The properties of a key are sorted by name, so equal
 * objects form one group. With `output: json()`, a job prints key and value as JSON, with a TAB
 * between them.
 *
 * @typeParam T - The type of the records. It is not checked at run time.
 * @throws `LISPING_E_FORMAT` for an unknown or invalid option.
 * @example
 * read('users', json({ schema: { id: 'int' } })); // `[{"id": 1}, {"id": 2}]` gives two rows
 * job({ value: json<{ stop: string }>(), map(line, emit) { emit(line, { stop: line }); } });
 */
export function json<T = Untyped>(): InputFormat<T> & Codec<T>;
export function json<const S extends Schema>(
  options: SchemaOptions<S> & Omit<JsonLinesOptions, 'bigints'>,
): InputFormat<RowOf<S>>;
export function json<T = Untyped>(options?: JsonLinesOptions): InputFormat<T>;
/**
 * @hidden Takes a schema without `as const`, whose rows have no type. It is the last overload, so
 * that the type error for an invalid schema names the mistake.
 */
export function json<const S extends DiagnosedSchema<S>>(
  options: Omit<SchemaOptions, 'schema'> & { readonly schema: S } & Omit<
      JsonLinesOptions,
      'bigints'
    >,
): InputFormat<Untyped>;
export function json(options?: JsonLinesOptions & Partial<SchemaOptions>): InputFormat<unknown> {
  if (options === undefined) return { ...json({}), ...jsonCodec() };
  const schema = checkJsonOptions('json', options);
  if (schema === null) return { ...createInput(options, null), ...untypedJson('json', options) };
  return inputOf(
    'json',
    schema.columns,
    (matcher) => createInput(options, { matcher, policy: schema.policy }),
    options,
  );
}

function createInput(options: JsonLinesOptions, type: RowType | null): InputFormat<unknown> {
  return createFormat(options, prepareJsonReader('json', options, type));
}

/** Reads the text of each record of `json()`, without parsing it. */
export function jsonTexts(options: TextOptions): InputFormat<string> {
  return createFormat<string>(options, (_, emit) => ({ line: emit }));
}

function createFormat<R>(options: TextOptions, openReader: OpenReader<R>): InputFormat<R> {
  const limit = readRecordLimit('json', options, LONG_RECORD);
  const format: InputFormat<R> = {
    name: 'json',
    splittable: false,
    open: ({ file }, emit, context) =>
      createParser(file, limit, context, (framing) => openReader(file, emit, context, framing)),
  };
  return textFormat(format, options);
}

function createParser(
  input: string,
  limit: RecordLimit,
  context: FormatContext,
  openReader: (framing: Framing) => LineReader,
): RecordParser {
  const fail = (reason: Omit<MalformedRecord, 'record'>, text: string): never => {
    const { line, offset } = splitter;
    throw malformedError({ ...reason, line, record: { input, offset, text } });
  };
  const reader = openReader({
    readsWholeFile: true,
    currentLine: () => splitter.line,
    parse(text): unknown {
      try {
        return JSON.parse(text);
      } catch (cause) {
        return fail({ ...INVALID, cause }, text);
      }
    },
  });
  const onInvalidText = createInvalidLineHandler('json', input, reader, context);
  const splitter: JsonSplitter = new JsonSplitter(limit.bytes, {
    record(bytes, from, to) {
      const text = context.decode(bytes, from, to);
      if (text.includes('\uFFFD') && isInvalid(context, bytes, from, to))
        onInvalidText(text, splitter.offset, markInvalid(context, bytes, from, to));
      else reader.line(text, splitter.offset);
    },
    invalid: (detail, excerpt) => fail({ ...INVALID, detail }, excerpt),
    tooLarge(head) {
      throw longRecordError(limit, { input, offset: splitter.offset }, head, splitter.line);
    },
  });
  return endingWith(splitter, reader);
}
