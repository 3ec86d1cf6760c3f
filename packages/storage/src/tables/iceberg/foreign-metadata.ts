// Finds a metadata file which shows that an Iceberg table's directory has another owner.
//
// A file with another UUID is another table's: a renamed table stays where it is, and many catalogs
// put a new table with the old name there too. But a table that is registered anew keeps its UUID.
// Say our catalog entry is at the file C:
//
//   A - B - C - D      D is newer, so another entry has gone on from C.
//    \   \
//     X   E - F        F follows E, so another entry has committed E.
//
// X may be another entry's only commit, or a commit that lost the race against B. A writer that
// loses deletes its manifest list, so X counts only if that list exists.
//
// A failed commit that leaves its files behind thus looks like another owner's, and stops vacuums
// until someone removes its metadata file.
import { posix } from 'node:path';
import { listIcebergMetadata, resolveUrl, type ReadableFiles } from '../metadata/files.ts';
import { readMetadata, type Metadata } from './metadata.ts';

/** The metadata files that have led to the table's current state. */
interface Ancestry {
  readonly names: ReadonlySet<string>;
  /** The time from which all ancestors are known, in milliseconds since 1970. */
  readonly sinceMs: number;
}

/**
 * Lists the metadata files of a table that is set to keep them in another directory than
 * `metadata`.
 */
export async function listRelocatedMetadata(
  files: ReadableFiles,
  { properties, location }: Metadata,
): Promise<string[]> {
  const directory = properties.get('write.metadata.path');
  if (directory === undefined) return [];
  return await listIcebergMetadata(files, resolveUrl(directory, resolveUrl(location)));
}

/**
 * Returns one of the `candidates` that is another owner's or is unreadable, or null if there is
 * none.
 */
export async function findForeign(
  files: ReadableFiles,
  own: Metadata,
  candidates: ReadonlySet<string>,
): Promise<string | null> {
  const ancestry = await traceAncestry(files, own, candidates);
  for (const location of candidates) {
    if (ancestry.names.has(posix.basename(location))) continue;
    const other = await readIfValid(files, location);
    if (other === null || other.uuid !== own.uuid || isNewer(other, own)) return location;
    if (await hasDiverged(files, other, own, ancestry)) return location;
  }
  return null;
}

/**
 * Follows the metadata log back. Each log is limited, so the search continues in the oldest file
 * that it names.
 */
async function traceAncestry(
  files: ReadableFiles,
  own: Metadata,
  candidates: ReadonlySet<string>,
): Promise<Ancestry> {
  const unvisited = new Map(
    Array.from(candidates, (location) => [posix.basename(location), location]),
  );
  const names = new Set<string>();
  let sinceMs = own.lastUpdatedMs;
  let log = own.metadataLog;
  while (log[0] !== undefined) {
    for (const entry of log) names.add(posix.basename(entry['metadata-file']));
    sinceMs = Math.min(sinceMs, log[0]['timestamp-ms']);
    const oldest = posix.basename(log[0]['metadata-file']);
    const location = unvisited.get(oldest);
    if (location === undefined) break;
    unvisited.delete(oldest); // corrupt metadata may have a cycle
    log = (await readIfValid(files, location))?.metadataLog ?? [];
  }
  return { names, sinceMs };
}

function isNewer(other: Metadata, own: Metadata): boolean {
  return (
    other.lastSequenceNumber > own.lastSequenceNumber || other.lastUpdatedMs > own.lastUpdatedMs
  );
}

/**
 * Returns true if `other`, which is no known ancestor, may have been committed through another
 * catalog entry.
 */
async function hasDiverged(
  files: ReadableFiles,
  other: Metadata,
  own: Metadata,
  ancestry: Ancestry,
): Promise<boolean> {
  if (other.lastUpdatedMs <= ancestry.sinceMs) return false;
  const parent = other.metadataLog.at(-1)?.['metadata-file'];
  if (parent !== undefined && !ancestry.names.has(posix.basename(parent))) return true;
  const added = other.snapshots.at(-1);
  if (!added?.['manifest-list']) return false;
  if (own.snapshots.some((each) => each['snapshot-id'] === added['snapshot-id'])) return false;
  return (
    (await files.status(resolveUrl(added['manifest-list'], resolveUrl(own.location)))) !== null
  );
}

function readIfValid(files: ReadableFiles, location: string): Promise<Metadata | null> {
  return readMetadata(files, location).catch(() => null);
}
