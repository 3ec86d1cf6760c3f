// Expires the old snapshots of an Iceberg table, so that a vacuum can delete their files.
//
// Say the retention is 7 days, and the snapshots A, B and C are 30, 20 and 2 days old. C is
// current, and B was current until two days ago, so only A expires. That keeps more than "Snapshot
// Retention Policy" in the specification, which goes by a snapshot's own age. Lisping also keeps
// every tag and branch, however old.
import { LispingError } from '@lisping/core';
import type { CatalogTable } from '../catalog/catalog.ts';
import { corruptError, unsupportedError } from '../errors.ts';
import { RETENTION_DEFAULT_MS } from '../metadata/durations.ts';
import type { ReadableFiles } from '../metadata/files.ts';
import type { Retention } from '../lake-table.ts';
import { requireUnchanged, sendCommit } from './commit.ts';
import { findForeign, listRelocatedMetadata } from './foreign-metadata.ts';
import { lineageOf, MAIN_BRANCH, type Metadata, type Snapshot } from './metadata.ts';
import type { SnapshotReader } from './table.ts';

const FORMAT_VERSION_MAX = 2;
const RECENT = 'within the retention';

/** `reload` gets the table's current state from the catalog, or null if the table is gone. */
export function icebergRetention(
  files: ReadableFiles,
  catalog: CatalogTable,
  reader: SnapshotReader,
  reload: () => Promise<SnapshotReader | null>,
): Retention {
  const { metadata } = reader;
  return {
    defaultMs:
      integerProperty(metadata, 'history.expire.max-snapshot-age-ms') ?? RETENTION_DEFAULT_MS,
    assertMayDelete: () => assertMayDelete(metadata),
    isRecent: async (version, cutoff) => findRecent(metadata, cutoff).has(BigInt(version)),
    async findForeignMetadata(found) {
      const candidates = new Set([...found, ...(await listRelocatedMetadata(files, metadata))]);
      if ((await findForeign(files, metadata, candidates)) === null) return null;
      // The file may be that of a commit to this table which has arrived meanwhile.
      return await findForeign(files, (await reload())?.metadata ?? metadata, candidates);
    },
    async planExpiry({ cutoff, now }) {
      const reasons = findRetained(metadata, cutoff, now);
      const snapshots = metadata.snapshots.toSorted(
        (a, b) => b['timestamp-ms'] - a['timestamp-ms'],
      );
      const retained = snapshots.filter((each) => reasons.has(each['snapshot-id']));
      const expired = snapshots.filter((each) => !reasons.has(each['snapshot-id']));
      const needed = await locationsOf(reader, retained);
      return {
        retained: retained.map(({ 'snapshot-id': id }) => ({
          version: String(id),
          reason: reasons.get(id) ?? RECENT,
        })),
        needed,
        listed: new Set([...needed, ...(await locationsOf(reader, expired))]),
        async commit() {
          if (expired.length === 0) return needed;
          if (!(await removeSnapshots(catalog, metadata, expired))) return null;
          // The catalog may have kept one of the snapshots, or have a new one that uses their
          // files.
          const after = await reload();
          if (after === null || after.metadata.uuid !== metadata.uuid) return null;
          return await locationsOf(after, after.metadata.snapshots);
        },
      };
    },
  };
}

function assertMayDelete({ source, formatVersion, properties }: Metadata): void {
  if (formatVersion > FORMAT_VERSION_MAX)
    throw unsupportedError(source, 'write', `format version ${formatVersion}`);
  const setting = properties.get('gc.enabled') ?? 'true';
  if (setting.toLowerCase() === 'true') return;
  throw new LispingError(
    'LISPING_E_TABLE_FORMAT',
    `Cannot vacuum ${source}: it has the property gc.enabled=${setting}`,
    {
      hint: 'Other tables may share its files. Leave them to the tool that has set the property.',
    },
  );
}

function integerProperty({ source, properties }: Metadata, name: string): number | undefined {
  const text = properties.get(name);
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text)) return Number(text);
  throw corruptError(source, `its property ${name} is "${text}", and not an integer`);
}

