// Reads a whole local file into memory, as the simulator requires.
import { readFileSync } from 'node:fs';
import { compressionOf } from '@lisping/core';
import { decompressAll } from '../compression/decompress.ts';
import { withReadErrors } from './local-files.ts';

export interface WholeInput {
  readonly path: string;
  /** The contents, decompressed if the file is compressed. */
  readonly bytes: Uint8Array;
  /** The size on disk. Present only for a compressed file. */
  readonly compressedSize?: number;
}

/** @throws `LISPING_E_INPUT_MISSING`, `LISPING_E_INPUT_READ` or `LISPING_E_INPUT_COMPRESSED`. */
export function readWhole(path: string): WholeInput {
  const bytes = withReadErrors(path, () => readFileSync(path));
  const compression = compressionOf(path);
  if (compression === null) return { path, bytes };
  return { path, bytes: decompressAll(path, compression, bytes), compressedSize: bytes.length };
}
