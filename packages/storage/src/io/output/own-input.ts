// Protects a table from a run that reads it and writes it back. Such a run must not delete rows
// that it has not read: rows that another run commits meanwhile, and rows outside the run's input
// paths.
//
// For example, a run with the input `sales/day=1` and the output `sales` may not replace all
// partitions, since it would delete `day=2` without having read it.
//
// The run uses optimistic concurrency control: it notes the version of every file that it may
// replace, and the commit compares those versions under the table's lock.
import { isLispingError, isUrl, LispingError, shellQuote, usageError } from '@lisping/core';
import type { FileRef, Listing } from '../file-system.ts';
import { contains, createRelativizer } from '../identity.ts';
import { assertUnchanged } from '../input/unchanged.ts';
import { conflictError } from '../load-rules/modes.ts';
import { childOf, isWithin } from '../location.ts';
import { holdsData, listFiles, type StoredFile } from '../table/tree.ts';

/** What a run reads. */
export interface RunInput {
  /** The run's input paths and patterns, as locations. */
  readonly paths: readonly string[];
  readonly files: readonly FileRef[];
  /**
   * The directories that partition pruning has skipped, since the program's filters reject all
   * their rows.
   */
  readonly skipped: readonly string[];
  /** Those of `paths` that were empty input, since they name a table that the run would create. */
  readonly newTables?: readonly string[];
  /** The locations of the text files that the run reads as columns. */
  readonly parsed?: ReadonlySet<string>;
  /**
   * Lists the input files again, in their current state. With `all`, includes the `skipped`
   * directories.
   */
  findAgain(which: 'unskipped' | 'all'): Promise<readonly FileRef[]>;
}

/** The part of a run's input that lies in its output. All paths are relative to the output. */
export class OwnInput {
  /** The files that the run reads. */
  readonly read: ReadonlyMap<string, FileRef>;
  readonly #files: Listing;
  readonly #location: string;
  readonly #input: RunInput;
  /** The paths in the output that the run names as input, reads, or skips because of a filter. */
  readonly #reached: string[];
  #covered: Promise<ReadonlyMap<string, FileRef>> | undefined;
  /** The files that the commit may replace, as they were before the first task. */
  #snapshot: ReadonlyMap<string, StoredFile> = new Map();

