// Checks that a run is allowed to replace the files that its commit deletes, and that its new files
// fit the rest of the table. A file is "rewritten" if the run both reads and replaces it. Each
// check runs as early as possible:
//
//   `plan`            before the first task   the table's last partition, and the files known to be rewritten
//   `checkRewritten`  after the last task     the files that the run has read, in the partitions that got rows
//   `checkWritten`    after that              the new files, if the output declares no columns, or Hive reads its days
//   `checkCommit`     under the table's lock  lost updates, the last partition again, and the other replaced files
//
// A directory of files has no schema, so a load with other columns could make the table unreadable,
// and a rewrite with last month's schema would delete a column for good. The table's own files
// serve as its schema. Lisping keeps no schema file, since other programs write to the table too,
// and would not update it. If the partitions of a table already differ in a type, the older ones
// accept no load until the table is rewritten.
import { LispingError, type FileSchema } from '@lisping/core';
import { fileAt, type FileRef, type FileSystem, type ListedFile } from '../file-system.ts';
import { createRelativizer } from '../identity.ts';
import {
  isLoad,
  keepsPartitions,
  mayChangeSchema,
  scopeOf,
  type WriteMode,
} from '../load-rules/modes.ts';
import type { NamedPartitions } from '../load-rules/named-partitions.ts';
import { childOf, isWithin } from '../location.ts';
import type { Location } from '../native-path.ts';
import { tableOf, type TableOutput } from '../table/names.ts';
import { holdsData, type StoredFile } from '../table/tree.ts';
import { findSpellings, namingAt, suffixesOf, type PartNaming } from './naming.ts';
import { assertOutputExcludes, listReplaceable, type WriteOptions } from './overwrite.ts';
import { OwnInput, type RunInput } from './own-input.ts';
import {
  assertKeepsPartitioning,
  assertNotInOwnPartition,
  layoutOf,
  listPartitions,
  namedPartitionsOf,
  partitionKey,
  partitionOfFile,
  type OutputLayout,
} from './partitions.ts';
import { TableFit, type FitOptions } from './table-fit.ts';
import type { CommitTracker } from './tracking.ts';

/** What a run is about to write, and what it reads. */
export interface JobSetup {
  /** The outputs of the program. [default: one output without partitions] */
  readonly layouts?: readonly OutputLayout[];
  readonly input?: RunInput | undefined;
  /** Other locations that the commit must not delete, such as the job file. */
  readonly protect?: readonly Location[];
  readonly tracker?: CommitTracker;
}

export type LoadOptions = WriteOptions & FitOptions;

/** An output whose files are compared with those of its table. */
interface CheckedOutput {
  readonly layout: OutputLayout;
  readonly fit: TableFit;
  /** Whether the commit replaces all of the table's files. */
  readonly replacesTable: boolean;
}

/** A load: one run's change to one output directory, with the checks that the change must pass. */
export class Load {
  readonly layouts: readonly OutputLayout[];
  /** The partitions that the user has named, or null unless the mode is `replace-named`. */
  named: NamedPartitions | null = null;
  /** Whether the options have a `tableName`. */
  readonly isInMetastore: boolean;
  readonly #files: FileSystem;
  readonly #location: string;
  readonly #target: TableOutput;
  readonly #options: LoadOptions;
  readonly #outputs: CheckedOutput[] = [];
  /** The naming of each output's files, by the output's directory. */
  readonly #namings = new Map<string, PartNaming>();
  /**
   * The part of the run's input that lies in its output. Null unless the run reads a table that it
   * loads into.
   */
  #own: OwnInput | null = null;

  /**
   * Creates a load, and runs the checks that are possible before the first task. Writes nothing.
   *
   * @throws `LISPING_E_TABLE_MISMATCH`, `LISPING_E_OUTPUT_EXISTS` if the table has other partition
   * columns or foreign files, `LISPING_E_USAGE`, or `LISPING_E_FILE` if the commit would delete an
   * input.
   */
  static async plan(
    files: FileSystem,
    location: string,
    options: LoadOptions,
    setup: JobSetup,
  ): Promise<Load> {
    const load = new Load(files, location, options, setup.layouts);
    await load.#plan(setup);
    return load;
  }

  private constructor(
    files: FileSystem,
    location: string,
    options: LoadOptions,
    layouts: readonly OutputLayout[] = [{ directory: '', partitionBy: [] }],
  ) {
    this.#files = files;
    this.#location = location;
    this.#target = tableOf(location);
    this.#options = options;
    this.layouts = layouts;
    this.isInMetastore = options.tableName !== undefined;
  }

