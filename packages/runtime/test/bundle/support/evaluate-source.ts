// Loads source text with Node's own loader, since vitest would rewrite its imports.
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Writes files into a temporary directory, and returns the exports of the first. */
export function evaluateSource<Exports = { f: object }>(files: Record<string, string>): Exports {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'lisping-source-')));
  try {
    for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
    const entry = join(directory, String(Object.keys(files)[0]));
    return createRequire(import.meta.url)(entry) as Exports;
  } finally {
    rmSync(directory, { recursive: true });
  }
}
