// Compresses the blocks of map output with Snappy.
import type { SpillCodec } from '@lisping/core';
import { hysnappy } from '../libraries.ts';
import { uncompressSnappy } from './snappy.ts';

/** A smaller block is not worth starting the compressor. */
const BLOCK_BYTES_MIN = 1024;
/** A larger block holds a huge pair, and the memory of WebAssembly never shrinks. */
const BLOCK_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Creates the codec of one attempt. Attempts must not share it: the compressor keeps its hash
 * table, so its bytes depend on earlier blocks, and a cluster compares the checksums of a map's
 * attempts.
 */
export function createSpillCodec(): SpillCodec {
  let compress: ((bytes: Uint8Array) => Uint8Array) | undefined;
  return {
    compress(pairs) {
      if (pairs.length < BLOCK_BYTES_MIN || pairs.length > BLOCK_BYTES_MAX) return null;
      compress ??= hysnappy().snappyCompressor();
      const compressed = compress(pairs);
      return compressed.length < pairs.length ? compressed : null;
    },
    decompress: (stored) => uncompressSnappy(stored, BLOCK_BYTES_MAX),
  };
}
