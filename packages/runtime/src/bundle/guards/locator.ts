// Finds the place in the user's own files from which a piece of generated code comes.
import { readFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload, type SourceMapping } from 'node:module';
import { nullOnError } from '../cache-directory.ts';
import { LINE_BREAK } from '../code-edits.ts';
import { readAllowComments } from './allow-comments.ts';

const SCRIPT = /\.[cm]?[jt]sx?$/;

/** One of the user's own files. */
interface OwnFile {
  /** As a message shows it. */
  readonly name: string;
  readonly path: string;
}

interface Place {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** The codes that a comment allows on this line. */
  readonly allowed: readonly string[] | undefined;
}

export interface Locator {
  /** The absolute paths of the user's own files. */
  readonly paths: readonly string[];
  /** Finds an offset of the code in those files, if it is there. */
  readonly locate: (offset: number) => Place | undefined;
}

/**
 * `json` is the source map of `code`. `findOwn` returns undefined for a source that is not the
 * user's.
 *
 * @throws `LISPING_E_JOB_COMPILE` for an invalid `lisping-allow` comment.
 */
export function createLocator(
  code: string,
  json: string,
  findOwn: (source: string) => OwnFile | undefined,
): Locator {
  const payload = JSON.parse(json) as SourceMapPayload; // a compiler wrote it
  const map = new SourceMap(payload);
  const files = new Map<string, OwnFile & { readonly excused: Map<number, string[]> }>();
  for (const source of payload.sources.map(String)) {
    const file = findOwn(source);
    if (file === undefined) continue;
    // An imported text is no code, and an entry point may be no file.
    const text = SCRIPT.test(file.path) ? nullOnError(() => readFileSync(file.path, 'utf8')) : null;
    files.set(source, { ...file, excused: readAllowComments(file.path, text ?? '') });
  }
  const lineStarts = listLineStarts(code);
  const locate = (offset: number): Place | undefined => {
    const line = countBelow(lineStarts, offset + 1) - 1;
    const entry: Partial<SourceMapping> = map.findEntry(line, offset - lineStarts[line]!);
    const { originalSource = '', originalLine = 0, originalColumn = 0, generatedLine } = entry;
    const file = files.get(originalSource);
    if (file === undefined || generatedLine !== line) return undefined;
    const allowed = file.excused.get(originalLine + 1);
    return { file: file.name, line: originalLine + 1, column: originalColumn + 1, allowed };
  };
  return { paths: Array.from(files.values(), ({ path }) => path), locate };
}

function listLineStarts(code: string): number[] {
  return [0, ...Array.from(code.matchAll(LINE_BREAK), (match) => match.index + match[0].length)];
}

/** Returns how many numbers of a sorted list are below `limit`. */
export function countBelow(sorted: readonly number[], limit: number): number {
  let count = 0;
  for (let step = 2 ** 24; step >= 1; step /= 2)
    if ((sorted[count + step - 1] ?? Infinity) < limit) count += step;
  return count;
}
