// Refuses a replacement that leaves less than a tenth of a partition, for every kind of table (ADR 91). Such a result is
// rarely meant: for example, one late row would replace its whole day, or a mistyped parameter would empty one.
import { formatCount, LispingError, plural } from '@lisping/core';
import { childOf } from '../location.ts';
import type { WriteMode } from './modes.ts';
import { sumByPartition, type PartitionFile } from './partition-changes.ts';

/** A replacement may make a partition up to this many times smaller. */
const SHRINK_FACTOR_MAX = 10;

export interface ShrinkOptions {
  readonly mode: WriteMode;
  readonly allowShrink?: boolean | undefined;
}

/** A table that a commit writes to. Each member of `outputs()` is one. */
export interface ReplacedTable {
  /** The table as the user has named it. */
  readonly name: string;
  /** True for a plain directory, and for any member of `outputs()`. Without partitions, these are exempt. */
  readonly isDirectoryOrMember: boolean;
  readonly hasPartitions: boolean;
  /** What the `size` of a file counts. */
  readonly unit: 'row' | 'byte';
  /** List the data files that the commit removes and adds. They are called only if the rule applies. */
  readonly listRemoved: () => Promise<readonly PartitionFile[]>;
  readonly listAdded: () => Promise<readonly PartitionFile[]>;
}

/** @throws `LISPING_E_SHRINK`. Call it before the commit changes anything. */
export async function assertNoShrink(table: ReplacedTable, options: ShrinkOptions): Promise<void> {
  const scope = chooseScope(table, options);
  if (scope === 'exempt') return;
  const sum = (files: readonly PartitionFile[]): Map<string, PartitionFile> =>
    sumByPartition(
      scope === 'each partition'
        ? files
        : files.map(({ size }) => ({ key: '', directory: '', size })),
    );
  const before = sum(await table.listRemoved());
  if (before.size === 0) return;
  const after = sum(await table.listAdded());
  const [first, ...others] = [...before.values()]
    .map((old) => ({ ...old, left: after.get(old.key)?.size ?? 0 }))
    .filter(({ size, left }) => left * SHRINK_FACTOR_MAX < size);
  if (first === undefined) return;
  const subject = childOf(table.name, first.directory);
  const more =
    others.length === 0 ? '' : `. The same goes for ${plural(others.length, 'other partition')}`;
  throw new LispingError(
    'LISPING_E_SHRINK',
    `The run would shrink ${subject} from ${plural(first.size, table.unit)} to ${formatCount(first.left)}, which is less than a tenth${more}`,
  );
}

function chooseScope(
  { isDirectoryOrMember, hasPartitions }: ReplacedTable,
  { mode, allowShrink }: ShrinkOptions,
): 'exempt' | 'each partition' | 'whole table' {
  if (allowShrink === true) return 'exempt';
  // An output without partitions holds the result of one run, such as a report or the rejected rows, of any size.
  if (isDirectoryOrMember && !hasPartitions) return 'exempt';
  switch (mode.kind) {
    case 'create':
    case 'append':
    case 'update':
      return 'exempt';
    case 'replace-unpartitioned':
    case 'replace-all':
      return 'whole table';
    case 'replace-written':
    case 'replace-named':
      return hasPartitions ? 'each partition' : 'whole table';
  }
}
