// Finds the names that the types of a program declare. The bundle has no types, so this reads the
// source files, including those that the program imports only for their types.
import { existsSync, readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { dirname, resolve } from 'node:path';

const TYPESCRIPT_FILE = /\.[cm]?tsx?$/;
const RELATIVE_IMPORT = /\b(?:from|import)\s*\(?['"](\.\.?\/[^'"]*)['"]/g;
/** A comment, or else a string, in which `//` starts no comment. */
const COMMENT = /('[^'\n]*'|"[^"\n]*"|`[^`]*`)|\/\/.*|\/\*[^]*?\*\//g;
/** A member, as in `{ item?: string }`, or a literal, as in `'a' | 'b'`. */
const DECLARED = /(?:^|[{;,]|readonly)\s*([\w$]+)\??\s*:|['"]([\w$]+)['"]/gm;

/** Returns the text of each TypeScript file among `files` and their relative imports. */
export function readTypeScriptFiles(files: readonly string[]): Map<string, string> {
  const texts = new Map<string, string>();
  const paths = new Set(files.filter((file) => TYPESCRIPT_FILE.test(file) && existsSync(file)));
  for (const path of paths) {
    const text = readFileSync(path, 'utf8');
    texts.set(path, text);
    for (const [, specifier = ''] of text.matchAll(RELATIVE_IMPORT)) {
      const stem = resolve(dirname(path), specifier).replace(/\.[cm]?[jt]s$/, '');
      const found = ['.ts', '.d.ts', '.mts', '/index.ts'].find((end) => existsSync(stem + end));
      if (found !== undefined) paths.add(stem + found);
    }
  }
  return texts;
}

/** Returns those of `names` that a type in one of the sources declares. */
export function findDeclaredNames(
  sources: Iterable<string>,
  names: ReadonlySet<string>,
): Set<string> {
  const findIn = (text: string): string[] =>
    Array.from(
      text.replaceAll(COMMENT, '$1').matchAll(DECLARED),
      (match) => match[1] ?? match[2]!,
    ).filter((name) => names.has(name));
  // Node loads its TypeScript parser only for a file that may declare one of the names.
  const candidates = [...sources].filter((source) => findIn(source).length > 0);
  return new Set(candidates.flatMap((source) => findIn(extractTypes(source))));
}

/** Replaces all but the types by spaces. Node does the opposite, and keeps every position. */
function extractTypes(source: string): string {
  try {
    const stripped = stripTypeScriptTypes(source);
    return source.replaceAll(/\S/g, (unit, at: number) => (stripped[at] === unit ? ' ' : unit));
  } catch {
    return source; // Node cannot strip an enum, for example. More names only stop fewer runs.
  }
}
