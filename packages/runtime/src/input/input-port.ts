// The interface through which the local engine reads input, from local files or a remote source.
import type { InputFile, WalkOptions } from '@lisping/core';

/** A file that an `InputPort` has resolved. */
export interface ResolvedFile extends InputFile {
  /** The file's id on the input server. Absent for a local file. */
  readonly remoteId?: number;
  /** The local file that holds the bytes, if `path` is only the name that the job sees. */
  readonly storedAt?: string;
}

/** An open input file with synchronous reads. */
export interface OpenInput {
  /** The size in bytes when it was opened. */
  readonly size: number;
  /** Reads into `buffer` from `position`. Returns the number of bytes read, or 0 at the end. */
  read(buffer: Uint8Array, position: number): number;
  /** Call after the last read. Throws if it detects that the file changed in the meantime. */
  verify(): void;
  close(): void;
}

export interface ByteRange {
  readonly start: number;
  readonly length: number;
}

/** A source of input files. */
export interface InputPort {
  /** Resolves paths and globs by Hadoop's rules, keeping the order of `paths`. */
  resolve(paths: readonly string[], options?: WalkOptions): ResolvedFile[];
  /** Opens a file. At least `range` will be read, so a remote source can prefetch it. */
  open(file: ResolvedFile, range: ByteRange): OpenInput;
}
