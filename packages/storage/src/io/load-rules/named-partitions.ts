// The partitions that `--overwrite-partitions day=2026-03-01` names. A name may also stand for all
// the partitions below it, as `year=2026` does in a table by year and month. The value of any
// level may be a range, as in `year=2026/month=1..6`.
import { posix } from 'node:path';
import { compareStrings, LispingError, plural, shellQuote } from '@lisping/core';
import {
  createPartitionNamer,
  DEFAULT_PARTITION,
  parsePartitionName,
} from '@lisping/core/formats/partitions';
import type { ListedFile } from '../file-system.ts';
import { childOf, isWithin, prefixesOf } from '../location.ts';
import { listRange, locateInRange, parseRange, type PartitionRange } from './partition-range.ts';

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
  /** True if other readers of the table would fail at a null. */
  readonly isRequired?: boolean;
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
  const values: (string | null)[] = [];
  for (const name of path.slice(directory === '' ? 0 : directory.length + 1).split('/')) {
    const level = levels[values.length];
    const parsed = parsePartitionName(name);
    if (level === undefined || parsed?.column !== level.name)
      return { problem: describeLevels(levels) };
    const value = parsed.value === null ? null : level.normalize(parsed.value);
    if (value === undefined) return { problem: describeType(level) };
    values.push(value);
  }
  return values;
}

/** Returns the path of a partition, which may leave out the inner levels. */
export function formatPartition(
  values: PartitionValues,
  { directory, levels }: Partitioning,
  alphabet?: 'ascii' | 'unicode',
): string {
  const names = levels.slice(0, values.length).map(({ name }, depth) => {
    const value = values[depth] ?? null;
    return value === null
      ? `${name}=${DEFAULT_PARTITION}`
      : createPartitionNamer({ name }, alphabet)(value);
  });
  return childOf(directory, names.join('/'));
}

/** Returns the name that an empty partition has come from: its values without the last nulls. */
export function withoutLastNulls(values: PartitionValues): PartitionValues {
  return values.slice(0, Math.max(1, values.findLastIndex((value) => value !== null) + 1));
}

/** Returns the values of the innermost partitions that an output has. */
type ListExisting = (output: Partitioning) => readonly PartitionValues[];

/** What a name selects in one level. */
type Selector = PartitionValues[number] | PartitionRange;

/** A name, with what it selects in each of its levels. */
interface Name {
  readonly output: Partitioning;
  readonly selectors: readonly Selector[];
}

export class NamedPartitions {
  /** The names without a range, as the user has spelled them. */
  readonly paths: string[] = [];
  readonly #outputs: readonly Partitioning[];
  readonly #listExisting: ListExisting;
  readonly #keys = new Set<string>();
  readonly #singles: (Name & { readonly selectors: PartitionValues })[] = [];
  /** The names with a range in at least one level. */
  readonly #ranges: Name[] = [];

  /**
   * The existing partitions decide whether `p=10..19` is a range, or the name of one of them.
   *
   * @throws `LISPING_E_USAGE` if a name cannot be a partition of the outputs, or a range cannot be
   * compared with an existing partition.
   */
  constructor(
    names: readonly string[],
    outputs: readonly Partitioning[],
    listExisting: ListExisting = () => [],
  ) {
    this.#outputs = outputs;
    this.#listExisting = listExisting;
    for (const name of names) this.#add(name.replace(/\/+$/, ''), listExisting);
  }

  /** Returns true if a partition of the only output is named, or lies below one that is. */
  includes(values: PartitionValues): boolean {
    const directory = this.#outputs[0]?.directory ?? '';
    return values.some((_, depth) => this.#isNamed(directory, values.slice(0, depth + 1)));
  }

  /** Returns the prefix of a path that is a named partition, which may be the whole path. */
  find(path: string): string | undefined {
    return prefixesOf(path).find((prefix) => {
      const output = this.#outputOf(prefix);
      if (output === undefined) return false;
      const values = parsePartition(prefix, output);
      return !('problem' in values) && this.#isNamed(output.directory, values);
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

  /**
   * Lists the partitions of one output that are named without a range, and hold none of these
   * files. The paths are relative to `directory`.
   */
  listEmpty(directory: string, files: readonly string[], alphabet?: 'ascii' | 'unicode'): string[] {
    const filled = this.#keysOf(files);
    const paths = this.#singles
      .filter(({ output }) => output.directory === directory)
      .filter(({ selectors }) => !filled.has(keyOf(directory, selectors)))
      .flatMap(({ output, selectors }) => {
        const values = this.#complete(selectors, output);
        return values ? formatPartition(values, { ...output, directory: '' }, alphabet) : [];
      });
    return [...new Set(paths)];
  }

  /**
   * Fills the levels that a name leaves out with null. A required level gets the least value that
   * the table has there instead. The result is null if the table has none.
   */
  #complete(named: PartitionValues, output: Partitioning): PartitionValues | null {
    const values = [...named];
    for (const { isRequired = false } of output.levels.slice(named.length)) {
      const existing = isRequired ? this.#listExisting(output) : [];
      const [least = null] = existing
        .flatMap((each) => each[values.length] ?? [])
        .sort(compareStrings);
      if (isRequired && least === null) return null;
      values.push(least);
    }
    return values;
  }

  /** Yields the paths of the partitions in the ranges that hold none of these files. */
  *findGaps(files: readonly string[]): Generator<string> {
    const filled = this.#keysOf(files);
    for (const { output, selectors } of this.#ranges) {
      for (const values of enumerate(selectors, output.levels))
        if (!filled.has(keyOf(output.directory, values))) yield formatPartition(values, output);
    }
  }

  /** Returns the keys of the partitions that hold these files, at every level. */
  #keysOf(files: readonly string[]): Set<string> {
    const directories = new Set(files.flatMap((file) => prefixesOf(posix.dirname(file))));
    const keys = new Set<string>();
    for (const path of directories) {
      const output = this.#outputOf(path);
      if (output === undefined) continue;
      const values = parsePartition(path, output);
      if ('problem' in values) continue;
      // A range of integers also selects the text `03`.
      keys.add(keyOf(output.directory, values)).add(keyOf(output.directory, values.map(unpad)));
    }
    return keys;
  }

  #outputOf(path: string): Partitioning | undefined {
    return this.#outputs.find(({ directory }) => isWithin(path, directory));
  }

  #isNamed(directory: string, values: PartitionValues): boolean {
    if (this.#keys.has(keyOf(directory, values))) return true;
    return this.#ranges.some(
      ({ output, selectors }) =>
        output.directory === directory &&
        selectors.length === values.length &&
        selectors.every((selector, depth) => selects(selector, values[depth] ?? null)),
    );
  }

