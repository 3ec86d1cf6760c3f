// Reads a module of the package zstddec as text, since the module does not export its WebAssembly.
// A portable bundle runs without node_modules, so @lisping/runtime/bundle replaces this file with
// one that contains the text.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

export function readZstddecText(): string {
  return readFileSync(createRequire(import.meta.url).resolve('zstddec/stream'), 'utf8');
}
