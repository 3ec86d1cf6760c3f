// Reads the row groups of a Parquet file. It fetches only the chunks of the columns in use.
import {
  isLispingError,
  LispingError,
  type ByteRange,
  type Decoder,
  type FormatContext,
  type InputFormat,
  type OnRecord,
  type Reading,
} from '@lisping/core';
import type { DecodedArray, SchemaTree } from 'hyparquet';
import { binaryFormat, offsetInBlock } from '../binary/binary-format.ts';
import type { Project, FileColumns } from '../binary/table-input.ts';
import { hyparquetAssemble, hyparquetConvert } from '../libraries.ts';
import type { Vector } from '../schema/vectors.ts';
import { isInvalid, reportInvalidText } from '../text/invalid-text.ts';
import type { ColumnType } from '../types/column-type.ts';
import { leavesOf, readFooter, type Chunk, type Group } from './footer.ts';
import { fillAscending, pagesOf, type Page } from './pages.ts';
import { converterOf, isText, type Convert } from './values.ts';
import { vectorValues } from './vectors.ts';

/** Up to this depth, hyparquet stores each repetition and definition level in one byte. */
const DEPTH_MAX = 255;

export function parquetInput(project: Project): InputFormat<unknown> {
  return binaryFormat({
    name: 'parquet',
    kind: 'Parquet file',
    // Whole rows are about ten times as large, but most programs use only some columns.
    compressionRatio: 4,
    *planSplits({ size }, splitBytes) {
      const starts = [0];
      // As in parquet-java, a group belongs to the split that would hold its middle.
      for (const { start, length } of (yield* readFooter(size)).groups.slice(1))
        if (start + length / 2 - starts.at(-1)! > splitBytes && start > starts.at(-1)!)
          starts.push(start);
      return starts.map((start, at) => ({ start, length: (starts[at + 1] ?? size) - start }));
    },
    *read({ file, fileSize, start, length }, emit, context) {
      const footer = yield* readFooter(fileSize);
      const names = footer.columns.map(({ element }) => element.name);
      const projection = project(file, names, context);
      const selected = projection.columns.map(({ name, type }) => {
        const index = names.indexOf(name);
        if (index !== names.lastIndexOf(name)) throw new Error(`it has two columns "${name}"`);
        return { index, type, node: footer.columns[index]! };
      });
      for (const group of footer.groups) {
        if (group.start < start || group.start >= start + length) continue;
        const bytes = yield* readChunks(selected.flatMap(({ index }) => group.chunks[index]!));
        const decodeText = textDecoder(file, group, context);
        const cursors = selected.map(({ index, node, type }) => {
          const chunks = group.chunks[index]!.map((chunk) => ({
            ...chunk,
            bytes: bytes.get(chunk)!,
          }));
          const pages = valuesByRow({ node, type, chunks, rows: group.rows }, decodeText);
          const name = `Column "${node.element.name}" in ${file}`;
          return { name, pages, convert: converterOf(node, type), page: NO_ROWS, at: 0 };
        });
        emitRows(group, cursors, projection, emit);
      }
    },
  });
}

/** Some consecutive rows of one column. A row has `values[indexes[row]]`, or null if that index is -1. */
interface Rows {
  /** The physical values. */
  readonly values: DecodedArray;
  /** The same with the type of the schema. Null if there is none, or if a value does not fit it. */
  readonly typed: Vector['values'] | null;
  readonly indexes: Int32Array;
  readonly hasNulls: boolean;
}

const NO_ROWS: Rows = { values: [], typed: null, indexes: new Int32Array(0), hasNulls: false };

/** The position in the rows of one column. */
interface Cursor {
  /** For errors. */
  readonly name: string;
  readonly pages: Iterator<Rows, undefined>;
  readonly convert: Convert;
  page: Rows;
  at: number;
}

