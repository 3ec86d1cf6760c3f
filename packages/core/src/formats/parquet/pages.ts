// Decodes the pages of a column chunk, one at a time. hyparquet trusts every length, ignores
// checksums and expands dictionaries, so it decodes only the headers, and the values that have no
// runs or deltas.
//
// A data page has up to three sections: repetition levels, definition levels (nested/levels.ts
// explains both), and the values or their indexes in the chunk's dictionary. For example, the rows
// 7, null, 9 of an optional column have the definition levels 1, 0, 1 and the values 7, 9.
import type { Encoding, PageHeader } from 'hyparquet';
import { assertPageFits, assertWithin, LIMITS, type ColumnMemory } from '../columnar/limits.ts';
import { ReusedArray } from '../columnar/reused-array.ts';
import { hyparquetColumn, zlib } from '../libraries.ts';
import { nameColumn } from './footer.ts';
import type { Levels } from './nested/levels.ts';
import { decompressPage } from './page-codecs.ts';
import { decodeValues, sharedValues, type PageValues, type ValueSource } from './page-values.ts';
import { LENGTH_BYTES } from './plain.ts';
import { readRuns } from './runs.ts';
import { ThriftScanner } from './thrift.ts';

/** About the memory for the levels and the index of an entry. */
const ENTRY_BYTES = 6;
const BOOLEANS = sharedValues([false, true]);

/** A column without children. */
export interface Leaf extends ValueSource {
  readonly levels: Levels;
  /** A page is counted as soon as its header is read, which is before it is decompressed. */
  readonly memory: ColumnMemory;
}

/** A data page. Its levels and indexes are valid until the next one is read. */
export interface Page {
  /**
   * The dictionary, which is the same object in all pages that use it, or else the page's own
   * values.
   */
  readonly values: PageValues;
  /** The position in `values` of each value that is not null. */
  readonly indexes: Int32Array;
  /** Empty if the leaf has no such levels. */
  readonly repetitions: Int32Array;
  readonly definitions: Int32Array;
}

/** A data page of which only the header has been read. */
export interface StoredPage {
  /** The number of its values, including nulls. */
  readonly count: number;
  /** Decompresses the page, and decodes its levels and indexes. */
  readonly read: () => Page;
}

/** The arrays into which one page after another is decoded. */
export class PageBuffers {
  readonly repetitions: ReusedArray = new ReusedArray();
  readonly definitions: ReusedArray = new ReusedArray();
  readonly indexes: ReusedArray = new ReusedArray();
}

/** Yields the data pages of a chunk. It and their `read` throw an `Error` if a page is corrupt. */
export function* pagesOf(
  bytes: Uint8Array,
  leaf: Leaf,
  buffers: PageBuffers = new PageBuffers(),
): Generator<StoredPage, undefined> {
  const { parquetHeader } = hyparquetColumn();
  const decoder = new PageDecoder(leaf, buffers);
  const reader = { view: viewOf(bytes), offset: 0 };
  while (decoder.remaining > 0) {
    new ThriftScanner(bytes, reader.offset).skipStruct();
    const header = parquetHeader(reader);
    const { type, compressed_page_size: length } = header;
    const stored = bytes.subarray(reader.offset, (reader.offset += length));
    if (stored.length !== length) throw corruptPage(leaf, 'is truncated');
    if (type === 'DICTIONARY_PAGE') decoder.addDictionary(header, stored);
    else if (type !== 'INDEX_PAGE') yield decoder.addData(header, stored);
  }
}

class PageDecoder {
  /** The number of values that the chunk has yet to give, including nulls. */
  remaining: number;
  readonly #leaf: Leaf;
  /** Names a page in errors. */
  readonly #subject: string;
  readonly #repetitionMax: number;
  readonly #definitionMax: number;
  readonly #buffers: PageBuffers;
  /** Decodes the dictionary when a page first needs it. */
  #dictionary: (() => PageValues) | null = null;
  /** The part of the current page that has not been decoded. */
  #rest: Uint8Array = new Uint8Array(0);

