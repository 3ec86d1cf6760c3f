// Maps a stack trace in a bundle back to a position in the user's source.
//
// Node's --enable-source-maps does the same, but slows down every stack trace in the process. This
// module parses the source map only after a failure. It must not import esbuild, because it is part
// of portable bundles: the self-contained modules in which a job is shipped to other machines.
import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload, type SourceMapping } from 'node:module';
import { fileURLToPath } from 'node:url';
import { causesOf, type SourceRef } from '@lisping/core';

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
  /** Turns an entry of the map's `sources` into the path to report, or undefined to skip it. */
  readonly displayPath: (source: string) => string | undefined;
}

const parsed = new WeakMap<MappedBundle, SourceMap>();

/**
 * Finds the innermost stack frame of `error`, or of its causes, that is in the user's source.
 *
 * @returns A 1-based line and column, or undefined if no frame maps to the user's source.
 */
export function findSourceLocation(error: unknown, bundle: MappedBundle): SourceRef | undefined {
  // Start with the root cause: it is the user's own error, which the engine has wrapped.
  for (const { stack = '' } of causesOf(error).reverse()) {
    for (const [line, column] of stackPositions(stack, bundle.url)) {
      const map =
        // The cast is safe: esbuild wrote the map.
        parsed.get(bundle) ?? new SourceMap(JSON.parse(bundle.sourceMap) as SourceMapPayload);
      parsed.set(bundle, map);
      // An unmapped position yields an empty object.
      const entry: Partial<SourceMapping> = map.findEntry(line - 1, column - 1);
      const { originalSource, originalLine = 0, originalColumn = 0 } = entry;
      const file = originalSource === undefined ? undefined : bundle.displayPath(originalSource);
      if (file !== undefined) return { file, line: originalLine + 1, column: originalColumn + 1 };
    }
  }
  return undefined;
}

/**
 * Like {@link findSourceLocation}, for the portable bundle at the file URL `url`. Skips frames in
 * Lisping and in libraries. The returned path is relative to the job file's directory.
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
  return findSourceLocation(error, {
    url,
    sourceMap: Buffer.from(encoded, 'base64').toString(),
    displayPath: (source) =>
      source.startsWith(LISPING_PREFIX) || source.startsWith(LIBRARY_PREFIX) ? undefined : source,
  });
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
  const escaped = url.replaceAll(/[.*+?^${}()|[\]\\]/g, '\\$&');
  // For a link error Node prints the offending line with a caret under it instead of a frame.
  const [, line, indent = ''] = new RegExp(`^${escaped}:(\\d+)\n.*\n( *)\\^`).exec(stack) ?? [];
  if (line !== undefined) return [[Number(line), indent.length + 1]];
  const frames = stack.matchAll(new RegExp(`${escaped}:(\\d+):(\\d+)`, 'g'));
  return [...frames].map((frame) => [Number(frame[1]), Number(frame[2])]);
}
