// Writes Parquet one row group at a time. The bytes depend only on the rows.
import {
  builtInOutput,
  type OutputFormat,
  type PartFormatter,
  type RangeReader,
} from '@lisping/core';
import type { ByteWriter, ParquetWriter, SchemaElement } from 'hyparquet-writer';
import { resetSnappyCompressor } from '../compression/snappy-compressor.ts';
import { WRITER_ZONE_KEY } from '../legacy-time/stored-time.ts';
import { hyparquetWriter } from '../libraries.ts';
import { jsonView } from '../json/output.ts';
import { optionError } from '../options.ts';
import type { OutputColumns } from '../schema/write-row.ts';
import { mapLeaves, type Field } from '../types/column-type.ts';
import { declareColumns } from '../types/declaration.ts';
import { PARQUET_WRITER_DIALECT, type WriterDialect } from './writer-dialect.ts';
import { readFooter } from './footer.ts';
import {
  describeChunk,
  LeafWriter,
  type GroupSize,
  type LeafColumn,
  type WrittenChunk,
} from './leaf-writer.ts';
import { FieldTree } from './nested/shredder.ts';
import { createPushRow, type PushRow } from './push-row.ts';
import { addDigests, digestRowGroup, ROW_DIGEST_KEY } from './row-digest.ts';
import { BOUND_BYTES_MAX } from './statistics.ts';

const GROUP_ROWS_MAX = 100_000;
/** Limits the values of a row group. Their buffers take two to four times as much memory. */
const GROUP_BYTES_MAX = 10 * 1024 * 1024;
/**
 * A very wide table gets larger row groups. Each group costs about 100 bytes for each leaf, so with
 * a fixed size, the footer would grow with the square of the columns.
 */
const LEAF_BYTES_MIN = 1024;
/**
 * The most buffer memory that the next row group reuses. Buffers never shrink, so their total would
 * keep growing if each row group had its large values in another column.
 */
const REUSED_MEMORY_MAX = 4 * GROUP_BYTES_MAX;
/** For a smaller row group, starting the WebAssembly compressor costs more than it saves. */
const WASM_GROUP_BYTES_MIN = 192 * 1024;

export function parquetOutput(
  output: OutputColumns,
  dialect: WriterDialect = PARQUET_WRITER_DIALECT,
): OutputFormat {
  if (output.columns.length === 0)
    throw optionError(dialect.name, 'a file needs a column', 'Partition by fewer columns.');
  const columns = output.columns.map((column) =>
    mapLeaves(column, (leaf) => ({ ...leaf.type, parquet: dialect.storageOf(leaf) })),
  );
  const { root, leaves } = new FieldTree(columns);
  // Each task evaluates the whole program, but most do not write this output. So its code is
  // generated on demand.
  let pushRow: PushRow | undefined;
  const createGroup = (): RowGroup => {
    pushRow ??= createPushRow({ ...output, columns }, root);
    return new RowGroup(leaves, pushRow);
  };
  return {
    ...builtInOutput(dialect.name, () => openFile(columns, dialect, createGroup)),
    fileSchema: {
      format: 'parquet',
      columns: declareColumns(output.columns),
      ...(dialect.name === 'hive' && {
        dialect: dialect.name,
        timeZone: dialect.properties[WRITER_ZONE_KEY],
      }),
    },
    binary: {
      suffix: '.parquet',
      asText: jsonView(output),
      emptyFile: () => emptyFile(columns, dialect),
      countRecords,
    },
  };
}

function emptyFile(columns: readonly Field[], dialect: WriterDialect): Uint8Array {
  const file = createWriter(columns, dialect);
  writeFooter(file);
  return takeBytes(file.out).slice();
}

function* countRecords(size: number): RangeReader<number> {
  return (yield* readFooter(size)).groups.reduce((sum, { rows }) => sum + rows, 0);
}

function openFile(
  fields: readonly Field[],
  dialect: WriterDialect,
  createGroup: () => RowGroup,
): PartFormatter {
  let file: OpenFile | undefined;
  // Null at first and after `buffer.flush`, so that an idle file holds no buffers.
  let group: RowGroup | null = null;
  const writeGroup = (): OpenFile => {
    file ??= createWriter(fields, dialect);
    if (group !== null && group.rows > 0) file.groups.push(group.write(file));
    return file;
  };
  return {
    header: '',
    format(key, value) {
      group ??= createGroup();
      group.push(key, value);
      if (!group.isFull) return '';
      const { out } = writeGroup();
      if (group.memory <= REUSED_MEMORY_MAX) group.clear();
      else group = null;
      return takeBytes(out);
    },
    buffer: {
      bytes: () => group?.memory ?? 0,
      flush() {
        if (group === null) return new Uint8Array(0);
        const { out } = writeGroup();
        group = null;
        return takeBytes(out);
      },
    },
    footer() {
      const written = writeGroup();
      group = null;
      writeFooter(written);
      return takeBytes(written.out);
    },
  };
}

interface OpenFile {
  readonly dialect: WriterDialect;
  readonly out: ByteWriter;
  readonly writer: ParquetWriter;
  readonly groups: WrittenGroup[];
}

