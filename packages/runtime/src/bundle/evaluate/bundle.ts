// Bundles a job file for this machine. Imports of `lisping` stay external and resolve to the
// running installation, so the job shares it with the engine wherever the job file is.
import { readFileSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compareStrings, isLispingError, LispingError, type Warning } from '@lisping/core';
import type { BuiltModule } from '../build-cache.ts';
import { buildModule, sourcesOf } from '../build-module.ts';
import { describeSources, type ProgramSources } from '../client-facts.ts';
import { sourceWarnings } from '../invalid-sources.ts';
import { sha256Of } from '../sha256.ts';
import { readOptionsOfFile } from '../tsconfig.ts';
import { displayPath } from './display-path.ts';

/** The file URLs of the running Lisping installation, by import specifier. */
export type RunningCopy = Readonly<Record<'lisping' | 'lisping/job', string>>;

/** The default export of a bundle: that of the job file, or an object with all its exports. */
type Entry = 'default' | 'all';

/** A bundled job file. */
export interface Bundle {
  /** The absolute path of the job file. */
  readonly file: string;
  /** JavaScript with an inline source map. */
  readonly code: string;
  /** The source map as JSON. Its `sources` are relative to the job file's directory. */
  readonly sourceMap: string;
  /**
   * A SHA-256 of the contents and compiler options of all bundled source files, independent of
   * their paths.
   */
  readonly hash: string;
  readonly sources: ProgramSources;
  /** Problems with the source files. */
  readonly warnings: readonly Warning[];
}

/**
 * Bundles a job file in memory.
 *
 * @throws `LISPING_E_JOB_COMPILE` with the location of the first error.
 */
export async function bundleJob(
  file: string,
  running: RunningCopy,
  entry: Entry = 'default',
): Promise<Bundle> {
  const result = await build(file, running, entry);
  const [map, code] = result.outputFiles;
  if (map === undefined || code === undefined) throw new Error('esbuild produced no output');
  const paths = sourcesOf(result).map((path) => resolve(path));
  return {
    file,
    code: code.text,
    sourceMap: map.text,
    hash: hashOfSources(result),
    sources: describeSources(code.text, paths, dirname(file)),
    warnings: sourceWarnings(result, process.cwd()),
  };
}

async function build(file: string, running: RunningCopy, entry: Entry): Promise<BuiltModule> {
  try {
    return await buildModule({
      directory: process.cwd(),
      lisping: (name) => ({ path: running[name], external: true }),
      localJobFile: file,
      esbuildOptions: {
        stdin: entryOf(file, entry),
        outfile: `${file}.bundle.mjs`,
        // The inline map is for debuggers, and the separate one is for error locations.
        sourcemap: 'both',
        // The bundle is written to a temporary directory, where a debugger would look for the
        // sources.
        sourceRoot: new URL('.', pathToFileURL(file)).href,
      },
    });
  } catch (error) {
    throw isLispingError(error) ? withDisplayPath(error, file) : error;
  }
}

/**
 * Re-exports the job file from a stub, because esbuild treats a `*` in an entry point as a glob.
 */
function entryOf(
  file: string,
  entry: Entry,
): { contents: string; resolveDir: string; sourcefile: string } {
  const path = JSON.stringify(`./${basename(file)}`);
  const exported = entry === 'default' ? 'lispingJobFile.default' : '{ ...lispingJobFile }';
  const contents = `import * as lispingJobFile from ${path};\nexport default ${exported};`;
  return { contents, resolveDir: dirname(file), sourcefile: 'lisping:entry' };
}

/** Shortens the path in a compile error. An error without a location points at the job file. */
function withDisplayPath({ code, message, hint, where }: LispingError, file: string): LispingError {
  const location = where ?? { file, line: 1, column: 1 };
  return new LispingError(code, message, {
    hint,
    where: { ...location, file: displayPath(location.file) },
  });
}

/**
 * Hashes only contents and compiler options, in sorted order, so that moving a job does not change
 * its hash.
 */
function hashOfSources(result: BuiltModule): string {
  const cache = new Map<string, string>();
  const hashes = sourcesOf(result).map((path) => {
    const options = JSON.stringify(readOptionsOfFile(resolve(path), cache) ?? {});
    return sha256Of(readFileSync(path)) + options;
  });
  return sha256Of(hashes.sort(compareStrings).join('\n'));
}
