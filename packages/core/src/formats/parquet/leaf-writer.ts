// Encodes the values of a leaf as they arrive, and writes them as the pages of a chunk. A leaf is a
// scalar column, or a scalar within a nested one. `nested/levels.ts` explains its entries and their
// levels.
//
// hyparquet-writer writes only the page headers and the footer. It takes a bigint or a `Uint8Array`
// for most values, and walks them five times, which was more than half of a pass that copies a
// table. Giving it explicit encodings and typed arrays saved little, and made files larger.
import { ByteWriter } from '@lisping/core';
import type { ByteWriter as FileWriter, ParquetWriter } from 'hyparquet-writer';
import { ReusedArray } from '../columnar/reused-array.ts';
import type { PhysicalValue, ScalarType } from '../types/column-type.ts';
import type { FormatVersion } from './writer-dialect.ts';
import { buildDictionary, type Dictionary } from './dictionary.ts';
import type { Levels } from './nested/levels.ts';
import {
  DICTIONARY_ENCODINGS,
  NO_BYTES,
  PageWriter,
  type Compress,
  type PageRange,
} from './page-writer.ts';
import {
  layoutOf,
  locateValues,
  writeInt32,
  writeInt64,
  writePlain,
  writeText,
  type Layout,
  type PlainValues,
} from './plain.ts';
import { writePacked, writeRuns } from './runs.ts';
import { boundsForFooter, findBounds, type Bounds } from './statistics.ts';

/** A page of plain values ends with the row that reaches this size. */
const PAGE_BYTES = 1024 * 1024;
/** The offsets of the values in the chunk that is being written. */
const STARTS = new ReusedArray();

// The writer has its own version of hyparquet, whose types it does not export.
type ColumnChunk = ParquetWriter['row_groups'][number]['columns'][number];

/** A leaf in the schema of a file. */
export interface LeafColumn {
  readonly type: ScalarType;
  /** The names from the top-level column down to the leaf. */
  readonly path: readonly string[];
  readonly levels: Levels;
}

/**
 * A chunk that has been written. A task keeps these for all its open files, and they take a fifth
 * of the memory of the library's form.
 */
export interface WrittenChunk {
  readonly leaf: LeafColumn;
  /** Offsets in the file. A dictionary lies between `start` and `dataStart`. */
  readonly start: number;
  readonly dataStart: number;
  readonly end: number;
  readonly uncompressedBytes: number;
  readonly entries: number;
  /** The entries without a value, which include empty lists. */
  readonly nulls: number;
  readonly bounds: Bounds | null;
}

/**
 * The size of a row group. Its leaves add to `bytes` and `capacity`. All three depend only on the
 * rows.
 */
export interface GroupSize {
  readonly rows: number;
  /** The bytes of the entries in the PLAIN encoding, with a byte for each level. */
  bytes: number;
  /** The bytes of the buffers that hold the entries. */
  capacity: number;
}

/** The buffers of a `LeafWriter`. A level that can only be 0 has none. */
export interface LeafEntries extends Pick<Layout, 'width'> {
  readonly leaf: LeafColumn;
  readonly count: number;
  /** The values that are not null, in the PLAIN encoding. */
  readonly values: DataView;
  readonly definitions: Uint8Array | undefined;
  readonly repetitions: Uint8Array | undefined;
}

/** The entries of one leaf in one row group. */
export class LeafWriter {
  readonly #leaf: LeafColumn;
  readonly #layout: Layout;
  readonly #group: GroupSize;
  readonly #plain: ByteWriter;
  /** The number of values that are not null. */
  #count = 0;
  /**
   * A byte for each entry, or null if the level can only be 0. `parseColumn` limits the depth, so a
   * byte is enough.
   */
  readonly #definitions: ByteWriter | null;
  readonly #repetitions: ByteWriter | null;
  /** How many of these two levels an entry has. */
  readonly #levelCount: number;

  constructor(leaf: LeafColumn, group: GroupSize) {
    const { definition, repetition } = leaf.levels;
    this.#leaf = leaf;
    this.#layout = layoutOf(leaf.type.parquet.element);
    this.#group = group;
    this.#plain = new ByteWriter(0, group);
    this.#definitions = definition > 0 ? new ByteWriter(0, group) : null;
    this.#repetitions = repetition > 0 ? new ByteWriter(0, group) : null;
    this.#levelCount = Math.sign(definition) + Math.sign(repetition);
  }

