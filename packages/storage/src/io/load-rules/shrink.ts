// Refuses a replacement that leaves less than a tenth of a partition, for every kind of table. Such
// a result is rarely meant: for example, one late row would replace its whole day, or a mistyped
// parameter would empty one. An update is measured on its whole table, so that deleting one old day
// needs no flag.
//
// The tenth is a judgment. A rule against empty results alone would miss the late row. The rule is
// stricter than Delta Lake, Spark and dbt, because a plain directory cannot be restored. It is only
// a safety net: a wrong `filter` that keeps a tenth of a partition still deletes the rest. The
// commit applies it while the files are still staged, so that `lisping submit` can resume.
import { formatCount, LispingError, plural, shellCommand } from '@lisping/core';
import { requestAll } from '../in-parallel.ts';
import { childOf } from '../location.ts';
import type { WriteMode } from './modes.ts';
import { type PartitionFile } from './partition-changes.ts';
import { countRows, type CountableFile, type RowCount } from './row-count.ts';

/** A replacement may make a partition up to this many times smaller. */
const SHRINK_FACTOR_MAX = 10;

/**
 * The most footers to read of the old files, and of the new ones. The compared partitions share
 * them, but each gets one.
 */
const FOOTERS_MAX = 256;

const UPDATE_HINT =
  'Nothing was changed. Check that the other inputs are complete, that the parameters are right, and that the test of deleteWhere() is true only for the rows that go. To delete those rows all the same, pass `--allow-shrink`.';

export type MeasuredFile = PartitionFile & CountableFile;

export interface ShrinkOptions {
  readonly mode: WriteMode;
  readonly allowShrink?: boolean | undefined;
  readonly allowShrinkOf?: readonly string[] | undefined;
}

/** A table that a commit writes to. Each member of `outputs()` is one. */
export interface ReplacedTable {
  /** The table as the user has named it. */
  readonly name: string;
  /** The table's name in `outputs()`, if it is a member. */
  readonly member?: string | undefined;
  /**
   * True for any member of `outputs()`, and for a plain directory that is not named like a
   * partition.
   */
  readonly mayBeReport: boolean;
  readonly hasPartitions: boolean;
  /**
   * List the data files that the commit removes, adds and keeps. They are called only if the rule
   * needs them.
   */
  readonly listRemoved: () => Promise<readonly MeasuredFile[]>;
  readonly listAdded: () => Promise<readonly MeasuredFile[]>;
  readonly listKept?: () => Promise<readonly MeasuredFile[]>;
}

/** The files of one partition, or of the whole table, before and after the commit. */
interface Comparison {
  readonly directory: string;
  readonly before: MeasuredFile[];
  readonly after: MeasuredFile[];
}

/** @throws `LISPING_E_SHRINK`. Call it before the commit changes anything. */
export async function assertNoShrink(table: ReplacedTable, options: ShrinkOptions): Promise<void> {
  const scope = chooseScope(table, options);
  if (scope === 'exempt') return;
  const removed = await table.listRemoved();
  if (removed.length === 0) return;
  const added = await table.listAdded();
  const compareWith = (kept: readonly MeasuredFile[]): Comparison[] => [
    { directory: '', before: [...removed, ...kept], after: [...added, ...kept] },
  ];
  let shrunk = await describeShrunk(
    table,
    scope === 'whole table' ? compareWith([]) : compareByPartition(removed, added),
  );
  const isUpdate = options.mode.kind === 'update';
  // The kept files can only excuse an update, and may be many. So they are counted last.
  if (isUpdate && shrunk.length > 0 && table.listKept !== undefined)
    shrunk = await describeShrunk(table, compareWith(await table.listKept()));
  const [first, ...others] = shrunk;
  if (first === undefined) return;
  const more =
    others.length === 0 ? '' : `. The same goes for ${plural(others.length, 'other partition')}`;
  const message = `The run would shrink ${first}, which is less than a tenth${more}`;
  const hint = isUpdate ? UPDATE_HINT : table.member && memberHint(table.member);
  throw new LispingError('LISPING_E_SHRINK', message, { hint });
}

/** Returns true if the flags let a table lose any number of its rows. */
export function mayShrink(
  { member }: Pick<ReplacedTable, 'member'>,
  { allowShrink, allowShrinkOf = [] }: ShrinkOptions,
): boolean {
  return allowShrink === true || (member !== undefined && allowShrinkOf.includes(member));
}

function memberHint(member: string): string {
  const flag = shellCommand`--allow-shrink-of ${member}`;
  return `Nothing was changed. Check that the input is complete, and that the parameters are right. To delete the old rows all the same, pass ${flag}, or \`--allow-shrink\` for all members.`;
}

function compareByPartition(
  removed: readonly MeasuredFile[],
  added: readonly MeasuredFile[],
): Comparison[] {
  const partitions = new Map<string, Comparison>();
  for (const file of removed) {
    const partition = partitions.getOrInsertComputed(file.key, () => ({
      directory: file.directory,
      before: [],
      after: [],
    }));
    partition.before.push(file);
  }
  for (const file of added) partitions.get(file.key)?.after.push(file);
  return [...partitions.values()];
}

/** Describes each comparison that breaks the rule, as in `sales/day=1 from 300 rows to 1`. */
async function describeShrunk(
  { name }: ReplacedTable,
  comparisons: readonly Comparison[],
): Promise<string[]> {
  const footersMax = Math.ceil(FOOTERS_MAX / comparisons.length);
  const about = ({ isEstimate }: RowCount): string => (isEstimate ? 'about ' : '');
  const described = await requestAll(comparisons, async (comparison) => {
    const { unit, before, after } = await measure(comparison, footersMax);
    if (after.count * SHRINK_FACTOR_MAX >= before.count) return [];
    const subject = childOf(name, comparison.directory);
    return `${subject} from ${about(before)}${plural(before.count, unit)} to ${about(after)}${formatCount(after.count)}`;
  });
  return described.flat();
}

/**
 * Parquet counts by its rows, since the bytes of a small file are mostly its footer. Other formats
 * count by bytes.
 */
async function measure({ before, after }: Comparison, footersMax: number) {
  const rowsAfter = await countRows(after, footersMax);
  const rowsBefore = rowsAfter && (await countRows(before, footersMax));
  if (rowsBefore !== null && rowsAfter !== null)
    return { unit: 'row', before: rowsBefore, after: rowsAfter };
  const countBytes = (files: readonly MeasuredFile[]) => ({
    count: files.reduce((sum, { size, rows }) => sum + (rows === 0 ? 0 : size), 0),
    isEstimate: false,
  });
  return { unit: 'byte', before: countBytes(before), after: countBytes(after) };
}

function chooseScope(
  table: ReplacedTable,
  options: ShrinkOptions,
): 'exempt' | 'each partition' | 'whole table' {
  const { mayBeReport, hasPartitions } = table;
  const { mode } = options;
  if (mayShrink(table, options)) return 'exempt';
  if (mode.kind === 'update') return 'whole table';
  // An output without partitions holds the result of one run, such as a report or the rejected
  // rows, of any size.
  if (mayBeReport && !hasPartitions) return 'exempt';
  switch (mode.kind) {
    case 'create':
    case 'append':
      return 'exempt';
    case 'replace-unpartitioned':
    case 'replace-all':
      return 'whole table';
    case 'replace-written':
    case 'replace-named':
      return hasPartitions ? 'each partition' : 'whole table';
  }
}
