// Reads the footer of a Parquet file: its columns, and where their chunks are in each row group.
import type { ByteRange, RangeReader } from '@lisping/core';
import type { ColumnMetaData, RowGroup, SchemaElement, SchemaTree } from 'hyparquet';
import { assertWithin, LIMITS } from '../columnar/limits.ts';
import { fetchFooter } from '../columnar/row-groups.ts';
import { hyparquet } from '../libraries.ts';
import { withoutInvalidAnnotation } from './annotations.ts';
import { ThriftScanner } from './thrift.ts';

/** Most footers are shorter, and then take one request. */
const TAIL_BYTES = 32 * 1024;
/** The footer's length and the magic number. */
const TRAILER_BYTES = 8;
/** Keeps the bounds of days and times as they are stored. The library would round them to Dates. */
const EXACT_TIMES = {
  dateFromDays: BigInt,
  timestampFromMilliseconds: BigInt,
  timestampFromMicroseconds: BigInt,
  timestampFromNanoseconds: BigInt,
};

export interface Footer {
  readonly columns: readonly SchemaTree[];
  /** The groups that have rows, in file order. Each range reaches to the next group. */
  readonly groups: readonly Group[];
  readonly writer: WriterNotes;
}

/** What a file says about the program that wrote it. */
export interface WriterNotes {
  /** Such as `parquet-mr version 1.8.1`, or empty. */
  readonly createdBy: string;
  /** The name of the schema's root, such as `hive_schema`. */
  readonly rootName: string;
  /** The key-value metadata. */
  readonly properties: ReadonlyMap<string, string>;
}

export interface Group extends ByteRange {
  readonly rows: number;
  /** The number of rows in the file before this group. */
  readonly firstRow: number;
  /** For each column, the chunks of its leaves. */
  readonly chunks: readonly (readonly Chunk[])[];
}

export interface Chunk extends ByteRange {
  readonly meta: ColumnMetaData;
}

/** Returns the end of a file, from the start of its footer. */
export function* readFooterBytes(size: number): RangeReader<Uint8Array> {
  const last = (length: number): ByteRange => ({ start: size - length, length });
  const tail = yield last(Math.min(size, TAIL_BYTES));
  const trailer = Buffer.from(tail.subarray(-TRAILER_BYTES));
  const magic = trailer.toString('latin1', 4);
  if (magic === 'PARE') throw new Error('it is encrypted, which is not supported');
  if (magic !== 'PAR1') throw new Error('it does not end with "PAR1"');
  const length = trailer.readUInt32LE() + TRAILER_BYTES;
  return length > tail.length ? yield* fetchFooter(last(length)) : tail.subarray(-length);
}

/**
 * The planner and each task of a file need its footer, and parsing it can cost more than the rows
 * that a filter leaves.
 */
let lastParsed:
  { readonly size: number; readonly bytes: Buffer; readonly footer: Footer } | undefined;

export function* readFooter(size: number): RangeReader<Footer> {
  const tail = yield* readFooterBytes(size);
  if (lastParsed?.size !== size || !lastParsed.bytes.equals(tail)) {
    // Frees the old footer first, since a parsed one takes many times its bytes.
    lastParsed = undefined;
    const copy = new Uint8Array(tail);
    lastParsed = { size, bytes: Buffer.from(copy.buffer), footer: parseFooter(copy, size) };
  }
  return lastParsed.footer;
}

function parseFooter(tail: Uint8Array, size: number): Footer {
  const { length } = tail;
  new ThriftScanner(tail).skipStruct();
  const metadata = hyparquet().parquetMetadata(tail, { geoparquet: false, parsers: EXACT_TIMES });
  assertSchema(metadata.schema);
  const schema = metadata.schema.map(withoutInvalidAnnotation);
  const columns = hyparquet().parquetSchema({ schema }).children;
  const leaves = columns.map(leavesOf);
  const groups: Omit<Group, 'length'>[] = [];
  let firstRow = 0;
  for (const group of metadata.row_groups.filter(({ num_rows: rows }) => rows !== 0n)) {
    groups.push({ ...locate(group, leaves, size), firstRow });
    firstRow += Number(group.num_rows);
  }
  groups.sort((a, b) => a.start - b.start);
  if (groups.some(({ start }) => !(start >= 0 && start < size - length)))
    throw new Error('a row group lies outside the file');
  return {
    columns,
    writer: {
      createdBy: metadata.created_by ?? '',
      rootName: metadata.schema[0]?.name ?? '',
      properties: new Map(metadata.key_value_metadata?.map(({ key, value = '' }) => [key, value])),
    },
    groups: groups.map((group, at) => ({
      ...group,
      length: (groups[at + 1]?.start ?? size - length) - group.start,
    })),
  };
}

/**
 * Checks the nodes of a schema before the library builds their tree by recursion. They are in
 * preorder, and each has the number of its children.
 */
function assertSchema(elements: readonly SchemaElement[]): void {
  // For each group around the next node, the number of its children that have yet to start.
  const open: number[] = [];
  for (const { name, num_children: children = 0 } of elements) {
    if (typeof name !== 'string' || !Number.isInteger(children) || children < 0) break;
    assertWithin(LIMITS.depth, open.length, 'its schema');
    if (open.length > 0) open[open.length - 1]!--;
    open.push(children);
    while (open.at(-1) === 0) open.pop();
    if (open.length === 0) return;
  }
  throw new Error('its schema is corrupt');
}

/** Names the leaf of a chunk in an error. */
export function nameColumn({ path_in_schema: path }: ColumnMetaData): string {
  return `column "${path.join('.')}"`;
}

export function leavesOf(node: SchemaTree): SchemaTree[] {
  return node.children.length === 0 ? [node] : node.children.flatMap(leavesOf);
}

function locate(
  group: RowGroup,
  leavesByColumn: readonly (readonly SchemaTree[])[],
  size: number,
): Omit<Group, 'length' | 'firstRow'> {
  const rows = Number(group.num_rows);
  let next = 0;
  let first = Infinity;
  const chunkOf = ({ path, element }: SchemaTree): Chunk => {
    const {
      meta_data: meta,
      crypto_metadata: crypto,
      file_path: file,
    } = group.columns[next++] ?? {};
    const name = `column "${path.join('.')}"`;
    if (crypto || file) throw new Error(`${name} is encrypted or external, which is not supported`);
    const matches = meta?.type === element.type && String(meta?.path_in_schema) === String(path);
    if (meta === undefined || !matches || !(rows > 0 && meta.num_values >= rows))
      throw new Error(`${name} does not match the schema or its row group`);
    const start = Number(meta.dictionary_page_offset || meta.data_page_offset);
    const length = Number(meta.total_compressed_size);
    if (!(start >= 0 && length >= 0 && start + length <= size))
      throw new Error(`${name} lies outside the file`);
    first = Math.min(first, start);
    return { meta, start, length };
  };
  const chunks = leavesByColumn.map((leaves) => leaves.map(chunkOf));
  return { rows, chunks, start: first };
}
