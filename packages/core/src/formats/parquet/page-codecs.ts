// Decompresses the pages of Parquet.
import type { ColumnMetaData } from 'hyparquet';
import { Cursor } from '../binary/cursor.ts';
import { decompressLz4 } from '../columnar/lz4.ts';
import { decompressBlock } from '../compression/block.ts';

type Codec = ColumnMetaData['codec'];

const CODECS = { SNAPPY: 'raw-snappy', GZIP: 'gzip', BROTLI: 'brotli', ZSTD: 'zstd' } as const;
const FRAME_HEADER_BYTES = 8;

/**
 * Returns the `length` bytes of a page. They have a buffer of their own, because hyparquet reads
 * past the end of a corrupt page.
 */
export function decompressPage(codec: Codec, stored: Uint8Array, length: number): Uint8Array {
  if (length < 0) throw new Error('a page has an invalid length');
  if (codec === 'UNCOMPRESSED') return new Uint8Array(stored);
  const page = length === 0 ? new Uint8Array() : decompress(codec, stored, length);
  if (page.length !== length) throw new Error('a page has a wrong length');
  return page.buffer.byteLength === length && !Buffer.isBuffer(page) ? page : new Uint8Array(page);
}

function decompress(
  codec: Exclude<Codec, 'UNCOMPRESSED'>,
  bytes: Uint8Array,
  length: number,
): Uint8Array {
  if (codec === 'LZ4') return decompressFrames(bytes, length) ?? decompressLz4(bytes, length);
  if (codec === 'LZ4_RAW') return decompressLz4(bytes, length);
  if (codec === 'LZO' || !(codec in CODECS)) throw new Error(`its codec ${codec} is not supported`);
  return decompressBlock(CODECS[codec], bytes, length);
}

/**
 * Reads the frames of Hadoop's LZ4, each of which starts with its lengths after and before
 * decompression. Returns null if they do not add up, since old versions of Arrow wrote no frames.
 */
function decompressFrames(bytes: Uint8Array, length: number): Uint8Array | null {
  const cursor = new Cursor(bytes);
  const frames: { readonly block: Uint8Array; readonly size: number }[] = [];
  let total = 0;
  while (bytes.length - cursor.at >= FRAME_HEADER_BYTES) {
    const header = cursor.take(FRAME_HEADER_BYTES);
    const size = header.readUInt32BE(0);
    const storedBytes = header.readUInt32BE(4);
    if (storedBytes === 0 || storedBytes > bytes.length - cursor.at) return null;
    frames.push({ block: cursor.take(storedBytes), size });
    total += size;
  }
  if (cursor.at < bytes.length || total !== length) return null;
  const pieces = frames.map(({ block, size }) => decompressLz4(block, size));
  return pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces);
}