/** Emits the rows in batches, each of which ends with a page of some column. */
function emitRows(
  group: Group,
  cursors: readonly Cursor[],
  { toRow, toRows }: FileColumns,
  emit: OnRecord<unknown>,
): void {
  const fields: unknown[] = cursors.map(() => null);
  const checkedRowAt: BuildRow = (row, offset) => {
    for (let at = 0; at < cursors.length; at++) fields[at] = fieldOf(cursors[at]!, row);
    return toRow(fields, offset);
  };
  for (let first = 0; first < group.rows;) {
    let count = group.rows - first;
    for (const cursor of cursors) count = Math.min(count, rowsLeftInPage(cursor));
    emitBatch(group, first, count, toRows?.(cursors.map(vectorOf)) ?? checkedRowAt, emit);
    for (const cursor of cursors) cursor.at += count;
    first += count;
  }
}

/** Takes the position of a row in its batch. Returns undefined for a row that is skipped. */
type BuildRow = (row: number, offset: number) => object | undefined;

function emitBatch(
  group: Group,
  first: number,
  count: number,
  buildRow: BuildRow,
  emit: OnRecord<unknown>,
): void {
  for (let row = 0; row < count; row++) {
    const offset = offsetInBlock(group, first + row, group.rows);
    const record = buildRow(row, offset);
    if (record !== undefined) emit(record, offset);
  }
}

/** Moves on to the next page that has rows, if the current one has none left. */
function rowsLeftInPage(cursor: Cursor): number {
  while (cursor.at === cursor.page.indexes.length) {
    cursor.page = cursor.pages.next().value!; // `valuesByRow` checks the number of rows
    cursor.at = 0;
  }
  return cursor.page.indexes.length - cursor.at;
}

function vectorOf({ page: { typed, indexes, hasNulls }, at }: Cursor): Vector | null {
  return typed && { values: typed, indexes: indexes.subarray(at), hasNulls };
}

function fieldOf({ name, convert, page, at }: Cursor, row: number): unknown {
  const index = page.indexes[at + row]!;
  try {
    return index < 0 ? null : convert(page.values[index] as never);
  } catch (error) {
    if (!isLispingError(error)) throw error;
    throw new LispingError(error.code, `${name}: ${error.message}`, { hint: error.hint });
  }
}

/** Reads adjacent chunks with one request. */
function* readChunks(chunks: readonly Chunk[]): Reading<Map<Chunk, Uint8Array>> {
  const runs: Chunk[][] = [];
  const endOf = ({ start, length }: ByteRange): number => start + length;
  for (const chunk of chunks.toSorted((a, b) => a.start - b.start)) {
    const run = runs.at(-1);
    if (run !== undefined && endOf(run.at(-1)!) === chunk.start) run.push(chunk);
    else runs.push([chunk]);
  }
  const fetched = new Map<Chunk, Uint8Array>();
  for (const run of runs) {
    const { start } = run[0]!;
    const bytes = yield { start, length: endOf(run.at(-1)!) - start };
    for (const chunk of run)
      fetched.set(chunk, bytes.subarray(chunk.start - start, endOf(chunk) - start));
  }
  return fetched;
}

function textDecoder(file: string, group: Group, context: FormatContext): Decoder {
  return (bytes, start, end) => {
    const text = context.decode(bytes, start, end);
    if (text.includes('\uFFFD') && isInvalid(context, bytes, start, end))
      reportInvalidText(context, 'lines', file, group.start);
    return text;
  };
}

interface ColumnInGroup {
  readonly node: SchemaTree;
  readonly type: ColumnType | undefined;
  readonly chunks: readonly (Chunk & { readonly bytes: Uint8Array })[];
  readonly rows: number;
}

