// Decompresses one block of a binary format, whose lengths cannot be trusted.
import { errorCode, type Compression } from '@lisping/core';
import { zlib } from '../libraries.ts';
import { OutputTooLong } from './decoder.ts';
import { decodeAll, decodePieces, UNMEASURED_BYTES_MAX } from './decompress.ts';
import { uncompressSnappy } from './snappy.ts';

/** `snappy` has Hadoop's framing. The raw codecs have no header and no checksum. */
export type BlockCodec = Compression | 'raw-snappy' | 'raw-deflate' | 'brotli';

const NATIVE = {
  gzip: 'gunzipSync',
  zlib: 'inflateSync',
  'raw-deflate': 'inflateRawSync',
  brotli: 'brotliDecompressSync',
} as const;

interface WithInfo {
  readonly buffer: Buffer;
  readonly engine: { readonly bytesWritten: number };
}

/** Throws a plain `Error` if the data is corrupt, and `OutputTooLong` above `bytesMax`. */
export function decompressBlock(
  codec: BlockCodec,
  compressed: Uint8Array,
  bytesMax: number,
): Uint8Array {
  if (codec === 'raw-snappy') return uncompressSnappy(compressed, bytesMax);
  if (codec === 'snappy' || codec === 'bzip2' || codec === 'zstd')
    return decodeAll(codec, compressed, bytesMax);
  if (codec === 'brotli' || bytesMax <= UNMEASURED_BYTES_MAX)
    return decodeNatively(codec, compressed, bytesMax);
  try {
    return decodeNatively(codec, compressed, UNMEASURED_BYTES_MAX);
  } catch (error) {
    if (!(error instanceof OutputTooLong)) throw error;
    const length = decodePieces(codec, compressed, bytesMax);
    return decodeNatively(codec, compressed, length, length);
  }
}

/** With a `chunkSize` that equals the length of the result, zlib need not copy that. */
function decodeNatively(
  codec: keyof typeof NATIVE,
  compressed: Uint8Array,
  bytesMax: number,
  chunkSize?: number,
): Uint8Array {
  const options = { maxOutputLength: Math.max(1, bytesMax), chunkSize, info: true };
  try {
    // Node's types do not know that `info` changes the result.
    const { buffer, engine } = zlib()[NATIVE[codec]](compressed, options) as unknown as WithInfo;
    // zlib ignores what follows, so a corrupt length could hide records. Python leaves a part of
    // the checksum after raw deflate.
    if (engine.bytesWritten === compressed.length || codec === 'raw-deflate') return plain(buffer);
  } catch (error) {
    throw errorCode(error) === 'ERR_BUFFER_TOO_LARGE' ? new OutputTooLong(bytesMax) : error;
  }
  throw new Error('a block is longer than its compressed data');
}

/**
 * Converts a Buffer to a Uint8Array that owns its memory. Small Buffers share theirs, and `slice`
 * does not copy it.
 */
function plain(buffer: Buffer): Uint8Array {
  const isWhole = buffer.length === buffer.buffer.byteLength;
  return isWhole ? new Uint8Array(buffer.buffer) : new Uint8Array(buffer);
}
