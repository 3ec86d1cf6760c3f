// Finds bundled files that are not UTF-8. esbuild replaces their invalid bytes without a warning.
import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { createWarning, firstInvalidByte, type Warning } from '@lisping/core';
import type { BuiltModule } from './build-cache.ts';
import { isVirtualModule, stripImportSuffix } from './input-names.ts';

/** Binary imports, and the code of packages, where such bytes are typically in a comment. */
const IGNORED = / with \{ type: 'bytes' \}$|(^|\/)node_modules\/.*\.[cm]?js$/;

/** Returns a warning if any file of a build in `directory` has invalid UTF-8. */
export function encodingWarnings({ metafile }: BuiltModule, directory: string): Warning[] {
  const locations = Object.keys(metafile.inputs)
    .filter((name) => !isVirtualModule(name) && !IGNORED.test(name))
    .flatMap((name) => {
      const file = existsSync(resolve(directory, name)) ? name : stripImportSuffix(name);
      const bytes = readFileSync(resolve(directory, file));
      return isUtf8(bytes) ? [] : [`${file} at byte ${firstInvalidByte(bytes)}`];
    });
  if (locations.length === 0) return [];
  const message = `Invalid UTF-8 in ${locations[0]!} was replaced by U+FFFD`;
  return [{ ...createWarning('LISPING_W_IMPORT_ENCODING', message), count: locations.length }];
}
