// Decides whether two locations are the same, or whether one contains the other. The guards against
// lost rows depend on the answer, and cannot get it from the text: `sales` may also be reached
// through a symbolic link, through a second mount, or as `SALES` on a disk that ignores case.
//
// Local directories are compared by device and inode, and by the names that the disk lists. Neither
// is enough alone: a second mount has other names, and some FUSE file systems give each spelling
// its own inode. A mount of only a subdirectory hides its parents, so a run does not see that such
// a directory belongs to a table.
import { realpathSync, statSync } from 'node:fs';
import { basename, dirname, posix } from 'node:path';
import { isUrl } from '@lisping/core';
import { childOf, splitOrigin } from './location.ts';
import { pathStyleOf, splitRoot, toAbsolute, toLocation } from './native-path.ts';
import { StoredNames } from './stored-names.ts';
import { storeOf } from './stores.ts';

/** The `realpath` of Linux keeps the caller's spelling, also on a disk that ignores case. */
const REALPATH_KEEPS_SPELLING = !['darwin', 'win32'].includes(process.platform);

export interface Ancestor {
  readonly directory: string;
  /** The path from `directory` down to the location. */
  readonly path: string;
}

/**
 * Resolves locations. It remembers what it has seen, so an instance must not outlive the check for
 * which it is created.
 */
export class LocationResolver {
  readonly #names = new StoredNames();
  readonly #storedPaths = new Map<string, string>();
  readonly #identitiesByPath = new Map<string, string>();
  readonly #identitiesByInode = new Map<string, string>();

  /**
   * Returns an absolute location. As far as a local path exists, it has no links, and is spelled as
   * on the disk.
   */
  resolve(location: string): string {
    const [origin, path] = splitOrigin(location);
    if (origin !== '') return origin + posix.normalize(path);
    const real = resolveLinks(path);
    return REALPATH_KEEPS_SPELLING ? this.#toStoredPath(real) : real;
  }

  /**
   * Returns a key that is equal for all locations of one file or directory, and ends with a slash.
   * The key of a file starts with that of its directory. Only the keys of one resolver can be
   * compared, since a directory that is mounted twice is named after the path by which the resolver
   * has reached it first.
   */
  identify(location: string): string {
    if (!isUrl(location)) return this.#identifyLocal(this.resolve(location));
    const [origin, path] = splitOrigin(location);
    const store = storeOf(origin);
    return (store?.originsMayCoincide ? `${store.name}:` : origin) + posix.normalize(`${path}/`);
  }

  /** Returns the resolved location, and then the directories that contain it, up to the root. */
  ancestorsOf(location: string): Ancestor[] {
    const [origin, path] = splitOrigin(this.resolve(location));
    const { root, names } = splitRoot(path, pathStyleOf(location));
    return Array.from({ length: names.length + 1 }, (_, up) => ({
      directory: origin + root + names.slice(0, names.length - up).join('/'),
      path: names.slice(names.length - up).join('/'),
    }));
  }

  #toStoredPath(path: string): string {
    if (isRoot(path)) return path;
    return this.#storedPaths.getOrInsertComputed(path, () =>
      childOf(this.#toStoredPath(dirname(path)), this.#names.find(path)),
    );
  }

  #identifyLocal(path: string): string {
    return this.#identitiesByPath.getOrInsertComputed(path, () => {
      const byName = isRoot(path)
        ? withFinalSlash(path)
        : `${this.#identifyLocal(dirname(path))}${basename(path)}/`;
      const inode = findDirectoryInode(path);
      // Some network drives report one number for all directories.
      const isUsable =
        inode !== null && (isRoot(path) || inode !== findDirectoryInode(dirname(path)));
      return isUsable ? this.#identitiesByInode.getOrInsert(inode, byName) : byName;
    });
  }
}

/** `LocationResolver.resolve` for a single location. */
export function resolveLocation(location: string): string {
  return new LocationResolver().resolve(location);
}

/** `LocationResolver.ancestorsOf` for a single location. */
export function ancestorsOf(location: string): Ancestor[] {
  return new LocationResolver().ancestorsOf(location);
}

export function isSameLocation(a: string, b: string): boolean {
  const resolver = new LocationResolver();
  return resolver.identify(a) === resolver.identify(b);
}

/**
 * Returns a function that tests whether a location is among `locations`, even if spelled otherwise
 * or via a link.
 */
export function createMatcher(locations: Iterable<string>): (location: string) => boolean {
  const resolver = new LocationResolver();
  const known = new Set(Array.from(locations, (location) => resolver.identify(location)));
  return (location) => known.has(resolver.identify(location));
}

/** Returns whether `location` is `directory`, or lies below it once its links are resolved. */
export function contains(
  directory: string,
  location: string,
  resolver: LocationResolver = new LocationResolver(),
): boolean {
  const prefix = resolver.identify(directory);
  return resolver.identify(location).startsWith(prefix);
}

/**
 * Returns a function that gives the path of a location within `directory`, or null if it lies
 * outside. A local file counts if a link leads to it from outside, and also if a link in the
 * directory leads out to it.
 */
export function createRelativizer(directory: string): (location: string) => string | null {
  const resolver = new LocationResolver();
  const prefix = resolver.identify(directory);
  const known = new Map<string, string | null>();
  const relativize = (location: string): string | null =>
    known.getOrInsertComputed(location, () => {
      const identity = resolver.identify(location);
      if (identity.startsWith(prefix)) return identity.slice(prefix.length, -1);
      const path = toAbsolute(location);
      if (isUrl(path) || isRoot(path)) return null;
      const parent = relativize(dirname(path));
      return parent === null ? null : childOf(parent, basename(path));
    });
  return relativize;
}

/** Makes a local path absolute, and resolves the symbolic links in the part of it that exists. */
export function resolveLinks(path: string): string {
  try {
    return toLocation(realpathSync.native(path));
  } catch {
    const absolute = toAbsolute(path);
    if (isRoot(absolute)) return absolute;
    return childOf(resolveLinks(dirname(absolute)), basename(absolute));
  }
}

/**
 * Returns the device and inode of a directory. A file gets null, since each of its hard links can
 * be deleted alone.
 */
function findDirectoryInode(path: string): string | null {
  try {
    const stats = statSync(path, { bigint: true });
    return stats.isDirectory() && stats.ino !== 0n ? `${stats.dev}:${stats.ino}` : null;
  } catch {
    return null;
  }
}

function isRoot(path: string): boolean {
  return path === dirname(path);
}

function withFinalSlash(path: string): string {
  return path.endsWith('/') ? path : `${path}/`;
}
