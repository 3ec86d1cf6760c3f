// Describes the state of the file system that a build depends on. Besides the bundled files, that
// includes files whose creation would change how an import resolves, such as a util.ts next to
// util.js, or a closer node_modules. The probes err on the side of too many.
//
// A probe names one thing to examine, such as `file:/app/util.js` or `similar:/app/util`. The build
// cache reuses a build while all its probes give the same results.
import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compareStrings, errorCode } from '@lisping/core';
import type { Metafile } from 'esbuild';
import { isVirtualModule, stripImportSuffix } from './input-names.ts';
import { sha256Of } from './sha256.ts';
import { readCompilerOptions } from './tsconfig.ts';

/**
 * - `file`: the contents of a file.
 * - `similar`: the entries next to a path that differ from it only in their extensions.
 * - `tree`: the names and manifests in a directory, recursively.
 * - `options`: the compiler options for the files in a directory.
 */
export type Probe = `${'file' | 'similar' | 'tree' | 'options'}:${string}`;

/** The files that affect resolution in their directory and below. */
const MANIFESTS = ['package.json', '.pnp.cjs', '.pnp.js', '.pnp.data.json'];
/** Listing a larger tree would take longer than the build. */
const MAX_TREE_ENTRIES = 10_000;

/**
 * Lists the probes for a build in `directory`.
 *
 * @throws If the build uses a feature whose dependencies are unknown.
 */
export function probesOf({ inputs }: Metafile, directory: string): Probe[] {
  const probes = new Set<Probe>();
  for (const [name, { imports }] of Object.entries(inputs)) {
    const path = resolve(directory, stripImportSuffix(name));
    if (!isVirtualModule(name)) {
      probes
        .add(`file:${path}`)
        .add(`similar:${path}`)
        .add(`options:${dirname(path)}`);
      for (const map of sourceMapsOf(path)) probes.add(`file:${map}`);
    }
    const ancestors = ancestorsOf(path);
    for (const ancestor of ancestors) {
      for (const manifest of MANIFESTS) probes.add(`file:${join(ancestor, manifest)}`);
    }
    for (const { original, path: resolved } of imports) {
      for (const candidate of candidatesOf(original ?? resolved, ancestors)) {
        probes.add(`similar:${candidate}`).add(`tree:${candidate}`);
      }
    }
  }
  return [...probes].sort(compareStrings);
}

/** Returns the paths at which esbuild looks for an import. `ancestors` starts at the importer. */
function candidatesOf(specifier: string, ancestors: readonly string[]): string[] {
  if (isBuiltin(specifier) || /^[a-z-]{2,}:|^<runtime>$|^lisping(\/job)?$/.test(specifier))
    return [];
  // Globs, suffixes, and the `imports` of a package.json.
  if (/[*?#]/.test(specifier)) throw new Error(`Cannot track the import of ${specifier}`);
  if (/^\.\.?(\/|$)/.test(specifier) || isAbsolute(specifier)) {
    return [resolve(ancestors[0] ?? '', specifier)];
  }
  const name = specifier.split('/', specifier.startsWith('@') ? 2 : 1);
  return ancestors.map((ancestor) => join(ancestor, 'node_modules', ...name));
}

/** esbuild reads the source map that an input links to, but does not list it. */
function sourceMapsOf(path: string): string[] {
  const links = readFileSync(path, 'utf8').matchAll(/[#@] sourceMappingURL=(?!data:|http)(\S+)/g);
  return [...links].map(([, link = '']) => fileURLToPath(new URL(link, pathToFileURL(path))));
}

function ancestorsOf(path: string): string[] {
  const parent = dirname(path);
  return parent === path ? [] : [parent, ...ancestorsOf(parent)];
}

/**
 * Hashes what the probes find now.
 *
 * @throws If a path cannot be read, a tree is too large, or a project has path aliases.
 */
export function stateOf(probes: readonly Probe[]): string {
  const listings = new Map<string, string[]>();
  const list = (directory: string): string[] => {
    const names = listings.get(directory) ?? unlessMissing(() => readdirSync(directory)) ?? [];
    listings.set(directory, names);
    return names;
  };
  const states = probes.map((probe) => {
    const path = probe.slice(probe.indexOf(':') + 1);
    if (probe.startsWith('file:')) return contentsOf(path);
    if (probe.startsWith('tree:')) return unlessMissing(() => treeOf(path));
    if (probe.startsWith('options:')) return readTrackableOptions(path);
    const stem = stemOf(basename(path));
    const similar = list(dirname(path)).filter((name) => stemOf(name) === stem);
    return similar.map((name) => [name, targetOf(join(dirname(path), name))]);
  });
  return sha256Of(JSON.stringify([probes, states]));
}

/**
 * Throws for a project with aliases, since no probe covers the directories that an alias searches.
 */
function readTrackableOptions(directory: string): unknown {
  const options = readCompilerOptions(directory);
  if (options?.paths !== undefined || options?.baseUrl !== undefined)
    throw new Error(`Cannot track the aliases of ${directory}`);
  return options;
}

/**
 * Returns a name without its extensions, and in lower case, since some file systems ignore case.
 */
function stemOf(name: string): string {
  return name.toLowerCase().replace(/(?<=.)\..*$/, '');
}

function treeOf(root: string): unknown[] {
  const entries: unknown[] = [];
  const pending = [root];
  for (let directory = pending.pop(); directory !== undefined; directory = pending.pop()) {
    for (const entry of readdirSync(directory, { withFileTypes: true })) {
      if (entry.name === 'node_modules' || entry.name === '.git') continue;
      const path = join(directory, entry.name);
      const target = entry.isSymbolicLink() ? targetOf(path) : null;
      entries.push([path, target, entry.name === 'package.json' ? contentsOf(path) : null]);
      if (entry.isDirectory() || target?.isDirectory === true) pending.push(path);
    }
    if (entries.length > MAX_TREE_ENTRIES) throw new Error(`${root} has too many files`);
  }
  return entries;
}

function targetOf(path: string): { path: string; isDirectory: boolean } | null {
  return unlessMissing(() => ({
    path: realpathSync.native(path),
    isDirectory: statSync(path).isDirectory(),
  }));
}

function contentsOf(path: string): string | null {
  return unlessMissing(() => sha256Of(readFileSync(path)));
}

function unlessMissing<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    const code = errorCode(error);
    if (code === 'ENOENT' || code === 'ENOTDIR') return null;
    throw error;
  }
}
