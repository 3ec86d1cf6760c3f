// Decides whether a shuffle join samples its keys to find the hot ones, and what that sample reads.
//
// The sample usually reads up to 64 probes, runs of rows from all over the input (probes.ts).
// They depend only on the sizes of the files, so all hosts find the same hot keys. That matters if
// the join writes an output, whose parts then show how the rows were spread. The output of an
// earlier pass, however, has other files on each host. If such a join reads one, its sample counts
// all rows.
import type { KeySample, PassOutline } from '@lisping/core';

/** With fewer reduce tasks, a hot key cannot slow a join down by much. */
export const SPREAD_REDUCES_MIN = 8;
/** Each probe costs a task, so a small join gets only one for each `inputBytes`, or `reduces`. */
const PROBES = { min: 16, max: 64, inputBytes: 4 * 1024 * 1024, reduces: 4 } as const;
/** With this many rows in a task's share of the sample, that share is known to a few percent. */
const ROWS_PER_REDUCE = 1024;

/** The sizes below which a join, or one of its keys, is too small to be worth spreading. */
export interface HotKeyMinimums {
  readonly inputBytes: number;
  /** The key's rows in the sample. */
  readonly rows: number;
}

export const HOT_KEY_MINIMUMS: HotKeyMinimums = { inputBytes: 128 * 1024, rows: 100 };

/** The sample of a join. Without `probes`, it reads all of its input. */
export interface Sampling {
  readonly probes: number;
  readonly keySample: KeySample;
}

/** What the driver knows of a join before its shuffle. */
interface JoinFacts {
  readonly reduces: number;
  /** The estimated size of both sides, which is the same on every host. */
  readonly bytes: number;
  /** True if the map tasks get the same rows, in the same order, on every host. */
  readonly hasFixedOrder: boolean;
}

/** Plans the sample of a join's pass, or returns null if it needs none. */
export function planKeySample(
  { destination }: PassOutline,
  { reduces, bytes, hasFixedOrder }: JoinFacts,
  minimums: HotKeyMinimums,
): Sampling | null {
  if (reduces < SPREAD_REDUCES_MIN || bytes < minimums.inputBytes) return null;
  const needsAllRows = destination.kind === 'output' && !hasFixedOrder;
  const affordable = Math.floor(Math.max(bytes / PROBES.inputBytes, reduces / PROBES.reduces));
  const probes = Math.min(Math.max(PROBES.min, affordable), PROBES.max);
  const rowsPerProbe = needsAllRows ? null : Math.ceil((ROWS_PER_REDUCE * reduces) / probes);
  const keySample = { reduces, rowsPerProbe, hotRowsMin: minimums.rows };
  return { probes: needsAllRows ? 0 : probes, keySample };
}