/** Yields the rows of each page of a flat column, or all rows of a nested one. */
function* valuesByRow(column: ColumnInGroup, decodeText: Decoder): Generator<Rows, undefined> {
  const { node, type, chunks } = column;
  const isFlat = node.children.length === 0 && node.element.repetition_type !== 'REPEATED';
  const bare = withoutTypes(node, ['0'], isFlat ? type : undefined);
  const leaves = leavesOf(bare).map(({ path, element }, at): LeafPages => {
    const nodes = [bare];
    for (const index of path.slice(1)) nodes.push(nodes.at(-1)!.children[Number(index)]!);
    const { bytes, meta } = chunks[at]!;
    const elements = nodes.map((each) => each.element);
    const decode = element.converted_type === 'UTF8' ? decodeText : null;
    return { name: path.join('.'), pages: pagesOf(bytes, { meta, elements, decode }) };
  });
  if (isFlat) yield* flatRows(column, leaves[0]!.pages);
  else yield nestedRows(column, bare, leaves);
}

interface LeafPages {
  readonly name: string;
  readonly pages: Iterable<Page>;
}

function* flatRows(column: ColumnInGroup, pages: Iterable<Page>): Generator<Rows, undefined> {
  const { node, type, chunks, rows } = column;
  if (Number(chunks[0]!.meta.num_values) !== rows) throw wrongRowsError(column);
  let previous = NO_ROWS;
  for (const page of pages) {
    const { values, indexes, definitions } = page;
    // A dictionary is converted once, for all its pages.
    const isKnown = values === previous.values || type === undefined;
    const typed = isKnown ? previous.typed : vectorValues(node, type, values);
    const hasNulls = indexes.length < definitions.length;
    previous = { values, typed, indexes: hasNulls ? indexesWithNulls(page) : indexes, hasNulls };
    yield previous;
  }
}

/** Overwrites the definition levels of a flat page with an index for each row. */
function indexesWithNulls({ indexes, definitions }: Page): Int32Array {
  for (let row = 0, next = 0; row < definitions.length; row++)
    definitions[row] = definitions[row] === 0 ? -1 : indexes[next++]!;
  return definitions;
}

function nestedRows(column: ColumnInGroup, bare: SchemaTree, leaves: readonly LeafPages[]): Rows {
  const { rows } = column;
  const assembled = leaves.map(({ name, pages }) => {
    const all = Array.from(pages, ({ values, indexes, definitions, repetitions }) => ({
      data: Array.from(indexes, (index): unknown => values[index]),
      definitions: new Uint8Array(definitions),
      repetitions: new Uint8Array(repetitions),
    }));
    const definitionLevels = Buffer.concat(all.map((page) => page.definitions));
    const repetitionLevels = Buffer.concat(all.map((page) => page.repetitions));
    const data = all.map((page) => page.data);
    const starts = repetitionLevels.reduce((sum, level) => sum + (level === 0 ? 1 : 0), 0);
    const values = definitionLevels.length || data.reduce((sum, { length }) => sum + length, 0);
    if ((repetitionLevels.length > 0 ? starts : values) !== rows || repetitionLevels[0]! > 0)
      throw wrongRowsError(column);
    return [name, { skipped: 0, data, definitionLevels, repetitionLevels }] as const;
  });
  const parsers = hyparquetConvert().DEFAULT_PARSERS;
  const values = hyparquetAssemble().assembleColumn(bare, new Map(assembled), parsers, 0, rows);
  return { values, typed: null, indexes: fillAscending(new Int32Array(rows)), hasNulls: false };
}

function wrongRowsError({ node }: ColumnInGroup): Error {
  return new Error(`column "${node.element.name}" does not have the rows of its row group`);
}

/** Removes the types and names of a column, so that hyparquet converts nothing but text. */
function withoutTypes(node: SchemaTree, path: string[], type?: ColumnType): SchemaTree {
  if (path.length > DEPTH_MAX) throw new Error('a column is nested too deeply');
  const { repetition_type: repetition = 'REQUIRED', type_length: length = 0 } = node.element;
  return {
    count: node.count,
    path,
    children: node.children.map((child, at) => withoutTypes(child, [...path, String(at)])),
    element: {
      name: path.at(-1)!,
      repetition_type: repetition,
      type_length: length,
      ...(isText(node.element, type) && { converted_type: 'UTF8' }),
    },
  };
}
