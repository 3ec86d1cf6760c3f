// The parts that all requests to change an Iceberg table share.
import type { CatalogTable, CommitRequest } from '../catalog/catalog.ts';
import { CommitRefusedError } from '../errors.ts';
import { MAIN_BRANCH, parseMetadata, type Metadata } from './metadata.ts';

/** The keys with which Lisping describes a commit in the summary of its snapshot. */
export const SUMMARY = {
  runId: 'lisping.run',
  program: 'lisping.program',
  mode: 'lisping.mode',
  appendName: 'lisping.append',
  inputDigest: 'lisping.input-digest',
  /**
   * The rows that the commit removes. Unlike Iceberg's `deleted-records`, it omits rows that were
   * already deleted.
   */
  removedRows: 'lisping.removed-rows',
} as const;

/**
 * Returns the requirements that the table still has the snapshot, the schema and the partitioning
 * of `metadata`.
 */
export function requireUnchanged({
  uuid,
  currentSnapshotId,
  currentSchemaId,
  defaultSpecId,
}: Metadata): object[] {
  return [
    { type: 'assert-table-uuid', uuid },
    { type: 'assert-ref-snapshot-id', ref: MAIN_BRANCH, 'snapshot-id': currentSnapshotId },
    { type: 'assert-current-schema-id', 'current-schema-id': currentSchemaId },
    { type: 'assert-default-spec-id', 'default-spec-id': defaultSpecId },
  ];
}

/**
 * Returns the update that points the main branch at a snapshot, which makes the snapshot current.
 * The update replaces the branch's whole definition, so it must repeat the branch's retention
 * settings.
 */
export function moveMainTo({ refs }: Metadata, snapshotId: bigint): object {
  const retention = Object.entries(refs.get(MAIN_BRANCH) ?? {}).filter(
    ([, value]) => value !== null,
  );
  return {
    action: 'set-snapshot-ref',
    ...Object.fromEntries(retention),
    'ref-name': MAIN_BRANCH,
    type: 'branch',
    'snapshot-id': snapshotId,
  };
}

/**
 * Sends a commit to the catalog. Returns true if it took effect, and false if another commit has
 * come first.
 *
 * A commit that seems to fail may have succeeded: its reply may be lost, or a proxy may repeat the
 * request and pass on the conflict that the repetition causes. In both cases we fetch the metadata
 * again, and `isApplied` tells whether it shows the commit.
 *
 * A lost race may also look like a failure. A commit to another branch can take the sequence number
 * of our snapshot, and older catalogs answer that with 400 (CatalogHandlers.java in
 * apache/iceberg). `isSuperseded` tells whether the metadata rules the commit out in this way.
 */
export async function sendCommit(
  catalog: CatalogTable,
  request: CommitRequest,
  isApplied: (metadata: Metadata) => boolean,
  isSuperseded: (metadata: Metadata) => boolean = () => false,
): Promise<boolean> {
  const reload = async (): Promise<Metadata | null> => {
    const json = await catalog.load();
    return json && parseMetadata(json, catalog.name);
  };
  try {
    if ((await catalog.commit(request)) === 'committed') return true;
  } catch (error) {
    // A refusal is certain, even if the table cannot be loaded.
    const metadata = await (error instanceof CommitRefusedError
      ? reload().catch(() => null)
      : reload());
    if (metadata === null) throw error;
    if (isApplied(metadata)) return true;
    if (isSuperseded(metadata)) return false;
    throw error;
  }
  const metadata = await reload();
  return metadata !== null && isApplied(metadata);
}
