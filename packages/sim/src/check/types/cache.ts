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
import type { Diagnostic } from './diagnostics.ts';
import { fingerprintSources, listDeclarations, listMissing, type Sources } from './sources.ts';

interface Entry extends Sources {
  readonly fingerprint: string;
  readonly diagnostics: readonly Diagnostic[];
}

/** Returns the result of an earlier compilation of the same sources, or else runs the compiler. */
export async function compileUnlessUnchanged(
  compiler: Compiler,
  config: CompilerConfig,
  options: CompileOptions,
): Promise<Compilation> {
  const directory = nullOnError(() => privateDirectory('types'));
  if (directory === null) return await compile(compiler, config, options);
  const declarations = config.json.include.flatMap(listDeclarations);
  const file = join(
    directory,
    `${sha256Of(JSON.stringify([compiler, config, declarations]))}.json`,
  );
  const cached = nullOnError(() => readCurrent(file));
  if (cached !== null) return cached;

  const startedAt = Date.now();
  const compilation = await compile(compiler, config, options);
  const { crash, diagnostics, hasCheckedTypes, files } = compilation;
  if (crash !== null || !hasCheckedTypes || files.length === 0) return compilation;
  const sources = { files, missing: listMissing(diagnostics, config) };
  const fingerprint = fingerprintSources(sources, startedAt);
  if (fingerprint === null) return compilation;
  nullOnError(() => {
    writeEntry(file, JSON.stringify({ ...sources, fingerprint, diagnostics } satisfies Entry));
    evict(directory);
  });
  return compilation;
}

/** Returns null if a source has changed. */
function readCurrent(file: string): Compilation | null {
  const entry = JSON.parse(readFileSync(file, 'utf8')) as Entry; // written above
  if (fingerprintSources(entry, Infinity) !== entry.fingerprint) return null;
  nullOnError(() => utimesSync(file, new Date(), new Date())); // for `evict`
  return { crash: null, diagnostics: entry.diagnostics, hasCheckedTypes: true, files: entry.files };
}