  #add(path: string, listExisting: ListExisting): void {
    const output = this.#outputOf(path);
    if (output === undefined) throw this.#usageError(path, 'the program writes no such directory');
    const { directory, levels } = output;
    const selectors: Selector[] = [];
    // Most names have no range, and so need not look at the existing partitions.
    let existing = path.includes('..') ? listExisting(output) : [];
    for (const name of path.slice(directory === '' ? 0 : directory.length + 1).split('/')) {
      const depth = selectors.length;
      const level = levels[depth];
      if (level === undefined || parsePartitionName(name)?.column !== level.name)
        throw this.#usageError(path, describeLevels(levels));
      const values = existing.map((each) => each[depth] ?? null);
      const selector = this.#parseSelector(path, name, level, values);
      selectors.push(selector);
      existing = existing.filter((each) => selects(selector, each[depth] ?? null));
    }
    if (selectors.every(isValue)) {
      this.paths.push(path);
      this.#singles.push({ output, selectors });
      this.#keys.add(keyOf(directory, selectors));
    } else this.#ranges.push({ output, selectors });
  }

  /** Parses one level of the name `path`. `existing` are the values that the table has there. */
  #parseSelector(
    path: string,
    name: string,
    level: PartitionLevel,
    existing: PartitionValues,
  ): Selector {
    // An unset shell variable must not name the partition of null.
    if (name.endsWith('=')) throw this.#usageError(path, `the value of "${level.name}" is empty`);
    const text = parsePartitionName(name)?.value ?? null;
    const value = text === null ? null : level.normalize(text);
    const range = parseRange(name.slice(name.indexOf('=') + 1), (end) => level.normalize(end));
    if (value !== undefined && (range === null || existing.includes(value))) return value;
    if (range === null) throw this.#usageError(path, describeType(level));
    if ('problem' in range) throw rangeError(path, range.problem);
    const other = existing.find((each) => locateInRange(each, range) === 'incomparable');
    if (other === undefined) return range;
    throw rangeError(
      path,
      `the range cannot be compared with the existing partition ${level.name}=${other}`,
    );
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

/** Yields every combination of the values that the selectors select. */
function* enumerate(
  [first, ...inner]: readonly Selector[],
  [level, ...innerLevels]: readonly PartitionLevel[],
): Generator<PartitionValues, void, void> {
  if (first === undefined) return yield [];
  const values = isValue(first)
    ? [first]
    : listRange(first).map((text) => level?.normalize(text) ?? text);
  for (const value of values) {
    for (const rest of enumerate(inner, innerLevels)) yield [value, ...rest];
  }
}

function unpad(value: string | null): string | null {
  return value?.replace(/^0+(?=\d+$)/, '') ?? null;
}

function isValue(selector: Selector): selector is string | null {
  return selector === null || typeof selector === 'string';
}

function selects(selector: Selector, value: string | null): boolean {
  return isValue(selector) ? selector === value : locateInRange(value, selector) === 'inside';
}

function describeLevels(levels: readonly PartitionLevel[]): string {
  if (levels.length === 0) return 'the output has no partitions';
  return `the output is partitioned by ${levels.map(({ name }) => name).join(', ')}`;
}

function describeType({ name, type }: PartitionLevel): string {
  return `the column "${name}" has the type ${type}`;
}

function rangeError(path: string, problem: string): LispingError {
  const message = `Cannot use --overwrite-partitions ${shellQuote(path)}: ${problem}`;
  return new LispingError('LISPING_E_USAGE', message, {
    hint: 'Write a range as FIRST..LAST, for a column whose values are all days or all integers. Otherwise, name each partition with a flag of its own. For a new partition whose value has two dots, write them as %2E%2E.',
  });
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
