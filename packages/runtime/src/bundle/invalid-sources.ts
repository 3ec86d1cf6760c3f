// Finds bundled files that esbuild changes without a warning: it replaces bytes that are not UTF-8,
// rounds the big integers of JSON, and drops decorator metadata.
import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { extname, resolve } from 'node:path';
import {
  createWarning,
  firstInvalidByte,
  LispingError,
  replaceBigIntegers,
  type Warning,
} from '@lisping/core';
import type * as Esbuild from 'esbuild';
import type { Metafile } from 'esbuild';
import type { BuiltModule } from './build-cache.ts';
import { metadataWarnings } from './decorator-metadata.ts';
import { isVirtualModule, stripImportSuffix } from './input-names.ts';
import { readOptionsOfFile } from './tsconfig.ts';

/** WebAssembly, and the code of packages, which their authors have tested with such bytes. */
const IGNORED = /\.wasm$|(^|\/)node_modules\/.*\.[cm]?js$/;
/** U+FFFD, as esbuild may print it. */
const REPLACEMENT = /\uFFFD|\\uFFFD/i;
/** Stands for an invalid byte. It is valid wherever a letter is. */
const MARKER = 'LispingInvalidByte';

/** Returns the warnings about the files of a build in `directory`. */
export function sourceWarnings(
  { metafile, outputFiles }: BuiltModule,
  directory: string,
): Warning[] {
  const code = outputFiles.at(-1)?.text ?? '';
  return [
    ...encodingWarnings(code, metafile, directory),
    ...metadataWarnings(code, metafile, directory),
  ];
}

function encodingWarnings(code: string, metafile: Metafile, directory: string): Warning[] {
  if (!REPLACEMENT.test(code)) return [];
  const imports = Object.values(metafile.inputs).flatMap((input) => input.imports);
  const types = new Map(imports.map((each) => [each.path, each.with?.['type']]));
  const locations = Object.values(metafile.outputs)
    .flatMap(({ inputs }) => Object.entries(inputs))
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .map(([name]) => name)
    .filter((name) => !isVirtualModule(name) && !IGNORED.test(name) && types.get(name) !== 'bytes')
    .flatMap((name) => {
      const file = fileOf(name, directory);
      const path = resolve(directory, file);
      const bytes = readFileSync(path);
      if (isUtf8(bytes)) return [];
      const isCode = types.get(name) === undefined && /\.[cm]?[jt]sx?$/.test(file);
      if (isCode && !hasInvalidCode(path, bytes)) return [];
      return [`${file} at byte ${firstInvalidByte(bytes)}`];
    });
  if (locations.length === 0) return [];
  const message = `Invalid UTF-8 in ${locations[0]!} was replaced by U+FFFD`;
  return [{ ...createWarning('LISPING_W_IMPORT_ENCODING', message), count: locations.length }];
}

/** Returns true if a source has invalid bytes outside its comments and types. */
function hasInvalidCode(path: string, bytes: Buffer): boolean {
  // A valid U+FFFD must not be taken for a replaced byte.
  const others = Buffer.from(bytes.toString('latin1').replaceAll('\xEF\xBF\xBD', '_'), 'latin1');
  const esbuild = createRequire(import.meta.url)('esbuild') as typeof Esbuild;
  const language = /\.[cm]?ts/.test(extname(path)) ? 'ts' : 'js';
  const { code } = esbuild.transformSync(others.toString().replaceAll('\uFFFD', MARKER), {
    loader: path.endsWith('x') ? `${language}x` : language,
    tsconfigRaw: JSON.stringify({ compilerOptions: readOptionsOfFile(path) }),
    minifyWhitespace: true,
    legalComments: 'none',
  });
  return code.includes(MARKER);
}

/**
 * Checks the JSON that the user's code imports. A library's own JSON is rounded as it is in Node.
 *
 * @throws `LISPING_E_JOB_COMPILE` for the first integer that a number cannot hold.
 */
export function assertExactIntegers({ inputs }: Metafile, directory: string): void {
  const imported = Object.entries(inputs)
    .filter(([importer]) => !/(^|\/)node_modules\//.test(importer))
    .flatMap(([, { imports }]) => imports)
    .filter(({ path, external }) => external !== true && !isVirtualModule(path));
  for (const { path, with: attributes } of imported) {
    const file = resolve(directory, fileOf(path, directory));
    if ((attributes?.['type'] ?? file.split('.').at(-1)) !== 'json') continue;
    const text = readFileSync(file, 'utf8');
    replaceBigIntegers(text, (literal, offset) => {
      const rounded = String(Number(literal));
      if (rounded === literal && BigInt(Number(literal)) === BigInt(literal)) return literal;
      const lines = text.slice(0, offset).split('\n');
      const message = `The integer ${literal} in imported JSON is too large for a number, which loses precision from 2^53 on`;
      throw new LispingError('LISPING_E_JOB_COMPILE', message, {
        where: { file, line: lines.length, column: lines.at(-1)!.length + 1 },
        hint: `Write it as a string, "${literal}", and use BigInt() if you compute with it.`,
      });
    });
  }
}

function fileOf(name: string, directory: string): string {
  return existsSync(resolve(directory, name)) ? name : stripImportSuffix(name);
}
