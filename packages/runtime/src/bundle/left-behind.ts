// Lists the files and packages that a job's code could load on this machine, but that a portable
// bundle leaves behind. A task on a cluster cannot otherwise tell `require('./locale/' + 'de')`,
// which works here, from `require('./locale/' + 'xx')`, which fails here too.
//
// Only a source that computes a name for `require`, or asks for its own path, can load such a file.
// The list has what such a source names, as `locale` above, with all that lies within.
import { readdirSync, readFileSync, type Dirent } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { compareStrings } from '@lisping/core';
import { LEFT_BEHIND_HOOK, LIBRARY_PREFIX } from '@lisping/runtime/host';
import { nullOnError } from './cache-directory.ts';

/** What esbuild's output has if any source may load something at run time. */
const LOADS_AT_RUN_TIME = /\b(__require|__glob|createRequire)|\/not-bundled\//;
const COMPUTED_REQUIRE = /\bcreateRequire\b|\brequire\b(?!\s*\(\s*(['"])[^'"]*\1\s*\))/;
const OWN_PATH = /\b(__dirname|__filename|import\.meta)\b/;
/** A whole string, or one segment of a path in a string. */
const SEGMENT = /(?<=['"`/])[\w@.-]+(?=['"`/])/g;
const MODULE_EXTENSION = /\.([cm]?js|json|node)$/;
/** The most levels of directories that are listed below a name. */
const DEPTH_MAX = 2;
/** A larger directory holds data sets rather than the parts of a program. */
const ENTRIES_MAX = 2000;

/**
 * Returns a statement that gives the list to the host, or nothing if the bundle `code` needs none.
 * `sources` are the absolute paths of its files.
 */
export function declareLeftBehind(code: string, sources: readonly string[]): string {
  if (!LOADS_AT_RUN_TIME.test(code)) return '';
  const names = new Set<string>();
  const requiringDirectories = new Set<string>();
  for (const source of sources.filter((path) => /\.[cm]?[jt]sx?$/.test(path))) {
    const text = nullOnError(() => readFileSync(source, 'utf8')) ?? '';
    const computesNames = COMPUTED_REQUIRE.test(text);
    if (!computesNames && !OWN_PATH.test(text)) continue;
    for (const name of namedFiles(dirname(source), text)) names.add(name);
    if (computesNames) requiringDirectories.add(dirname(source));
  }
  for (const name of requirableFrom(requiringDirectories)) names.add(name);
  return `globalThis['${LEFT_BEHIND_HOOK}']?.(${JSON.stringify([...names].sort(compareStrings))});`;
}

/** Returns the paths, relative to `directory`, of the files that the source `text` may mean. */
function namedFiles(directory: string, text: string): string[] {
  const segments = new Set(text.match(SEGMENT));
  const bases = segments.has('..') ? ['.', '..', '../..'] : ['.'];
  return bases.flatMap((base) =>
    entriesOf(join(directory, base))
      .filter(({ name }) => segments.has(name) || segments.has(name.replace(MODULE_EXTENSION, '')))
      .flatMap((entry) => withDescendants(directory, base, entry, DEPTH_MAX)),
  );
}

/** The name of a directory ends with a slash. */
function withDescendants(root: string, parent: string, entry: Dirent, depth: number): string[] {
  const path = posix.join(parent, entry.name);
  if (!entry.isDirectory()) return [path];
  const children = depth > 0 && entry.name !== 'node_modules' ? entriesOf(join(root, path)) : [];
  const listed = children.length > ENTRIES_MAX ? [] : children;
  return [`${path}/`, ...listed.flatMap((child) => withDescendants(root, path, child, depth - 1))];
}

/** Returns the scripts in `directories`, and the packages that Node finds from there. */
function requirableFrom(directories: ReadonlySet<string>): string[] {
  const ancestors = new Set<string>();
  for (const directory of directories)
    for (let at = directory; !ancestors.has(at); at = dirname(at)) ancestors.add(at);
  const scripts = [...directories].flatMap(namesIn).filter((name) => /\.[cm]?js$/.test(name));
  const packages = [...ancestors].flatMap((at) => packagesIn(join(at, 'node_modules')));
  return [...scripts, ...packages.map((name) => LIBRARY_PREFIX + name)];
}

function packagesIn(directory: string): string[] {
  return namesIn(directory)
    .filter((name) => !name.startsWith('.'))
    .flatMap((name) =>
      name.startsWith('@') ? namesIn(join(directory, name)).map((each) => `${name}/${each}`) : name,
    );
}

function namesIn(directory: string): string[] {
  return entriesOf(directory).map(({ name }) => name);
}

/** Returns nothing if `directory` cannot be listed. */
export function entriesOf(directory: string): Dirent[] {
  return nullOnError(() => readdirSync(directory, { withFileTypes: true })) ?? [];
}
