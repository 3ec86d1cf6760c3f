// Chooses a few rows of a row group for the sample of a sort, so that the reader need not build the others.
//
// To get 4 of 1,000 rows, it takes one from each run of 250. The place within a run varies, since the data may have a
// period. The choice depends only on the file, so every host draws the same sample, whatever its splits.
import { mix32 } from '@lisping/core';
import type { RowGroup } from './row-groups.ts';

/**
 * The size above which a row counts as several. The share to sample is chosen for rows of a typical size, so a file of
 * few, large rows would otherwise contribute hardly any.
 */
const ROW_BYTES_MAX = 4096;

/** Returns a mask with 1 for each row to skip. `deleted` is such a mask too, and its rows stay skipped. */
export function thinRows(
  group: RowGroup,
  share: number,
  deleted: Uint8Array | null,
): Uint8Array | null {
  const { rows } = group;
  const runs = Math.ceil(share * Math.max(rows, group.length / ROW_BYTES_MAX));
  if (runs >= rows) return deleted;
  const skipped = new Uint8Array(rows).fill(1);
  const seed = mix32(group.start + group.length);
  for (let run = 0; run < runs; run++) {
    const place = (mix32(seed + run) >>> 0) / 2 ** 32;
    const row = Math.floor(((run + place) * rows) / runs);
    skipped[row] = deleted?.[row] ?? 0;
  }
  return skipped;
}
