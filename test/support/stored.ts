// Gives tests the files that earlier releases wrote. testdata/format-1/README.md describes them.
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';

/** Returns the path of a stored file or directory, which must not be changed. */
export function locateStored(name: string): string {
  return fileURLToPath(new URL(`./testdata/format-1/${name}`, import.meta.url));
}

/** Copies a stored directory, and returns the copy, which is deleted when the test ends. */
export function copyStored(name: string): string {
  const copy = mkdtempSync(join(tmpdir(), 'lisping-test-'));
  onTestFinished(() => rmSync(copy, { recursive: true, force: true }));
  cpSync(locateStored(name), copy, { recursive: true });
  return copy;
}

/** Returns the content of each file below a directory, by its relative path with slashes. */
export function readTree(directory: string): Record<string, Buffer> {
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  return Object.fromEntries(
    paths
      .filter((path) => statSync(join(directory, path)).isFile())
      .map((path) => [path.replaceAll('\\', '/'), readFileSync(join(directory, path))]),
  );
}
