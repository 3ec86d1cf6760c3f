// Vacuums a lake table: deletes the files that no retained version needs. With a retention of 7
// days, a file that a commit replaced 10 days ago is deleted, and one that was replaced yesterday
// stays.
//
// A load (a run that writes to the table) may be in progress, and a deletion cannot be undone, so
// the order matters:
//
// 1. List the files. Only those can be deleted, so a load that publishes its files later is safe.
// 2. Read the table's metadata. A load that has committed before then has its files in a version.
// 3. Keep an "orphan", a file that no version lists, for at least a week. Its load may have yet to
//    commit.
// 4. Decide what to delete, and hold back at any sign of another owner (`deletion-plan.ts`).
// 5. Expire the old versions in the metadata, and only then delete their files.
//
// A vacuum takes no lock, since neither Delta Lake nor Iceberg has one that other writers obey, and
// the files of a running load look like those of a dead one. So an orphan stays for its week even
// with `--force`. Spark's vacuum applies a short retention to orphans too, and can then break a
// running load. A file that a version has listed needs no such wait, so an erasure can take effect
// at once.
import { posix } from 'node:path';
import { compareStrings, LispingError } from '@lisping/core';
import { conflictError, createMatcher, requestAll, type FileSystem } from '@lisping/storage/io';
import { formatDuration, parseDuration, RETENTION_DEFAULT_MS } from '../metadata/durations.ts';
import type { RetainedVersion, Retention } from '../lake-table.ts';
import { planDeletion, type VacuumLeftovers } from './deletion-plan.ts';
import { listTable, pruneDirectory, type TableListing } from './listing.ts';
import { loadCurrent, type KeptTable } from './open.ts';

/**
 * The minimum age of an orphan to delete. No load should take this long between writing a file and
 * committing it.
 */
const ORPHAN_AGE_MIN_MS = RETENTION_DEFAULT_MS;
const ATTEMPTS_MAX = 5;

/** What a vacuum may delete. */
export interface VacuumRules {
  /**
   * Keeps the versions that were created or current within this time: an integer with the unit `s`,
   * `m`, `h` or `d`. [default: the table's own setting, or else `'7d'`]
   */
  readonly retain?: string | undefined;
  /**
   * Allows a `retain` below its default. A reader that is still using an older version then fails.
   * [default: false]
   */
  readonly force?: boolean | undefined;
  /** Changes nothing, and returns what would be deleted. [default: false] */
  readonly dryRun?: boolean | undefined;
}

/** The result of `vacuumTable()`. */
export interface VacuumResult extends VacuumLeftovers {
  /** The retention that was applied, such as `7d`. */
  readonly retain: string;
  /** The versions of which no file was deleted, newest first. */
  readonly retainedVersions: readonly RetainedVersion[];
  /** The locations of the deleted files, sorted. */
  readonly files: readonly string[];
  readonly deletedFiles: number;
  readonly deletedBytes: number;
}

export async function vacuum(table: KeptTable, rules: VacuumRules): Promise<VacuumResult> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const result = await tryVacuum(table, rules);
    if (result !== null) return result;
  }
  throw conflictError(
    `Other commits have changed the table ${table.name} during each of ${ATTEMPTS_MAX} attempts`,
  );
}

/**
 * Makes one attempt at a vacuum. Returns null, and has deleted nothing, if another commit
 * interferes.
 */
async function tryVacuum(table: KeptTable, rules: VacuumRules): Promise<VacuumResult | null> {
  const now = Date.now();
  // The metadata is read twice. This first read finds the root, and rejects an invalid retention
  // before the listing, which may take long. The second decides what is deleted.
  const before = await loadCurrent(table);
  chooseRetention(table.name, before.retention(), rules);
  const listing = await listTable(table.files, before);
  const current = await loadCurrent(table);
  if (current.root !== before.root) return null;

  const retention = current.retention();
  const retainMs = chooseRetention(table.name, retention, rules);
  const expiry = await retention.planExpiry({ cutoff: now - retainMs, now });
  const orphanCutoff = now - Math.max(retainMs, ORPHAN_AGE_MIN_MS);
  const plan = await planDeletion(table.files, { before, listing, current, expiry, orphanCutoff });
  const mayChange = rules.dryRun !== true && plan.leftovers.otherTable === undefined;
  const neededAfter = mayChange ? await expiry.commit() : expiry.needed;
  if (neededAfter === null) return null;

  const isNeededAgain = createMatcher([...neededAfter.difference(expiry.needed)]);
  const deletable = plan.deletable.filter(({ location }) => !isNeededAgain(location));
  const locations = deletable.map(({ location }) => location).sort(compareStrings);
  if (mayChange) {
    await requestAll(locations, (location) => table.files.delete(location));
    await pruneRunDirectories(
      table.files,
      listing,
      [...expiry.listed].filter((each) => !neededAfter.has(each)),
      now,
    );
  }
  return {
    retain: formatDuration(retainMs),
    retainedVersions: expiry.retained,
    files: locations,
    deletedFiles: deletable.length,
    deletedBytes: deletable.reduce((sum, { size }) => sum + size, 0),
    ...plan.leftovers,
  };
}

/**
 * Returns the retention in milliseconds.
 *
 * @throws `LISPING_E_USAGE` if it is invalid or too short, or `LISPING_E_TABLE_FORMAT` if the table
 * allows no vacuum.
 */
function chooseRetention(
  name: string,
  retention: Retention,
  { retain, force }: VacuumRules,
): number {
  retention.assertMayDelete();
  const { defaultMs } = retention;
  const retainMs = retain === undefined ? defaultMs : parseDuration(retain);
  if (retainMs === undefined) {
    throw new LispingError('LISPING_E_USAGE', `Invalid --retain "${retain}"`, {
      hint: 'Write an integer with the unit s, m (minutes), h or d, as in `--retain 30d`.',
    });
  }
  if (retainMs >= defaultMs || force === true) return retainMs;
  const message = `--retain ${retain} is less than the ${formatDuration(defaultMs)} for which ${name} keeps its versions`;
  throw new LispingError('LISPING_E_USAGE', message, {
    hint: 'To delete the older versions for good, also pass `--force`. They can then not be restored, and a run that is still reading one fails.',
  });
}

/**
 * Deletes the empty directories of runs that have ended: those with an `expired` file, and those
 * that are old.
 */
async function pruneRunDirectories(
  files: FileSystem,
  { runDirectories }: TableListing,
  expired: readonly string[],
  now: number,
): Promise<void> {
  const namesInPaths = new Set(expired.flatMap((location) => location.split('/')));
  const ended = runDirectories.filter(
    ({ location, modifiedMs }) =>
      namesInPaths.has(posix.basename(location)) || modifiedMs < now - ORPHAN_AGE_MIN_MS,
  );
  await requestAll(ended, ({ location }) => pruneDirectory(files, location));
}