/**
 * Returns the reason to keep each retained snapshot, by its id. Of several reasons, the last one is
 * given.
 */
function findRetained(metadata: Metadata, cutoff: number, now: number): Map<unknown, string> {
  const { refs, currentSnapshotId } = metadata;
  const reasons = new Map<unknown, string>();
  const fewestDefault = integerProperty(metadata, 'history.expire.min-snapshots-to-keep') ?? 1;
  for (const { 'snapshot-id': id } of lineageOf(metadata, currentSnapshotId).slice(
    0,
    fewestDefault,
  ))
    reasons.set(id, `branch ${MAIN_BRANCH}`);

  for (const [name, ref] of refs) {
    const fewest = ref.type === 'tag' ? 1 : Number(ref['min-snapshots-to-keep'] ?? fewestDefault);
    // A branch without an age of its own has the vacuum's retention, which `findRecent` applies.
    const ownCutoff = now - Number(ref['max-snapshot-age-ms'] ?? 0);
    for (const [at, snapshot] of lineageOf(metadata, ref['snapshot-id']).entries())
      if (at === 0 || at < fewest || snapshot['timestamp-ms'] > ownCutoff)
        reasons.set(snapshot['snapshot-id'], `${ref.type} ${name}`);
  }

  for (const id of findRecent(metadata, cutoff)) reasons.set(id, RECENT);
  return reasons.set(currentSnapshotId, 'current');
}

/**
 * Returns the ids of the snapshots that were created or current since the cutoff. A snapshot was
 * current until its child was created, or until the next entry of the snapshot log, so the
 * predecessor of a recent snapshot counts too.
 */
function findRecent(
  { snapshots, snapshotLog, currentSnapshotId }: Metadata,
  cutoff: number,
): Set<unknown> {
  const created = snapshots.filter((each) => each['timestamp-ms'] >= cutoff);
  const firstRecent = snapshotLog.findIndex((entry) => entry['timestamp-ms'] >= cutoff);
  const logged = firstRecent < 0 ? [] : snapshotLog.slice(Math.max(0, firstRecent - 1));
  return new Set([
    currentSnapshotId,
    ...created.flatMap((each) => [each['snapshot-id'], each['parent-snapshot-id']]),
    ...logged.map((entry) => entry['snapshot-id']),
  ]);
}

/**
 * Returns the locations of all files of some snapshots. They share most manifests, so each is
 * visited once.
 */
async function locationsOf(
  reader: SnapshotReader,
  snapshots: readonly Snapshot[],
): Promise<Set<string>> {
  const locations = new Set<string>();
  for (const snapshot of snapshots) {
    const { list, manifests } = await reader.readManifests(snapshot);
    const unvisited = manifests.filter(({ location }) => !locations.has(location));
    for (const location of reader.locationsOf({ list, manifests: unvisited }))
      locations.add(location);
  }
  return locations;
}

/**
 * Asks the catalog to remove the expired snapshots. Returns false, and removes none, if the table
 * has changed meanwhile: a branch or a tag that has moved may now need one of them.
 */
function removeSnapshots(
  catalog: CatalogTable,
  metadata: Metadata,
  expired: readonly Snapshot[],
): Promise<boolean> {
  const ids = new Set(expired.map((snapshot) => snapshot['snapshot-id']));
  const otherRefs = [...metadata.refs].filter(([name]) => name !== MAIN_BRANCH);
  const request = {
    requirements: [
      ...requireUnchanged(metadata),
      ...otherRefs.map(([ref, { 'snapshot-id': id }]) => ({
        type: 'assert-ref-snapshot-id',
        ref,
        'snapshot-id': id,
      })),
    ],
    // Catalogs that are built on older releases of Iceberg accept only one id in an update.
    updates: Array.from(ids, (id) => ({ action: 'remove-snapshots', 'snapshot-ids': [id] })),
  };
  return sendCommit(catalog, request, ({ snapshots }) =>
    snapshots.every((each) => !ids.has(each['snapshot-id'])),
  );
}
