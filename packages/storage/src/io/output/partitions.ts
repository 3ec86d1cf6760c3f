// Finds the partitions of an existing table, whichever program wrote it, and checks their columns.
import { isDeepStrictEqual } from 'node:util';
import {
  compareStrings,
  LispingError,
  shellCommand,
  type FileSchema,
  type PartitionColumn,
} from '@lisping/core';
import {
  normalizePartitionName,
  normalizePartitionValue,
  parseAsAnyType,
  parsePartitionName,
} from '@lisping/core/formats/partitions';
import type { ListedFile, Listing } from '../file-system.ts';
import { existsError, type WriteMode } from '../load-rules/modes.ts';
import {
  NamedPartitions,
  parsePartition,
  type Partitioning,
  type PartitionValues,
} from '../load-rules/named-partitions.ts';
import { childOf, isWithin, prefixesOf } from '../location.ts';
import { isHidden, isPartition, nameOf, type TableOutput } from '../table/names.ts';
import { readDirectory, walkTree, type Directory } from '../table/tree.ts';
import { assertNotNested, isPart } from './overwrite.ts';

/** One output of a program: its only one, or a member of `outputs()`. */
export interface OutputLayout {
  /** The directory of this output, relative to the output directory of the run. */
  readonly directory: string;
  /** The partition columns, outermost first. Empty if the output has no partitions. */
  readonly partitionBy: readonly PartitionColumn[];
  /**
   * The schema of the output's files. If absent, the files are not compared with the table's files.
   */
  readonly schema?: FileSchema | undefined;
  /** The first line of each text file, if the output has partitions and a header. */
  readonly header?: string | undefined;
  /** True if a `job()` writes it, and not a dataset. */
  readonly isWrittenByJob?: boolean;
  /** The names of the inputs whose rows can reach this output. */
  readonly inputs?: readonly string[];
}

/** Returns the output that a path belongs to. */
export function layoutOf(path: string, layouts: readonly OutputLayout[]): OutputLayout | undefined {
  return layouts.find(({ directory }) => isWithin(path, directory));
}

/**
 * Returns the partitions of these outputs that the mode names, or null if it is not
 * `replace-named`. `existing` are the paths of their innermost partitions.
 */
export function namedPartitionsOf(
  mode: WriteMode,
  layouts: readonly OutputLayout[],
  existing: readonly string[] = [],
): NamedPartitions | null {
  if (mode.kind !== 'replace-named') return null;
  return new NamedPartitions(mode.partitions, layouts.map(partitioningOf), (output) =>
    parsePartitions(existing, output),
  );
}

/** Lists the existing partitions for `namedPartitionsOf`, which needs them only for a range. */
export async function listForRanges(
  files: Listing,
  location: string,
  mode: WriteMode,
  layouts: readonly OutputLayout[],
): Promise<string[]> {
  const mayHaveRange =
    mode.kind === 'replace-named' && mode.partitions.some((name) => name.includes('..'));
  return mayHaveRange ? await listPartitions(files, location, layouts) : [];
}

export function partitioningOf({ directory, partitionBy }: OutputLayout): Partitioning {
  const levels = partitionBy.map((column) => ({
    name: column.name,
    type: column.type ?? 'string',
    normalize: (text: string) => normalizePartitionValue(text, column),
  }));
  return { directory, levels };
}

/** Returns the values of those paths that are partitions of this output. */
export function parsePartitions(paths: readonly string[], output: Partitioning): PartitionValues[] {
  return paths
    .filter((path) => isWithin(path, output.directory))
    .map((path) => parsePartition(path, output))
    .filter((values): values is PartitionValues => !('problem' in values));
}

/** Returns the columns of the partitions in a path, outermost first. */
export function columnsInPath(path: string): string[] {
  return path
    .split('/')
    .filter(isPartition)
    .flatMap((name) => parsePartitionName(name)?.column ?? []);
}

/** Returns the path of the innermost partition that holds a file, or null if there is none. */
export function partitionOfFile(path: string): string | null {
  const directories = path.split('/').slice(0, -1);
  const depth = directories.findLastIndex(isPartition) + 1;
  return depth === 0 ? null : directories.slice(0, depth).join('/');
}

