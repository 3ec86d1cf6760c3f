// Compares one output of a load with the files of its table. `@lisping/core/formats/fit` does the
// comparison for each format. This module chooses the files to compare, and builds the errors.
import { posix } from 'node:path';
import { compareStrings, LispingError, shorten, type FileSchema } from '@lisping/core';
import { nullOnErrorCode } from '../expected-errors.ts';
import type { Fate, Fit, Misfit } from '@lisping/core/formats/fit';
import { runRangeReader, type FileRef, type FileSystem } from '../file-system.ts';
import { requestAll } from '../in-parallel.ts';
import { escapeName } from '../input/glob/name-pattern.ts';
import { prefixesOf, splitOrigin } from '../location.ts';
import { commandOn, nameOf, type RepairFlags, type TableOutput } from '../table/names.ts';
import { holdsData, listFiles, readDirectory, type StoredFile } from '../table/tree.ts';
import { suffixesOf } from './naming.ts';
import { assertNotNested, isNamedLikeData } from './overwrite.ts';
import { columnsInPath, partitionOfFile, type OutputLayout } from './partitions.ts';

/**
 * The maximum number of JSON property names to track. The limit bounds memory, since names may be
 * data, such as user ids.
 */
const PROPERTIES_MAX = 100_000;

const REWRITE = '`--overwrite-partitions all --overwrite-schema`';

/** What to do about each kind of misfit. */
const REMEDIES: Readonly<Record<Misfit['kind'], string>> = {
  format: `Write the table's format, or choose another directory. To convert the table, read all of it, and write it back with ${REWRITE}.`,
  layout:
    "Give csv() the table's `header` and `delimiter`, and the columns in the table's order. A new column comes last.",
  'missing column': `Add the column to the schemas of the output, and of the input if the run reads the table. To delete it with all its values, read the whole table, and write it back with ${REWRITE}.`,
  'new column': 'A new column must allow null, since the old files lack it. Add ? to its type.',
  type: `Give the column the table's type in the output. To change the type, read the whole table, and write it back with ${REWRITE}.`,
  'unwritable type': `Lisping cannot add to such a table. To convert it, read all of it, and write it back with ${REWRITE}.`,
};

export interface FitOptions extends RepairFlags {
  /** The compression of text parts. */
  readonly compress?: 'gzip' | undefined;
}

/**
 * Imports the formats on demand. They are slow to load, and a run that creates its output does not
 * need them.
 */
const loadFormats = () => import('@lisping/core/formats/fit');

/** Checks that one output has the format, columns and compression of its table's existing files. */
export class TableFit {
  readonly #files: FileSystem;
  readonly #target: TableOutput;
  readonly #layout: OutputLayout;
  readonly #schema: FileSchema;
  readonly #options: FitOptions;
  /** The partition columns, whose values are in directory names rather than in the files. */
  readonly #inPath: readonly string[];
  /** A cache of comparisons, so that each version of a file is read only once for each `Fate`. */
  readonly #results = new Map<string, Fit>();
  /** The paths that `checkRewritten` has checked. */
  readonly #rewritten = new Set<string>();
  /**
   * The columns of the rewritten files, each mapped to a file that has it. Empty if the output
   * declares columns.
   */
  readonly #oldColumns = new Map<string, FileRef>();
  /** The number of rows in the rewritten files that are JSON values other than objects. */
  #oldNonObjects = 0;
  /** Whether the table counts days in Hive's calendar, unlike the output. */
  #hasOtherCalendar = false;

  constructor(
    files: FileSystem,
    target: TableOutput,
    layout: OutputLayout & { readonly schema: FileSchema },
    options: FitOptions,
  ) {
    this.#files = files;
    this.#target = target;
    this.#layout = layout;
    this.#schema = layout.schema;
    this.#options = options;
    this.#inPath = [...columnsInPath(target.output), ...layout.partitionBy.map(({ name }) => name)];
  }

