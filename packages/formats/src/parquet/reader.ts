// Reads the row groups of a Parquet file. It fetches only the chunks of the columns in use.
import { isLispingError, LispingError } from '@lisping/core';
import type { ByteRange, FormatContext, InputFormat, OnRecord, Reading } from '@lisping/core';
import type { DecodedArray, SchemaTree } from 'hyparquet';
import { binaryFormat, offsetInBlock } from '../binary/binary-format.ts';
import type { Project } from '../binary/table-input.ts';
import { hyparquetAssemble, hyparquetConvert } from '../libraries.ts';
import type { Column } from '../schema/schema.ts';
import type { ToRow } from '../schema/typed-values.ts';
import { isInvalid, reportInvalidText } from '../text/invalid-text.ts';
import { leavesOf, readFooter, type Chunk, type Group } from './footer.ts';
import { pagesOf, type Page } from './pages.ts';
import { converterOf, isText, type Convert } from './values.ts';

/** Up to this depth, hyparquet stores each repetition and definition level in one byte. */
const DEPTH_MAX = 255;

export function parquetInput(project: Project): InputFormat<unknown> {
  return binaryFormat({
    name: 'parquet',
    kind: 'Parquet file',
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
      const { columns, toRow } = project(file, names, context);
      const selected = columns.map(({ name, type }) => {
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
          return { name, pages, convert: converterOf(node, type), page: [], at: 0 };
        });
        emitRows(group, cursors, toRow, emit);
      }
    },
  });
}

/** The position in the values of one column. */
interface Cursor {
  /** For errors. */
  readonly name: string;
  readonly pages: Iterator<DecodedArray, undefined>;
  readonly convert: Convert;
  page: DecodedArray;
  at: number;
}

function emitRows(group: Group, cursors: Cursor[], toRow: ToRow, emit: OnRecord<unknown>): void {
  const fields: unknown[] = cursors.map(() => null);
  for (let row = 0; row < group.rows; row++) {
    for (let column = 0; column < cursors.length; column++) {
      const cursor = cursors[column]!;
      while (cursor.at === cursor.page.length) {
        cursor.page = cursor.pages.next().value!;
        cursor.at = 0;
      }
      try {
        fields[column] = cursor.convert(cursor.page[cursor.at++] as never);
      } catch (error) {
        if (!isLispingError(error)) throw error;
        const { code, message, hint } = error;
        throw new LispingError(code, `${cursor.name}: ${message}`, { hint });
      }
    }
    const offset = offsetInBlock(group, row, group.rows);
    const record = toRow(fields, offset);
    if (record !== undefined) emit(record, offset);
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

type DecodeText = (bytes: Uint8Array) => string;

function textDecoder(file: string, group: Group, context: FormatContext): DecodeText {
  return (bytes) => {
    const text = context.decode(bytes, 0, bytes.length);
    if (text.includes('\uFFFD') && isInvalid(context, bytes, 0, bytes.length))
      reportInvalidText(context, 'lines', file, group.start);
    return text;
  };
}

interface ColumnInGroup {
  readonly node: SchemaTree;
  readonly type: Column['type'] | undefined;
  readonly chunks: readonly (Chunk & { readonly bytes: Uint8Array })[];
  readonly rows: number;
}

/** Yields arrays that have one value per row: one for each page of a flat column, or one for all rows. */
function* valuesByRow(
  { node, type, chunks, rows }: ColumnInGroup,
  stringFromBytes: DecodeText,
): Generator<DecodedArray, undefined> {
  const wrongRows = (): Error =>
    new Error(`column "${node.element.name}" does not have the rows of its row group`);
  const parsers = { ...hyparquetConvert().DEFAULT_PARSERS, stringFromBytes };
  const isFlat = node.children.length === 0 && node.element.repetition_type !== 'REPEATED';
  const bare = withoutTypes(node, ['0'], isFlat ? type : undefined);
  const root: SchemaTree = { count: 0, element: { name: '' }, children: [bare], path: [] };
  const leaves = leavesOf(bare).map(({ path, element }, at) => {
    const schemaPath = [root];
    for (const index of path) schemaPath.push(schemaPath.at(-1)!.children[Number(index)]!);
    const { bytes, meta } = chunks[at]!;
    const decoder = { pathInSchema: path, type: meta.type, element, schemaPath, parsers };
    return { name: path.join('.'), pages: pagesOf(bytes, meta, { ...decoder, utf8: false }) };
  });
  if (isFlat) {
    if (Number(chunks[0]!.meta.num_values) !== rows) throw wrongRows();
    for (const { data } of leaves[0]!.pages) yield data;
    return;
  }
  const assembled = leaves.map(({ name, pages }) => {
    const all = [...pages];
    const levels = (of: (page: Page) => unknown): Uint8Array =>
      Buffer.concat(all.map(of) as Uint8Array[]);
    const definitionLevels = levels((page) => page.definitionLevels);
    const repetitionLevels = levels((page) => page.repetitionLevels);
    const data = all.map((page) => page.data);
    const starts = repetitionLevels.reduce((sum, level) => sum + (level === 0 ? 1 : 0), 0);
    const values = definitionLevels.length || data.reduce((sum, { length }) => sum + length, 0);
    if ((repetitionLevels.length > 0 ? starts : values) !== rows || repetitionLevels[0]! > 0)
      throw wrongRows();
    return [name, { skipped: 0, data, definitionLevels, repetitionLevels }] as const;
  });
  yield hyparquetAssemble().assembleColumn(bare, new Map(assembled), parsers, 0, rows);
}

/** Removes the types and names of a column, so that hyparquet converts nothing but text. */
function withoutTypes(node: SchemaTree, path: string[], type?: Column['type']): SchemaTree {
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
