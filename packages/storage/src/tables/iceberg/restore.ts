// Restores a version of an Iceberg table, by moving its main branch to that snapshot.
import { assert } from '@lisping/core';
import type { CatalogTable } from '../catalog/catalog.ts';
import type { PreparedCommit } from '../lake-table.ts';
import { restoreAppendNames } from './append-names.ts';
import { moveMainTo, requireUnchanged, sendCommit } from './commit.ts';
import type { Metadata } from './metadata.ts';
import { findSnapshot } from './table.ts';

/**
 * The prefix of the table property `lisping.restored.ID`, which tells the history that this
 * snapshot was restored. Other commits are described in their snapshot's summary, but a restore
 * creates no snapshot.
 */
const RESTORED = 'lisping.restored.';

export function wasRestored({ properties }: Metadata, snapshotId: bigint): boolean {
  return properties.has(RESTORED + snapshotId);
}

export function prepareRestore(
  catalog: CatalogTable,
  metadata: Metadata,
  version: string,
): PreparedCommit {
  const target = findSnapshot(metadata, version);
  assert(target !== null, 'a named version has a snapshot');
  const id = target['snapshot-id'];
  const isCurrent = ({ currentSnapshotId }: Metadata): boolean => currentSnapshotId === id;
  const request = {
    requirements: requireUnchanged(metadata),
    updates: [
      moveMainTo(metadata, id),
      { action: 'set-properties', updates: { [RESTORED + id]: 'true' } },
      ...restoreAppendNames(metadata, target),
    ],
  };
  return {
    async send() {
      const isRestored = isCurrent(metadata) || (await sendCommit(catalog, request, isCurrent));
      return isRestored ? String(id) : null;
    },
  };
}
