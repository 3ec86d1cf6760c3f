// Finds bundled files that esbuild changes without a warning: it replaces bytes that are not UTF-8,
// and rounds the big integers of JSON.
import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  createWarning,
  firstInvalidByte,
  LispingError,
  replaceBigIntegers,
  type Warning,
} from '@lisping/core';
import type { Metafile } from 'esbuild';
import type { BuiltModule } from './build-cache.ts';
import { isVirtualModule, stripImportSuffix } from './input-names.ts';

/** WebAssembly, and the code of packages, where such bytes are typically in a comment. */
const IGNORED = /\.wasm$|(^|\/)node_modules\/.*\.[cm]?js$/;

/** Returns a warning if any file of a build in `directory` has invalid UTF-8. */
export function encodingWarnings({ metafile }: BuiltModule, directory: string): Warning[] {
  const imports = Object.values(metafile.inputs).flatMap((input) => input.imports);
  const asBytes = new Set(
    imports.filter((each) => each.with?.['type'] === 'bytes').map(({ path }) => path),
  );
  const locations = Object.keys(metafile.inputs)
    .filter((name) => !isVirtualModule(name) && !IGNORED.test(name) && !asBytes.has(name))
    .flatMap((name) => {
      const file = fileOf(name, directory);
      const bytes = readFileSync(resolve(directory, file));
      return isUtf8(bytes) ? [] : [`${file} at byte ${firstInvalidByte(bytes)}`];
    });
  if (locations.length === 0) return [];
  const message = `Invalid UTF-8 in ${locations[0]!} was replaced by U+FFFD`;
  return [{ ...createWarning('LISPING_W_IMPORT_ENCODING', message), count: locations.length }];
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
