// Decides which files a vacuum may delete, before anything is changed. An "expired" file is one
// that only expired versions list, and an "orphan" one that no version lists. A sign of another
// owner holds the vacuum back:
//
// - A directory that was converted in place has the metadata of two tables. A file that has expired
//   in one may be current in the other, so nothing is deleted.
// - The log of a copied table may name the original's files by absolute paths. The copied files
//   then look like orphans, so no orphan is deleted while a needed file lies outside.
//
// The vacuum does not read the other table to spare only its files, since Lisping may not know that
// table's format or its current version. No flag overrides this.
import { compareStrings, LispingError } from '@lisping/core';
import {
  contains,
  createMatcher,
  LocationResolver,
  requestAll,
  type FileSystem,
} from '@lisping/storage/io';
import type { Expiry, LakeTable, WritableTable } from '../lake-table.ts';
import { createPlaceFinder } from '../metadata/trust.ts';
import type { StoredFile, TableListing } from './listing.ts';

/**
 * A file that only expired versions need, but that a vacuum has not deleted. Its rows are still in
 * storage.
 */
export interface LeftFile {
  readonly location: string;
  readonly reason:
    'outside the table' | 'behind a link' | 'in a nested table' | 'another table may need it';
}

/** What a vacuum has kept although no retained version needs it. */
export interface VacuumLeftovers {
  /** The expired files that were not deleted, sorted by location. */
  readonly leftFiles: readonly LeftFile[];
  /**
   * The number of data files that no version lists, but that were kept, since a running load may
   * have written them.
   */
  readonly youngOrphans: number;
  /**
   * The location of another table's metadata, or of newer metadata of this one. If present, nothing
   * was changed.
   */
  readonly otherTable?: string;
  /**
   * A file of a retained version outside the table's directory. If present, all files that no
   * version lists were kept.
   */
  readonly outsideFile?: string;
}

interface Findings {
  /** The version that was current before the listing. */
  readonly before: LakeTable;
  readonly listing: TableListing;
  /** The version that was current after the listing. */
  readonly current: WritableTable;
  readonly expiry: Expiry;
  /** Only orphans from before this time are deleted. In milliseconds since 1970. */
  readonly orphanCutoff: number;
}

interface DeletionPlan {
  readonly deletable: readonly StoredFile[];
  readonly leftovers: VacuumLeftovers;
}

/** @throws `LISPING_E_INPUT_MISSING` if a current file is missing. */
export async function planDeletion(files: FileSystem, findings: Findings): Promise<DeletionPlan> {
  const { listing, expiry, orphanCutoff } = findings;
  const unreached = findUnreached(findings);
  await assertAllFound(files, findings, unreached);

  const isNeeded = createMatcher(expiry.needed);
  const isInVersion = createMatcher(expiry.listed);
  const unneeded = listing.files.filter(({ location }) => !isNeeded(location));
  const expired = unneeded.filter(({ location }) => isInVersion(location));
  const orphans = unneeded.filter((file) => file.mayBeOrphan && !isInVersion(file.location));
  const oldOrphans = orphans.filter(({ modifiedMs }) => modifiedMs < orphanCutoff);
  const youngOrphans = orphans.length - oldOrphans.length;
  const leftFiles = await keepExisting(
    files,
    unreached.filter(({ location }) => !isNeeded(location)),
  );

  const otherTable = await findOtherTable(findings);
  if (otherTable !== null) {
    const shared = expired.map(({ location }): LeftFile => ({
      location,
      reason: 'another table may need it',
    }));
    const all = sortByLocation([...leftFiles, ...shared]);
    return { deletable: [], leftovers: { leftFiles: all, youngOrphans, otherTable } };
  }
  const outsideFile = unreached.find(({ location }) => isNeeded(location))?.location;
  if (outsideFile !== undefined)
    return { deletable: expired, leftovers: { leftFiles, youngOrphans, outsideFile } };
  return { deletable: [...expired, ...oldOrphans], leftovers: { leftFiles, youngOrphans } };
}

/**
 * Returns the location of metadata in the table's directory that may be another owner's, or null.
 */
async function findOtherTable({ listing, current }: Findings): Promise<string | null> {
  const other = listing.metadata.find(({ format }) => format !== current.kind);
  if (other !== undefined) return other.location;
  return await current
    .retention()
    .findForeignMetadata(listing.metadata.map(({ location }) => location));
}

/** Returns the files of all versions that lie where the listing does not go, sorted. */
function findUnreached({ listing, current: { root }, expiry }: Findings): LeftFile[] {
  const resolver = new LocationResolver();
  const findPlace = createPlaceFinder(root);
  const stored = new Set(listing.files.map(({ location }) => location));
  const unreached = [...expiry.listed].flatMap((location): LeftFile | [] => {
    if (stored.has(location)) return [];
    if (listing.nestedTables.some((nested) => contains(nested, location, resolver)))
      return { location, reason: 'in a nested table' };
    const place = findPlace(location);
    return place === 'inside' ? [] : { location, reason: place };
  });
  return sortByLocation(unreached);
}

/**
 * Drops the files that are known to be gone. A file on a server that we cannot ask may still exist.
 */
async function keepExisting(
  files: FileSystem,
  candidates: readonly LeftFile[],
): Promise<LeftFile[]> {
  const statuses = await requestAll(candidates, ({ location }) =>
    files.status(location).catch(() => 'unknown'),
  );
  return candidates.filter((_, at) => statuses[at] !== null);
}

/**
 * Checks that every file exists that was current during the listing. If one is missing, the table
 * may have been moved, or its metadata may spell the path otherwise than the file system does. The
 * vacuum would take the file for unneeded.
 */
async function assertAllFound(
  files: FileSystem,
  { before, listing, current }: Findings,
  unreached: readonly LeftFile[],
): Promise<void> {
  const wasCurrent = new Set(before.locations);
  const elsewhere = await keepExisting(
    files,
    unreached.filter(({ location }) => wasCurrent.has(location)),
  );
  const isStored = createMatcher([...listing.files, ...elsewhere].map(({ location }) => location));
  const missing = current.locations.find(
    (location) => wasCurrent.has(location) && !isStored(location),
  );
  if (missing === undefined) return;
  const message = `The table's current file ${missing} is missing, so the vacuum has deleted nothing`;
  throw new LispingError('LISPING_E_INPUT_MISSING', message, {
    hint: 'If the table was moved, move it back. Otherwise, put the file back, or restore a version that does not need it.',
  });
}

function sortByLocation(files: readonly LeftFile[]): LeftFile[] {
  return files.toSorted((a, b) => compareStrings(a.location, b.location));
}