/**
 * Returns the normalized path of a partition, which is equal for all spellings, such as `month=3`
 * and `month=03`.
 */
export function partitionKey(
  path: string,
  layouts: readonly OutputLayout[],
  parseUntyped?: (text: string) => unknown,
): string {
  const layout = layoutOf(path, layouts);
  return path
    .split('/')
    .map((name) => normalizePartitionName(name, layout?.partitionBy ?? [], parseUntyped))
    .join('/');
}

/**
 * Checks that no new partition may be another spelling of a kept partition. If a column's type is
 * unknown, `month=3` and `month=03` may or may not be the same partition.
 *
 * @throws `LISPING_E_OUTPUT_EXISTS` if a partition that is `added` may be one that is `kept`.
 */
export function assertDistinct(
  location: string,
  layouts: readonly OutputLayout[],
  added: readonly string[],
  kept: readonly string[],
): void {
  const valueOf = (path: string): string => partitionKey(path, layouts, parseAsAnyType);
  const keptByValue = new Map(kept.map((path) => [valueOf(path), path]));
  for (const path of added) {
    const other = keptByValue.get(valueOf(path));
    if (other === undefined) continue;
    throw existsError(
      `Cannot tell whether ${path} is the partition ${other} of ${location}, or a new one`,
      `Add the partition columns to the schema of the output. As a number or a date, it replaces ${other} and deletes its rows. As a string, it is added.`,
    );
  }
}

/**
 * @throws `LISPING_E_USAGE` if the output directory is itself a partition by one of the same
 * columns.
 */
export function assertNotInOwnPartition(
  { table, output }: TableOutput,
  layouts: readonly OutputLayout[],
): void {
  const inPath = columnsInPath(output);
  const repeated = layouts
    .flatMap(({ partitionBy }) => partitionBy)
    .find(({ name }) => inPath.includes(name));
  if (repeated === undefined) return;
  const message = `The output is partitioned by ${repeated.name}, but its path already ends in ${output}`;
  throw new LispingError('LISPING_E_USAGE', message, {
    hint: `Remove ${repeated.name} from partitionBy, or pass the table itself: ${shellCommand`--output ${table}`}.`,
  });
}

/**
 * Lists the innermost partitions of all outputs, without looking into each of them.
 *
 * @throws `LISPING_E_OUTPUT_EXISTS` if the table has other partition columns than `layouts`, or
 * `LISPING_E_TABLE_MISMATCH` if one of their values has another type.
 */
export async function listPartitions(
  files: Listing,
  location: string,
  layouts: readonly OutputLayout[],
): Promise<string[]> {
  await assertHoldsMembers(files, location, layouts);
  const partitions: string[][] = [];
  for (const layout of layouts) partitions.push(await listPartitionsOf(files, location, layout));
  return partitions.flat();
}

async function listPartitionsOf(
  files: Listing,
  location: string,
  layout: OutputLayout,
): Promise<string[]> {
  let level = [layout.directory];
  for (const [depth, column] of layout.partitionBy.entries()) {
    const next: string[][] = [];
    await walkTree(files, location, level, async (directory) => {
      await assertNotNested(files, location, directory);
      assertColumn(location, layout, directory, depth);
      next.push(partitionsIn(directory));
      return [];
    });
    level = next.flat().sort(compareStrings);
    for (const path of level) assertValueFits(location, path, column);
  }
  // The first partition that has data shows whether the table has more partition columns than the
  // output.
  for (const path of level) {
    const directory = await readDirectory(files, location, path);
    await assertNotNested(files, location, directory);
    assertColumn(location, layout, directory, layout.partitionBy.length);
    if (visibleEntries(directory).length > 0) break;
  }
  return layout.partitionBy.length === 0 ? [] : level;
}

/**
 * Throws if the value of an existing partition does not fit the column's type. The run could
 * otherwise write the same partition under another name, and the partition would exist twice.
 */
