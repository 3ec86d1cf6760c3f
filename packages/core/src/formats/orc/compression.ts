// ORC's compression. A stream or a footer is a sequence of chunks, which are compressed separately.
// A chunk starts with three bytes that hold twice its length, plus 1 if the chunk is stored as it
// is. So `0b 00 00` precedes 5 plain bytes.
import { Cursor } from '../binary/cursor.ts';
import { assertWithin, LIMITS } from '../columnar/limits.ts';
import { decompressLz4 } from '../columnar/lz4.ts';
import { decompressBlock } from '../compression/block.ts';
import { COPY_HINT, unsupportedError } from './unsupported.ts';

/** Null if the file is not compressed, and so has no chunk headers either. */
export type Codec = {
  readonly decompress: (chunk: Uint8Array) => Uint8Array;
  /** The most that a chunk decompresses to. */
  readonly chunkBytes: number;
} | null;

/** In the order of their numbers in the postscript. */
const CODECS = ['none', 'raw-deflate', 'raw-snappy', 'lzo', 'lz4', 'zstd', 'brotli'] as const;
const HEADER_BYTES = 3;
/** The longest chunk that a header can describe, plus 1. */
const CHUNK_BYTES_MAX = 0x80_0000;

/**
 * `chunkBytes` is the most that a chunk decompresses to, or 0 if the file does not say.
 *
 * @throws `LISPING_E_INPUT_READ` for LZO.
 */
export function findCodec(file: string, kind: number, chunkBytes: number): Codec {
  const name = CODECS[kind];
  if (name === undefined) throw new Error(`it has the unknown compression ${kind}`);
  if (name === 'lzo') throw unsupportedError(file, 'it is compressed with LZO', COPY_HINT);
  if (name === 'none') return null;
  const bytesMax = Math.min(chunkBytes || Infinity, CHUNK_BYTES_MAX);
  const decompress = (chunk: Uint8Array): Uint8Array =>
    name === 'lz4' ? decompressLz4(chunk, bytesMax) : decompressBlock(name, chunk, bytesMax);
  return { decompress, chunkBytes: bytesMax };
}

export function* decompressChunks(
  stored: Uint8Array,
  codec: Codec,
): Generator<Uint8Array, undefined> {
  if (codec === null) {
    yield stored;
    return;
  }
  const cursor = new Cursor(stored);
  while (cursor.at < stored.length) {
    const header = readHeader(cursor);
    const chunk = cursor.take(header >> 1);
    yield header % 2 === 1 ? chunk : codec.decompress(chunk);
  }
}

/** Puts the header of an uncompressed chunk before some bytes. */
export function storeAsChunk(bytes: Uint8Array): Uint8Array {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUIntLE(2 * bytes.length + 1, 0, HEADER_BYTES);
  return Buffer.concat([header, bytes]);
}

export function decompressMetadata(stored: Uint8Array, codec: Codec): Uint8Array {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for (const chunk of decompressChunks(stored, codec)) {
    length += chunk.length;
    assertWithin(LIMITS.footerBytes, length, 'its footer');
    if (chunk.length > 0) chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/**
 * Estimates the decompressed bytes of a stream from the number of its chunks, without decompressing
 * any. All but the last are full.
 */
export function estimateBytes(stored: Uint8Array, codec: Codec): number {
  if (codec === null) return stored.length;
  const cursor = new Cursor(stored);
  let chunks = 0;
  for (; cursor.at < stored.length; chunks++) cursor.skip(readHeader(cursor) >> 1);
  return Math.max(stored.length, (chunks - 1) * codec.chunkBytes);
}

function readHeader(cursor: Cursor): number {
  return cursor.bytes.readUIntLE(cursor.skip(HEADER_BYTES), HEADER_BYTES);
}
