// Gives one map task several small files, as Spark's FilePartition does.
//
// Tables with thousands of small files are common, and a task costs seconds of CPU time on YARN.
// The protocol sees only the first file and the total length of a packed split, so its messages
// keep their size. A task is therefore placed near its first file only.
import { assert } from '../errors/assert.ts';
import type { ByteRange } from './format.ts';
import type { FileRange, InputFile, Split } from './plan-splits.ts';

/** Opening a file counts as reading this many bytes, like Spark's `openCostInBytes`. */
export const OPEN_COST_BYTES: number = 1024 * 1024;

export interface PackOptions {
  /**
   * A task takes no further file if it would then exceed this, with the cost of its earlier files.
   */
  readonly taskBytes: number;
  /** Keeps the tasks in the order of the input. Otherwise the longest come first. */
  readonly keepsOrder: boolean;
}

/**
 * Merges the splits of consecutive files that belong to one input, and have one split each.
 *
 * @example
 * const files = [{ path: 'a', size: 5 }, { path: 'b', size: 7 }];
 * packSplits(planSplits(files, null, () => true), files, { taskBytes: 2 ** 27, keepsOrder: true });
 * // [{ file: 0, start: 0, length: 5, rest: [{ file: 1, start: 0, length: 7 }] }]
 */
export function packSplits(
  ranges: readonly FileRange[],
  files: readonly InputFile[],
  { taskBytes, keepsOrder }: PackOptions,
): Split[] {
  const ordered = ranges.toSorted((a, b) => a.file - b.file || a.start - b.start);
  const tasks: { first: FileRange; rest: FileRange[]; bytes: number }[] = [];
  for (const [at, range] of ordered.entries()) {
    const file = files[range.file];
    assert(file !== undefined, 'a split has a file');
    const isDivided = ordered[at - 1]?.file === range.file || ordered[at + 1]?.file === range.file;
    // A file counts with its size, so that the packing does not depend on its format's range.
    const bytes = isDivided ? Infinity : file.size;
    const task = tasks.at(-1);
    const isSameInput = task !== undefined && files[task.first.file]?.input === file.input;
    if (isSameInput && task.bytes + bytes <= taskBytes) {
      task.rest.push(range);
      task.bytes += bytes + OPEN_COST_BYTES;
    } else tasks.push({ first: range, rest: [], bytes: bytes + OPEN_COST_BYTES });
  }
  const splits = tasks.map(({ first, rest }) => (rest.length === 0 ? first : { ...first, rest }));
  return keepsOrder ? splits : splits.sort((a, b) => splitLength(b) - splitLength(a));
}

/** Returns the ranges that a task reads, in order. */
export function rangesOf({ file, start, length, rest = [] }: Split): [FileRange, ...FileRange[]] {
  return [{ file, start, length }, ...rest];
}

/** Returns the number of bytes in all ranges of a split. */
export function splitLength({ length, rest = [] }: Split): number {
  return rest.reduce((sum, range) => sum + range.length, length);
}

/** A range with its file in place of the file's index. */
export interface FileSlice<F> {
  readonly file: F;
  readonly range: ByteRange;
}

/** What one map task reads. All files belong to the same input. */
export type TaskSlices<F> = readonly [FileSlice<F>, ...FileSlice<F>[]];

/** Looks up the files of a split. */
export function slicesOf<F>(split: Split, files: readonly F[]): TaskSlices<F> {
  const sliceOf = ({ file: index, start, length }: FileRange): FileSlice<F> => {
    const file = files[index];
    assert(file !== undefined, 'a split has a file');
    return { file, range: { start, length } };
  };
  return [sliceOf(split), ...(split.rest ?? []).map(sliceOf)];
}
