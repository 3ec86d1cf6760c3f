// Divides input files into splits and numbers them exactly as Hadoop's FileInputFormat does.
import { compressionOf } from './compression.ts';
import type { ByteRange } from './format.ts';
import type { FileBase } from './table-file.ts';

/** As in Hadoop, the last split may be 10% larger, to avoid a tiny one. */
const SPLIT_SLOP = 1.1;

/** Hadoop's default block size, which is also used for file systems without blocks. */
export const BLOCK_BYTES_DEFAULT: number = 128 * 1024 * 1024;

/** An input file. Sizes are in bytes. */
export interface InputFile {
  readonly path: string;
  readonly size: number;
  /** Absent if the file system has no blocks. */
  readonly blockSize?: number;
  /** The input directory or the table in which the file was found. */
  readonly base?: FileBase;
  /** The index of the pass's input that the file belongs to. [default: 0] */
  readonly input?: number | undefined;
}

/** A byte range of one file. */
export interface FileRange extends ByteRange {
  /** The file's index in the list of inputs. */
  readonly file: number;
}

/** Map task i reads split i. */
export interface Split extends FileRange {
  /** The ranges of further files, which the task reads afterwards. Only `packSplits` adds them. */
  readonly rest?: readonly FileRange[];
}

/**
 * Divides files into splits of `splitBytes`, or at block boundaries if that is null. The result is
 * sorted by length, longest first, and ties keep their file order. An empty file yields one empty
 * split, and a compressed file is never divided.
 *
 * @param splitting - Whether a file can be divided, or the ranges into which its format divides it.
 *
 * @example
 * planSplits([{ path: 'a', size: 209 }], 100, () => true);
 * // lengths 109 (from 100), then 100 (from 0)
 * planSplits([{ path: 'a', size: 209, blockSize: 100 }], null, () => true);
 * // the same
 */
export function planSplits(
  files: readonly InputFile[],
  splitBytes: number | null,
  splitting: (file: number) => boolean | readonly ByteRange[],
): FileRange[] {
  const splits: FileRange[] = [];
  files.forEach(({ path, size, blockSize = BLOCK_BYTES_DEFAULT }, file) => {
    const ranges = splitting(file);
    if (typeof ranges !== 'boolean') {
      for (const { start, length } of ranges) splits.push({ file, start, length });
      return;
    }
    const canSplit = ranges && compressionOf(path) === null;
    const step = splitBytes ?? blockSize;
    let start = 0;
    while (canSplit && (size - start) / step > SPLIT_SLOP) {
      splits.push({ file, start, length: step });
      start += step;
    }
    if (start < size || size === 0) splits.push({ file, start, length: size - start });
  });
  return splits.sort((a, b) => b.length - a.length); // stable: ties keep their order
}
