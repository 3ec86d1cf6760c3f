// The partitions that `--overwrite-partitions day=2026-03-01` names. A name may also stand for all
// the partitions below it, as `year=2026` does in a table by year and month.
import { posix } from 'node:path';
import { compareStrings, LispingError, plural, shellQuote } from '@lisping/core';
import { parsePartitionName } from '@lisping/formats/partitions';
import type { ListedFile } from '../file-system.ts';
import { childOf, isWithin, prefixesOf } from '../location.ts';

/**
 * One text for each level of a table's partitions. Equal values have the same text, whichever tool
 * wrote them.
 */
export type PartitionValues = readonly (string | null)[];

/** How one output is partitioned. */
export interface Partitioning {
  /** The directory of a member of `outputs()`, or ''. */
  readonly directory: string;
  /** Outermost first. */
  readonly levels: readonly PartitionLevel[];
}

export interface PartitionLevel {
  readonly name: string;
  /** The type of the values, for errors. */
  readonly type: string;
  /** Stands for a value in hints. [default: `VALUE`] */
  readonly example?: string;
  /**
   * Returns the one text of a value, such as `3` for `03`. Returns undefined if the text is no
   * value of the type.
   */
  normalize(text: string): string | undefined;
}

/**
 * Returns the form of a partition's path, such as `sales/day=VALUE`, or null if the output has no
 * partitions.
 */
export function partitionForm({ directory, levels }: Partitioning): string | null {
  const names = levels.map(({ name, example = 'VALUE' }) => `${name}=${example}`);
  return names.length === 0 ? null : childOf(directory, names.join('/'));
}

/**
 * Returns the values in the path of a partition, which may leave out the inner levels, or says why
 * it is none.
 */
export function parsePartition(
  path: string,
  { directory, levels }: Partitioning,
): PartitionValues | { readonly problem: string } {
  if (levels.length === 0) return { problem: 'the output has no partitions' };
  const values: (string | null)[] = [];
  for (const name of path.slice(directory === '' ? 0 : directory.length + 1).split('/')) {
    const level = levels[values.length];
    const parsed = parsePartitionName(name);
    if (level === undefined || parsed?.column !== level.name)
      return {
        problem: `the output is partitioned by ${levels.map((each) => each.name).join(', ')}`,
      };
    const value = parsed.value === null ? null : level.normalize(parsed.value);
    if (value === undefined)
      return { problem: `the column "${level.name}" has the type ${level.type}` };
    values.push(value);
  }
  return values;
}

export class NamedPartitions {
  /** The names as the user has spelled them. */
  readonly paths: readonly string[];
  readonly #outputs: readonly Partitioning[];
  readonly #keys = new Set<string>();

  /** @throws `LISPING_E_USAGE` if a name cannot be a partition of the outputs. */
  constructor(names: readonly string[], outputs: readonly Partitioning[]) {
    this.paths = names.map((name) => name.replace(/\/+$/, ''));
    this.#outputs = outputs;
    for (const path of this.paths) {
      const key = this.#parseKey(path);
      if (typeof key !== 'string') throw this.#usageError(path, key.problem);
      // An unset shell variable must not name the partition of null.
      const empty = path.split('/').find((name) => name.endsWith('='));
      if (empty !== undefined)
        throw this.#usageError(path, `the value of "${empty.slice(0, -1)}" is empty`);
      this.#keys.add(key);
    }
  }

  /** Returns true if a partition of the only output is named, or lies below one that is. */
  includes(values: PartitionValues): boolean {
    const directory = this.#outputs[0]?.directory ?? '';
    return values.some((_, depth) => this.#keys.has(keyOf(directory, values.slice(0, depth + 1))));
  }

  /** Returns the prefix of a path that is a named partition, which may be the whole path. */
  find(path: string): string | undefined {
    return prefixesOf(path).find((prefix) => {
      const key = this.#parseKey(prefix);
      return typeof key === 'string' && this.#keys.has(key);
    });
  }

  /**
   * Returns true if a file lies in a partition that is not named, which the commit must leave as it
   * is.
   */
  excludes(file: string): boolean {
    const levels = this.#outputOf(file)?.levels ?? [];
    return levels.length > 0 && file.includes('/') && this.find(file) === undefined;
  }

  /** Returns the first staged file of each partition that is not named, sorted by path. */
  findOthers(staged: readonly ListedFile[]): ListedFile[] {
    const others = new Map<string, ListedFile>();
    for (const file of staged.toSorted((a, b) => compareStrings(a.path, b.path))) {
      const partition = posix.dirname(file.path);
      if (!others.has(partition) && this.excludes(file.path)) others.set(partition, file);
    }
    return [...others.values()];
  }

  #outputOf(path: string): Partitioning | undefined {
    return this.#outputs.find(({ directory }) => isWithin(path, directory));
  }

  #parseKey(path: string): string | { readonly problem: string } {
    const output = this.#outputOf(path);
    if (output === undefined) return { problem: 'the program writes no such directory' };
    const parsed = parsePartition(path, output);
    return 'problem' in parsed ? parsed : keyOf(output.directory, parsed);
  }

  #usageError(path: string, problem: string): LispingError {
    const forms = this.#outputs.flatMap((output) => partitionForm(output) ?? []);
    const hint =
      forms.length === 0
        ? 'A new table gets its partitions from the `partitionBy` of write(). To replace the whole output instead, and delete its old rows, pass `--overwrite-partitions all`.'
        : `Name a partition by its path below the output: ${forms.join(' or ')}.`;
    const message = `Cannot use --overwrite-partitions ${shellQuote(path)}: ${problem}`;
    return new LispingError('LISPING_E_USAGE', message, { hint });
  }
}

function keyOf(directory: string, values: PartitionValues): string {
  return JSON.stringify([directory, values]);
}

/**
 * Returns the error for rows in partitions that the user has not named. `others` has one file of
 * each such partition, and `row` is the first row of the first file, if that file can be read.
 */
export function otherPartitionError(
  others: readonly ListedFile[],
  row: string | undefined,
): LispingError {
  const [first, ...rest] = others.map(({ path }) => posix.dirname(path));
  const subject = row === undefined ? 'A row' : `The row ${row}`;
  const more =
    rest.length === 0 ? '' : `. Rows also go to ${plural(rest.length, 'more such partition')}`;
  const message = `${subject} belongs to the partition ${first}, which --overwrite-partitions does not name${more}`;
  return new LispingError('LISPING_E_OTHER_PARTITION', message, {
    hint: 'The table is unchanged. Filter out the rows of other partitions, or write them to an output of their own. To add them to their partition, name that too, and write its old rows again: a named partition loses all rows that the run does not write.',
  });
}
