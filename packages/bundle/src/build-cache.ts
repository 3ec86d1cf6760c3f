// Caches builds on disk, so that running an unchanged job does not start esbuild. An entry has probes, which name the
// files and directories that the build depends on, and a hash of their state. It is used only while that hash is the
// same. The cache is optional: any problem with it results in an ordinary build.
import { readdirSync, readFileSync, utimesSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { Metafile } from 'esbuild';
import { evict, nullOnError, privateDirectory, writeEntry } from './cache-directory.ts';
import { probesOf, stateOf, type Probe } from './probes.ts';
import { sha256Of } from './sha256.ts';

/** The output files (source map first) and the list of inputs. */
export interface BuiltModule {
  readonly outputFiles: readonly { readonly text: string }[];
  readonly metafile: Metafile;
}

interface Entry {
  readonly probes: readonly Probe[];
  readonly state: string;
  readonly built: BuiltModule;
}

/**
 * Returns the cached result of `build`, or else calls it.
 *
 * @param options Everything that determines the build, other than files. It must be plain JSON.
 */
export async function cachedBuild(
  options: { readonly directory: string },
  build: () => Promise<BuiltModule>,
): Promise<BuiltModule> {
  const directory = nullOnError(() => privateDirectory('jobs'));
  const key = nullOnError(() => sha256Of(JSON.stringify([options, builderVersion()])));
  if (directory === null || key === null) return await build();
  const file = join(directory, `${key}.json`);
  const cached = nullOnError(() => read(file));
  if (cached !== null) return cached;

  // Only a build reveals which files to probe, and they may have changed since it read them. So
  // store a second build, and only if the state is the same before and after it.
  const entryOf = (built: BuiltModule): Entry => {
    const probes = probesOf(built.metafile, options.directory);
    return { probes, state: stateOf(probes), built };
  };
  const first = await build();
  const before = nullOnError(() => entryOf(first));
  if (before === null) return first;
  const second = await build();
  const after = nullOnError(() => entryOf(second));
  if (after?.state === before.state) {
    nullOnError(() => writeEntry(file, JSON.stringify(after)));
    nullOnError(() => evict(directory));
  }
  return second;
}

/**
 * Identifies the build tools, for the cache key. It includes this package's code, which changes without a new version
 * during development.
 */
function builderVersion(): string[] {
  const here = new URL('.', import.meta.url);
  const code = readdirSync(here).filter((name) => /^[\w-]+\.[jt]s$/.test(name));
  const manifests = ['../package.json', 'esbuild/package.json'].map((name) =>
    createRequire(import.meta.url).resolve(name),
  );
  const files = [...code.map((name) => new URL(name, here)), ...manifests];
  return [process.version, ...files.map((path) => sha256Of(readFileSync(path)))];
}

function read(file: string): BuiltModule | null {
  const { probes, state, built } = JSON.parse(readFileSync(file, 'utf8')) as Entry; // from `cachedBuild`
  if (stateOf(probes) !== state) return null;
  nullOnError(() => utimesSync(file, new Date(), new Date())); // for `evict`
  return built;
}
