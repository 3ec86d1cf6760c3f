// The input format for Avro's object container files.
import type { InputFormat, RangeReader, Untyped } from '@lisping/core';
import type { Cursor } from '../binary/cursor.ts';
import { unsupported, type Describe } from '../binary/description.ts';
import { STANDARD_DIALECT, type Dialect } from '../binary/dialect.ts';
import { StoredText } from '../binary/stored-text.ts';
import {
  createReadText,
  type Block,
  assertMarker,
  decompressed,
  parseStart,
  supported,
  syncedFormat,
} from '../binary/synced-format.ts';
import { tableInput, type ColumnsOption, type Project } from '../binary/table-input.ts';
import type { BlockCodec } from '../compression/block.ts';
import type { Calendar } from '../legacy-time/file-calendar.ts';
import {
  findHiveCalendar,
  findSparkCalendar,
  type FileProperties,
} from '../legacy-time/stored-time.ts';
import { zlib } from '../libraries.ts';
import type { MalformedOption } from '../malformed.ts';
import type { DiagnosedSchema, RowOf, Schema, SchemaOptions } from '../schema/schema.ts';
import { isScalar } from '../types/column-type.ts';
import { compileSchema } from './schema.ts';
import {
  Decoder,
  extentOf,
  itemCount,
  readAs,
  sized,
  skipperOf,
  varint,
  type AvroType,
} from './types.ts';

const CODECS: Readonly<Record<string, BlockCodec | null>> = {
  null: null,
  deflate: 'raw-deflate',
  snappy: 'raw-snappy',
  zstandard: 'zstd',
  bzip2: 'bzip2',
};

/** How many nested fields `lisping head` declares. Named types can expand to billions. */
const DESCRIBED_PARTS_MAX = 200_000;
/** The deepest column that `parseColumn` accepts in a schema. */
const DESCRIBED_DEPTH_MAX = 100;

interface Header {
  readonly recordType: AvroType;
  readonly fields: NonNullable<AvroType['fields']>;
  readonly codec: BlockCodec | null;
  readonly marker: Uint8Array;
  readonly properties: FileProperties;
}

/**
 * Reads Avro container files, each with the Avro schema in its header. Files are split at their
 * sync markers, and may be compressed with deflate, Snappy, zstd or bzip2.
 *
 * With a `schema`, a row has those columns, with their types. Without one, a row has the fields of
 * the file's records, and then the columns of its `column=value` directories as strings. No value
 * is then rounded: a long is a bigint, a decimal is a string, and a map is an array of
 * `[key, value]`. If the file's values are not records, they are in the column `value`.
 *
 * @typeParam T - The type of the rows. It is not checked at run time.
 * @throws `LISPING_E_FORMAT` for an unknown or invalid option. A task fails with
 * `LISPING_E_INPUT_READ` for a corrupt file, `LISPING_E_LIMIT` for a block, a record or a schema
 * that is too large or deep, and `LISPING_E_RECORD` for a missing column or a value that does not
 * fit the schema.
 * @example
 * read('clicks', avro({ schema: { time: 'timestamp', user: 'string?' } }));
 * job({
 *   input: avro<{ tags: string[] }>(),
 *   map(row, emit) {
 *     for (const tag of row.tags) emit(tag, 1);
 *   },
 * });
 */
export function avro<const S extends Schema>(
  options: SchemaOptions<S> & MalformedOption,
): InputFormat<RowOf<S>>;
export function avro<T = Untyped>(options?: ColumnsOption): InputFormat<T>;
/**
 * @hidden Takes a schema without `as const`, whose rows have no type. It is the last overload, so
 * that the type error for an invalid schema names the mistake.
 */
export function avro<const S extends DiagnosedSchema<S>>(
  options: Omit<SchemaOptions, 'schema'> & { readonly schema: S } & MalformedOption,
): InputFormat<Untyped>;
export function avro(
  options: ColumnsOption & MalformedOption & Partial<SchemaOptions> = {},
): InputFormat<unknown> {
  return tableInput('avro', options, avroInput);
}

