// Encodes the values of a scalar column as they arrive, and writes them as the pages of a chunk (ADR 78).
import { ByteWriter } from '@lisping/core';
import type { ByteWriter as FileWriter, ParquetWriter } from 'hyparquet-writer';
import { hyparquetWriterPages } from '../libraries.ts';
import type { Field, PhysicalValue, ScalarType } from '../types/column-type.ts';
import { buildDictionary, type Dictionary } from './dictionary.ts';
import { layoutOf, locateValues, writePlain, type Layout, type PlainValues } from './plain.ts';
import { writePacked, writeRuns } from './runs.ts';
import { boundsForFooter, findBounds, type Bounds } from './statistics.ts';

/** A page of plain values ends with the value that reaches this size. */
const PAGE_BYTES = 1024 * 1024;
/** An element of an array, and its share of the spare capacity. */
const NULL_BYTES = 12;
const NO_BYTES = new Uint8Array(0);

// The writer has its own version of hyparquet, whose types it does not export.
export type ColumnChunk = ParquetWriter['row_groups'][number]['columns'][number];
type PageHeader = Parameters<ReturnType<typeof hyparquetWriterPages>['writePageHeader']>[1];

type Compress = (bytes: Uint8Array) => Uint8Array;

/**
 * A chunk that has been written. A task keeps these for all its open files, and they take a fifth of the
 * memory of the library's form.
 */
export interface FlatChunk {
  readonly field: Field<ScalarType>;
  /** Offsets in the file. A dictionary lies between `start` and `dataStart`. */
  readonly start: number;
  readonly dataStart: number;
  readonly end: number;
  readonly uncompressedBytes: number;
  readonly rows: number;
  readonly nulls: number;
  readonly bounds: Bounds | null;
}

/** The rows of a data page, as ranges of the column's values and of its nulls. */
interface PageRange {
  readonly start: number;
  readonly end: number;
  readonly nullsStart: number;
  readonly nullsEnd: number;
}

/** The values of one column in one row group. */
export class FlatColumn {
  readonly #field: Field<ScalarType>;
  readonly #layout: Layout;
  readonly #plain = new ByteWriter();
  /** The number of values that are not null. */
  #count = 0;
  /** For each null, the number of other values before it. */
  readonly #nulls: number[] = [];

  constructor(field: Field<ScalarType>) {
    this.#field = field;
    this.#layout = layoutOf(field.type.parquet.element);
  }

  /**
   * The bytes of its buffers, which depend only on the values. The buffer counts twice, since those that it
   * has outgrown take as much until the next garbage collection.
   */
  get memory(): number {
    return 2 * this.#plain.bytes.length + NULL_BYTES * this.#nulls.length;
  }

  push(value: PhysicalValue | null): void {
    if (value === null) {
      this.#nulls.push(this.#count);
      return;
    }
    writePlain(this.#plain, this.#layout, value);
    this.#count++;
  }

  /** Writes the pages, and returns what the footer needs to know. */
  write(out: FileWriter, compress: Compress): FlatChunk {
    const values = locateValues(this.#plain, this.#layout, this.#count);
    const dictionary = buildDictionary(values);
    const pages = new PageWriter(out, compress);
    const start = out.offset;
    if (dictionary !== null) pages.writeDictionary(dictionary.entries);
    const dataStart = out.offset;
    const encoding = dictionary === null ? 'PLAIN' : 'RLE_DICTIONARY';
    for (const range of this.#splitIntoPages(values, dictionary === null ? PAGE_BYTES : Infinity)) {
      const levels = this.#field.isNullable ? this.#encodeLevels(range) : NO_BYTES;
      pages.writeData(range, encoding, levels, encodeValues(values, dictionary, range));
    }

    return {
      field: this.#field,
      start,
      dataStart,
      end: out.offset,
      uncompressedBytes: pages.uncompressedBytes,
      rows: this.#count + this.#nulls.length,
      nulls: this.#nulls.length,
      bounds: findBounds(dictionary?.entries ?? values),
    };
  }

  /** A null belongs to the page of the next value, or to the last page. */
  #splitIntoPages({ count, starts }: PlainValues, pageBytes: number): PageRange[] {
    const nulls = this.#nulls;
    const ranges: PageRange[] = [];
    let start = 0;
    let nullsStart = 0;
    while (starts[count]! - starts[start]! > pageBytes) {
      let end = start + 1;
      while (starts[end]! - starts[start]! < pageBytes) end++;
      if (end === count) break;
      let nullsEnd = nullsStart;
      while (nullsEnd < nulls.length && nulls[nullsEnd]! < end) nullsEnd++;
      ranges.push({ start, end, nullsStart, nullsEnd });
      start = end;
      nullsStart = nullsEnd;
    }
    return [...ranges, { start, end: count, nullsStart, nullsEnd: nulls.length }];
  }

  /** Returns the definition levels of a page: 0 for a null, and 1 for any other value. */
  #encodeLevels({ start, end, nullsStart, nullsEnd }: PageRange): Uint8Array {
    const nulls = this.#nulls.slice(nullsStart, nullsEnd);
    const levels = new Uint16Array(end - start + nulls.length).fill(1);
    nulls.forEach((valuesBefore, nullsBefore) => {
      levels[valuesBefore - start + nullsBefore] = 0;
    });
    const out = new ByteWriter();
    writeRuns(out, levels, 1);
    return out.take();
  }
}