  /**
   * Returns the run's own input, or null if the run does not read its output. An input path inside
   * the output counts even if it has no files yet.
   */
  static async find(files: Listing, location: string, input: RunInput): Promise<OwnInput | null> {
    const own = new OwnInput(files, location, input);
    // A filter may have skipped the only directories through which the input leads into the output.
    const mayHideFiles = input.skipped.some((directory) => mayShareFiles(directory, location));
    if (own.#reached.length === 0 && mayHideFiles && (await files.status(location)) !== null)
      for (const path of (await own.covered()).keys()) own.#reached.push(path);
    return own.#reached.length > 0 ? own : null;
  }

  private constructor(files: Listing, location: string, input: RunInput) {
    this.#files = files;
    this.#location = location;
    this.#input = input;
    this.read = this.#byPath(input.files);
    const named = [...input.paths, ...input.skipped].map(createRelativizer(location));
    this.#reached = [...this.read.keys(), ...named.filter((path) => path !== null)];
  }

  /** Returns whether the run reads from this directory of the output. */
  reaches(directory: string): boolean {
    return this.#reached.some((path) => isWithin(path, directory));
  }

  /** Returns the files that the input paths cover, including those that a filter skips. */
  covered(): Promise<ReadonlyMap<string, FileRef>> {
    if (this.#input.skipped.length === 0) return Promise.resolve(this.read);
    return (this.#covered ??= this.#input.findAgain('all').then((found) => this.#byPath(found)));
  }

  /** The files of the snapshot. */
  get existing(): StoredFile[] {
    return [...this.#snapshot.values()];
  }

  /**
   * Records the data files in `directories`, which the commit may replace, for
   * `assertNoLostUpdate`.
   */
  async takeSnapshot(directories: readonly string[]): Promise<void> {
    const found = (await listFiles(this.#files, this.#location, directories)).filter(holdsData);
    const unread = found.filter(({ path }) => !this.read.has(path));
    // Another run may have committed a file after the input was listed. The snapshot omits such a
    // file, so that `assertNoLostUpdate` reports a conflict.
    const current = this.#byPath(unread.length > 0 ? await this.#input.findAgain('unskipped') : []);
    const known = found.filter(({ path }) => this.read.has(path) || !current.has(path));
    this.#snapshot = new Map(known.map((file) => [file.path, file]));
  }

  /**
   * @throws `LISPING_E_USAGE` if the input paths do not cover a directory that the run replaces
   * whole.
   */
  async assertCovers(directory: string, tableName?: string): Promise<void> {
    const other = await this.#findUncovered(({ path }) => isWithin(path, directory));
    if (other === undefined) return;
    const table = childOf(this.#location, directory);
    const message = `Replacing ${table} would delete ${other.ref.location}, which the run does not read`;
    if (tableName !== undefined) {
      const hint = `Pass ${shellQuote(tableName)} as the input. If it is the input already, the file belongs to no partition in the metastore. Register its directory with \`ALTER TABLE … ADD PARTITION\`, or move the file out of the table.`;
      throw usageError(message, hint);
    }
    throw new LispingError('LISPING_E_USAGE', message, {
      hint: `The run reads only a part of the table. To rewrite all of it, pass ${shellQuote(table)} as the input. To rewrite only one of its named outputs or partitions, pass that directory as the output, or name the partition in place of \`--update\` or \`all\`, as in \`--overwrite-partitions day=2026-03-01\`.`,
    });
  }

  /**
   * @throws `LISPING_E_USAGE` if the input paths leave out a file of a partition that the run
   * rewrites.
   */
  async assertCoversPartitions(isRewritten: (file: StoredFile) => boolean): Promise<void> {
    const other = await this.#findUncovered(isRewritten);
    if (other === undefined) return;
    const message = `The run rewrites a partition, but does not read its file ${other.ref.location}, which would be deleted`;
    const hint = `Read all of the partition, for example by passing ${shellQuote(this.#location)} as the input.`;
    throw usageError(message, hint);
  }

  /** Returns whether the run reads a text file as columns. */
  parses(path: string): boolean {
    const file = this.read.get(path);
    return file !== undefined && this.#input.parsed?.has(file.location) === true;
  }

  async #findUncovered(isWanted: (file: StoredFile) => boolean): Promise<StoredFile | undefined> {
    const unread = this.existing.filter((file) => !this.read.has(file.path) && isWanted(file));
    if (unread.length === 0) return undefined;
    const covered = await this.covered();
    return unread.find(({ path }) => !covered.has(path));
  }

  /**
   * Checks that the commit would not undo another run's commit. The caller holds the table's lock,
   * unless the commit creates the table.
   *
   * @throws `LISPING_E_OUTPUT_TAKEN` if a file that the run has read has changed, if a data file in
   * `replaced` differs from the snapshot, or if another run has created a table that this one has
   * read as empty.
   */
  async assertNoLostUpdate(replaced: readonly StoredFile[]): Promise<void> {
    await assertUnchanged(this.#files, [...this.read.values()]).catch((error: unknown) => {
      const isConflict = isLispingError(error) && error.code === 'LISPING_E_INPUT_CHANGED';
      throw isConflict ? conflictError(error.message) : error;
    });
    const unseen = replaced
      .filter(holdsData)
      .find(({ path, ref }) => this.#snapshot.get(path)?.ref.version !== ref.version);
    if (unseen !== undefined)
      throw conflictError(
        `Another run has written ${unseen.ref.location}, which this run would replace`,
      );
    for (const table of this.#input.newTables ?? []) {
      if ((await listFiles(this.#files, table)).some(holdsData))
        throw conflictError(`Another run has created ${table}, which this run has read as empty`);
    }
  }

  /** Returns the files that lie in the output, by their relative paths. */
  #byPath(files: readonly FileRef[]): Map<string, FileRef> {
    const relativize = createRelativizer(this.#location);
    return new Map(
      files.flatMap((file) => {
        const path = relativize(file.location);
        return path === null ? [] : [[path, file] as const];
      }),
    );
  }
}

/**
 * Returns true if two directories may contain the same file. That is always possible for two local
 * directories, since either may hold a symbolic link into the other.
 */
function mayShareFiles(a: string, b: string): boolean {
  if (!isUrl(a) && !isUrl(b)) return true;
  return contains(a, b) || contains(b, a);
}
