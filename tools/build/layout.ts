// Where the sources lie, and where the build puts what it makes of them. The only build output is
// packages/cli/dist, which the tarball ships unchanged (ADR 43):
//
//   dist/bundle/                       what the command runs and `import 'lisping'` loads (ADR 45)
//   dist/                              the modules and declarations of `cli`
//   dist/node_modules/@lisping/NAME/   those of each other package
import { globSync } from 'node:fs';
import { join } from 'node:path';

export const ROOT: string = join(import.meta.dirname, '../..');
export const PACKAGES: string = join(ROOT, 'packages');
export const DIST: string = join(PACKAGES, 'cli/dist');

/** The templates have tests too, but those are shipped. */
const UNIT_TESTS = 'packages/*/src/**/*.test{,-d}.ts';

/** Lists the files that match these patterns, without unit tests, as sorted absolute paths. */
export function listFiles(patterns: readonly string[]): string[] {
  return globSync(patterns, { cwd: ROOT, exclude: [UNIT_TESTS], withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .sort((a, b) => (a < b ? -1 : 1));
}

/** Returns the directory that has the manifest of a built package. */
export function builtPackage(name: string): string {
  return name === 'cli' ? join(PACKAGES, name) : join(DIST, 'node_modules/@lisping', name);
}

/** Maps a path below packages/, such as `core/src/records/index.js`, to its place in the build. */
export function builtPath(path: string): string {
  const [name = '', _src, ...rest] = path.split(/[\\/]/);
  return join(builtPackage(name), 'dist', ...rest);
}
