// Lists the source files of a project, and finds those that may declare globals.
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, sep } from 'node:path';
import { nullOnError } from '@lisping/runtime/bundle';

/** The extension of a source file or a declaration file. */
export const EXTENSION: RegExp = /(\.d)?\.[cm]?[jt]sx?$/;
const GLOBAL_DECLARATION = /declare\s+(global|module)\b|namespace\s|<reference\s/;
const MODULE_SYNTAX = /^(import|export)\b/m;

/** Returns a path and all directories above it. */
export function ancestorsOf(path: string): string[] {
  return dirname(path) === path ? [path] : [path, ...ancestorsOf(dirname(path))];
}

/** Lists the source files that a pattern of `include` may match, such as `/app/src/*.ts`. */
export function listSources(pattern: string): string[] {
  const root = ancestorsOf(pattern).find((path) => !/[*?]/.test(path));
  if (root === undefined || !existsSync(root)) return [];
  return statSync(root).isFile() ? [root] : listSourcesBelow(root);
}

function listSourcesBelow(directory: string, visited = new Set<string>()): string[] {
  try {
    const target = realpathSync.native(directory);
    if (visited.has(target)) return [];
    visited.add(target);
    return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
      // The compiler's wildcards skip these too.
      if (entry.name === 'node_modules' || entry.name.startsWith('.')) return [];
      // `join` would normalize each path, which is slow in a large project.
      const path = directory + sep + entry.name;
      const below = entry.isFile() ? [] : listSourcesBelow(path, visited);
      return EXTENSION.test(entry.name) && !entry.isDirectory() ? [path] : below;
    });
  } catch {
    return []; // the compiler cannot read the directory either
  }
}

/** Returns false for a module that cannot change the types of a file that does not import it. */
export function mayDeclareGlobals(file: string): boolean {
  const text = EXTENSION.test(file) ? nullOnError(() => readFileSync(file, 'latin1')) : null;
  return text !== null && (GLOBAL_DECLARATION.test(text) || !MODULE_SYNTAX.test(text));
}
