// Presents the keys of a bucket as directories. The keys `t/a` and `t/b/c` give the directory `t/`
// with the entries `a` and `b`, and the directory `t/b/` with the entry `c`.
import type { DirectoryEntry, FileStatus } from '@lisping/storage/io';
import {
  CONCURRENCY,
  pathError,
  type Bucket,
  type KeyListing,
  type StoredObject,
} from './bucket.ts';

export const DIRECTORY: FileStatus = { kind: 'directory', size: 0, version: '' };

/** Implements `FileSystem.list`. */
export async function listDirectory(
  bucket: Bucket,
  prefix: string,
): Promise<DirectoryEntry[] | null> {
  const listing = await bucket.list(prefix, 'shallow');
  const isMissing = listing.objects.length + listing.prefixes.length === 0 && prefix !== '';
  return isMissing ? null : toEntries(bucket, prefix, listing);
}

/**
 * Implements `FileSystem.listSubdirectories` with one recursive listing. Its pages come one after
 * the other, so it gives up once they have covered fewer directories than concurrent requests would
 * have in that time.
 */
export async function listSubdirectories(
  bucket: Bucket,
  root: string,
): Promise<Map<string, DirectoryEntry[]> | null> {
  const listings = new Map<string, KeyListing>();
  const ensureDirectory = (prefix: string): KeyListing => {
    const known = listings.get(prefix);
    if (known !== undefined) return known;
    const listing: KeyListing = { objects: [], prefixes: [] };
    listings.set(prefix, listing);
    if (prefix.length > root.length)
      ensureDirectory(directoryOf(prefix.slice(0, -1))).prefixes.push(prefix);
    return listing;
  };
  let pages = 0;
  for await (const { objects, isLast } of bucket.listPages(root, 'deep')) {
    for (const object of objects) ensureDirectory(directoryOf(object.key)).objects.push(object);
    pages++;
    if (!isLast && listings.size < pages * CONCURRENCY) return null;
  }
  listings.delete(root);
  return new Map(
    [...listings].map(([prefix, listing]) => [
      prefix.slice(root.length, -1),
      toEntries(bucket, prefix, listing),
    ]),
  );
}

function directoryOf(key: string): string {
  return key.slice(0, key.lastIndexOf('/') + 1);
}

/**
 * Amazon EMR marks the directory `NAME` with the empty object `NAME_$folder$`. Hadoop's S3A hides
 * these objects too (`ITestEMRFSCompatibility.java`).
 */
function isEmrMarker({ key, size }: StoredObject): boolean {
  return size === 0 && key.endsWith('_$folder$');
}

function toEntries(
  bucket: Bucket,
  prefix: string,
  { objects, prefixes }: KeyListing,
): DirectoryEntry[] {
  const entries = new Map(
    objects.filter((each) => !isEmrMarker(each)).map((each) => [each.key, statusOf(each)]),
  );
  entries.delete(prefix);
  for (const key of prefixes.map((each) => each.slice(0, -1))) {
    const path = bucket.client.locationOf(key);
    if (key === prefix) throw pathError(`The keys that start with ${path}/ have an empty segment`);
    if (entries.get(key)?.size) throw pathError(`${path} is both an object and a directory`);
    entries.set(key, DIRECTORY);
  }
  return [...entries].map(([key, status]) => ({ name: key.slice(prefix.length), status }));
}

export function statusOf({ size, etag, modifiedMs }: StoredObject): FileStatus {
  return { kind: 'file', size, version: etag, ...(modifiedMs !== null && { modifiedMs }) };
}
