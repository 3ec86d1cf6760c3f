// Maps each entry point in the `exports` of the workspace's packages to its source file, so that
// tests need no build.
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';

const PACKAGES = fileURLToPath(new URL('../../packages', import.meta.url));

interface Manifest {
  readonly name: string;
  readonly exports: Record<string, string | { readonly types: string; readonly default: string }>;
}

/** In the mode `built`, the tests import the bundle of the package `lisping`, as users do. */
export function listAliases(mode: string): { find: RegExp; replacement: string }[] {
  const folders = readdirSync(PACKAGES, { withFileTypes: true }).filter((entry) =>
    entry.isDirectory(),
  );
  return folders.flatMap((folder) => {
    const root = join(PACKAGES, folder.name);
    const { name, exports } = JSON.parse(
      readFileSync(join(root, 'package.json'), 'utf8'),
    ) as Manifest;
    return Object.entries(exports).flatMap(([subpath, target]) => {
      if (typeof target === 'string') return [];
      const source = target.types.replace(/dist\/(.*)\.d\.ts$/, 'src/$1.ts');
      const file = name === 'lisping' && mode === 'built' ? target.default : source;
      return { find: new RegExp(`^${posix.join(name, subpath)}$`), replacement: join(root, file) };
    });
  });
}