interface WrittenGroup {
  readonly rows: number;
  readonly bytes: number;
  readonly chunks: readonly WrittenChunk[];
  /** The digest of the rows, or 0 if the file needs none. */
  readonly digest: bigint;
}

/** The rows that have yet to be written, by column. */
class RowGroup implements GroupSize {
  rows = 0;
  bytes = 0;
  capacity = 0;
  readonly #leaves: readonly LeafWriter[];
  readonly #pushRow: PushRow;

  constructor(leaves: readonly LeafColumn[], pushRow: PushRow) {
    this.#leaves = leaves.map((leaf) => new LeafWriter(leaf, this));
    this.#pushRow = pushRow;
  }

  /**
   * A buffer counts twice, since those that it has outgrown take as much until the next garbage
   * collection.
   */
  get memory(): number {
    return 2 * this.capacity;
  }

  get isFull(): boolean {
    const bytesMax = Math.max(GROUP_BYTES_MAX, LEAF_BYTES_MIN * this.#leaves.length);
    return this.rows >= GROUP_ROWS_MAX || this.bytes >= bytesMax;
  }

  push(key: unknown, value: unknown): void {
    this.#pushRow(key, value, this.#leaves);
    this.rows++;
  }

  /** Removes the rows. The next row group gets the buffers, which saves growing them again. */
  clear(): void {
    for (const leaf of this.#leaves) leaf.clear();
    this.rows = 0;
    this.bytes = 0;
  }

  write({ dialect, out, writer, groups }: OpenFile): WrittenGroup {
    // Row groups have similar sizes, so this saves growing the buffer step by step.
    out.ensure(Math.min(this.bytes, Math.ceil(1.1 * (groups.at(-1)?.bytes ?? 0))));
    const stateless = writer.compressors.SNAPPY;
    const compress = this.bytes < WASM_GROUP_BYTES_MIN ? stateless : resetSnappyCompressor();
    const start = out.offset;
    const chunks = this.#leaves.map((leaf) => leaf.write(out, compress, dialect.version));
    const entries = dialect.digestsRows ? this.#leaves.map((leaf) => leaf.viewEntries()) : null;
    const digest = entries === null ? 0n : digestRowGroup(entries, this.rows);
    return { rows: this.rows, bytes: out.offset - start, chunks, digest };
  }
}

function writeFooter({ dialect, writer, groups }: OpenFile): void {
  writer.row_groups = groups.map(({ rows, bytes, chunks }) => {
    const columns = chunks.map((chunk) => describeChunk(chunk, dialect.version));
    const sizes = columns.map((column) => column.meta_data?.total_uncompressed_size ?? 0n);
    return {
      columns,
      total_byte_size: sizes.reduce((sum, size) => sum + size, 0n),
      num_rows: BigInt(rows),
      total_compressed_size: BigInt(bytes),
    };
  });
  writer.num_rows = BigInt(groups.reduce((sum, { rows }) => sum + rows, 0));
  if (dialect.digestsRows) {
    const value = String(groups.map(({ digest }) => digest).reduce(addDigests, 0n));
    writer.kvMetadata = [...(writer.kvMetadata ?? []), { key: ROW_DIGEST_KEY, value }];
  }
  void writer.finish(); // the destination is synchronous
}

/** Returns the bytes so far, and releases their buffer, since a task may have many files open. */
function takeBytes(out: ByteWriter): Uint8Array {
  const written = out.getBytes();
  out.buffer = new ArrayBuffer(0);
  out.view = new DataView(out.buffer);
  out.index = 0; // `offset` keeps counting
  return written;
}

function createWriter(columns: readonly Field[], dialect: WriterDialect): OpenFile {
  const library = hyparquetWriter();
  const schema = [
    { name: dialect.rootName, num_children: columns.length },
    ...columns.flatMap(elementsOf),
  ];
  const kvMetadata = Object.entries(dialect.properties).map(([key, value]) => ({ key, value }));
  const out = new library.ByteWriter();
  const writer = new library.ParquetWriter({
    writer: out,
    schema,
    createdBy: dialect.createdBy,
    ...(kvMetadata.length > 0 && { kvMetadata }),
    statisticsTruncateLength: BOUND_BYTES_MAX,
  });
  return { dialect, out, writer, groups: [] };
}

/** Returns a field's part of the file's schema, in the standard forms of LogicalTypes.md. */
function elementsOf({ name, type, isNullable, id }: Field): SchemaElement[] {
  const repetition = isNullable ? 'OPTIONAL' : 'REQUIRED';
  const own = {
    name,
    repetition_type: repetition,
    ...(id !== undefined && { field_id: id }),
  } as const;
  const collection = (kind: 'LIST' | 'MAP', entry: string, parts: Field[]): SchemaElement[] => [
    { ...own, num_children: 1, converted_type: kind, logical_type: { type: kind } },
    { name: entry, repetition_type: 'REPEATED', num_children: parts.length },
    ...parts.flatMap(elementsOf),
  ];
  switch (type.kind) {
    case 'scalar':
      return [{ ...own, ...type.parquet.element }];
    case 'struct':
      return [{ ...own, num_children: type.fields.length }, ...type.fields.flatMap(elementsOf)];
    case 'list':
      return collection('LIST', 'list', [type.item]);
    case 'map':
      return collection('MAP', 'key_value', [type.key, type.value]);
  }
}