  /**
   * Compares the output with a file of the table's last partition, which usually has the newest
   * columns, and returns that file. If the output is itself a partition, the file comes from
   * another partition. Returns null if there is no file to compare with.
   *
   * @throws `LISPING_E_TABLE_MISMATCH`, like the other `check` methods.
   */
  async checkTable(): Promise<FileRef | null> {
    const steps = [this.#target.output, this.#layout.directory]
      .flatMap(prefixesOf)
      .map(nameOf)
      .concat(this.#layout.partitionBy.map(({ name }) => `${name}=`));
    let sample: FileRef | null = null;
    let untyped: readonly string[] | undefined;
    for await (const files of this.#walkPartitions('', steps)) {
      sample ??= await this.checkOneOf(files, 'kept');
      if (sample === null) continue;
      untyped ??= await this.#checkTypes(sample);
      // A column of only nulls may have no type in the sample, so the newest file that has one
      // decides.
      for (const { ref } of candidatesAmong(files))
        if (untyped.length > 0) untyped = await this.#checkTypes(ref, untyped);
      if (untyped.length === 0) break;
    }
    return sample;
  }

  /**
   * Compares the types of some columns, by default all, with a file's. Returns the columns that it
   * gives no type.
   */
  async #checkTypes(file: FileRef, names?: readonly string[]): Promise<readonly string[]> {
    if (this.#schema.format !== 'parquet') return [];
    const { compareTypes } = await loadFormats();
    const comparison = compareTypes(this.#schema, file, names);
    const result =
      (await unlessReplaced(runRangeReader(this.#files, file, comparison))) ?? names ?? [];
    if ('problem' in result) throw this.#error(file, result);
    return result;
  }

  /** Compares the output with one file from each partition of `replaced`. */
  async checkReplaced(replaced: readonly StoredFile[]): Promise<void> {
    const partitions = Map.groupBy(sortedByPath(replaced), (file) => partitionOfFile(file.path));
    await requestAll([...partitions.values()], (files) => this.checkOneOf(files));
  }

  /**
   * Compares the output with the last data file in `files` that is not empty, corrupt or being
   * replaced. Returns that file, or null if there is none.
   */
  async checkOneOf(files: readonly StoredFile[], fate: Fate = 'replaced'): Promise<FileRef | null> {
    for (const { ref } of candidatesAmong(files)) {
      if ((await unlessReplaced(this.#check(ref, fate))) === 'fits') return ref;
    }
    return null;
  }

  /**
   * Compares the output with every file that the run reads and replaces. If the output declares no
   * columns, records the files' columns for `checkWritten`. `isParsed` returns whether the run
   * reads a text file as columns.
   */
  async checkRewritten(
    files: readonly StoredFile[],
    isParsed: (file: StoredFile) => boolean,
  ): Promise<void> {
    const parsed = this.#schema.format === 'text' ? files.find(isParsed) : undefined;
    if (parsed !== undefined) {
      const problem = 'has columns, but the output is text without any';
      throw this.#error(parsed.ref, { kind: 'format', problem });
    }
    const unchecked = sortedByPath(files).filter(({ path }) => !this.#rewritten.has(path));
    await requestAll(unchecked, ({ ref }) => this.#check(ref, 'rewritten'));
    for (const file of unchecked) {
      await this.#checkUndeclared(file);
      this.#rewritten.add(file.path);
    }
  }

  /**
   * Checks that the new files have every column of the rewritten files. Does nothing if the output
   * declares columns.
   */
  async checkWritten(written: AsyncIterable<FileRef>): Promise<void> {
    if (this.#oldColumns.size === 0) return;
    const { missingColumn, visitColumns } = await loadFormats();
    const unseen = new Map(this.#oldColumns);
    let hasRows = false;
    const onColumn = (name: string): boolean => {
      hasRows = true;
      unseen.delete(name);
      return unseen.size > 0;
    };
    for await (const file of written) {
      await runRangeReader(this.#files, file, visitColumns(this.#schema, file, onColumn));
      if (unseen.size === 0) return;
    }
    const [first] = unseen;
    // A run that deletes all rows drops no column.
    if (first !== undefined && hasRows) throw this.#error(first[1], missingColumn(first[0]));
  }

  /**
   * Checks that no object in the rewritten files has become another value, as when a `map` returns
   * null for the rows that it does not change. Does nothing if the output declares columns, since
   * its format then refuses such a row.
   */
  async checkObjects(written: AsyncIterable<FileRef>): Promise<void> {
    if (this.#oldColumns.size === 0 || this.#schema.format !== 'jsonLines') return;
    const { visitNonObjects } = await loadFormats();
    let count = 0;
    let last = '';
    const onLine = (line: string): boolean => {
      last = line;
      count++;
      return count <= this.#oldNonObjects;
    };
    for await (const file of written) {
      await runRangeReader(this.#files, file, visitNonObjects(file, onLine));
      if (count <= this.#oldNonObjects) continue;
      const message = `The output does not fit the table ${this.#target.table}: the table's rows are objects, but the output has the row ${shorten(last, 80)}`;
      throw new LispingError('LISPING_E_TABLE_MISMATCH', message, {
        hint: 'Nothing was changed. Make each function of map(), updateWhere() and merge() return a whole row: the old one, if it does not change. To delete rows, use deleteWhere().',
      });
    }
  }

  /**
   * Compares the output's calendar with that of `sample`, a file of the table, and records the
   * result for `checkDays`.
   */
  async noteCalendar(sample: FileRef): Promise<void> {
    if (this.#schema.format !== 'parquet') return;
    const { hasOtherCalendar } = await loadFormats();
    const reading = runRangeReader(this.#files, sample, hasOtherCalendar(this.#schema, sample));
    this.#hasOtherCalendar = (await unlessReplaced(reading)) ?? false;
  }

  /**
   * Checks that the new files have no day on which the table's calendar differs from the output's.
   */
  async checkDays(written: AsyncIterable<FileRef>): Promise<void> {
    if (!this.#hasOtherCalendar) return;
    const { findShiftedDays } = await loadFormats();
    for await (const file of written) {
      const misfit = await runRangeReader(this.#files, file, findShiftedDays(file));
      if (misfit === undefined) continue;
      const message = `The output does not fit the table ${this.#target.table}: the output ${misfit.problem}`;
      throw new LispingError('LISPING_E_TABLE_MISMATCH', message, {
        hint: misfit.remedy ?? REMEDIES[misfit.kind],
      });
    }
  }

  /** Checks that the output has the compression of `sample`, a text file of the table. */
  checkCompression(sample: FileRef): void {
    if (this.#schema.format === 'parquet') return;
    const { compression: found } = suffixesOf(sample.path);
    const isCompressed = this.#options.compress !== undefined;
    if (found === (isCompressed ? '.gz' : '')) return;
    const hints: Readonly<Record<string, string>> = {
      '': 'Remove `--compress`.',
      '.gz': 'Pass `--compress gzip`.',
    };
    const remedy = hints[found] ?? 'Lisping writes only `--compress gzip`, or no compression.';
    const table = found === '' ? 'is not compressed' : `is compressed as ${found}`;
    const output = isCompressed ? 'has --compress gzip' : 'has no --compress';
    throw new LispingError(
      'LISPING_E_TABLE_MISMATCH',
      `The output does not fit the table: ${sample.location} ${table}, but the run ${output}`,
      {
        hint: `${remedy} To change the table's compression, read all of it, and write it back with ${REWRITE}.`,
      },
    );
  }

  /**
   * Returns the last data file in `files` if it has the output's format, whatever its columns, and
   * otherwise null.
   */
  async findSameFormat(files: readonly StoredFile[]): Promise<FileRef | null> {
    const file = candidatesAmong(files)[0]?.ref;
    if (file === undefined) return null;
    const fit = await this.#compare(file, 'replaced');
    return typeof fit === 'object' && fit.kind === 'format' ? null : file;
  }

  /**
   * Handles the columns of a rewritten file that the schema comparison misses. If the output
   * declares columns, checks that the output keeps the file's partition columns. Otherwise, records
   * the file's columns in `#oldColumns`.
   */
  async #checkUndeclared({ path, ref }: StoredFile): Promise<void> {
    const schema = this.#schema;
    if (schema.format === 'text') return;
    const { missingColumn, visitColumns } = await loadFormats();
    const inOldPath = columnsInPath(posix.dirname(path)).filter(
      (name) => !this.#inPath.includes(name),
    );
    const { columns } = schema;
    if (columns !== null) {
      const lost = inOldPath.find((name) => columns.every(([declared]) => declared !== name));
      if (lost !== undefined) throw this.#error(ref, missingColumn(lost));
      return;
    }
    const note = (name: string): boolean => {
      if (!this.#oldColumns.has(name) && !this.#inPath.includes(name))
        this.#oldColumns.set(name, ref);
      return this.#oldColumns.size < PROPERTIES_MAX;
    };
    if (schema.format === 'jsonLines') inOldPath.forEach(note);
    this.#oldNonObjects += await runRangeReader(this.#files, ref, visitColumns(schema, ref, note));
  }

  /**
   * Yields the files of each partition below `path`, in descending order of partition name, and
   * skips the output's own partition. Each of `steps` names the directory at one level. A step with
   * a `=` matches any value of its column.
   */
  async *#walkPartitions(path: string, steps: readonly string[]): AsyncGenerator<StoredFile[]> {
    const { table, output } = this.#target;
    const [step, ...rest] = steps;
    if (output !== '' && path === output) return;
    const directory = await readDirectory(this.#files, table, path);
    await assertNotNested(this.#files, table, directory);
    if (step === undefined) {
      yield [
        ...directory.files,
        ...(await listFiles(this.#files, table, directory.subdirectories)),
      ];
      return;
    }
    const [column] = columnsInPath(step);
    const matches = (inner: string): boolean =>
      column === undefined ? nameOf(inner) === step : columnsInPath(nameOf(inner))[0] === column;
    for (const inner of directory.subdirectories.filter(matches).sort(compareStrings).reverse())
      yield* this.#walkPartitions(inner, rest);
  }

  async #check(file: FileRef, fate: Fate): Promise<'fits' | 'unknown'> {
    const fit = await this.#compare(file, fate);
    if (typeof fit === 'string') return fit;
    throw this.#error(file, fit);
  }

  async #compare(file: FileRef, fate: Fate): Promise<Fit> {
    const key = JSON.stringify([file.location, file.version, fate]);
    const known = this.#results.get(key);
    if (known !== undefined) return known;
    const { compareWithFile } = await loadFormats();
    const comparison = compareWithFile(this.#schema, file, { fate, inPath: this.#inPath });
    const fit = await runRangeReader(this.#files, file, comparison);
    this.#results.set(key, fit);
    return fit;
  }

  #error({ location }: FileRef, { kind, problem, remedy }: Misfit): LispingError {
    const [origin, path] = splitOrigin(location);
    const head = commandOn(location, ['head', origin + escapeName(path)], this.#options.nameNode);
    const message = `The output does not fit the table: ${location} ${problem}`;
    return new LispingError('LISPING_E_TABLE_MISMATCH', message, {
      hint: `${remedy ?? REMEDIES[kind]} This command prints the format and the schema of the file:\n${head}`,
    });
  }
}

/**
 * Returns the files that can serve as a partition's sample, in descending order of path. Files that
 * are named like data are preferred, since a partition may also hold a README or a manifest.
 */
function candidatesAmong(files: readonly StoredFile[]): StoredFile[] {
  const all = sortedByPath(files.filter(holdsData)).reverse();
  const parts = all.filter(({ path }) => isNamedLikeData(path));
  return parts.length > 0 ? parts : all;
}

function sortedByPath(files: readonly StoredFile[]): StoredFile[] {
  return files.toSorted((a, b) => compareStrings(a.path, b.path));
}

/**
 * Returns null if another commit is replacing the file that is read. `Load` checks again once it
 * holds the lock.
 */
export async function unlessReplaced<T>(reading: Promise<T>): Promise<T | null> {
  return await nullOnErrorCode(reading, 'LISPING_E_INPUT_CHANGED');
}