  /** Returns how to name the files of the output in `directory`. */
  namingOf(directory: string): PartNaming {
    return {
      ...namingAt(this.#location),
      ...this.#namings.get(directory),
      compress: this.#options.compress,
    };
  }

  /**
   * Returns true if the run reads from `directory`, which the commit replaces whole. In that case,
   * `plan` has checked that the input covers the entire directory.
   */
  readonly rewrites = (directory: string): boolean => this.#own?.reaches(directory) ?? false;

  /**
   * For each output that declares no columns, checks that the new files still have all columns of
   * the rewritten files. In a table of Hive, checks their days. `directory` holds the new files.
   */
  async checkWritten(staged: readonly ListedFile[], directory: string): Promise<void> {
    for (const { layout, fit } of this.#outputs) {
      const written = filesOf(layout, staged);
      await fit.checkObjects(this.#locate(directory, written));
      await fit.checkWritten(this.#locate(directory, written));
      await fit.checkDays(this.#locate(directory, written));
    }
  }

  /**
   * Runs the checks that depend on the current state of the table. The caller holds the table's
   * lock, unless the commit creates the table.
   *
   * @throws `LISPING_E_OUTPUT_TAKEN` or `LISPING_E_TABLE_MISMATCH`.
   */
  async checkCommit(staged: readonly ListedFile[], replaced: readonly StoredFile[]): Promise<void> {
    await this.#own?.assertNoLostUpdate(replaced);
    const refilled = replaced.filter(this.#createPartitionTest(staged));
    for (const { layout, fit, replacesTable } of this.#outputs) {
      const keptFile = replacesTable ? null : await fit.checkTable();
      if (keptFile !== null) fit.checkCompression(keptFile);
      // `checkRewritten` has already checked the files that the run has read.
      const unread = filesOf(layout, refilled).filter(({ path }) => !this.#own?.read.has(path));
      if (!mayChangeSchema(this.#options.mode)) await fit.checkReplaced(unread);
    }
  }

  async #plan({ input, protect = [] }: JobSetup): Promise<void> {
    const files = this.#files;
    const location = this.#location;
    const { mode } = this.#options;
    const whole = this.#replacedWhole();
    for (const directory of whole) assertOutputExcludes(childOf(location, directory), protect);
    assertNotInOwnPartition(this.#target, this.layouts);
    const partitions = keepsPartitions(mode)
      ? await listPartitions(files, location, this.layouts)
      : [];
    this.named = namedPartitionsOf(mode, this.layouts, partitions);
    const mayReplace = scopeOf(mode) !== 'nothing';
    const own = input && mayReplace ? await OwnInput.find(files, location, input) : null;
    if (isLoad(mode)) {
      if (own !== null) await this.#protect(own, whole, partitions);
      for (const directory of whole) await this.#assertReplaceable(directory);
    } else if (own !== null) await assertKeepsInput(location, own);
    for (const layout of this.layouts) {
      if (mode.kind === 'update') assertKeepsPartitioning(location, layout, own?.existing ?? []);
      if (this.isInMetastore) this.#planNaming(layout, partitions, '');
      else if (layout.schema !== undefined)
        await this.#planOutput({ ...layout, schema: layout.schema }, partitions);
    }
    this.#assertNoOutputDropped();
    await this.checkRewritten([]);
  }

  async #assertReplaceable(directory: string): Promise<void> {
    await listReplaceable(this.#files, this.#location, directory, {
      partitions: keepsPartitions(this.#options.mode) ? 'refuse' : 'skip',
      isRewritten: this.rewrites(directory),
      isInMetastore: this.isInMetastore,
    });
  }

  /**
   * Protects a table that the run also reads. Takes a snapshot of the files that the commit may
   * replace, and checks that the input covers each directory in `whole` that the run reads from.
   */
  async #protect(
    own: OwnInput,
    whole: readonly string[],
    partitions: readonly string[],
  ): Promise<void> {
    const { named } = this;
    const replaceable = named ? partitions.flatMap((path) => named.find(path) ?? []) : partitions;
    await own.takeSnapshot([...whole, ...new Set(replaceable)]);
    for (const directory of whole)
      if (own.reaches(directory)) await own.assertCovers(directory, this.#options.tableName);
    this.#own = own;
  }

  /**
   * Compares one output with a sample file of its table, and derives the output's naming from the
   * table.
   */
  async #planOutput(
    layout: OutputLayout & { readonly schema: FileSchema },
    partitions: readonly string[],
  ): Promise<void> {
    const { mode } = this.#options;
    const overwriteSchema = mayChangeSchema(mode);
    const fit = new TableFit(this.#files, this.#target, layout, this.#options);
    const isWhole = !keepsPartitions(mode) || layout.partitionBy.length === 0;
    const mayKeepFiles = !isWhole || this.#target.output !== '';
    const keptFile = mayKeepFiles ? await fit.checkTable() : null;
    const replacesTable = isWhole && keptFile === null;
    if (replacesTable && !this.rewrites(keepsPartitions(mode) ? layout.directory : '')) return;
    const existing = filesOf(layout, this.#own?.existing ?? []);
    // Choose a sample file of the table. `--overwrite-schema` skips the comparison with replaced
    // files, but not with kept files.
    let sample = keptFile;
    if (!overwriteSchema) sample ??= await fit.checkOneOf(existing);
    if (sample !== null) {
      fit.checkCompression(sample);
      await fit.noteCalendar(sample);
    }
    if (overwriteSchema) sample ??= await fit.findSameFormat(existing);
    const isText = layout.schema.format !== 'parquet';
    const suffix = sample !== null && isText ? suffixesOf(sample.path).format : '';
    this.#planNaming(layout, partitions, suffix);
    this.#outputs.push({ layout, fit, replacesTable });
  }

  /**
   * Spells an output's directories like the table's `partitions`, or like those that the run
   * rewrites.
   */
  #planNaming(layout: OutputLayout, partitions: readonly string[], suffix: string): void {
    const known = keepsPartitions(this.#options.mode)
      ? partitions
      : (this.#own?.existing ?? []).flatMap(({ path }) => partitionOfFile(path) ?? []);
    this.#namings.set(layout.directory, {
      suffix,
      spellings: findSpellings(
        layout,
        known.filter((path) => isWithin(path, layout.directory)),
      ),
    });
  }

  /**
   * Throws if the commit may delete an existing file that belongs to none of the program's outputs.
   * In the mode `replace-all`, a member of `outputs()` that the program reads, but no longer
   * writes, would lose every column.
   */
  #assertNoOutputDropped(): void {
    if (mayChangeSchema(this.#options.mode)) return;
    const dropped = this.#own?.existing.find(({ path }) => !layoutOf(path, this.layouts));
    if (dropped === undefined) return;
    const message = `The output does not fit the table: the program writes nothing in place of ${dropped.ref.location}`;
    throw new LispingError('LISPING_E_TABLE_MISMATCH', message, {
      hint: 'Give the members of outputs() the names of the directories. To delete that file and rearrange the rows, also pass `--overwrite-schema`.',
    });
  }

  /**
   * Checks the files that the run reads and is known to replace, given the files that it has staged
   * so far.
   */
  async checkRewritten(staged: readonly ListedFile[]): Promise<void> {
    const own = this.#own;
    if (own === null) return;
    const isWritten = this.#createPartitionTest(staged);
    // Every file in the snapshot is replaced, except in the mode `replace-written`, which keeps
    // partitions that get no rows.
    const isReplaced = (file: StoredFile): boolean =>
      this.#options.mode.kind !== 'replace-written' || isWritten(file);
    const rewritten = own.existing.filter((file) => own.read.has(file.path) && isReplaced(file));
    if (keepsPartitions(this.#options.mode)) {
      const isInRewritten = this.#createPartitionTest(rewritten);
      await own.assertCoversPartitions(
        (file) => partitionOfFile(file.path) !== null && isInRewritten(file),
      );
    }
    if (mayChangeSchema(this.#options.mode)) return;
    for (const { layout, fit } of this.#outputs)
      await fit.checkRewritten(filesOf(layout, rewritten), ({ path }) => own.parses(path));
  }

  /**
   * Returns a predicate that is true for a file that shares a partition with one of `others`, or
   * has no partition.
   */
  #createPartitionTest(others: readonly ListedFile[]): (file: ListedFile) => boolean {
    const keyOf = (partition: string): string => partitionKey(partition, this.layouts);
    const keys = new Set(
      [...new Set(others.flatMap(({ path }) => partitionOfFile(path) ?? []))].map(keyOf),
    );
    return ({ path }) => {
      const partition = partitionOfFile(path);
      return partition === null || keys.has(keyOf(partition));
    };
  }

  /**
   * Returns the directories whose files the commit replaces entirely, regardless of which rows the
   * run writes.
   */
  #replacedWhole(): string[] {
    switch (scopeOf(this.#options.mode)) {
      case 'nothing':
        return [];
      case 'partitions':
        return this.layouts
          .filter(({ partitionBy }) => partitionBy.length === 0)
          .map(({ directory }) => directory);
      case 'everything':
        return [''];
    }
  }

  /** Yields the current version of each file that has rows. */
  async *#locate(directory: string, files: readonly ListedFile[]): AsyncGenerator<FileRef> {
    for (const { path } of files.filter(holdsData)) {
      const location = childOf(directory, path);
      const status = await this.#files.status(location);
      if (status !== null) yield fileAt(location, status);
    }
  }
}

/** Returns a test for the input files that a load into the directory `location` may replace. */
export function createReplacementTest(
  location: string,
  mode: WriteMode,
  layouts: readonly OutputLayout[],
  named: NamedPartitions | null,
): (file: FileRef) => boolean {
  if (!isLoad(mode)) return () => false;
  const relativize = createRelativizer(location);
  return (file) => {
    const path = relativize(file.location);
    if (path === null) return false;
    return (
      !keepsPartitions(mode) || (layoutOf(path, layouts) !== undefined && !named?.excludes(path))
    );
  };
}

function filesOf<F extends ListedFile>({ directory }: OutputLayout, files: readonly F[]): F[] {
  return files.filter(({ path }) => isWithin(path, directory));
}

/** Refuses `--overwrite` if the input has a file in the output. */
async function assertKeepsInput(output: string, own: OwnInput): Promise<void> {
  const [file] = (await own.covered()).values();
  if (file === undefined) return;
  const message = `Overwriting ${output} would delete ${file.location}, which is inside it`;
  throw new LispingError('LISPING_E_FILE', message, {
    hint: 'Choose another output directory. To replace the input with the result, and so delete its old rows, pass `--overwrite-partitions all` instead of `--overwrite`.',
  });
}
