// Compares an output's columns with the header and the first row of a CSV file.
import { plural, shorten, type FileSchema, type InputFile, type RangeReader } from '@lisping/core';
import { csv } from '../csv/csv.ts';
import { firstRecords } from '../preview/first-records.ts';
import { findReordered } from '../schema/column-order.ts';
import { includesName, namesOf } from '../schema/name-index.ts';
import { isScalar, type Field } from '../types/column-type.ts';
import {
  findRequired,
  missingColumn,
  otherType,
  type Comparison,
  type Fit,
  type Misfit,
} from './misfit.ts';

export type CsvSchema = Extract<FileSchema, { format: 'csv' }>;

/** Returns the fields of the first `count` records. */
export function readCsvStart(
  file: InputFile,
  { delimiter, quote, escape }: CsvSchema,
  count = 2,
): RangeReader<string[][]> {
  const format = csv({
    delimiter,
    quote,
    ...(escape !== false && { escape }),
    relaxQuotes: true,
    relaxColumnCount: true,
  });
  return firstRecords(format, file, { min: count, max: count, chunkBytes: 16_384 }, () => {});
}

export function* compareCsv(
  file: InputFile,
  schema: CsvSchema,
  columns: readonly Field[],
  comparison: Comparison,
): RangeReader<Fit> {
  const [first, second] = yield* readCsvStart(file, schema);
  if (first === undefined) return 'unknown';
  if (!schema.hasHeader)
    return compareWidth(first, columns, comparison) ?? compareRow(first, columns, schema) ?? 'fits';
  // Readers find a column by its position, so one can move to the path only if no old file stays.
  const isCompared = (at: number): boolean =>
    comparison.fate === 'kept' || !comparison.inPath.includes(first[at] ?? '');
  const header = first.filter((_, at) => isCompared(at));
  const row = second?.filter((_, at) => isCompared(at)) ?? [];
  return compareHeader(header, columns, comparison) ?? compareRow(row, columns, schema) ?? 'fits';
}

function compareHeader(
  header: readonly string[],
  columns: readonly Field[],
  comparison: Comparison,
): Misfit | undefined {
  const names = namesOf(columns);
  if (!header.some((name) => includesName(names, name))) {
    const problem = `starts with the fields ${quoted(header)}, but the output has the header ${quoted(names)}`;
    return { kind: 'layout', problem };
  }
  const missing = header.find((name) => !includesName(names, name));
  if (missing !== undefined && comparison.inPath.includes(missing)) {
    const problem = `has the partition column "${missing}" in its header, but Lisping writes it only to the path`;
    return { kind: 'unwritable type', problem };
  }
  if (missing !== undefined) return missingColumn(missing);
  const moved = header.findIndex((name, at) => name !== names[at]);
  if (moved < 0) return findRequired(columns.slice(header.length), comparison);
  const problem = `has "${header[moved]}" as column ${moved + 1}, but the output has "${names[moved]}" there`;
  const reordered = findReordered(columns);
  if (reordered === undefined) return { kind: 'layout', problem };
  const order = JSON.stringify([...new Set([...header, ...names])]);
  const remedy = `JavaScript moves names such as "${reordered}" to the start of a schema. To keep the table's order, give the output \`columns: ${order}\` instead of a schema. Convert Dates, bytes and any \`nulls\` to their text in map().`;
  return { kind: 'layout', problem, remedy };
}

/** Compares the first record of a file with an output that has no header. */
function compareWidth(
  first: readonly string[],
  columns: readonly Field[],
  comparison: Comparison,
): Misfit | undefined {
  if (first.every((text) => includesName(namesOf(columns), text)))
    return { kind: 'layout', problem: 'has a header, but the output has none' };
  const [only = ''] = first;
  if (first.length === 1 && columns.length > 1 && only.split(/[,;\t|]/).length === columns.length)
    return { kind: 'layout', problem: `has another delimiter, as in ${quoted(first)}` };
  if (first.length <= columns.length) return findRequired(columns.slice(first.length), comparison);
  const problem = `has ${plural(first.length, 'column')}, but the output lacks column ${columns.length + 1}`;
  return { kind: 'missing column', problem };
}

/** CSV declares no types, but the output's schema must be able to read the table's rows. */
function compareRow(
  row: readonly string[],
  columns: readonly Field[],
  { nulls }: CsvSchema,
): Misfit | undefined {
  for (const [at, column] of columns.entries()) {
    const text = row[at] ?? '';
    if (text === '' || nulls.includes(text) || !isScalar(column)) continue;
    if (column.type.fromText(text) === undefined)
      return otherType(column, `the value ${quoted([text])}`);
  }
  return undefined;
}

function quoted(fields: readonly string[]): string {
  return shorten(fields.map((text) => JSON.stringify(text)).join(', '), 200);
}
