// The partitions that `--overwrite-partitions day=2026-03-01` names. A name may also stand for all the
// partitions below it, as `year=2026` does in a table by year and month.
import { compareStrings, LispingError, plural, shellQuote } from '@lisping/core';
import { fitsPartitionColumn, parsePartitionName } from '@lisping/formats/partitions';
import type { ListedFile } from '../file-system.ts';
import { childOf, prefixesOf } from '../location.ts';
import { layoutOf, partitionKey, partitionOfFile, type OutputLayout } from './partitions.ts';

export class NamedPartitions {
  /** The named partitions, normalized by `partitionKey`. */
  readonly keys: ReadonlySet<string>;
  readonly #layouts: readonly OutputLayout[];

  /** @throws `LISPING_E_USAGE` if a name cannot be a partition of the program's outputs. */
  constructor(names: readonly string[], layouts: readonly OutputLayout[]) {
    const paths = names.map((name) => name.replace(/\/+$/, ''));
    for (const path of paths) assertIsPartition(path, layouts);
    this.keys = new Set(paths.map((path) => partitionKey(path, layouts)));
    this.#layouts = layouts;
  }

  /**
   * Returns the prefix of the path `partition` that the user has named, which may be the whole path, or
   * undefined.
   */
  find(partition: string): string | undefined {
    return prefixesOf(partition).find((path) => this.keys.has(partitionKey(path, this.#layouts)));
  }

  /** Returns the first staged file of each partition that the user has not named, sorted by path. */
  findOthers(staged: readonly ListedFile[]): ListedFile[] {
    const others = new Map<string, ListedFile>();
    for (const file of staged.toSorted((a, b) => compareStrings(a.path, b.path))) {
      const partition = partitionOfFile(file.path);
      if (partition !== null && !others.has(partition) && this.find(partition) === undefined)
        others.set(partition, file);
    }
    return [...others.values()];
  }
}

/**
 * Returns the error for rows in partitions that the user has not named. `others` has one file of each such
 * partition, and `row` is the first row of the first file, if that file can be read.
 */
export function otherPartitionError(
  others: readonly ListedFile[],
  row: string | undefined,
): LispingError {
  const [first, ...rest] = others.map(({ path }) => partitionOfFile(path));
  const subject = row === undefined ? 'A row' : `The row ${row}`;
  const more =
    rest.length === 0 ? '' : `. Rows also go to ${plural(rest.length, 'more such partition')}`;
  const message = `${subject} belongs to the partition ${first}, which --overwrite-partitions does not name${more}`;
  return new LispingError('LISPING_E_OTHER_PARTITION', message, {
    hint: 'The table is unchanged. Filter out the rows of other partitions, or write them to an output of their own. To add them to their partition, name that too, and write its old rows again: a named partition loses all rows that the run does not write.',
  });
}

function assertIsPartition(path: string, layouts: readonly OutputLayout[]): void {
  const problem = findProblem(path, layoutOf(path, layouts));
  if (problem === null) return;
  const forms = layouts
    .filter(({ partitionBy }) => partitionBy.length > 0)
    .map(({ directory, partitionBy }) =>
      childOf(directory, partitionBy.map(({ name }) => `${name}=VALUE`).join('/')),
    );
  const hint =
    forms.length === 0
      ? 'Pass `partitionBy` to write(). To replace the whole output instead, and delete its old rows, pass `--overwrite-partitions all`.'
      : `Name a partition by its path below the output: ${forms.join(' or ')}.`;
  const message = `Cannot use --overwrite-partitions ${shellQuote(path)}: ${problem}`;
  throw new LispingError('LISPING_E_USAGE', message, { hint });
}

function findProblem(path: string, layout: OutputLayout | undefined): string | null {
  if (layout === undefined) return 'the program writes no such directory';
  const { directory, partitionBy } = layout;
  if (partitionBy.length === 0) return 'the output has no partitions';
  const names = path.slice(directory === '' ? 0 : directory.length + 1).split('/');
  for (const [depth, name] of names.entries()) {
    const column = partitionBy[depth];
    const parsed = parsePartitionName(name);
    if (column === undefined || parsed?.column !== column.name)
      return `the output is partitioned by ${partitionBy.map((each) => each.name).join(', ')}`;
    // An unset shell variable must not name the partition of null.
    if (name.endsWith('=')) return `the value of "${column.name}" is empty`;
    if (!fitsPartitionColumn(parsed.value, column))
      return `the column "${column.name}" has the type ${column.type}`;
  }
  return null;
}
