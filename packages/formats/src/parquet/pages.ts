// Decodes the pages of a column chunk, one at a time. hyparquet decodes the values, but it trusts
// every length and ignores checksums, so this module verifies and decompresses a page first.
import type { ColumnMetaData, DecodedArray, PageHeader } from 'hyparquet';
import { decompressBlock } from '../compression/block.ts';
import { hyparquetColumn, hyparquetThrift, lz4, zlib } from '../libraries.ts';

/** Writers keep pages near 1 MiB. The limits keep a corrupt header from using up memory. */
const PAGE_BYTES_MAX = 1024 * 1024 * 1024;
const PAGE_VALUES_MAX = 32 * 1024 * 1024;
const LZ4_RATIO_MAX = 256;
/** A writer may pad the last run of a page, as DuckDB does to 256 values. */
const RUN_PADDING = 1024;
const CODECS = { SNAPPY: 'raw-snappy', GZIP: 'gzip', BROTLI: 'brotli', ZSTD: 'zstd' } as const;

type ReadPage = ReturnType<typeof hyparquetColumn>['readPage'];
type ColumnDecoder = Parameters<ReadPage>[2];
export type Page = ReturnType<ReadPage> & { readonly data: DecodedArray };

/** Yields the data pages. Those of a flat column have one value per row, which may be null. */
export function* pagesOf(
  bytes: Uint8Array,
  meta: ColumnMetaData,
  decoder: Omit<ColumnDecoder, 'codec'>,
): Generator<Page, void> {
  const { parquetHeader, readPage } = hyparquetColumn();
  const corrupt = (problem: string): Error =>
    new Error(`a page of column "${meta.path_in_schema.join('.')}" ${problem}`);
  const reader = { view: viewOf(bytes), offset: 0 };
  let dictionary: DecodedArray | undefined;
  for (let left = Number(meta.num_values); left > 0;) {
    const header = parquetHeader(reader);
    const { crc, compressed_page_size: length } = header;
    const stored = bytes.subarray(reader.offset, (reader.offset += length));
    if (stored.length !== length) throw corrupt('is truncated');
    if (crc !== undefined && zlib().crc32(stored) !== crc >>> 0)
      throw corrupt('has a wrong checksum');
    if (header.type === 'INDEX_PAGE') continue;

    const isDictionary = header.type === 'DICTIONARY_PAGE';
    const isOld = header.type === 'DATA_PAGE';
    const ofData = isOld ? header.data_page_header : header.data_page_header_v2;
    const { num_values: count = -1, encoding = 'PLAIN' } =
      (isDictionary ? header.dictionary_page_header : ofData) ?? {};
    const plain = uncompressed(stored, header, meta.codec);
    const countMax = Math.min(isDictionary ? 8 * plain.length : left, PAGE_VALUES_MAX);
    if (!(Number.isInteger(count) && count >= 0 && count <= countMax))
      throw corrupt('has too many values');
    const usesDictionary = !isDictionary && encoding.endsWith('_DICTIONARY');
    if (usesDictionary && dictionary === undefined) throw corrupt('has no dictionary');
    const hasRuns = usesDictionary || encoding === 'RLE';
    if (!isDictionary && hasLongRun(plain, header, decoder, { count, hasRuns }))
      throw corrupt('has a run that is too long');

    const page = readPage(
      { view: viewOf(plain), offset: 0 },
      { ...header, compressed_page_size: plain.length, uncompressed_page_size: plain.length },
      { ...decoder, codec: 'UNCOMPRESSED' },
      dictionary,
      0,
    ) as Page; // only a skipped page has no data
    if (isDictionary) {
      // With a plain array, an index out of range gives undefined and not 0.
      const isText = decoder.element.converted_type === 'UTF8';
      dictionary = Array.from(page.data as Uint8Array[], (each): unknown =>
        isText ? decoder.parsers.stringFromBytes(each) : each,
      );
      continue;
    }
    if ((page.definitionLevels?.length || page.data.length) !== count)
      throw corrupt('has a wrong number of values');
    if (Array.isArray(page.data) && page.data.includes(undefined))
      throw corrupt('has an invalid value');
    left -= count;
    yield page;
  }
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** In a page of version 2, the levels come first, and are not compressed. */
function levelBytesOf({ data_page_header_v2: v2 }: PageHeader): number {
  return v2 ? v2.definition_levels_byte_length + v2.repetition_levels_byte_length : 0;
}

/** The result has a buffer of its own, because hyparquet reads past the end of a corrupt page. */
function uncompressed(
  stored: Uint8Array,
  header: PageHeader,
  codec: ColumnMetaData['codec'],
): Uint8Array {
  const levels = levelBytesOf(header);
  const length = header.uncompressed_page_size - levels;
  const { definition_levels_byte_length: definitions = 0 } = header.data_page_header_v2 ?? {};
  const lengths = [definitions, levels - definitions, length];
  if (!lengths.every((n) => Number.isInteger(n) && n >= 0 && n <= PAGE_BYTES_MAX))
    throw new Error('a page has an invalid length');
  if (codec === 'UNCOMPRESSED' || header.data_page_header_v2?.is_compressed === false)
    return new Uint8Array(stored);
  const values =
    length === 0 ? new Uint8Array() : decompress(codec, stored.subarray(levels), length);
  if (values.length !== length) throw new Error('a page has a wrong length');
  if (levels === 0 && values.buffer.byteLength === length) return values;
  const page = new Uint8Array(levels + length);
  page.set(stored.subarray(0, levels));
  page.set(values, levels);
  return page;
}

function decompress(
  codec: Exclude<ColumnMetaData['codec'], 'UNCOMPRESSED'>,
  bytes: Uint8Array,
  length: number,
): Uint8Array {
  const lz4Length = Math.min(length, bytes.length * LZ4_RATIO_MAX);
  if (codec === 'LZ4') return lz4().decompressLz4(bytes, lz4Length);
  if (codec === 'LZ4_RAW') return lz4().decompressLz4Raw(bytes, lz4Length);
  if (codec === 'LZO' || !(codec in CODECS)) throw new Error(`its codec ${codec} is not supported`);
  return decompressBlock(CODECS[codec], bytes, length);
}

/** Scans the levels of a page, and its values if they have runs. hyparquet would expand any run. */
function hasLongRun(
  page: Uint8Array,
  { type: pageType, data_page_header_v2: v2 }: PageHeader,
  { type, schemaPath }: Pick<ColumnDecoder, 'type' | 'schemaPath'>,
  { count, hasRuns }: { count: number; hasRuns: boolean },
): boolean {
  const reader = { view: viewOf(page), offset: 0 };
  const isLong = (bits: number): boolean => {
    for (let seen = 0; seen < count && reader.offset < page.length;) {
      const run = hyparquetThrift().readVarInt(reader);
      const isPacked = (run & 1) === 1;
      seen += (run >>> 1) * (isPacked ? 8 : 1);
      if (seen > count + RUN_PADDING) return true;
      reader.offset += isPacked ? (run >>> 1) * bits : Math.ceil(bits / 8);
    }
    return false;
  };
  const repetitions = schemaPath.slice(1).map(({ element }) => element.repetition_type);
  for (const [levels, length] of [
    [repetitions.filter((each) => each === 'REPEATED'), v2?.repetition_levels_byte_length],
    [repetitions.filter((each) => each !== 'REQUIRED'), v2?.definition_levels_byte_length],
  ] as const) {
    const isPrefixed = pageType === 'DATA_PAGE' && levels.length > 0;
    const bytes = isPrefixed ? 4 + reader.view.getUint32(reader.offset, true) : (length ?? 0);
    const end = reader.offset + bytes;
    reader.offset += isPrefixed ? 4 : 0;
    if (levels.length > 0 && isLong(32 - Math.clz32(levels.length))) return true;
    reader.offset = end;
  }
  if (!hasRuns) return false;
  const bits = type === 'BOOLEAN' ? 1 : (page[reader.offset] ?? 0);
  reader.offset += type === 'BOOLEAN' ? 4 : 1;
  return isLong(bits);
}
