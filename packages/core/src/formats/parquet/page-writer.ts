// Writes the pages of a column chunk, in either version of Parquet. See "Data Pages" in
// apache/parquet-format.
import type { ByteWriter as FileWriter } from 'hyparquet-writer';
import { hyparquetWriterPages } from '../libraries.ts';
import type { FormatVersion } from './writer-dialect.ts';
import { LENGTH_BYTES, type PlainValues } from './plain.ts';

export const NO_BYTES: Uint8Array = new Uint8Array(0);

/** What each version calls the encodings of a dictionary. The bytes are the same. */
export const DICTIONARY_ENCODINGS = {
  1: { entries: 'PLAIN_DICTIONARY', indexes: 'PLAIN_DICTIONARY' },
  2: { entries: 'PLAIN', indexes: 'RLE_DICTIONARY' },
} as const;

type PageHeader = Parameters<ReturnType<typeof hyparquetWriterPages>['writePageHeader']>[1];

export type Compress = (bytes: Uint8Array) => Uint8Array;

/** The rows of a data page, as a range of the leaf's values and a range of its entries. */
export interface PageRange {
  readonly start: number;
  readonly end: number;
  readonly entriesStart: number;
  readonly entriesEnd: number;
  readonly rows: number;
}

interface EncodedLevels {
  readonly repetitions: Uint8Array;
  readonly definitions: Uint8Array;
}

interface DataPage extends EncodedLevels {
  readonly range: PageRange;
  readonly encoding: 'PLAIN' | 'PLAIN_DICTIONARY' | 'RLE_DICTIONARY';
  readonly values: Uint8Array;
}

/** Compresses the pages of one chunk, and gives them their headers. */
export class PageWriter {
  /** The size of the pages so far, with their headers. */
  uncompressedBytes = 0;
  readonly #out: FileWriter;
  readonly #compress: Compress;
  readonly #version: FormatVersion;

  constructor(out: FileWriter, compress: Compress, version: FormatVersion) {
    this.#out = out;
    this.#compress = compress;
    this.#version = version;
  }

  writeDictionary({ count, bytes }: PlainValues): void {
    const header = { num_values: count, encoding: DICTIONARY_ENCODINGS[this.#version].entries };
    this.#write({ type: 'DICTIONARY_PAGE', dictionary_page_header: header }, NO_BYTES, bytes);
  }

  writeData(
    range: PageRange,
    encoding: DataPage['encoding'],
    levels: EncodedLevels,
    values: Uint8Array,
  ): void {
    const page = { range, encoding, ...levels, values };
    if (this.#version === 1) this.#writeDataV1(page);
    else this.#writeDataV2(page);
  }

  #writeDataV1({ range, encoding, repetitions, definitions, values }: DataPage): void {
    const header = {
      num_values: range.entriesEnd - range.entriesStart,
      encoding,
      definition_level_encoding: 'RLE',
      repetition_level_encoding: 'RLE',
    } as const;
    const body = Buffer.concat([...[repetitions, definitions].flatMap(prefixWithLength), values]);
    this.#write({ type: 'DATA_PAGE', data_page_header: header }, NO_BYTES, body);
  }

  #writeDataV2({ range, encoding, repetitions, definitions, values }: DataPage): void {
    const entries = range.entriesEnd - range.entriesStart;
    const header = {
      num_values: entries,
      num_nulls: entries - (range.end - range.start),
      num_rows: range.rows,
      encoding,
      definition_levels_byte_length: definitions.length,
      repetition_levels_byte_length: repetitions.length,
      is_compressed: true,
    };
    const levels = Buffer.concat([repetitions, definitions]);
    this.#write({ type: 'DATA_PAGE_V2', data_page_header_v2: header }, levels, values);
  }

  /**
   * Writes a page, and compresses its body. Only version 2 has a prefix, which holds the levels.
   */
  #write(
    header: Omit<PageHeader, 'uncompressed_page_size' | 'compressed_page_size'>,
    uncompressedPrefix: Uint8Array,
    body: Uint8Array,
  ): void {
    const out = this.#out;
    const start = out.offset;
    const compressed = this.#compress(body);
    hyparquetWriterPages().writePageHeader(out, {
      uncompressed_page_size: uncompressedPrefix.length + body.length,
      compressed_page_size: uncompressedPrefix.length + compressed.length,
      ...header,
    });
    out.appendBytes(uncompressedPrefix);
    this.uncompressedBytes += out.offset - start + body.length;
    out.appendBytes(compressed);
  }
}

/** In a page of version 1, each kind of level that the leaf has starts with its length. */
function prefixWithLength(levels: Uint8Array): Uint8Array[] {
  if (levels.length === 0) return [];
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32LE(levels.length);
  return [length, levels];
}
