// The input of the hosts that hold whole files in memory: the simulator, and the sample of `check`.
import type { FileBase } from './table-file.ts';

/** An input file, held in memory. */
export interface InputBytes {
  /** The name that `context.input.file` and error messages show. */
  readonly path: string;
  /** The input directory or the table in which the file was found. */
  readonly base?: FileBase | undefined;
  /** The contents, already decompressed. */
  readonly bytes: Uint8Array;
  /** The size on disk in bytes, if the file is compressed. Map tasks are ordered by that size. */
  readonly compressedSize?: number;
  /**
   * If the job has several inputs, the index of this file's. An input with a `source` has one empty
   * file.
   */
  readonly input?: number | undefined;
}
