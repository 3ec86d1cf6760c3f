// Maps a stack trace in a bundle back to a position in the user's source.
//
// Node's --enable-source-maps does the same, but slows down every stack trace in the process. This
// module parses the source map only after a failure. It must not import esbuild, because it is part
// of portable bundles: the self-contained modules in which a job is shipped to other machines.
import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload, type SourceMapping } from 'node:module';
import { join, normalize, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { causesOf, isInfrastructureError, isLispingError, type SourceRef } from '@lisping/core';

/** Prefix of Lisping's own sources in the source map of a portable bundle. */
export const LISPING_PREFIX = 'lisping:';
/** Prefix of third-party sources in the source map of a portable bundle. */
export const LIBRARY_PREFIX = 'node_modules/';
/** Starts the comment that holds an inline source map. */
export const INLINE_MAP_PREFIX = '//# sourceMappingURL=data:application/json;base64,';

/** A bundle that has been imported, and how to read its source map. */
export interface MappedBundle {
  /** The URL that the bundle was imported from, as it appears in stack traces. */
  readonly url: string;
  /** The source map, as JSON. */
  readonly sourceMap: string;
  /** Describes an entry of the map's `sources`, or returns undefined to skip it. */
  readonly describe: (source: string) => Pick<Frame, 'file' | 'isLibrary'> | undefined;
}

/** A stack frame in the user's own code or in an installed package. */
export interface Frame extends Omit<SourceRef, 'library'> {
  readonly isLibrary: boolean;
}

/** Matches the directory of the innermost installed package in a path. */
const PACKAGE_DIRECTORY = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+[\\/]/;

/**
 * Returns true if the file `path` belongs to an installed package. The package that contains the
 * directory `project` does not count, because it is the user's own. Both paths are absolute.
 */
export function isLibraryFile(path: string, project: string): boolean {
  const [directory] = PACKAGE_DIRECTORY.exec(normalize(path)) ?? [];
  return directory !== undefined && !join(project, sep).startsWith(directory);
}

/**
 * Returns the first of `frames` that is in the user's own code, or else the first of all. If the
 * first of all is in a package, it is also the result's `library`.
 */
export function locateFrames(frames: Iterable<Frame>): SourceRef | undefined {
  let library: SourceRef['library'];
  for (const { isLibrary, ...position } of frames) {
    if (!isLibrary) return { ...position, ...(library && { library }) };
    library ??= position;
  }
  return library && { ...library, library };
}

const parsed = new WeakMap<MappedBundle, SourceMap>();

/**
 * Finds the innermost stack frame of `error`, or of its causes, that is in the user's source. See
 * {@link locateFrames} for an error inside a package.
 *
 * @returns A 1-based line and column, or undefined if no frame is in the bundle.
 */
export function findSourceLocation(error: unknown, bundle: MappedBundle): SourceRef | undefined {
  return locateFrames(mappedFrames(error, bundle));
}

/**
 * Returns the stack traces in which to look for the place of an error. The root cause comes first,
 * since it is the user's own error, which the engine has wrapped. An error of a disk or the network
 * has none: a disk may fill up during any `emit`, and that line is not at fault.
 */
export function stacksToLocate(error: unknown): string[] {
  if (isLispingError(error) && isInfrastructureError(error.code)) return [];
  return causesOf(error)
    .reverse()
    .map(({ stack = '' }) => stack);
}

function* mappedFrames(error: unknown, bundle: MappedBundle): Generator<Frame> {
  for (const stack of stacksToLocate(error)) {
    for (const [line, column] of stackPositions(stack, bundle.url)) {
      const map =
        // The cast is safe: esbuild wrote the map.
        parsed.get(bundle) ?? new SourceMap(JSON.parse(bundle.sourceMap) as SourceMapPayload);
      parsed.set(bundle, map);
      // An unmapped position yields an empty object.
      const entry: Partial<SourceMapping> = map.findEntry(line - 1, column - 1);
      const { originalSource, originalLine = 0, originalColumn = 0 } = entry;
      const source = originalSource === undefined ? undefined : bundle.describe(originalSource);
      if (source !== undefined)
        yield { ...source, line: originalLine + 1, column: originalColumn + 1 };
    }
  }
}

/**
 * Like {@link findSourceLocation}, for the portable bundle at the file URL `url`. The returned path
 * is relative to the job file's directory. A package's path is not, so the result is undefined if
 * no frame is in the user's own code.
 *
 * @param code The text of the bundle, if its file no longer exists.
 */
export function findPortableSourceLocation(
  error: unknown,
  url: string,
  code: string = readFileSync(fileURLToPath(url), 'utf8'),
): SourceRef | undefined {
  const start = code.lastIndexOf(INLINE_MAP_PREFIX);
  if (start < 0) return undefined;
  const encoded = code.slice(start + INLINE_MAP_PREFIX.length, code.indexOf('\n', start));
  const where = findSourceLocation(error, {
    url,
    sourceMap: Buffer.from(encoded, 'base64').toString(),
    describe: (file) =>
      file.startsWith(LISPING_PREFIX)
        ? undefined
        : { file, isLibrary: file.startsWith(LIBRARY_PREFIX) },
  });
  return where?.file.startsWith(LIBRARY_PREFIX) ? undefined : where;
}

/**
 * Undoes esbuild's URL escaping of a source name. Returns a malformed name (a bare %) unchanged.
 */
export function decodeSourceName(source: string): string {
  try {
    return decodeURIComponent(source);
  } catch {
    return source;
  }
}

/** The 1-based positions in the module at `url` that a stack trace mentions, innermost first. */
function stackPositions(stack: string, url: string): [line: number, column: number][] {
  const escaped = RegExp.escape(url);
  // For a link error Node prints the offending line with a caret under it instead of a frame.
  const [, line, indent = ''] = new RegExp(`^${escaped}:(\\d+)\n.*\n( *)\\^`).exec(stack) ?? [];
  if (line !== undefined) return [[Number(line), indent.length + 1]];
  const frames = stack.matchAll(new RegExp(`${escaped}:(\\d+):(\\d+)`, 'g'));
  return [...frames].map((frame) => [Number(frame[1]), Number(frame[2])]);
}
