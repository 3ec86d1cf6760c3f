// Tells whether the compiler would read the same sources as in an earlier run. The bundle's hash
// cannot tell that, since a bundle has neither declarations nor the modules of `import type`.
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { stateOf, type Probe } from '@lisping/bundle';
import { ancestorsOf } from './config.ts';

/** The entries of a directory that decide how the imports below it resolve. */
const RESOLUTION_ENTRIES = ['package.json', 'node_modules', 'node_modules/@types'];
/** The resolution of a file system whose times have no fractions of a second. */
const COARSE_TIME_MS = 2000;

/**
 * Returns a function that tells whether `files` are as they were at `startedAt`, and no new file
 * takes the place of one. The libraries have several megabytes of declarations, so it compares the
 * files' times instead of their contents.
 */
export function snapshotSources(files: readonly string[], startedAt: number): () => boolean {
  const directories = new Set(files.flatMap((file) => ancestorsOf(dirname(file))));
  const entries = [...directories].flatMap((directory) =>
    RESOLUTION_ENTRIES.map((name) => join(directory, name)),
  );
  // A new util.ts takes the place of util.js, util.d.ts or util/index.ts.
  const probes = files
    .filter((file) => !file.includes('node_modules'))
    .flatMap((file): Probe[] => [`similar:${file}`, `similar:${dirname(file)}`]);
  const currentState = (): string | null => {
    try {
      const stats = [
        ...files.map((file) => statSync(file)),
        ...entries.map((entry) => statSync(entry, { throwIfNoEntry: false })),
      ];
      if (stats.some((each) => each !== undefined && mayBeAfter(each.ctimeMs, startedAt)))
        return null;
      return JSON.stringify([
        stats.map((each) => [each?.ino, each?.ctimeMs]),
        stateOf([...new Set(probes)]),
      ]);
    } catch {
      return null;
    }
  };
  const before = currentState();
  return () => before !== null && currentState() === before;
}

function mayBeAfter(fileTime: number, time: number): boolean {
  return Math.floor(fileTime) + (fileTime % 1000 === 0 ? COARSE_TIME_MS : 0) > time;
}

/**
 * Lists the declaration files that a pattern of `include` may match, such as `/app/types/*.d.ts`.
 */
export function listDeclarations(pattern: string): string[] {
  const root = ancestorsOf(pattern).find((path) => !/[*?]/.test(path));
  if (root === undefined || !existsSync(root)) return [];
  return root === pattern ? [root] : listDeclarationsBelow(root);
}

function listDeclarationsBelow(directory: string, visited = new Set<string>()): string[] {
  try {
    const target = realpathSync.native(directory);
    if (visited.has(target)) return [];
    visited.add(target);
    return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
      // The compiler's wildcards skip these too.
      if (entry.name === 'node_modules' || entry.name.startsWith('.')) return [];
      const path = join(directory, entry.name);
      if (entry.name.endsWith('.d.ts')) return [path];
      return entry.isFile() ? [] : listDeclarationsBelow(path, visited);
    });
  } catch {
    return []; // the compiler cannot read the directory either
  }
}
