// Keeps one directory for each partition value, whatever a disk does with names. Two things could
// go wrong:
//
// - Two values get one directory. On a disk that ignores case, `country=us` opens `country=US`.
// - One value gets two directories. Windows forbids Hive's name `age=<18`, so there the partition
//   is `age=%3C18`.
//
// Partitions have Hive's names, so that a metastore finds them. Only a local disk of Windows gets
// more escapes, as Spark does there. Two values that a disk cannot tell apart are an error, since
// an escape for capital letters would rename most partitions on a Mac.
import { LispingError, shellQuote } from '@lisping/core';
import type { Listing } from '../file-system.ts';
import { existsError } from '../load-rules/modes.ts';
import { childOf, prefixesOf } from '../location.ts';
import { pathStyleOf } from '../native-path.ts';
import { StoredNames } from '../stored-names.ts';
import { isPartition, nameOf } from './names.ts';

/**
 * Escapes what Windows forbids in a path, and Hive does not escape: `<`, `>`, `|`, and a dot or
 * space that ends a name.
 */
export function escapeForWindows(path: string): string {
  return path.replace(
    /[<>|]|[. ](?=\/|$)/g,
    (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

/** Returns the name that Hive gives to a partition. Any other name stays as it is. */
export function toHiveSpelling(name: string): string {
  if (!isPartition(name)) return name;
  return name.replace(/%(3C|3E|7C)|%(2E|20)$/g, (escape) => decodeURIComponent(escape));
}

/** Returns whether a path has a partition that Hive and Windows spell differently. */
export function hasTwoSpellings(path: string): boolean {
  return path
    .split('/')
    .some((name) => isPartition(name) && escapeForWindows(name) !== toHiveSpelling(name));
}

/**
 * Spells each partition in the location of an output as its table does: in the way of Hive or of
 * Windows. For example, `people/age=<18` becomes `people/age=%3C18` if that directory exists.
 *
 * @throws `LISPING_E_USAGE` if the table has both directories.
 */
export async function findPartitionSpelling(files: Listing, location: string): Promise<string> {
  const names: string[] = [];
  for (const name of location.split('/')) {
    const parent = [...names, ''].join('/');
    names.push(hasTwoSpellings(name) ? await chooseSpelling(files, parent, name) : name);
  }
  return names.join('/');
}

async function chooseSpelling(files: Listing, parent: string, name: string): Promise<string> {
  const inHive = toHiveSpelling(name);
  const entries = (await files.list(parent || '.')) ?? [];
  const [existing, second] = entries.filter((entry) => toHiveSpelling(entry.name) === inHive);
  if (existing === undefined)
    return pathStyleOf(parent) === 'windows' ? escapeForWindows(name) : name;
  if (second === undefined) return existing.name;
  const message = `${childOf(parent, existing.name)} and ${childOf(parent, second.name)} are two directories of one partition`;
  throw new LispingError('LISPING_E_USAGE', message, {
    hint: 'Pass the whole table as the output, and name the partition in `--overwrite-partitions`, which deletes the old rows of both directories.',
  });
}

/** @throws `LISPING_E_FILE` if a partition in `location` opens the directory of another value. */
export function assertStoredSpelling(
  location: string,
  names: StoredNames = new StoredNames(),
): void {
  for (const partition of prefixesOf(location).filter((path) => isPartition(nameOf(path)))) {
    const stored = names.find(partition);
    if (stored === nameOf(partition)) continue;
    throw new LispingError('LISPING_E_FILE', describeCollision(partition, stored), {
      hint: `If you mean the existing partition, write ${shellQuote(stored)} in the path. To keep both values, move the table to a disk that tells them apart.`,
    });
  }
}

/**
 * Returns the error for rows that belong in the partition `location`, where the disk already has
 * the directory `stored`.
 */
export function collisionError(location: string, stored: string): LispingError {
  return existsError(
    describeCollision(location, stored),
    'The output is unchanged. If the two mean the same, give them one spelling, as with `value.normalize().toUpperCase()`. To keep both, write to a disk that tells them apart.',
  );
}

function describeCollision(location: string, stored: string): string {
  const differsInCase = nameOf(location).normalize() !== stored.normalize();
  const ignored = differsInCase ? 'case' : 'how an accent is encoded';
  return `${location} and ${stored} are one directory on this disk, which ignores ${ignored}`;
}
