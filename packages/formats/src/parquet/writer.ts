// Writes Parquet one row group at a time. The bytes depend only on the rows.
import {
  InvalidValueError,
  type OutputFormat,
  type PartFormatter,
  type Reading,
} from '@lisping/core';
import type { SchemaElement } from 'hyparquet-writer';
import { hyparquetWriter } from '../libraries.ts';
import { jsonOutput } from '../lines/json-rows.ts';
import { optionError } from '../options.ts';
import type { Column } from '../schema/schema.ts';
import { valuesOf } from '../schema/write-row.ts';
import { readFooter } from './footer.ts';

const GROUP_ROWS_MAX = 100_000;
/** Limits the estimated memory of a row group's values. */
const GROUP_BYTES_MAX = 32 * 1024 * 1024;
const VALUE_BYTES = 32;
/** parquet-java ignores the statistics of strings unless this has the form "NAME version N". */
const CREATED_BY = 'lisping version 1';

const TYPES: Readonly<Record<Column['type'], Omit<SchemaElement, 'name'>>> = {
  string: { type: 'BYTE_ARRAY', converted_type: 'UTF8', logical_type: { type: 'STRING' } },
  int: { type: 'INT64' },
  number: { type: 'DOUBLE' },
  bigint: { type: 'INT64' },
  boolean: { type: 'BOOLEAN' },
  date: {
    type: 'INT64',
    converted_type: 'TIMESTAMP_MILLIS',
    logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: true, unit: 'MILLIS' },
  },
};

export function parquetOutput(columns: readonly Column[]): OutputFormat {
  if (columns.length === 0)
    throw optionError('parquet', 'a file needs a column', 'Partition by fewer columns.');
  return {
    builtIn: 'parquet',
    binary: { suffix: '.parquet', asText: jsonOutput(columns), countRecords },
    openOutput: () => openFile(columns),
  };
}

function* countRecords(size: number): Reading<number> {
  return (yield* readFooter(size)).groups.reduce((sum, { rows }) => sum + rows, 0);
}

function openFile(columns: readonly Column[]): PartFormatter {
  let file: ReturnType<typeof createWriter> | undefined;
  let group: unknown[][] = columns.map(() => []);
  let bytes = 0;
  const flush = (isLast: boolean): Uint8Array => {
    const { out, writer } = (file ??= createWriter(columns));
    const columnData = columns.map(({ name, type }, at) => {
      const data = group[at]!;
      // Spark before 3.3 cannot read run-length encoded booleans, and a dictionary turns -0 into 0.
      const isPlain = type === 'boolean' || data.some((value) => Object.is(value, -0));
      return { name, data, offsetIndex: false, ...(isPlain && { encoding: 'PLAIN' as const }) };
    });
    void writer.write({ columnData, rowGroupSize: GROUP_ROWS_MAX }); // `out` is synchronous
    if (isLast) void writer.finish();
    [group, bytes] = [columns.map(() => []), 0];
    const written = out.getBytes();
    out.index = 0; // `offset` keeps counting
    return written;
  };
  return {
    header: '',
    format(key, value) {
      const items = value === undefined ? [key] : [key, value];
      const values = valuesOf(items, columns).map((each, at) => stored(each, columns[at]!));
      values.forEach((each, at) => {
        group[at]!.push(each);
        bytes += VALUE_BYTES + (typeof each === 'string' ? 2 * each.length : 0);
      });
      return group[0]!.length < GROUP_ROWS_MAX && bytes < GROUP_BYTES_MAX ? '' : flush(false);
    },
    footer: () => flush(true),
  };
}

function createWriter(columns: readonly Column[]) {
  const { ByteWriter, ParquetWriter } = hyparquetWriter();
  const schema = columns.map(({ name, type, isNullable }): SchemaElement => {
    return { name, repetition_type: isNullable ? 'OPTIONAL' : 'REQUIRED', ...TYPES[type] };
  });
  schema.unshift({ name: 'schema', num_children: columns.length });
  const out = new ByteWriter();
  return { out, writer: new ParquetWriter({ writer: out, schema, createdBy: CREATED_BY }) };
}

/** Converts a value that has the type of its column. The job may modify a Date after emitting it. */
function stored(value: unknown, { name, type }: Column): unknown {
  if (value === null || type === 'number' || type === 'boolean') return value;
  if (typeof value === 'string') {
    if (!/\p{Surrogate}/u.test(value)) return value;
    const problem = `column "${name}" has a lone surrogate, which UTF-8 cannot encode`;
    throw new InvalidValueError(problem, 'Call toWellFormed() on the string to replace it.');
  }
  if (typeof value !== 'bigint') return BigInt(Number(value));
  if (BigInt.asIntN(64, value) === value) return value;
  const problem = `column "${name}" has 64 bits in Parquet, but its value is ${value}`;
  throw new InvalidValueError(problem, "Declare it as 'string', and convert it with String().");
}
