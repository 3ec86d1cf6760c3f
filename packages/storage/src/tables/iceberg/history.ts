// Reads the past versions of an Iceberg table from its snapshots and its snapshot log.
import { countChangesBetween } from '../changes.ts';
import { notAppendedError } from '../errors.ts';
import {
  COMMIT_MODES,
  type LakeTable,
  type TableHistory,
  type TableVersion,
} from '../lake-table.ts';
import { isAncestorOfCurrent } from './append-names.ts';
import { SUMMARY } from './commit.ts';
import { CONTENT, type Manifest } from './manifests.ts';
import { lineageOf, type Metadata, type Snapshot } from './metadata.ts';
import { wasRestored } from './restore.ts';
import { findSnapshot, type SnapshotReader } from './table.ts';

type Description = Omit<TableVersion, 'version' | 'time'>;

const UNKNOWN: Description = {
  program: null,
  mode: null,
  addedFiles: null,
  removedFiles: null,
  addedRows: null,
  removedRows: null,
};

export class IcebergHistory implements TableHistory {
  readonly name: string;
  readonly #reader: SnapshotReader;
  readonly #metadata: Metadata;
  readonly #snapshots: ReadonlyMap<bigint | undefined, Snapshot>;

  constructor(reader: SnapshotReader) {
    this.name = reader.metadata.source;
    this.#reader = reader;
    this.#metadata = reader.metadata;
    this.#snapshots = new Map(reader.metadata.snapshots.map((each) => [each['snapshot-id'], each]));
  }

  open(version?: string): Promise<LakeTable> {
    return this.#reader.open(version);
  }

