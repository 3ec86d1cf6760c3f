// Writes Parquet one row group at a time. The bytes depend only on the rows.
import {
  InvalidValueError,
  type OutputFormat,
  type PartFormatter,
  type Reading,
} from '@lisping/core';
import type { SchemaElement } from 'hyparquet-writer';
import { hyparquetWriter, hysnappy } from '../libraries.ts';
import { jsonOutput } from '../lines/json-rows.ts';
import { optionError } from '../options.ts';
import type { Column } from '../schema/schema.ts';
import { createValuesOf, type ValuesOf } from '../schema/write-row.ts';
import { readFooter } from './footer.ts';

const GROUP_ROWS_MAX = 100_000;
/** Limits the estimated memory of a row group's values. */
const GROUP_BYTES_MAX = 32 * 1024 * 1024;
const VALUE_BYTES = 32;
/** parquet-java ignores the statistics of strings unless this has the form "NAME version N". */
const CREATED_BY = 'lisping version 1';

/** How a column type is written. */
interface StoredType {
  readonly element: Omit<SchemaElement, 'name'>;
  /** Converts a value that has the type of its column, and is not null. The default keeps it. */
  convert?(value: unknown, column: string): unknown;
  /** Whether the values of a row group need the encoding PLAIN. By default, the library chooses. */
  needsPlain?(values: readonly unknown[]): boolean;
}

const TYPES: Readonly<Record<Column['type'], StoredType>> = {
  string: {
    element: { type: 'BYTE_ARRAY', converted_type: 'UTF8', logical_type: { type: 'STRING' } },
    convert: checkWellFormed,
  },
  int: { element: { type: 'INT64' }, convert: (value: number) => BigInt(value) },
  number: {
    element: { type: 'DOUBLE' },
    // A dictionary turns -0 into 0.
    needsPlain: (values) => values.some((value) => Object.is(value, -0)),
  },
  bigint: { element: { type: 'INT64' }, convert: checkInt64 },
  // Spark before 3.3 cannot read run-length encoded booleans.
  boolean: { element: { type: 'BOOLEAN' }, needsPlain: () => true },
  date: {
    element: {
      type: 'INT64',
      converted_type: 'TIMESTAMP_MILLIS',
      logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: true, unit: 'MILLIS' },
    },
    // The job may modify a Date after emitting it.
    convert: (value: Date) => BigInt(value.getTime()),
  },
};

export function parquetOutput(columns: readonly Column[]): OutputFormat {
  if (columns.length === 0)
    throw optionError('parquet', 'a file needs a column', 'Partition by fewer columns.');
  const valuesOf = createValuesOf(columns);
  return {
    builtIn: 'parquet',
    binary: { suffix: '.parquet', asText: jsonOutput(columns), countRecords },
    openOutput: () => openFile(columns, valuesOf),
  };
}

function* countRecords(size: number): Reading<number> {
  return (yield* readFooter(size)).groups.reduce((sum, { rows }) => sum + rows, 0);
}

function openFile(columns: readonly Column[], valuesOf: ValuesOf): PartFormatter {
  const types = columns.map(({ type }) => TYPES[type]);
  let file: ReturnType<typeof createWriter> | undefined;
  let group: unknown[][] = columns.map(() => []);
  let bytes = 0;
  const flush = (isLast: boolean): Uint8Array => {
    const { out, writer } = (file ??= createWriter(columns));
    const columnData = columns.map(({ name, type }, at) => {
      const data = group[at]!;
      const isPlain = TYPES[type].needsPlain?.(data) ?? false;
      return { name, data, offsetIndex: false, ...(isPlain && { encoding: 'PLAIN' as const }) };
    });
    // A compressor keeps its hash table, so a shared one would make the bytes depend on other files.
    writer.compressors.SNAPPY = hysnappy().snappyCompressor();
    void writer.write({ columnData, rowGroupSize: GROUP_ROWS_MAX }); // `out` is synchronous
    writer.compressors.SNAPPY = hysnappy().snappyCompress; // an open file keeps no compressor's memory
    if (isLast) void writer.finish();
    [group, bytes] = [columns.map(() => []), 0];
    const written = out.getBytes();
    // A task may have many files open, so none keeps the buffer of its last row group.
    out.buffer = new ArrayBuffer(0);
    out.view = new DataView(out.buffer);
    out.index = 0; // `offset` keeps counting
    return written;
  };
  return {
    header: '',
    format(key, value) {
      const values = valuesOf(key, value);
      // All values are converted first, so that a refused row leaves nothing in the group.
      for (let at = 0; at < values.length; at++) {
        const type = types[at]!;
        if (type.convert !== undefined && values[at] !== null)
          values[at] = type.convert(values[at], columns[at]!.name);
      }
      for (let at = 0; at < values.length; at++) {
        const each = values[at];
        group[at]!.push(each);
        bytes += VALUE_BYTES + (typeof each === 'string' ? 2 * each.length : 0);
      }
      return group[0]!.length < GROUP_ROWS_MAX && bytes < GROUP_BYTES_MAX ? '' : flush(false);
    },
    buffer: { bytes: () => bytes, flush: () => (bytes === 0 ? new Uint8Array(0) : flush(false)) },
    footer: () => flush(true),
  };
}

function createWriter(columns: readonly Column[]) {
  const { ByteWriter, ParquetWriter } = hyparquetWriter();
  const schema = columns.map(({ name, type, isNullable }): SchemaElement => {
    return { name, repetition_type: isNullable ? 'OPTIONAL' : 'REQUIRED', ...TYPES[type].element };
  });
  schema.unshift({ name: 'schema', num_children: columns.length });
  const out = new ByteWriter();
  return { out, writer: new ParquetWriter({ writer: out, schema, createdBy: CREATED_BY }) };
}

function checkWellFormed(value: string, column: string): string {
  if (!/\p{Surrogate}/u.test(value)) return value;
  const problem = `column "${column}" has a lone surrogate, which UTF-8 cannot encode`;
  throw new InvalidValueError(problem, 'Call toWellFormed() on the string to replace it.');
}

function checkInt64(value: bigint, column: string): bigint {
  if (BigInt.asIntN(64, value) === value) return value;
  const problem = `column "${column}" has 64 bits in Parquet, but its value is ${value}`;
  throw new InvalidValueError(problem, "Declare it as 'string', and convert it with String().");
}
