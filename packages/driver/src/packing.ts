// Decides which files the map tasks of a dataset share (ADR 67).
import {
  BLOCK_BYTES_DEFAULT,
  OPEN_COST_BYTES,
  packSplits,
  splitLength,
  type FileRange,
  type InputFile,
  type InputOutline,
  type PassOutline,
  type Split,
} from '@lisping/core';

/** A task that reads less costs more to start than it saves. */
export const TASK_BYTES_MIN: number = 4 * 1024 * 1024;

/** Drops the empty parts of earlier passes. One stays if there is no other file, since a pass needs a part. */
export function withoutEmptyParts<F extends InputFile>(
  files: readonly F[],
  inputs: readonly InputOutline[],
): readonly F[] {
  const kept = files.filter(
    ({ size, input = 0 }) => size > 0 || inputs[input]?.origin?.pass === undefined,
  );
  return kept.length > 0 ? kept : files.slice(0, 1);
}

/**
 * Packs the splits of a pass that is independent of them.
 *
 * @param splitBytes - The value of `--split-bytes`.
 * @param parallelism - That of the engine. It has no effect if the maps write output.
 */
export function packPass(
  { hasReduce, directory }: PassOutline,
  files: readonly InputFile[],
  ranges: readonly FileRange[],
  splitBytes: number | null,
  parallelism: number,
): Split[] {
  const mapsWriteOutput = !hasReduce && directory !== null;
  const taskBytes =
    splitBytes ?? (mapsWriteOutput ? BLOCK_BYTES_DEFAULT : evenShare(files, parallelism));
  // The rows of an output are then in the order of the input, whatever the size of a split.
  return packSplits(ranges, files, { taskBytes, keepsOrder: !hasReduce });
}

/** Returns a size of tasks that keeps all slots busy until the end. */
function evenShare(files: readonly InputFile[], parallelism: number): number {
  const bytes = files.reduce((sum, { size }) => sum + size + OPEN_COST_BYTES, 0);
  const slots = Math.min(parallelism, Math.floor(bytes / TASK_BYTES_MIN));
  if (slots <= 1) return BLOCK_BYTES_DEFAULT;
  return Math.ceil(bytes / slots / Math.ceil(bytes / slots / BLOCK_BYTES_DEFAULT));
}

/** Returns about how many map tasks of a dataset read these files, without asking their formats. */
export function estimateTasks(files: readonly InputFile[], splitBytes: number | null): number {
  const taskBytes = splitBytes ?? BLOCK_BYTES_DEFAULT;
  const whole = files.map(({ size }, file) => ({ file, start: 0, length: size }));
  return packSplits(whole, files, { taskBytes, keepsOrder: true }).reduce(
    (sum, split) => sum + Math.max(1, Math.ceil(splitLength(split) / taskBytes)),
    0,
  );
}
