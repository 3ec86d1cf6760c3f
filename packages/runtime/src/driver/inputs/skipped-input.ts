// Warns of an input that lacks the partitions which the program's filters ask for.
import { createWarning, describeLine, type ProgramOutline, type Warning } from '@lisping/core';
import type { ResolvedInputs } from './inputs.ts';

/**
 * Warns of each input in which the filters have not found their partition, as if today's is late.
 * The `ownInputs` read the table that the run loads, which is expected to lack the new partition.
 */
export function skippedInputWarnings(
  program: ProgramOutline,
  inputs: ResolvedInputs,
  ownInputs: readonly string[] = [],
): Warning[] {
  return [...inputs.files.keys()]
    .filter((input) => !ownInputs.includes(input))
    .flatMap((input) => {
      const ofAll = warnIfAllSkipped(input, inputs);
      const warning =
        ofAll?.severity === 'stop' ? ofAll : (warnIfDayMissing(input, inputs, program) ?? ofAll);
      return warning === null ? [] : { ...warning, input };
    });
}

function warnIfAllSkipped(
  input: string,
  { files, skipped = [], tables = [], missing }: ResolvedInputs,
): Warning | null {
  const plain = skipped.find((each) => each.input === input);
  const scans = tables.filter((scan) => scan.input === input);
  const rejected = scans.filter((scan) => scan.skipsAllPartitions);
  // A plan without the optimizer, or with an expectation, reads the files that its filters reject.
  const rejectedFiles = rejected.reduce((sum, scan) => sum + scan.files.length, 0);
  const hasFiles =
    (files.get(input)?.length ?? 0) > rejectedFiles || scans.some((scan) => scan.hasEmptyFiles);
  const isAllRejected =
    ((plain !== undefined || rejected.length > 0) && !hasFiles) ||
    missing?.get(input)?.[0]?.column === null;
  if (!isAllRejected) return null;
  const acceptsEmptyPartition =
    !hasFiles &&
    (plain?.acceptsEmptyPartition === true ||
      scans.some((scan) => (scan.partitions?.read ?? 0) > 0));
  return createWarning(
    acceptsEmptyPartition ? 'LISPING_W_INPUT_SKIPPED.empty' : 'LISPING_W_INPUT_SKIPPED',
    `The input "${input}" has no partition with files that the filters accept, so it gives no rows`,
  );
}

function warnIfDayMissing(
  input: string,
  inputs: ResolvedInputs,
  { facts }: ProgramOutline,
): Warning | null {
  const [missing] = inputs.missing?.get(input) ?? [];
  if (missing === undefined) return null;
  const where = facts.operators.find(({ site }) => site === missing.site)?.where;
  const filter = where === undefined ? 'a filter' : `the filter at ${describeLine(where)}`;
  return createWarning(
    'LISPING_W_INPUT_SKIPPED',
    `The input "${input}" has no partition with the "${missing.column}" that ${filter} asks for`,
  );
}