  async openAppended(since: string, until?: string): Promise<LakeTable> {
    const first = findSnapshot(this.#metadata, since);
    const lastId = findSnapshot(this.#metadata, until)?.['snapshot-id'] ?? null;
    const lineage = lineageOf(this.#metadata, lastId);
    if (first === null || !lineage.includes(first)) {
      const problem = `it is no ancestor of version ${lastId}, or the versions between them have expired`;
      throw notAppendedError(this.name, since, problem);
    }
    const appended: Manifest[] = [];
    let { manifests: before } = await this.#reader.readManifests(first);
    for (const snapshot of lineage.slice(0, lineage.indexOf(first)).reverse()) {
      const { manifests: after } = await this.#reader.readManifests(snapshot);
      // The operation `replace` is a compaction, and is skipped. A compacted file may mix rows from
      // before `since` with later ones, so we read the files that the appends originally added.
      if (snapshot.summary.get('operation') !== 'replace') {
        const added = entriesOnlyIn(after, before);
        const addsDeletes = added.some(({ listed }) => listed.content !== CONTENT.data);
        if (addsDeletes || entriesOnlyIn(before, after).length > 0)
          throw notAppendedError(
            this.name,
            since,
            `version ${snapshot['snapshot-id']} removes or changes rows`,
          );
        appended.push(...added);
      }
      before = after;
    }
    const table = this.#reader.present(until, { list: null, manifests: appended });
    return { ...table, since: String(first['snapshot-id']) };
  }

  async versionAt(time: number): Promise<string | null> {
    const log = this.#metadata.snapshotLog;
    const at = log.findLastIndex((entry) => entry['timestamp-ms'] <= time);
    const found = this.#snapshots.get(log[at]?.['snapshot-id']);
    if (found === undefined) return null;
    const next = this.#snapshots.get(log[at + 1]?.['snapshot-id']);
    const isCertain =
      next === undefined ||
      log[at]?.['timestamp-ms'] === time ||
      !this.#hasExpiredBetween(found, next);
    return isCertain ? String(found['snapshot-id']) : null;
  }

  /**
   * Returns true if a snapshot between two neighbors in the snapshot log may have expired. Say 1, 2
   * and 3 were current in turn, a tag keeps 1, and 2 expires. Some catalogs then leave 1 and 3 in
   * the log, as if 1 had been current until
   * 3. The gap in the sequence numbers reveals the missing snapshot.
   */
  #hasExpiredBetween(earlier: Snapshot, later: Snapshot): boolean {
    if (lineageOf(this.#metadata, later['snapshot-id']).includes(earlier)) return false;
    const from = earlier['sequence-number'];
    const to = later['sequence-number'];
    const between = this.#metadata.snapshots.filter(
      ({ 'sequence-number': n }) => n > from && n < to,
    );
    return between.length < to - from - 1n;
  }

  async versionOfRuns(runIds: readonly string[]): Promise<string | null> {
    const found = this.#metadata.snapshots.findLast(({ summary }) =>
      runIds.some((runId) => runId === summary.get(SUMMARY.runId)),
    );
    return found === undefined ? null : String(found['snapshot-id']);
  }

  async isUndone(version: string): Promise<boolean | 'unknown'> {
    const isAncestor = isAncestorOfCurrent(this.#metadata, BigInt(version));
    return isAncestor === 'unknown' ? isAncestor : !isAncestor;
  }

  async list(): Promise<TableVersion[]> {
    const log = this.#metadata.snapshotLog;
    const ids = log.map((entry) => entry['snapshot-id']);
    const versions: TableVersion[] = [];
    for (const [at, { 'snapshot-id': id, 'timestamp-ms': time }] of log.entries()) {
      const snapshot = this.#snapshots.get(id);
      if (snapshot === undefined) continue;
      // A repeated id is a restore. The log may have lost the first entry of a restored snapshot,
      // so that snapshot's last entry counts as a restore even if it is the only one.
      const isRestore =
        ids.indexOf(id) < at || (wasRestored(this.#metadata, id) && ids.lastIndexOf(id) === at);
      const description = isRestore
        ? await this.#describeRestore(ids[at - 1], id)
        : describeCommit(snapshot);
      versions.push({ version: String(id), time: new Date(time).toISOString(), ...description });
    }
    return versions.reverse();
  }

  async #describeRestore(from: bigint | undefined, to: bigint): Promise<Description> {
    const mode = wasRestored(this.#metadata, to) ? 'restore' : null;
    if (from === to || !this.#snapshots.has(from)) return { ...UNKNOWN, mode };
    const counts = await countChangesBetween(
      await this.open(String(from)),
      await this.open(String(to)),
    );
    return { program: null, mode, ...counts };
  }
}

/**
 * Returns `manifests`, reduced to the entries of files that `others` do not list. Comparing the
 * manifests' locations would not be enough, since a commit may move a file to another manifest.
 */
function entriesOnlyIn(manifests: readonly Manifest[], others: readonly Manifest[]): Manifest[] {
  const paths = new Set(
    manifestsOnlyIn(others, manifests).flatMap(({ entries }) =>
      entries.map(({ data_file: file }) => file.file_path),
    ),
  );
  return manifestsOnlyIn(manifests, others)
    .map((manifest) => ({
      ...manifest,
      entries: manifest.entries.filter(({ data_file: file }) => !paths.has(file.file_path)),
    }))
    .filter(({ entries }) => entries.length > 0);
}

function manifestsOnlyIn(manifests: readonly Manifest[], others: readonly Manifest[]): Manifest[] {
  const locations = new Set(others.map(({ location }) => location));
  return manifests.filter(({ location }) => !locations.has(location));
}

/**
 * Describes a commit from its snapshot's summary. Writers omit a count that is 0. But if
 * `total-records` is absent too, we assume that the writer records no counts, and an absent count
 * is unknown.
 */
function describeCommit({ summary }: Snapshot): Description {
  const countOf = (key: string): number | null => {
    const count = Number(summary.get(key) ?? (summary.has('total-records') ? 0 : Number.NaN));
    return Number.isInteger(count) ? count : null;
  };
  const program = summary.get(SUMMARY.program);
  return {
    program: typeof program === 'string' ? program : null,
    mode: COMMIT_MODES.find((mode) => mode === summary.get(SUMMARY.mode)) ?? null,
    addedFiles: countOf('added-data-files'),
    removedFiles: countOf('deleted-data-files'),
    addedRows: countOf('added-records'),
    removedRows: countOf(
      summary.has(SUMMARY.removedRows) ? SUMMARY.removedRows : 'deleted-records',
    ),
  };
}
