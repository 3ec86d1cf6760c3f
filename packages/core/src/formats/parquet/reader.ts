// Reads the row groups of a Parquet file. A row group stores each column as a separate chunk of
// bytes, and the reader fetches only the chunks of the columns in use.
import type { Decoder, InputFormat, RangeReader } from '@lisping/core';
import type { SchemaTree } from 'hyparquet';
import { binaryFormat } from '../binary/binary-format.ts';
import { STANDARD_DIALECT, type Dialect } from '../binary/dialect.ts';
import type { Project } from '../binary/table-input.ts';
import type { ColumnCursor } from '../columnar/column-cursor.ts';
import { indexByName } from '../columnar/column-names.ts';
import { GroupReader } from '../columnar/group-reader.ts';
import { assertWithin, GroupMemory, LIMITS } from '../columnar/limits.ts';
import {
  COMPRESSION_RATIO,
  groupsInSplit,
  readChunks,
  splitBetweenGroups,
} from '../columnar/row-groups.ts';
import type { DeclaredColumn } from '../schema/typed-values.ts';
import { DeletedRows } from './deleted-rows.ts';
import { FlatCursor } from './flat-cursor.ts';
import {
  leavesOf,
  nameColumn,
  readFooter,
  type Chunk,
  type Group,
  type WriterNotes,
} from './footer.ts';
import { findGroupBounds } from './group-bounds.ts';
import { NestedCursor } from './nested/cursor.ts';
import { prepareColumn, type FileDialect } from './prepare-column.ts';
import { applyTableColumns } from './table-columns.ts';
import type { ColumnNode } from './values.ts';

const UNKNOWN_WRITER: WriterNotes = { createdBy: '', rootName: '', properties: new Map() };

export function parquetInput(
  project: Project,
  dialect: Dialect = STANDARD_DIALECT,
): InputFormat<unknown> {
  return binaryFormat({
    name: 'parquet',
    kind: 'Parquet file',
    compressionRatio: COMPRESSION_RATIO,
    *planSplits({ size }, splitBytes) {
      return splitBetweenGroups((yield* readFooter(size)).groups, size, splitBytes);
    },
    *read({ file, fileSize, start, length }, emit, context) {
      const footer = yield* readFooter(fileSize);
      const { nodes, table } = applyTableColumns(footer.columns, context.base?.table);
      const names = nodes.filter(({ isDropped }) => !isDropped).map(({ element }) => element.name);
      const projection = project(file, names, table ? { ...context, base: { table } } : context);
      const keepsTimes = table?.ignoresFileCalendar === true;
      const writer = keepsTimes ? UNKNOWN_WRITER : footer.writer;
      const fileDialect = { ...dialect, file, writer, context };
      const findColumn = indexByName(nodes, (node) => (node.isDropped ? null : node.element.name));
      const columns = projection.columns.map(({ name, declared }) =>
        resolveColumn(nodes, findColumn(name), declared, fileDialect),
      );
      const reader = new GroupReader({
        format: 'parquet',
        file,
        projection,
        columns,
        emit,
        context,
      });
      const deleted = table?.deletedRows;
      const deletedRows = deleted === undefined ? null : new DeletedRows(deleted);
      const inSplit = groupsInSplit(footer.groups, { start, length });
      yield* readGroups(inSplit, reader, deletedRows);
    },
  });
}

/** Emits the rows of a split's groups, except for the groups that their statistics rule out. */
function* readGroups(
  inSplit: readonly Group[],
  reader: GroupReader<ReadColumn>,
  deletedRows: DeletedRows | null,
): RangeReader<void> {
  const findDeleted = ({ firstRow, rows }: Group): Uint8Array | null =>
    deletedRows?.maskOf(firstRow, rows) ?? null;
  const groups = reader.selectGroups(inSplit, findGroupBounds, findDeleted);
  reader.expect(
    groups.map((group) => ({
      group,
      chunksOf: (wanted) => wanted.flatMap((column) => chunksOf(group, column)),
    })),
  );
  for (const group of groups) {
    const mask = findDeleted(group);
    const memory = new GroupMemory(group.length);
    yield* reader.read(
      group,
      (wanted) => openColumns(group, wanted, reader.decodeText, memory),
      mask,
    );
  }
}

/** A column that is read. `index` is its position in the file. */
interface ReadColumn {
  readonly index: number;
  readonly declared: DeclaredColumn | undefined;
  readonly node: SchemaTree;
  /** For each leaf that the file has in this column, whether `node` still has it. */
  readonly isLeafRead: readonly boolean[];
}

/** Prepares the file's column at `index` for reading. */
function resolveColumn(
  nodes: readonly ColumnNode[],
  index: number,
  declared: DeclaredColumn | undefined,
  dialect: FileDialect,
): ReadColumn {
  const stored = nodes[index]!;
  const node = prepareColumn(stored, declared?.field, dialect);
  return { index, declared, node, isLeafRead: findReadLeaves(stored, node) };
}

/** A copy of a leaf shares its `path` with the original, even if it is renamed. */
function findReadLeaves(stored: SchemaTree, read: SchemaTree): boolean[] {
  const paths = new Set(leavesOf(read).map(({ path }) => path));
  return leavesOf(stored).map(({ path }) => paths.has(path));
}

function chunksOf(group: Group, { index, isLeafRead }: ReadColumn): Chunk[] {
  return group.chunks[index]!.filter((_, at) => isLeafRead[at]);
}

/** Refuses a chunk before it is fetched, if the footer shows that a value in it is too large. */
function assertAveragesFit({ meta }: Chunk, rows: number): void {
  const entries = Number(meta.num_values);
  const bytesPerEntry = Number(meta.total_uncompressed_size) / entries;
  const column = nameColumn(meta);
  assertWithin(LIMITS.valueBytes, bytesPerEntry, `a value of ${column}`);
  assertWithin(LIMITS.rowItems, entries / rows, `a row of ${column}`);
}

function* openColumns(
  group: Group,
  columns: readonly ReadColumn[],
  decodeText: Decoder,
  memory: GroupMemory,
): RangeReader<ColumnCursor[]> {
  const wanted = columns.flatMap((column) => chunksOf(group, column));
  for (const chunk of wanted) assertAveragesFit(chunk, group.rows);
  const bytes = yield* readChunks(wanted);
  return columns.map((read) => {
    const { node, declared } = read;
    const chunks = chunksOf(group, read).map((chunk) => ({ ...chunk, bytes: bytes.get(chunk)! }));
    const column = { node, declared, chunks, rows: group.rows, decodeText, memory };
    const isFlat = node.children.length === 0 && node.element.repetition_type !== 'REPEATED';
    return isFlat ? new FlatCursor(column) : new NestedCursor(column);
  });
}