  /** Removes the entries, and keeps the buffers. */
  clear(): void {
    for (const out of [this.#plain, this.#definitions, this.#repetitions]) {
      if (out !== null) out.length = 0;
    }
    this.#count = 0;
  }

  pushValue(value: PhysicalValue, repetition: number): void {
    const start = this.#plain.length;
    writePlain(this.#plain, this.#layout, value);
    this.#finishValue(this.#plain.length - start, repetition);
  }

  /** Like `pushValue`, for generated code that knows the type of the leaf. So are the next two. */
  pushInt32(value: number, repetition: number): void {
    writeInt32(this.#plain, value);
    this.#finishValue(4, repetition);
  }

  pushInt64(value: number, repetition: number): void {
    writeInt64(this.#plain, value);
    this.#finishValue(8, repetition);
  }

  pushText(text: string, repetition: number): void {
    const start = this.#plain.length;
    writeText(this.#plain, text);
    this.#finishValue(this.#plain.length - start, repetition);
  }

  #finishValue(bytes: number, repetition: number): void {
    this.#count++;
    this.#group.bytes += bytes;
    if (this.#levelCount > 0) this.pushLevels(this.#leaf.levels.definition, repetition);
  }

  /**
   * Adds the levels of an entry. They are all that is stored of a null or an empty list, at the
   * leaf or above it.
   */
  pushLevels(definition: number, repetition: number): void {
    this.#definitions?.writeByte(definition);
    this.#repetitions?.writeByte(repetition);
    this.#group.bytes += this.#levelCount;
  }

  get #entries(): number {
    return this.#definitions?.length ?? this.#count;
  }

  viewEntries(): LeafEntries {
    return {
      leaf: this.#leaf,
      count: this.#entries,
      width: this.#layout.width,
      values: this.#plain.view,
      definitions: this.#definitions?.bytes,
      repetitions: this.#repetitions?.bytes,
    };
  }

  /** Writes the pages, and returns what the footer needs to know. */
  write(out: FileWriter, compress: Compress, version: FormatVersion): WrittenChunk {
    const values = locateValues(this.#plain, this.#layout, STARTS.take(this.#count + 1));
    const dictionary = buildDictionary(values);
    const pages = new PageWriter(out, compress, version);
    const start = out.offset;
    if (dictionary !== null) pages.writeDictionary(dictionary.entries);
    const dataStart = out.offset;
    const encoding = dictionary === null ? 'PLAIN' : DICTIONARY_ENCODINGS[version].indexes;
    for (const range of this.#splitIntoPages(values, dictionary === null ? PAGE_BYTES : Infinity)) {
      const levels = {
        repetitions: encodeLevels(this.#repetitions, this.#leaf.levels.repetition, range),
        definitions: encodeLevels(this.#definitions, this.#leaf.levels.definition, range),
      };
      pages.writeData(range, encoding, levels, encodeValues(values, dictionary, range));
    }

    return {
      leaf: this.#leaf,
      start,
      dataStart,
      end: out.offset,
      uncompressedBytes: pages.uncompressedBytes,
      entries: this.#entries,
      nulls: this.#entries - this.#count,
      bounds: findBounds(dictionary?.entries ?? values),
    };
  }

  /**
   * Divides the entries between rows, as pages of version 2 require. Nulls after the last value
   * stay in its page.
   */
  #splitIntoPages({ count, starts }: PlainValues, pageBytes: number): PageRange[] {
    const definitions = this.#definitions?.bytes;
    const repetitions = this.#repetitions?.bytes;
    const entries = this.#entries;
    if (starts[count]! <= pageBytes)
      return [
        { start: 0, end: count, entriesStart: 0, entriesEnd: entries, rows: this.#group.rows },
      ];

    const { definition } = this.#leaf.levels;
    let page = { start: 0, end: 0, entriesStart: 0, entriesEnd: 0, rows: 0 };
    const pages = [page];
    for (let entry = 0; entry < entries; entry++) {
      const { start, end } = page;
      const startsRow = repetitions === undefined || repetitions[entry] === 0;
      if (startsRow && end < count && starts[end]! - starts[start]! >= pageBytes) {
        page = { start: end, end, entriesStart: entry, entriesEnd: entry, rows: 0 };
        pages.push(page);
      }
      if (startsRow) page.rows++;
      if (definitions === undefined || definitions[entry] === definition) page.end++;
      page.entriesEnd++;
    }
    return pages;
  }
}

function encodeLevels(levels: ByteWriter | null, max: number, range: PageRange): Uint8Array {
  if (levels === null) return NO_BYTES;
  const out = new ByteWriter();
  const inPage = levels.bytes.subarray(range.entriesStart, range.entriesEnd);
  writeRuns(out, new Uint16Array(inPage), 32 - Math.clz32(max));
  return out.take();
}

/** Returns the entry of a chunk in the footer. */
export function describeChunk(chunk: WrittenChunk, version: FormatVersion): ColumnChunk {
  const { leaf, start, dataStart, end, bounds } = chunk;
  const { element } = leaf.type.parquet;
  const hasDictionary = dataStart > start;
  const { entries, indexes } = DICTIONARY_ENCODINGS[version];
  // parquet-java 1.8, which Hive 2 has, does not know `min_value` and `max_value`. If a chunk
  // counts any nulls, it takes both bounds for 0, and a filter skips rows that match
  // (PARQUET-1217).
  const countsNulls = version === 2 || chunk.nulls === 0;
  return {
    file_offset: BigInt(start),
    meta_data: {
      type: layoutOf(element).type,
      encodings: hasDictionary ? [...new Set([entries, indexes])] : ['PLAIN'],
      path_in_schema: [...leaf.path],
      codec: 'SNAPPY',
      num_values: BigInt(chunk.entries),
      total_compressed_size: BigInt(end - start),
      total_uncompressed_size: BigInt(chunk.uncompressedBytes),
      data_page_offset: BigInt(dataStart),
      statistics: {
        ...(countsNulls && { null_count: BigInt(chunk.nulls) }),
        ...(bounds && boundsForFooter(bounds, element)),
      },
      ...(hasDictionary && { dictionary_page_offset: BigInt(start) }),
    },
  };
}

function encodeValues(
  { layout, bytes, starts }: PlainValues,
  dictionary: Dictionary | null,
  { start, end }: PageRange,
): Uint8Array {
  const plain = bytes.subarray(starts[start], starts[end]);
  if (dictionary === null && layout.type !== 'BOOLEAN') return plain;
  const out = new ByteWriter();
  if (dictionary === null) {
    // Spark before 3.3 cannot read run-length encoded booleans.
    writePacked(out, new Uint16Array(plain), 1);
  } else {
    out.writeByte(dictionary.bitWidth);
    writeRuns(out, dictionary.indexes.subarray(start, end), dictionary.bitWidth);
  }
  return out.bytes.subarray(0, out.length);
}