function assertValueFits(location: string, path: string, column: PartitionColumn): void {
  const value = parsePartitionName(nameOf(path))?.value ?? null;
  if (value === null || normalizePartitionValue(value, column) !== undefined) return;
  const message = `The output does not fit the table: ${childOf(location, path)} has the value ${JSON.stringify(value)}, but the output's column "${column.name}" has the type ${column.type}`;
  throw new LispingError('LISPING_E_TABLE_MISMATCH', message, {
    hint: `Give "${column.name}" the type that \`lisping head\` shows for the table, or rename that directory.`,
  });
}

/**
 * Checks that the directories above the members of `outputs()` hold no partitions or part files of
 * their own.
 *
 * @throws `LISPING_E_OUTPUT_EXISTS` if one of the directories is itself a table.
 */
async function assertHoldsMembers(
  files: Listing,
  location: string,
  layouts: readonly OutputLayout[],
): Promise<void> {
  const parents = layouts.flatMap(({ directory }) => ['', ...prefixesOf(directory)].slice(0, -1));
  await walkTree(files, location, [...new Set(parents)], async (directory) => {
    await assertNotNested(files, location, directory);
    const [data] = [...partitionsIn(directory), ...partsIn(directory)];
    if (data === undefined) return [];
    const message = `${location} holds ${data}, but the program writes a directory for each member of outputs()`;
    throw existsError(message, 'Choose another output directory.');
  });
}

/**
 * Checks that `directory`, which is `depth` levels below the top of its output, is partitioned by
 * the column `layout.partitionBy[depth]`, or is not partitioned if there is no such column.
 */
function assertColumn(
  location: string,
  layout: OutputLayout,
  directory: Directory,
  depth: number,
): void {
  const expected = layout.partitionBy[depth]?.name;
  const partitions = partitionsIn(directory);
  const misfits = partitions.filter(
    (path) => parsePartitionName(nameOf(path))?.column !== expected,
  );
  if (expected !== undefined)
    misfits.push(...(partitions.length > 0 ? partsIn(directory) : visibleEntries(directory)));
  if (misfits[0] !== undefined) throw columnsError(location, layout, misfits[0]);
}

/**
 * @throws `LISPING_E_OUTPUT_EXISTS` if an update would change the partition columns of these
 * existing files.
 */
export function assertKeepsPartitioning(
  location: string,
  layout: OutputLayout,
  existing: readonly ListedFile[],
): void {
  const written = layout.partitionBy.map(({ name }) => name);
  for (const partition of new Set(existing.flatMap(({ path }) => partitionOfFile(path) ?? []))) {
    const columns = columnsInPath(partition);
    if (isDeepStrictEqual(columns, written)) continue;
    const list = columns.map((name) => `'${name}'`).join(', ');
    throw existsError(
      `Cannot use --update: the program would change the partitioning of ${location}, which holds ${partition}`,
      `Write it as in \`write(format, { partitionBy: [${list}] })\`. To delete all old partitions and rearrange the program's rows, pass \`--overwrite-partitions all\` instead.`,
    );
  }
}

export function columnsError(location: string, layout: OutputLayout, found: string): LispingError {
  const columns = layout.partitionBy.map(({ name }) => name).join(', ');
  const written = columns === '' ? 'has no partitionBy' : `is partitioned by ${columns}`;
  return existsError(
    `The partition columns differ: the output ${written}, but ${location} holds ${found}`,
    "Give partitionBy the table's columns, in the same order, or choose another directory. To delete everything in it and start a new table, pass `--overwrite-partitions all`.",
  );
}

function partitionsIn({ subdirectories }: Directory): string[] {
  return subdirectories.filter((path) => isPartition(nameOf(path)));
}

function partsIn({ files }: Directory): string[] {
  return files.map(({ path }) => path).filter(isPart);
}

function visibleEntries({ files, subdirectories }: Directory): string[] {
  const withData = files.filter(({ size }) => size > 0).map(({ path }) => path);
  return [...withData, ...subdirectories].filter((path) => !isHidden(path));
}
