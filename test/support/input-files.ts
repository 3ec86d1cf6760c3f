// Input files for the tests that call `run()` with relative paths.
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

export type Files = Record<string, string | Uint8Array>;

/**
 * Creates files below `in`, in a new working directory. `-> PATH` is a symbolic link, and a name
 * that ends with a slash is a directory.
 */
export function createInput(files: Files): void {
  const start = process.cwd();
  const root = mkdtempSync(join(tmpdir(), 'lisping-input-'));
  process.chdir(root);
  onTestFinished(() => {
    process.chdir(start);
    rmSync(root, { recursive: true });
  });
  for (const [name, content] of Object.entries(files)) {
    const path = join('in', name);
    mkdirSync(dirname(path), { recursive: true });
    if (name.endsWith('/')) mkdirSync(path);
    else if (typeof content === 'string' && content.startsWith('-> '))
      symlinkSync(content.slice(3), path);
    else writeFileSync(path, content);
  }
}