/** Returns the entry of a chunk in the footer. */
export function describeChunk(chunk: FlatChunk): ColumnChunk {
  const { field, start, dataStart, end, bounds } = chunk;
  const { element } = field.type.parquet;
  const hasDictionary = dataStart > start;
  return {
    file_offset: BigInt(start),
    meta_data: {
      type: layoutOf(element).type,
      encodings: hasDictionary ? ['PLAIN', 'RLE_DICTIONARY'] : ['PLAIN'],
      path_in_schema: [field.name],
      codec: 'SNAPPY',
      num_values: BigInt(chunk.rows),
      total_compressed_size: BigInt(end - start),
      total_uncompressed_size: BigInt(chunk.uncompressedBytes),
      data_page_offset: BigInt(dataStart),
      statistics: {
        null_count: BigInt(chunk.nulls),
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

/** Compresses the pages of one chunk, and gives them their headers. */
class PageWriter {
  /** The size of the pages so far, with their headers. */
  uncompressedBytes = 0;
  readonly #out: FileWriter;
  readonly #compress: Compress;

  constructor(out: FileWriter, compress: Compress) {
    this.#out = out;
    this.#compress = compress;
  }

  writeDictionary({ count, bytes }: PlainValues): void {
    const header = { num_values: count, encoding: 'PLAIN' } as const;
    this.#write({ type: 'DICTIONARY_PAGE', dictionary_page_header: header }, NO_BYTES, bytes);
  }

  writeData(
    range: PageRange,
    encoding: 'PLAIN' | 'RLE_DICTIONARY',
    levels: Uint8Array,
    values: Uint8Array,
  ): void {
    const nulls = range.nullsEnd - range.nullsStart;
    const rows = range.end - range.start + nulls;
    const header = {
      num_values: rows,
      num_nulls: nulls,
      num_rows: rows,
      encoding,
      definition_levels_byte_length: levels.length,
      repetition_levels_byte_length: 0,
      is_compressed: true,
    };
    this.#write({ type: 'DATA_PAGE_V2', data_page_header_v2: header }, levels, values);
  }

  /** In a page of version 2, the levels are not compressed. */
  #write(
    header: Omit<PageHeader, 'uncompressed_page_size' | 'compressed_page_size'>,
    levels: Uint8Array,
    values: Uint8Array,
  ): void {
    const out = this.#out;
    const start = out.offset;
    const compressed = this.#compress(values);
    hyparquetWriterPages().writePageHeader(out, {
      uncompressed_page_size: levels.length + values.length,
      compressed_page_size: levels.length + compressed.length,
      ...header,
    });
    out.appendBytes(levels);
    this.uncompressedBytes += out.offset - start + values.length;
    out.appendBytes(compressed);
  }
}
