// Compares the directories that a load replaces with the partitions in the metastore, and decides
// which partitions to register and to drop.
//
// For example, the metastore has `year=2026/month=01` and `year=2026/month=02`. A run with
// `--overwrite-partitions year=2026` writes the months 2 and 3. It registers `month=02` again, adds
// `month=3`, and drops `month=01`.
//
// A load refuses a partition that has been relocated. Its directory is outside the table's lock and
// journal, and may belong to another table.
import { compareStrings, InvalidValueError, isLispingError, LispingError } from '@lisping/core';
import { DEFAULT_PARTITION, parsePartitionName } from '@lisping/core/formats/partitions';
import { createLengthEnforcer, findLimit } from '@lisping/core/formats/tables';
import {
  childOf,
  createRelativizer,
  keepsPartitions,
  namedPartitionsOf,
  partitionKey,
  prefixesOf,
  requestAll,
  type NamedPartitions,
  type OutputLayout,
  type WriteMode,
  type Registration,
} from '@lisping/storage/io';
import { resolveUrl } from '../../metadata/files.ts';
import { parsePartitionValues } from '../partition-names.ts';
import type { OpenTable } from './open.ts';
import { assertSameZone } from './zone.ts';

/**
 * How many of the partitions that a load keeps are checked for a location within a replaced
 * directory. The metastore cannot search by location, and fetching all partitions of a large table
 * would burden it on every load.
 */
const KEPT_CHECKED_MAX = 200;

/** A partition in the metastore. */
interface RegisteredPartition {
  readonly name: string;
  readonly url: string;
  /** The path of its location within the table's directory, or null if it lies outside. */
  readonly directory: string | null;
}

/**
 * The partitions of one load. A partition's key is equal for all spellings of its name and its
 * directory.
 */
export class LoadedPartitions {
  readonly #open: OpenTable;
  readonly #layout: OutputLayout;
  readonly #mode: WriteMode;
  readonly #named: NamedPartitions | null;
  /** The directories that the flags name, or that exist within a range of theirs. */
  readonly #namedDirectories: readonly string[];

