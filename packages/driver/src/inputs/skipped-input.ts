// Warns of an input of which the program's filters have left nothing to read.
import { createWarning, type Warning } from '@lisping/core';
import type { ResolvedInputs } from './inputs.ts';

/**
 * Warns of each input whose partitions the filters have all skipped, as they do if today's
 * partition is late. The `ownInputs` read the table that the run loads, which is expected to lack
 * the new partition.
 */
export function skippedInputWarnings(
  { files, skipped = [], tables = [] }: ResolvedInputs,
  ownInputs: readonly string[] = [],
): Warning[] {
  const skipping = [...skipped, ...tables.filter((scan) => scan.skipsAllPartitions)];
  const acceptsEmptyPartition = (input: string): boolean =>
    skipped.some((each) => each.input === input && each.acceptsEmptyPartition) ||
    tables.some((scan) => scan.input === input && (scan.partitions?.read ?? 0) > 0);
  return [...new Set(skipping.map(({ input }) => input))]
    .filter((input) => files.get(input)?.length === 0 && !ownInputs.includes(input))
    .map((input) =>
      createWarning(
        acceptsEmptyPartition(input) ? 'LISPING_W_INPUT_SKIPPED.empty' : 'LISPING_W_INPUT_SKIPPED',
        `The input "${input}" has no partition with files that the filters accept, so it gives no rows`,
      ),
    );
}
