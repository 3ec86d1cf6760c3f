// Commits a load to a Hive table in two steps: the files as in any directory, and then the
// partitions in the metastore.
//
// No transaction covers both steps, so a client can die between them (`pending.ts`). The metastore
// changes last, so that it never gets a partition whose commit is then undone. Between the steps, a
// query sees the replaced partitions but not the new ones, and fails on a partition whose format is
// changing.
//
// The second step is outside the table's lock. If one run empties a partition just as another fills
// it, the partition may end up dropped, with its files intact.
import { assert, compareStrings, type Warning } from '@lisping/core';
import {
  partitionOfFile,
  type CommitRecord,
  type Committer,
  type JobSetup,
  type MetastoreChanges,
  type OutputFile,
  type OutputLayout,
  type PartitionChanges,
  type PartNaming,
  type Registration,
  type StagingArea,
} from '@lisping/storage/io';
import type { OpenTable } from './open.ts';
import type { LoadedPartitions } from './partitions.ts';
import { createPendingRecord, deletePendingRecord } from './pending.ts';
import { register } from './registration.ts';

interface HiveLoad {
  readonly open: OpenTable;
  readonly layout: OutputLayout;
  readonly partitions: LoadedPartitions;
  /**
   * Names the run's pending record. Absent if it needs none, since doing it twice has the same
   * result.
   */
  readonly pendingDigest?: string;
}

export class HiveCommitter implements Committer {
  readonly location: string;
  metastore: MetastoreChanges | undefined;
  readonly #directory: Committer;
  readonly #load: HiveLoad;
  #staging: StagingArea | null = null;
  #registration: Registration | null = null;

  /** `directory` commits to the table's directory. */
  constructor(directory: Committer, load: HiveLoad) {
    this.location = directory.location;
    this.#directory = directory;
    this.#load = load;
  }

  get warnings(): readonly Warning[] {
    return this.#directory.warnings ?? [];
  }

  async setupJob(setup?: JobSetup, area?: StagingArea): Promise<StagingArea> {
    this.#staging = await this.#directory.setupJob(
      { ...setup, layouts: [this.#load.layout] },
      area,
    );
    return this.#staging;
  }

  namingOf(directory: string): PartNaming {
    return this.#directory.namingOf(directory);
  }

  commitTask(files: readonly OutputFile[]): Promise<void> {
    return this.#directory.commitTask(files);
  }

  /** @throws `LISPING_E_OUTPUT_WRITE` if the files are committed, but not registered. */
  async commitJob(): Promise<PartitionChanges | null> {
    assert(this.#staging !== null, 'the job is set up');
    const { open, partitions, pendingDigest } = this.#load;
    const staged = await this.#staging.list();
    const written = new Set(staged.flatMap(({ path }) => partitionOfFile(path) ?? []));
    const registration = await partitions.planRegistration([...written].sort(compareStrings));
    this.#registration = registration;
    if (pendingDigest !== undefined)
      await this.commitTask([createPendingRecord(pendingDigest, registration)]);
    const changes = await this.#directory.commitJob();
    this.metastore = await register(open, registration);
    if (pendingDigest !== undefined) await deletePendingRecord(open, pendingDigest);
    return changes;
  }

  describeCommit(): CommitRecord {
    const registration = this.#registration;
    assert(registration !== null, 'the commit has begun');
    const { open, pendingDigest } = this.#load;
    const name = open.table.location;
    return { kind: 'Hive table', location: this.location, name, registration, pendingDigest };
  }

  abortJob(): Promise<void> {
    return this.#directory.abortJob();
  }
}
