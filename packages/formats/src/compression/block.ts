// Decompresses one block of a binary format, whose lengths cannot be trusted.
import type { Compression } from '@lisping/core';
import { zlib } from '../libraries.ts';
import { ByteQueue } from './decoder.ts';
import { decodeMembers } from './decompress.ts';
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

/** Throws a plain `Error` if the data is corrupt, or would exceed `bytesMax`. */
export function decompressBlock(
  codec: BlockCodec,
  compressed: Uint8Array,
  bytesMax: number,
): Uint8Array {
  if (codec === 'raw-snappy') return uncompressSnappy(compressed, bytesMax);
  if (codec !== 'snappy' && codec !== 'bzip2' && codec !== 'zstd') {
    const options = { maxOutputLength: Math.max(1, bytesMax), info: true };
    // Node's types do not know that `info` changes the result.
    const { buffer, engine } = zlib()[NATIVE[codec]](compressed, options) as unknown as WithInfo;
    // zlib ignores what follows, so a corrupt length could hide records. Python leaves a part of
    // the checksum after raw deflate.
    if (engine.bytesWritten === compressed.length || codec === 'raw-deflate') return plain(buffer);
    throw new Error('a block is longer than its compressed data');
  }
  return decodeAll(codec, compressed, bytesMax);
}

function decodeAll(codec: Compression, compressed: Uint8Array, bytesMax: number): Uint8Array {
  const input = new ByteQueue();
  input.push(compressed);
  input.end();
  const pieces: Uint8Array[] = [];
  let left = bytesMax;
  decodeMembers(codec, input, (bytes) => {
    if ((left -= bytes.length) < 0) throw new Error(`a block has more than ${bytesMax} bytes`);
    pieces.push(new Uint8Array(bytes));
  }).next();
  return pieces.length === 1 ? pieces[0]! : plain(Buffer.concat(pieces));
}

/**
 * Converts a Buffer to a Uint8Array that owns its memory. Small Buffers share theirs, and `slice`
 * does not copy it.
 */
function plain(buffer: Buffer): Uint8Array {
  const isWhole = buffer.length === buffer.buffer.byteLength;
  return isWhole ? new Uint8Array(buffer.buffer) : new Uint8Array(buffer);
}