  /**
   * `existing` are the partitions in the table's directory, from `listForRanges`.
   *
   * @throws `LISPING_E_USAGE` if the mode names something that cannot be a partition.
   */
  constructor(open: OpenTable, layout: OutputLayout, mode: WriteMode, existing: readonly string[]) {
    this.#open = open;
    this.#layout = layout;
    this.#mode = mode;
    const named = namedPartitionsOf(mode, [layout], existing);
    this.#named = named;
    this.#namedDirectories = [
      ...(named?.paths ?? []),
      ...existing.flatMap((path) => named?.find(path) ?? []),
    ];
  }

  /**
   * Checks the partitions that the flags replace, whichever rows the run writes.
   *
   * @throws As `planRegistration`.
   */
  async assertReplaceable(): Promise<void> {
    await this.planRegistration([]);
  }

  /**
   * Returns what the metastore must learn after a commit of the directories `written`.
   *
   * @throws `LISPING_E_TABLE_FORMAT` if a partition with another location is in the way,
   * `LISPING_E_TABLE_MISMATCH` if the output does not fit a kept partition, or `LISPING_E_VALUE`.
   */
  async planRegistration(written: readonly string[]): Promise<Registration> {
    if (this.#layout.partitionBy.length === 0) return { written: [], emptied: [] };
    for (const directory of written) this.#assertValuesFit(directory);
    const replaced = await this.#findAndCheckReplaced(written);
    const namesByKey = new Map(replaced.map(({ name }) => [this.#keyOfName(name), name]));
    const loaded = written.map((directory) => ({
      name: namesByKey.get(this.#keyOf(directory)) ?? directory,
      directory,
    }));
    const loadedNames = new Set(loaded.map(({ name }) => name));
    return { written: loaded, emptied: replaced.filter(({ name }) => !loadedNames.has(name)) };
  }

  async #findAndCheckReplaced(written: readonly string[]): Promise<Registration['emptied']> {
    const { metastore, table } = this.#open;
    const replacesAll = !keepsPartitions(this.#mode);
    const directories = [...this.#namedDirectories, ...written];
    if (!replacesAll && this.#named === null && written.length === 0) return [];
    const keys = new Set(directories.map((path) => this.#keyOf(path)));
    const isReplaced = (key: string): boolean =>
      replacesAll ||
      this.#named?.find(key) !== undefined ||
      prefixesOf(key).some((prefix) => keys.has(prefix));

    const names = await metastore.listPartitionNames(table.name);
    const replaced = new Set(names.filter((name) => isReplaced(this.#keyOfName(name))));
    const kept = names.filter((name) => !replaced.has(name)).sort(compareStrings);
    this.#assertSamePadding(written, kept);
    const keptToCheck = await this.#chooseKeptToCheck(kept, [...replaced], directories);

    const partitions = await this.#fetch([...replaced, ...keptToCheck]);
    const keptDirectories = partitions
      .filter(({ name }) => !replaced.has(name))
      .flatMap(({ directory }) => directory ?? []);
    await assertSameZone(this.#open, this.#layout, keptDirectories);

    return partitions.flatMap((partition) => {
      const { name, directory } = partition;
      if (replaced.has(name)) return { name, directory: this.#requireOwnDirectory(partition) };
      if (directory !== null && isReplaced(this.#keyOf(directory)))
        throw this.#relocatedError(partition, 'which the run would replace');
      return [];
    });
  }

  async #chooseKeptToCheck(
    kept: readonly string[],
    replaced: readonly string[],
    directories: readonly string[],
  ): Promise<readonly string[]> {
    const checksAll =
      kept.length <= KEPT_CHECKED_MAX || (await this.#hasUnregistered(directories, replaced));
    return checksAll ? kept : kept.slice(-KEPT_CHECKED_MAX);
  }

  /**
   * Returns true if one of `directories` exists, although no partition has its name. Renaming a
   * partition of an external table leaves such a directory, which is still in use.
   */
  async #hasUnregistered(
    directories: readonly string[],
    names: readonly string[],
  ): Promise<boolean> {
    const { files, table } = this.#open;
    const registered = new Set(names.flatMap((name) => prefixesOf(this.#keyOfName(name))));
    const others = directories.filter((path) => !registered.has(this.#keyOf(path)));
    const statuses = await requestAll(others, (path) => files.status(childOf(table.root, path)));
    return statuses.some((status) => status !== null);
  }

  async #fetch(names: readonly string[]): Promise<RegisteredPartition[]> {
    if (names.length === 0) return [];
    const { metastore, table } = this.#open;
    const partitions = await metastore.getPartitions(table.name, names);
    const urls = new Map(
      partitions.map(({ values, storage }) => [JSON.stringify(values), storage.location]),
    );
    const relativize = createRelativizer(table.root);
    return names.flatMap((name) => {
      const url = urls.get(JSON.stringify(parsePartitionValues(name)));
      if (url === undefined) return []; // another client has just dropped it
      const location = tryResolve(url, table.root);
      return { name, url, directory: location === null ? null : relativize(location) };
    });
  }

  #requireOwnDirectory(partition: RegisteredPartition): string {
    const { name, directory } = partition;
    if (directory !== null && this.#keyOf(directory) === this.#keyOfName(name)) return directory;
    throw this.#relocatedError(partition, 'where Lisping cannot replace its rows');
  }

  #relocatedError({ name, url }: RegisteredPartition, consequence: string): LispingError {
    const { location, root } = this.#open.table;
    const message = `Cannot write the table ${location}: its partition ${name} has the location ${url}, ${consequence}`;
    return new LispingError('LISPING_E_TABLE_FORMAT', message, {
      hint: `The table is unchanged. Make ${childOf(root, name)} hold exactly the files of that partition, and point to it with \`ALTER TABLE … PARTITION … SET LOCATION\`. Or load only other partitions.`,
    });
  }

  /**
   * Checks the values of a directory against types such as TINYINT. The tasks check only the
   * columns in the files.
   */
  #assertValuesFit(directory: string): void {
    const levels = directory.split('/');
    for (const [at, { name, type }] of this.#open.table.partitionColumns.entries()) {
      const value = parsePartitionName(levels[at] ?? '')?.value ?? null;
      if (value === DEFAULT_PARTITION) {
        const problem = `column "${name}" has the value ${value}, which a metastore cannot tell from null`;
        throw new InvalidValueError(problem, 'Replace it with null.');
      }
      if (value !== null) findLimit(type)?.check(value, name);
    }
  }

  /**
   * `code=a` and `code=a ` are one value of a CHAR(2), but a commit of one would keep the old rows
   * of the other.
   */
  #assertSamePadding(written: readonly string[], kept: readonly string[]): void {
    const { location, partitionColumns } = this.#open.table;
    const enforcers = partitionColumns.map(({ type }) => createLengthEnforcer(type));
    if (enforcers.every((enforce) => enforce === undefined)) return;
    const pad = (name: string): string => {
      const values = parsePartitionValues(this.#keyOfName(name));
      return JSON.stringify(values.map((value, at) => enforcers[at]?.(value) ?? value));
    };
    const padded = new Set(written.map(pad));
    const duplicate = kept.find((name) => padded.has(pad(name)));
    if (duplicate === undefined) return;
    const message = `The Hive table ${location} has the partition "${duplicate}", which the run writes with other padding`;
    throw new LispingError('LISPING_E_TABLE_MISMATCH', message, {
      hint: 'The table is unchanged. To replace the rows of that partition, spell its value alike, with trimEnd() or padEnd().',
    });
  }

  #keyOf(directory: string): string {
    return partitionKey(directory, [this.#layout]);
  }

  /** A name has its columns in lower case, even if Spark has spelled the directories otherwise. */
  #keyOfName(name: string): string {
    const { partitionBy } = this.#layout;
    const levels = name
      .split('/')
      .map((level, at) => (partitionBy[at]?.name ?? '') + level.slice(level.indexOf('=')));
    return this.#keyOf(levels.join('/'));
  }
}

/** Returns null for a URL in a file system that Lisping does not know. */
function tryResolve(url: string, root: string): string | null {
  try {
    return resolveUrl(url, root);
  } catch (error) {
    if (isLispingError(error)) return null;
    throw error;
  }
}