export function avroInput(
  project: Project,
  dialect: Dialect = STANDARD_DIALECT,
): InputFormat<unknown> {
  return syncedFormat({
    name: 'avro',
    kind: 'Avro file',
    markerAt: 'end',
    parseHeader,
    createBlockParser({ recordType, fields, codec, marker, properties }, context) {
      const names = fields.map(([name]) => name);
      const { columns, toRow, skipsMalformed } = project(context.file, names, context);
      const text = new StoredText({ format: 'avro', file: context.file, context, skipsMalformed });
      const readText = createReadText(text);
      const times = { file: context.file, calendar: findCalendar(properties), properties, context };
      const mayHaveTimes = /"date"|timestamp-/.test(properties.get('avro.schema') ?? '');
      // Adapting the compiled schema costs more than reading a small file, so it is avoided where
      // possible.
      const isStandard = dialect === STANDARD_DIALECT && !mayHaveTimes;
      const reading = { ...dialect, times };
      const indexes = new Map<string, number>();
      for (const [at, { name }] of columns.entries()) if (!indexes.has(name)) indexes.set(name, at);
      const readers = fields.map(([name, type]) => {
        const index = indexes.get(name) ?? -1;
        if (index < 0) return { index, read: skipperOf(type) };
        const field = columns[index]?.declared?.field;
        const hasFieldNames = field !== undefined && !isScalar(field);
        if (isStandard && !hasFieldNames) return { index, read: type.read };
        return { index, read: readAs(type, field, reading) };
      });
      const values: unknown[] = columns.map(() => null);
      const { emptyValues } = extentOf(recordType);
      // A column of nulls is not counted, so that it does not limit the records of a block.
      const nestedEmptyValues =
        emptyValues > 0
          ? 0
          : fields.reduce((sum, [, type]) => sum + Math.max(0, extentOf(type).emptyValues - 1), 0);
      const skipRecord = (decoder: Decoder): void => {
        for (const [, type] of fields) skipperOf(type)(decoder);
      };
      const parseBlock = (cursor: Cursor): Block<unknown> => {
        const count = varint(cursor);
        const bytes = sized(cursor);
        assertMarker(cursor, marker);
        const decoder = new Decoder(decompress(codec, bytes), readText, skipRecord);
        decoder.reserve(count, emptyValues);
        decoder.countEmptyValues(count * nestedEmptyValues);
        const next = (offset: number): unknown => {
          decoder.beginRecord();
          for (const { index, read } of readers) {
            const value = read(decoder);
            if (index >= 0) values[index] = value;
          }
          return toRow(values, offset);
        };
        return { count, next, end: () => decoder.assertDone() };
      };
      return { parseBlock, text };
    },
  });
}

function parseHeader(cursor: Cursor, file: string): Header {
  if (cursor.take(4).toString('latin1') !== 'Obj\x01')
    throw new Error('it does not start with "Obj" and version 1');
  const text = (): string => cursor.bytes.toString('utf8', cursor.skip(varint(cursor)), cursor.at);
  const metadata = new Map<string, string>();
  for (let count; (count = itemCount(cursor)) > 0;)
    for (; count > 0; count--) metadata.set(text(), text());
  const marker = cursor.take(16);
  const type = typeOf(metadata.get('avro.schema') ?? 'null');
  const codec = supported(CODECS, metadata.get('avro.codec') ?? 'null', 'codec', file);
  const fields = type.fields ?? [['value', type]];
  return { recordType: type, fields, codec, marker, properties: metadata };
}

function findCalendar(properties: FileProperties): Calendar {
  const marked =
    findHiveCalendar(properties, 'writer.proleptic') ?? findSparkCalendar(properties, 'DateTime');
  // Avro specifies the Gregorian calendar, but Hive 2 uses the hybrid one, and leaves no mark.
  return marked ?? 'assumed-gregorian';
}

let lastSchema: { readonly json: string; readonly type: AvroType } | undefined;

/**
 * Compiles a schema, unless the previous file had the same. For a small file, compiling costs more
 * than reading.
 */
function typeOf(json: string): AvroType {
  if (lastSchema?.json !== json) lastSchema = { json, type: compileSchema(json) };
  return lastSchema.type;
}

/**
 * Decompresses a block. In Avro, Snappy data ends with the CRC-32 of the decompressed bytes, which
 * is verified.
 */
function decompress(codec: BlockCodec | null, block: Buffer): Uint8Array {
  if (codec !== 'raw-snappy') return decompressed(codec, block).bytes;
  const { bytes } = decompressed(codec, block.subarray(0, -4));
  if (zlib().crc32(bytes) === block.readUInt32BE(block.length - 4)) return bytes;
  throw new Error('a block has an incorrect checksum');
}

/** Describes the columns of a file, for `lisping head`. */
export function* avroColumns(path: string, size: number): RangeReader<[string, Describe][]> {
  const { fields } = yield* parseStart(size, (cursor) => parseHeader(cursor, path));
  let partsLeft = DESCRIBED_PARTS_MAX;
  return fields.map(([name, type]) => {
    const { depth, parts } = extentOf(type);
    if (depth > DESCRIBED_DEPTH_MAX) return [name, unsupported('it is nested too deeply')];
    if (parts > partsLeft) return [name, unsupported('the file has too many nested fields')];
    partsLeft -= parts;
    return [name, type.describe];
  });
}
