// Lists the files that a run has staged for a lake table, and checks them before they are moved
// into it: none is lost, each is in a partition that the run may write, and the rules of a load
// allow them to replace the existing rows. It also makes them as private as the table's files.
import { posix } from 'node:path';
import { assert, compareStrings, type Warning } from '@lisping/core';
import {
  assertNoShrink,
  assertStagedInNamed,
  enforceStops,
  findStops,
  parsePartition,
  restrictToTable,
  sampleFiles,
  type OutputLayout,
  type StagingArea,
} from '@lisping/storage/io';
import type { PartitionValues } from '../lake-table.ts';
import type { CommitOptions } from './commit-options.ts';
import { assertStillStaged } from './lost-files.ts';
import { describeReplaced, type StagedPart, type TableLoad } from './replaced-table.ts';
import type { Replacement, ReplacementMode } from './replacement.ts';

interface StagedOutput {
  readonly staging: StagingArea;
  /** The paths of the files that the tasks have staged. */
  readonly written: readonly string[];
  readonly layouts: readonly OutputLayout[];
}

export interface CheckedFiles {
  /** The staged files, in the order of their paths. */
  readonly staged: readonly StagedPart[];
  /** The stops that the user has allowed, as warnings. */
  readonly allowedStops: readonly Warning[];
}

/**
 * Compares the staged rows with those that they replace in `load.base`. If the table has changed
 * those since, the commit conflicts.
 *
 * @throws `LISPING_E_OTHER_PARTITION`, `LISPING_E_STOPPED` or `LISPING_E_SHRINK`, or
 * `LISPING_E_OUTPUT_WRITE` if a file is lost.
 */
export async function checkStagedFiles(
  load: TableLoad,
  { staging, written, layouts }: StagedOutput,
  options: CommitOptions<ReplacementMode>,
): Promise<CheckedFiles> {
  const { files, name, member, replacement } = load;
  const staged = (await staging.list())
    .sort((a, b) => compareStrings(a.path, b.path))
    .map((file) => ({ ...file, partition: partitionOf(file.path, replacement) }));
  assertStillStaged(written, staged, name);
  await assertStagedInNamed(files, staging, { named: replacement.named, layouts, member });
  const entries = staged.flatMap(({ path, permissions }) =>
    permissions ? [{ location: `${staging.directory}/${path}`, permissions }] : [],
  );
  await restrictToTable(files, entries, sampleFiles(files, load.base.files));

  const { mode } = options;
  if (mode.kind === 'compact') return { staged, allowedStops: [] };
  const rules = { ...options, mode };
  const replaced = describeReplaced(load, staged, staging.directory);
  const allowedStops = enforceStops(await findStops([replaced], rules), rules);
  await assertNoShrink(replaced, rules);
  return { staged, allowedStops };
}

/** Returns the partition of a file, which the task that wrote it has put in its path. */
function partitionOf(path: string, { partitioning }: Replacement): PartitionValues {
  if (partitioning.levels.length === 0) return [];
  const values = parsePartition(posix.dirname(path), { ...partitioning, directory: '' });
  assert(!('problem' in values), 'a task names the partition of its file');
  return values;
}
