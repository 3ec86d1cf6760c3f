// Divides a few rows in memory among several tasks. A real run gives them one map and one reduce,
// so a test of that run would never merge the results of two tasks.
//
// That may change the parts of the output. So `simulate()` takes the output that it reports from
// one more schedule, with the tasks of a real run and no faults.
import type { InputBytes } from '@lisping/core';
import type { PreparedSimulation } from './prepare.ts';

const LINE_FEED = 0x0a;
/**
 * An input gets one task for each this many bytes, but at least two, and at most one for each slot.
 */
const TASK_BYTES = 512;
/**
 * The splits that are allowed even with fewer slots. A short first line needs a small split size,
 * and so many splits.
 */
const SPLITS_ALLOWED = 16;

/**
 * Returns true if an input in memory has two or more lines, and the user has left the splits to the
 * simulator.
 */
export function dividesSmallInput({ inputs, settings, isAlone }: PreparedSimulation): boolean {
  if (isAlone || settings.splitBytes !== null) return false;
  return inputs.some(({ isEmbedded, bytes }) => isEmbedded && lineEndsIn(bytes).length > 0);
}

/** Returns the number of reduce tasks for each shuffle of a dataset with these inputs. */
export function chooseReduces(inputs: readonly InputBytes[], slots: number): number {
  return Math.max(2, Math.min(slots, Math.floor(totalBytes(inputs) / TASK_BYTES)));
}

/**
 * Returns a split size that divides each of the files, or null if none has two lines. The first
 * split ends at the latest with the first half of a file's lines. Half of the bytes would not do: a
 * line belongs to the split in which it starts, so a short line and a long one would stay together.
 */
export function chooseSplitBytes(
  files: readonly Pick<InputBytes, 'bytes'>[],
  slots: number,
): number | null {
  const halves = files.flatMap(({ bytes }) => {
    const ends = lineEndsIn(bytes);
    return ends[Math.floor(ends.length / 2)] ?? [];
  });
  if (halves.length === 0) return null;
  const wanted = halves.reduce((a, b) => Math.min(a, b), TASK_BYTES);
  return Math.max(wanted, Math.ceil(totalBytes(files) / Math.max(slots, SPLITS_ALLOWED)));
}

/** Returns the offsets of the line feeds that are followed by another line. */
function lineEndsIn(bytes: Uint8Array): number[] {
  const ends: number[] = [];
  let at = bytes.indexOf(LINE_FEED);
  while (at >= 0 && at < bytes.length - 1) {
    ends.push(at);
    at = bytes.indexOf(LINE_FEED, at + 1);
  }
  return ends;
}

function totalBytes(files: readonly Pick<InputBytes, 'bytes'>[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes.length, 0);
}
