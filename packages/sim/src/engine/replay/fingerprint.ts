// The protocol fingerprint is a hash of the compiled code that determines a simulated execution:
// core, formats, protocol, sim and the instruments, which give a job its clock and its random
// numbers. A replay id is valid only for the fingerprint that produced it.
//
// The hash covers the modules reachable by relative imports from each package's entry point, so
// stale build output and source maps do not affect it.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { compareStrings } from '@lisping/core';

const PACKAGES = [
  '@lisping/runtime/host/instruments',
  '@lisping/core',
  '@lisping/core/formats',
  '@lisping/sim',
  '@lisping/core/protocol',
];
const IMPORT = /\b(?:from|import)\s*\(?\s*['"](\.{1,2}\/[^'"]+)['"]/g;
const SOURCE_MAP_COMMENT = /^\/\/# sourceMappingURL=.*$/gm;

let fingerprint: string | undefined;

/** Returns the fingerprint of the installed code as 16 hex digits. */
export function protocolFingerprint(): string {
  fingerprint ??= hashModules();
  return fingerprint;
}

function hashModules(): string {
  const hash = createHash('sha256');
  for (const name of PACKAGES) {
    const entry = new URL(import.meta.resolve(name));
    for (const { url, code } of modulesFrom(entry)) {
      hash.update(`${name}/${url.slice(new URL('.', entry).href.length)}\0`);
      hash.update(code);
    }
  }
  return hash.digest('hex').slice(0, 16);
}

interface Module {
  readonly url: string;
  readonly code: string;
}

/**
 * Returns the reachable modules sorted by URL, so that reordering imports has no effect on the
 * order.
 */
function modulesFrom(entry: URL): Module[] {
  const modules = new Map<string, string>();
  const waiting = [entry.href];
  for (let url = waiting.pop(); url !== undefined; url = waiting.pop()) {
    if (modules.has(url)) continue;
    const code = readFileSync(new URL(url), 'utf8').replaceAll(SOURCE_MAP_COMMENT, '');
    modules.set(url, code);
    for (const [, path] of code.matchAll(IMPORT)) {
      if (path !== undefined) waiting.push(new URL(path, url).href);
    }
  }
  return [...modules]
    .map(([url, code]) => ({ url, code }))
    .sort((a, b) => compareStrings(a.url, b.url));
}
