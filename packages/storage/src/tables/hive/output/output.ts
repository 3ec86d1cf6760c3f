// A Hive table as the output of a run. The table's directory follows the rules of any directory,
// and this module adds those that need the metastore.
import { randomUUID } from 'node:crypto';
import { usageError } from '@lisping/core';
import {
  asLocation,
  assertMayChange,
  holdsData,
  isLoad,
  listFiles,
  listForRanges,
  OutputCommitter,
  type Committer,
  type CommitterOptions,
  type DirectoryMode,
  type FileSystem,
  type Metastore,
  type OutputLayout,
  type TableCommits,
  type WriteMode,
} from '@lisping/storage/io';
import { HiveCommitter } from './committer.ts';
import { fitOutput, type FittedOutput } from './fit.ts';
import { openToLoad, type OpenTable } from './open.ts';
import { LoadedPartitions } from './partitions.ts';
import { completePending, listPending, pendingError } from './pending.ts';

interface HiveOutputOptions extends Omit<CommitterOptions, 'mode'> {
  readonly mode: WriteMode;
  readonly metastore: Metastore;
  readonly layouts: readonly OutputLayout[];
}

interface RunFacts {
  readonly readsTable: boolean;
  /** Equal for two runs of the same command. Null if a repetition cannot be recognized. */
  readonly digest: string | null;
}

interface HivePlan extends FittedOutput {
  readonly committer: Committer;
  /** Present if the same command has already committed its files. It registers them. */
  readonly completeEarlierRun?: () => Promise<TableCommits>;
}

export class HiveOutput {
  /** The location of the table's directory. */
  readonly root: string;
  readonly #open: OpenTable;
  readonly #directory: Committer;
  readonly #layout: OutputLayout;
  readonly #mode: DirectoryMode;

  /** @throws `LISPING_E_USAGE`, or the errors of `openToLoad` and `OutputCommitter.open`. */
  static async open(
    files: FileSystem,
    location: string,
    options: HiveOutputOptions,
  ): Promise<HiveOutput> {
    const [layout] = options.layouts;
    if (layout?.directory !== '') {
      const message = `Cannot write outputs() to ${location}: a run loads only one table of a Hive metastore`;
      throw usageError(message, 'Export one dataset, and load each table with a run of its own.');
    }
    const open = await openToLoad(files, options.metastore, location);
    const mode = toDirectoryMode(options.mode, open);
    const directory = await OutputCommitter.open(files, asLocation(open.table.root), {
      ...options,
      mode,
      tableName: location,
    });
    return new HiveOutput(open, directory, layout, mode);
  }

  private constructor(
    open: OpenTable,
    directory: Committer,
    layout: OutputLayout,
    mode: DirectoryMode,
  ) {
    this.root = directory.location;
    this.#open = open;
    this.#directory = directory;
    this.#layout = layout;
    this.#mode = mode;
  }

  /** Runs the checks that are possible before the first task. It changes nothing. */
  async plan(run: RunFacts): Promise<HivePlan> {
    const open = this.#open;
    const mode = this.#mode;
    const isRewrite = run.readsTable && isLoad(mode);
    const { layout, target } = fitOutput(open.table, this.#layout, isRewrite);
    const existing = await listForRanges(open.files, this.root, mode, [layout]);
    const partitions = new LoadedPartitions(open, layout, mode, existing);
    const load = { open, layout, partitions };
    const isIdempotent = mode.kind !== 'create' && !isRewrite;
    if (isIdempotent) {
      await partitions.assertReplaceable();
      return { layout, target, committer: new HiveCommitter(this.#directory, load) };
    }

    const pendingDigest = run.digest ?? randomUUID();
    const committer = new HiveCommitter(this.#directory, { ...load, pendingDigest });
    const pending = await listPending(open);
    if (pending.includes(pendingDigest)) {
      const completeEarlierRun = async (): Promise<TableCommits> => ({
        metastore: await completePending(open, [pendingDigest]),
      });
      return { layout, target, committer, completeEarlierRun };
    }
    if (pending.length > 0) throw pendingError(open);
    if (mode.kind === 'create') await assertEmpty(open);
    else await partitions.assertReplaceable();
    return { layout, target, committer };
  }
}

function toDirectoryMode(mode: WriteMode, { table }: OpenTable): DirectoryMode {
  if (mode.kind === 'append') {
    const message = `Cannot use --append with the Hive table ${table.location}, which cannot record the name of a change`;
    const hint =
      "To add rows, read the table too, export `table.union(newRows.antiJoin(table, 'id', 'id'))`, and pass `--update`. `--overwrite-partitions` loads whole partitions, and deletes their old rows.";
    throw usageError(message, hint);
  }
  // `--overwrite` deletes no partitions, so it can only fill an empty table that has partition
  // columns.
  const needsEmptyTable =
    mode.kind === 'replace-unpartitioned' && table.partitionColumns.length > 0;
  return needsEmptyTable ? { kind: 'create' } : mode;
}

/** @throws `LISPING_E_OUTPUT_EXISTS` if the table has a partition, or its directory has data. */
async function assertEmpty({ files, metastore, table }: OpenTable): Promise<void> {
  const levels = table.partitionColumns.map(({ name }) => `${name}=VALUE`);
  const names = levels.length === 0 ? [] : await metastore.listPartitionNames(table.name);
  if (names.length === 0 && !(await listFiles(files, table.root)).some(holdsData)) return;
  assertMayChange(
    { kind: 'create' },
    {
      subject: `The Hive table ${table.location}`,
      partitionForm: levels.length === 0 ? null : levels.join('/'),
    },
  );
}
