// ORC's compression. A stream or a footer is a sequence of chunks, which are compressed separately.
// A chunk starts with three bytes that hold twice its length, plus 1 if the chunk is stored as it
// is. So `0b 00 00` precedes 5 plain bytes.
import { Cursor } from '../binary/cursor.ts';
import { decompressBlock } from '../compression/block.ts';
import { lz4 } from '../libraries.ts';
import { COPY_HINT, unsupportedError } from './unsupported.ts';

/**
 * Decompresses one chunk. Null if the file is not compressed, and so has no chunk headers either.
 */
export type Codec = ((chunk: Uint8Array) => Uint8Array) | null;

/** In the order of their numbers in the postscript. */
const CODECS = ['none', 'raw-deflate', 'raw-snappy', 'lzo', 'lz4', 'zstd', 'brotli'] as const;
const HEADER_BYTES = 3;
/** The longest chunk that a header can describe, plus 1. */
const CHUNK_BYTES_MAX = 0x80_0000;
/** Bounds the memory for a corrupt footer. */
const METADATA_BYTES_MAX = 0x400_0000;
const LZ4_MATCH_MIN = 4;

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
  if (name === 'lz4') return (chunk) => lz4().decompressLz4Raw(chunk, measureLz4(chunk, bytesMax));
  return (chunk) => decompressBlock(name, chunk, bytesMax);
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
    const header = cursor.take(HEADER_BYTES).readUIntLE(0, HEADER_BYTES);
    const chunk = cursor.take(header >> 1);
    yield header % 2 === 1 ? chunk : codec(chunk);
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
    if (length > METADATA_BYTES_MAX) throw new Error('its metadata is too long');
    if (chunk.length > 0) chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/**
 * Returns the decompressed length of an LZ4 block, which the library needs and ORC does not record.
 * A block alternates between literals and matches, and a token has the lengths of both.
 */
function measureLz4(block: Uint8Array, bytesMax: number): number {
  const cursor = new Cursor(block);
  for (let total = 0; total <= bytesMax;) {
    const token = cursor.byte();
    const literals = readLz4Length(cursor, token >> 4);
    cursor.skip(literals);
    if (cursor.at === block.length) return total + literals;
    cursor.skip(2); // the distance of the match
    total += literals + LZ4_MATCH_MIN + readLz4Length(cursor, token & 15);
  }
  throw new Error('a compressed chunk is too long');
}

/**
 * A length of 15 in a token continues with the next bytes, up to the first that is less than 255.
 */
function readLz4Length(cursor: Cursor, inToken: number): number {
  if (inToken < 15) return inToken;
  for (let length = inToken; ; length += 255) {
    const byte = cursor.byte();
    if (byte < 255) return length + byte;
  }
}
