// The parts that all requests to change an Iceberg table share.
import type { CatalogTable, CommitRequest } from '../catalog/catalog.ts';
import { CommitRefusedError } from '../errors.ts';
import { MAIN_BRANCH, parseMetadata, type Metadata } from './metadata.ts';

/** The keys with which Lisping describes a commit in the summary of its snapshot. */
export const SUMMARY = {
  program: 'lisping.program',
  mode: 'lisping.mode',
  appendName: 'lisping.append',
  /** Unlike Iceberg's `deleted-records`, it leaves out the rows that were deleted before. */
  removedRows: 'lisping.removed-rows',
} as const;

/** Returns the requirements that the table still has the snapshot, the schema and the partitioning of `metadata`. */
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

/** Returns the update that makes a snapshot current. It replaces the branch, so it repeats the branch's retention. */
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
 * Sends a request, and returns false if another commit has come first. `isApplied` recognizes the request's effect. It
 * decides after an error, and even after a conflict, which may answer a proxy that has repeated a successful request.
 */
export async function sendCommit(
  catalog: CatalogTable,
  request: CommitRequest,
  isApplied: (metadata: Metadata) => boolean,
): Promise<boolean> {
  const hasSucceeded = async (): Promise<boolean> => {
    const json = await catalog.load();
    return json !== null && isApplied(parseMetadata(json, catalog.name));
  };
  try {
    if ((await catalog.commit(request)) === 'committed') return true;
  } catch (error) {
    if (error instanceof CommitRefusedError || !(await hasSucceeded())) throw error;
    return true;
  }
  return await hasSucceeded();
}
