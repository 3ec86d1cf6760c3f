// Keeps the compiler's diagnostics on disk until a source changes. The cache is optional: after any
// problem with it, the compiler runs.
import { readFileSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import {
  evict,
  nullOnError,
  privateDirectory,
  sha256Of,
  writeEntry,
} from '@lisping/runtime/bundle';
import { compile, type Compilation, type CompileOptions, type Compiler } from './compiler.ts';
import type { CompilerConfig } from './config.ts';
import { isMalformedJson } from './diagnostics.ts';
import { fingerprintSources, listMissing, type Sources } from './sources.ts';

interface Entry extends Compilation, Sources {
  readonly fingerprint: string;
}

/** Returns the result of an earlier compilation of the same sources, or else runs the compiler. */
export async function compileUnlessUnchanged(
  compiler: Compiler,
  config: CompilerConfig,
  options: CompileOptions,
): Promise<Compilation> {
  const directory = nullOnError(() => privateDirectory('types'));
  if (directory === null) return await compile(compiler, config, options);
  const file = join(directory, `${sha256Of(JSON.stringify([compiler, config]))}.json`);
  const cached = nullOnError(() => readCurrent(file));
  if (cached !== null) return cached;

  const startedAt = Date.now();
  const compilation = await compile(compiler, config, options);
  const { crash, diagnostics, files } = compilation;
  // The key has the options of a tsconfig.json, not its text, so it would miss a corrected comma.
  if (crash !== null || files.length === 0 || diagnostics.some(isMalformedJson)) return compilation;
  const sources = { files, missing: listMissing(diagnostics, config) };
  const fingerprint = fingerprintSources(sources, startedAt);
  if (fingerprint === null) return compilation;
  nullOnError(() => {
    const entry: Entry = { ...compilation, ...sources, fingerprint };
    writeEntry(file, JSON.stringify(entry));
    evict(directory);
  });
  return compilation;
}

/** Returns null if a source has changed. */
function readCurrent(file: string): Compilation | null {
  const entry = JSON.parse(readFileSync(file, 'utf8')) as Entry; // written above
  if (fingerprintSources(entry, Infinity) !== entry.fingerprint) return null;
  nullOnError(() => utimesSync(file, new Date(), new Date())); // for `evict`
  return entry;
}
