// Writes and lists the files of a step.
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';

/** Writes a file, and creates its parents. */
export function write(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

export function readText(path) {
  return readFileSync(path, 'utf8');
}

export function withSlashes(path) {
  return path.replaceAll(sep, '/');
}

/** Returns the sorted paths of all files below `root`, relative to it and with forward slashes. */
export function listFiles(root) {
  return readdirSync(root, { recursive: true })
    .filter((path) => statSync(join(root, path)).isFile())
    .map(withSlashes)
    .sort((a, b) => (a < b ? -1 : 1));
}

/** Returns the hidden names in the working directory, where a run keeps its temporary files. */
export function listHidden() {
  return readdirSync('.').filter((name) => name.startsWith('.'));
}
