// Finds out how a disk spells a name. The usual disks of macOS and Windows ignore case, and some
// also ignore how an accent is encoded. There, the path `sales/country=us` opens the directory that
// was created as `sales/country=US`.
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, posix } from 'node:path';
import { isUrl } from '@lisping/core';
import { childOf } from './location.ts';

/**
 * Lists each directory at most once, so an instance must not outlive the check for which it is
 * created.
 */
export class StoredNames {
  readonly #listings = new Map<string, ReadonlySet<string>>();

  /**
   * Returns the last name of a location as its directory lists it. A name that does not exist is
   * returned as it is.
   */
  find(location: string): string {
    if (isUrl(location)) return posix.basename(location);
    const name = basename(location);
    if (!opensByOtherSpelling(location)) return name;
    const listed = this.#list(dirname(location));
    if (listed.has(name) || !existsSync(location)) return name;
    return [...listed].find((other) => fold(other) === fold(name)) ?? name;
  }

  #list(directory: string): ReadonlySet<string> {
    return this.#listings.getOrInsertComputed(directory, () => new Set(namesIn(directory)));
  }
}

/**
 * Tests other spellings of a name. On a disk that tells them apart, this saves the listing of a
 * large directory.
 */
function opensByOtherSpelling(path: string): boolean {
  const name = basename(path);
  const inOtherCase = name.replace(/\p{Lu}|\p{Ll}/u, (letter) =>
    letter === letter.toLowerCase() ? letter.toUpperCase() : letter.toLowerCase(),
  );
  return [inOtherCase, name.normalize('NFC'), name.normalize('NFD')].some(
    (other) => other !== name && existsSync(childOf(dirname(path), other)),
  );
}

/** Returns a text that is equal for all names that a disk may treat as one. */
function fold(name: string): string {
  return name.toUpperCase().toLowerCase().normalize('NFD');
}

/** Returns the names in a directory, or none if it cannot be listed. */
export function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