  constructor(leaf: Leaf, buffers: PageBuffers) {
    this.#buffers = buffers;
    this.remaining = Number(leaf.meta.num_values);
    this.#leaf = leaf;
    this.#subject = `a page of ${nameColumn(leaf.meta)}`;
    this.#repetitionMax = leaf.levels.repetition;
    this.#definitionMax = leaf.levels.definition;
  }

  addDictionary(header: PageHeader, stored: Uint8Array): void {
    if (this.#dictionary !== null) throw corruptPage(this.#leaf, 'is a second dictionary');
    const length = this.#checkLength(header, stored);
    const count = this.#checkCount(header.dictionary_page_header?.num_values, 8 * length);
    this.#leaf.memory.dictionary.add(length + ENTRY_BYTES * count);
    let values: PageValues | undefined;
    this.#dictionary = () => (values ??= this.#readDictionary(header, stored, count));
  }

  addData(header: PageHeader, stored: Uint8Array): StoredPage {
    const length = this.#checkLength(header, stored);
    const count = this.#checkCount(dataHeaderOf(header)?.num_values, this.remaining);
    assertWithin(LIMITS.pageEntries, count, this.#subject);
    this.#leaf.memory.page.add(length + ENTRY_BYTES * count);
    this.remaining -= count;
    return { count, read: () => this.#readData(header, stored, count) };
  }

  #readDictionary(header: PageHeader, stored: Uint8Array, count: number): PageValues {
    this.#verifyChecksum(header, stored);
    const bytes = decompressPage(this.#leaf.meta.codec, stored, header.uncompressed_page_size);
    return sharedValues(this.#decodeValues(bytes, count, 'PLAIN').all());
  }

  #decodeValues(bytes: Uint8Array, count: number, encoding: Encoding): PageValues {
    assertWithin(LIMITS.pageValues, count, this.#subject);
    return decodeValues({ bytes, count, encoding }, this.#leaf, (expandedBytes) => {
      assertPageFits(expandedBytes, bytes.length, this.#subject);
      this.#leaf.memory.page.add(expandedBytes);
    });
  }

  #readData(header: PageHeader, stored: Uint8Array, count: number): Page {
    this.#verifyChecksum(header, stored);
    const { codec } = this.#leaf.meta;
    const v2 = header.type === 'DATA_PAGE_V2' ? header.data_page_header_v2 : undefined;
    if (!v2) this.#checkLevelEncodings(header);

    // In a page of version 2, the levels are not compressed, and the header has their lengths.
    this.#rest = v2 ? stored : decompressPage(codec, stored, header.uncompressed_page_size);
    const repetitions = this.#buffers.repetitions.take(this.#repetitionMax > 0 ? count : 0);
    const definitions = this.#buffers.definitions.take(this.#definitionMax > 0 ? count : 0);
    this.#readLevels(this.#repetitionMax, v2?.repetition_levels_byte_length, repetitions);
    this.#readLevels(this.#definitionMax, v2?.definition_levels_byte_length, definitions);
    if (v2) {
      const length = header.uncompressed_page_size - (stored.length - this.#rest.length);
      const how = v2.is_compressed === false ? 'UNCOMPRESSED' : codec;
      this.#rest = decompressPage(how, this.#rest, length);
    }

    const present = this.#definitionMax > 0 ? countOf(definitions, this.#definitionMax) : count;
    const indexes = this.#buffers.indexes.take(present);
    const values = this.#readValues(dataHeaderOf(header)?.encoding ?? 'PLAIN', indexes);
    return { values, indexes, repetitions, definitions };
  }

  #verifyChecksum({ crc }: PageHeader, stored: Uint8Array): void {
    if (crc !== undefined && zlib().crc32(stored) !== crc >>> 0)
      throw corruptPage(this.#leaf, 'has a wrong checksum');
  }

  /**
   * Refuses levels in the deprecated encoding BIT_PACKED (Encodings.md in apache/parquet-format).
   * Many writers name that encoding for levels that a column does not have, which is harmless.
   */
  #checkLevelEncodings({ data_page_header: header }: PageHeader): void {
    const isBitPacked =
      (this.#repetitionMax > 0 && header?.repetition_level_encoding === 'BIT_PACKED') ||
      (this.#definitionMax > 0 && header?.definition_level_encoding === 'BIT_PACKED');
    if (isBitPacked)
      throw new Error(
        `${this.#subject} has levels in the deprecated encoding BIT_PACKED, which is not supported`,
      );
  }

  #readLevels(max: number, length: number | undefined, out: Int32Array): void {
    if (max === 0 && length === undefined) return;
    const runs = length === undefined ? this.#takePrefixed() : this.#take(length);
    readRuns(runs, 32 - Math.clz32(max), max + 1, out);
  }

  /** Fills `indexes`, and returns the values to which they refer. */
  #readValues(encoding: Encoding, indexes: Int32Array): PageValues {
    if (encoding.endsWith('_DICTIONARY')) {
      if (this.#dictionary === null) throw corruptPage(this.#leaf, 'has no dictionary');
      const dictionary = this.#dictionary();
      if (indexes.length === 0) return dictionary;
      const [width = 0] = this.#take(1);
      readRuns(this.#rest, width, dictionary.length, indexes);
      return dictionary;
    }
    if (encoding === 'RLE') {
      if (this.#leaf.meta.type !== 'BOOLEAN')
        throw corruptPage(this.#leaf, 'has an invalid encoding');
      readRuns(this.#takePrefixed(), 1, BOOLEANS.length, indexes);
      return BOOLEANS;
    }
    const values = this.#decodeValues(this.#rest, indexes.length, encoding);
    fillAscending(indexes);
    return values;
  }

  #take(length: number): Uint8Array {
    const section = this.#rest.subarray(0, length);
    if (section.length !== length) throw corruptPage(this.#leaf, 'is truncated');
    this.#rest = this.#rest.subarray(length);
    return section;
  }

  /** Takes a section that starts with its length. */
  #takePrefixed(): Uint8Array {
    return this.#take(viewOf(this.#take(LENGTH_BYTES)).getUint32(0, true));
  }

  #checkCount(count: number | undefined, max: number): number {
    const isValid = count !== undefined && Number.isInteger(count) && count >= 0;
    if (isValid && count <= max) return count;
    throw corruptPage(this.#leaf, 'has too many values');
  }

  /** Returns the bytes of a page once it is decompressed. */
  #checkLength({ uncompressed_page_size: declared }: PageHeader, stored: Uint8Array): number {
    const length = this.#leaf.meta.codec === 'UNCOMPRESSED' ? stored.length : declared;
    if (!Number.isInteger(length) || length < 0)
      throw corruptPage(this.#leaf, 'has an invalid length');
    assertPageFits(length, stored.length, this.#subject);
    return length;
  }
}

function dataHeaderOf(header: PageHeader): { num_values: number; encoding: Encoding } | undefined {
  if (header.type === 'DATA_PAGE') return header.data_page_header;
  return header.type === 'DATA_PAGE_V2' ? header.data_page_header_v2 : undefined;
}

function fillAscending(indexes: Int32Array): Int32Array {
  for (let at = 0; at < indexes.length; at++) indexes[at] = at;
  return indexes;
}

function countOf(levels: Int32Array, level: number): number {
  let count = 0;
  for (let at = 0; at < levels.length; at++) if (levels[at] === level) count++;
  return count;
}

function corruptPage({ meta }: Leaf, problem: string): Error {
  return new Error(`a page of ${nameColumn(meta)} ${problem}`);
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}
