// Caches builds on disk, so that running an unchanged job does not start esbuild. An entry has
// probes, which name the files and directories that the build depends on, and a hash of their
// state. It is used only while that hash is the same. The cache is optional: any problem with it
// results in an ordinary build.
//
// A file may change while esbuild runs, so a build is stored only if the state is the same before
// and after it. But only a build reveals the probes. So the first build of a job stores just its
// probes, and the second can store its result. After an edit that adds or removes no import, the
// probes are still right, and the next build is stored at once.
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
  /** Null if the state of these probes before the build is unknown, or has changed during it. */
  readonly result: { readonly state: string; readonly built: BuiltModule } | null;
}

/** The result of `builderVersion`. The code that this thread has loaded never changes. */
let version: string[] | undefined;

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
  const key = nullOnError(() =>
    sha256Of(JSON.stringify([options, (version ??= builderVersion())])),
  );
  if (directory === null || key === null) return await build();
  const file = join(directory, `${key}.json`);
  const entry = nullOnError(() => JSON.parse(readFileSync(file, 'utf8')) as Entry); // written below
  const before = entry && nullOnError(() => stateOf(entry.probes));
  if (before !== null && entry?.result?.state === before) {
    nullOnError(() => utimesSync(file, new Date(), new Date())); // for `evict`
    return entry.result.built;
  }

  const built = await build();
  nullOnError(() => {
    const probes = probesOf(built.metafile, options.directory);
    // A state includes its probes, so it also differs if the build has found other probes.
    const isUnchanged = before !== null && stateOf(probes) === before;
    const next: Entry = { probes, result: isUnchanged ? { state: before, built } : null };
    writeEntry(file, JSON.stringify(next));
    evict(directory);
  });
  return built;
}

/**
 * Identifies the build tools, for the cache key. It includes this folder's code, which changes
 * without a new version during development.
 */
function builderVersion(): string[] {
  const here = new URL('.', import.meta.url);
  const code = ['', 'guards/'].flatMap((folder) =>
    readdirSync(new URL(`./${folder}`, here))
      .filter((name) => /^[\w-]+\.[jt]s$/.test(name))
      .map((name) => folder + name),
  );
  const manifests = ['../../package.json', 'esbuild/package.json'].map((name) =>
    createRequire(import.meta.url).resolve(name),
  );
  const files = [...code.map((name) => new URL(name, here)), ...manifests];
  return [process.version, ...files.map((path) => sha256Of(readFileSync(path)))];
}
