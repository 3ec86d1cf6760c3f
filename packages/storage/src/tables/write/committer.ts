// Takes the files of one run from their staging area into a lake table (ADR 86). The files are
// checked (`staged-files.ts`), and moved to a directory of their own within the table. Readers see
// only the files that the metadata lists, so one commit (`commit-loop.ts`) then makes them all
// visible at once.
import { assert, type Warning } from '@lisping/core';
import {
  namingAt,
  requestAll,
  type CommitRecord,
  type Committer,
  type CommitTracker,
  type JobSetup,
  type MemberPartitions,
  type OutputFile,
  type OutputLayout,
  type PartitionChanges,
  type PartNaming,
  type StagingArea,
  type TableCommit,
} from '@lisping/storage/io';
import type { NewFile, TableWriter } from '../lake-table.ts';
import { readFooter } from '../metadata/files.ts';
import { runDirectoryName } from '../run-directory.ts';
import { CommitLoop, effectOf, type CommitJob } from './commit-loop.ts';
import { partitionsOf } from './replacement.ts';
import { checkStagedFiles, type CheckedFiles } from './staged-files.ts';

interface Job extends CommitJob {
  readonly layouts: readonly OutputLayout[];
}

export class TableCommitter implements Committer {
  readonly runId: string;
  /** The location of the table, or its name in a catalog. */
  readonly table: string;
  /** The location of the directory that gets the run's files. */
  readonly location: string;
  readonly #job: Job;
  readonly #writer: TableWriter;
  readonly #loop: CommitLoop;
  /** The paths of the files that `commitTask` has staged. */
  readonly #written: string[] = [];
  #staging: StagingArea | undefined;
  #tracker: CommitTracker | undefined;
  #checked: Promise<CheckedFiles> | undefined;
  /** The stops of the staged files that the user has allowed. Empty until the commit succeeds. */
  #allowedStops: readonly Warning[] = [];
  #published: Promise<NewFile[]> | undefined;

  constructor(job: Job) {
    this.#job = job;
    this.#writer = job.table.writer(effectOf(job.options.mode, []));
    this.runId = job.runId;
    this.table = job.name;
    this.location = `${this.#writer.dataRoot}/${runDirectoryName(job.runId)}`;
    this.#loop = new CommitLoop(job, this.#writer, this.location);
  }

  /** The outcome of `commitJob`. Undefined until that has succeeded. */
  get commit(): TableCommit | undefined {
    return this.#loop.commit;
  }

  get warnings(): readonly Warning[] {
    return [...this.#allowedStops, ...this.#loop.warnings];
  }

  async setupJob(setup?: JobSetup, area?: StagingArea): Promise<StagingArea> {
    this.#tracker = setup?.tracker;
    this.#staging = area ?? (await this.#job.files.stage(this.location));
    return this.#staging;
  }

  namingOf(): PartNaming {
    return namingAt(this.location);
  }

  async commitTask(files: readonly OutputFile[]): Promise<void> {
    for (const file of files) {
      await this.#stagingArea().add(file);
      this.#written.push(file.name);
    }
  }

  /**
   * Runs the checks of the staged files. They stay staged if one fails, so that a resumed run can
   * still commit them.
   *
   * @throws `LISPING_E_OTHER_PARTITION`, `LISPING_E_STOPPED` or `LISPING_E_SHRINK`.
   */
  async checkStaged(): Promise<void> {
    await this.#listChecked();
  }

  /** Describes the partitions of a member, for `--overwrite-partitions written`. */
  async describePartitions(): Promise<MemberPartitions> {
    const { replacement, layouts, table, options } = this.#job;
    // A member that an interrupted run has committed gets no second commit.
    const replaceable = options.mode.kind === 'replace-written' ? table.files : [];
    // The file of an empty day has no rows that could be stale.
    const rows = await requestAll(replaceable, (file) => file.countRows());
    return {
      ...replacement.partitioning,
      inputs: layouts[0]?.inputs ?? [],
      existing: partitionsOf(replaceable.filter((_, at) => rows[at] !== 0)),
      written: partitionsOf((await this.#listChecked()).staged),
    };
  }

  /**
   * Does all that `commitJob` does before the commit, with its checks. The table stays unchanged.
   */
  async prepareJob(): Promise<void> {
    await this.#tracker?.beforeCommit();
    this.#published ??= this.#publish();
    await this.#loop.check(await this.#published, this.#tracker);
  }

  /**
   * @throws `LISPING_E_OUTPUT_TAKEN` if another commit has changed what the run replaces, the
   * errors of `checkStaged`, or `LISPING_E_OUTPUT_WRITE` if the outcome is unknown.
   */
  async commitJob(): Promise<PartitionChanges | null> {
    const { allowedStops } = await this.#listChecked();
    await this.#tracker?.beforeCommit();
    try {
      this.#published ??= this.#publish();
      const changes = await this.#loop.run(await this.#published, this.#tracker);
      this.#allowedStops = allowedStops;
      return changes;
    } finally {
      await this.abortJob();
    }
  }

  describeCommit(): CommitRecord {
    return { kind: 'lake tables', tables: { '': this.table } };
  }

  /**
   * Removes the staging area, and the run's files unless a commit may list them. It is safe after a
   * commit too.
   */
  async abortJob(): Promise<void> {
    if (this.#published !== undefined && !this.#loop.mayBeCommitted)
      await this.#job.files.delete(this.location).catch(() => undefined);
    this.#published = undefined;
    await this.#staging?.discard();
    this.#staging = undefined;
  }

  #listChecked(): Promise<CheckedFiles> {
    return (this.#checked ??= this.#listAndCheck());
  }

  async #listAndCheck(): Promise<CheckedFiles> {
    const { files, name, replacement, bases, table, layouts, options } = this.#job;
    return await checkStagedFiles(
      { files, name, member: options.member, replacement, base: bases[0] ?? table },
      { staging: this.#stagingArea(), written: this.#written, layouts },
      options,
    );
  }

  /** Moves the staged files into the run's directory, and describes them. */
  async #publish(): Promise<NewFile[]> {
    const { staged } = await this.#listChecked();
    if (staged.length > 0) await this.#stagingArea().publish('');
    return await requestAll(staged, async ({ path, size, partition }) => {
      const location = `${this.location}/${path}`;
      const { rows, rowDigest, columns } = await readFooter(this.#job.files, location);
      const statistics = this.#writer.storedColumns.flatMap((column) => {
        const found = columns.get(column.name);
        return found === undefined ? [] : { column, ...found };
      });
      return { location, size, rows, rowDigest, partition, statistics };
    });
  }

  #stagingArea(): StagingArea {
    assert(this.#staging !== undefined, 'the job is set up');
    return this.#staging;
  }
}
