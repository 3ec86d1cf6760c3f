// Finds the position in the user's source at which a job threw an error.
import { dirname, isAbsolute, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { errorAt, isOnlyInLibrary, type SourceRef } from '@lisping/core';
import {
  decodeSourceName,
  findSourceLocation,
  isLibraryFile,
  locateFrames,
  stacksToLocate,
  type Frame,
} from '@lisping/runtime/host';
import type { Bundle } from './bundle.ts';
import { displayPath } from './display-path.ts';

/** Maps errors to locations in the user's source. */
export interface SourceLocator {
  /**
   * Returns the innermost frame of `error`, or of its causes, that is in the user's own code. If
   * the error comes from a package, the position in there is the result's `library`.
   */
  find(error: unknown): SourceRef | undefined;
}

/** Creates a locator for the bundle that was imported from `url`. */
export function createSourceLocator(
  bundle: Pick<Bundle, 'file' | 'sourceMap'>,
  url: string,
): SourceLocator {
  const project = dirname(bundle.file);
  const mapped = {
    url,
    sourceMap: bundle.sourceMap,
    describe(source: string) {
      const path = resolve(project, decodeSourceName(source));
      return { file: displayPath(path), isLibrary: isLibraryFile(path, project) };
    },
  };
  return { find: (error) => findSourceLocation(error, mapped) };
}

/**
 * Returns a function that locates the stack trace of a call. It remembers its results, since a loop
 * in the program may create thousands of operators at one site.
 */
export function createSiteLocator(locator: SourceLocator): (site: string) => SourceRef | undefined {
  const known = new Map<string, SourceRef | undefined>();
  return (site) => {
    return known.getOrInsertComputed(site, () => locator.find(errorAt(site)));
  };
}

/**
 * Matches `at f (FILE:1:2)` and `at FILE:1:2`. An `async` frame only awaits the run, so it is not
 * the error's origin.
 */
const STACK_FRAME = /^ +at (?!async )(?:.*? \((.+):(\d+):(\d+)\)|(.+):(\d+):(\d+))$/gm;

/**
 * Locates the errors of a program that the caller has imported, at the first frame outside Lisping
 * and other packages. A test runner or loader has already applied its source maps to the stack.
 */
export const CALLER_LOCATOR: SourceLocator = {
  find(error) {
    const where = locateFrames(callerFrames(error));
    // Without a frame of the user, the package may be the test runner, or one that Lisping uses.
    return where && isOnlyInLibrary(where) ? undefined : where;
  },
};

function* callerFrames(error: unknown): Generator<Frame> {
  for (const frame of stacksToLocate(error).join('\n').matchAll(STACK_FRAME)) {
    const [source = '', line, column] = frame.slice(1).filter(Boolean);
    const path = source.startsWith('file:') ? fileURLToPath(source) : source;
    if (!isAbsolute(path) || isLispingFile(path)) continue;
    const isLibrary = isLibraryFile(path, process.cwd());
    yield { file: displayPath(path), line: Number(line), column: Number(column), isLibrary };
  }
}

/** Matches the directory `packages` in the path of this module's source, or of its build. */
const CHECKOUT_PACKAGES = /^.*[\\/](?=runtime[\\/]src[\\/]|cli[\\/]dist[\\/])/;

function isLispingFile(path: string): boolean {
  if (/[\\/]node_modules[\\/]@?lisping[\\/](?!.*node_modules)/.test(path)) return true;
  // A linked checkout of Lisping is not in `node_modules`. Its code is in `src` of each package,
  // and in the build.
  const [packages] = CHECKOUT_PACKAGES.exec(fileURLToPath(import.meta.url)) ?? [];
  return packages !== undefined && /^[\w-]+[\\/](src|dist)[\\/]/.test(relative(packages, path));
}
