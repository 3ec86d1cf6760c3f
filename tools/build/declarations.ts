// Has the compiler emit the declarations of the shipped modules.
import { execFile } from 'node:child_process';
import { globSync, mkdirSync, mkdtempDisposableSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { builtPath, DIST, ROOT } from './layout.ts';

/** The root's compiler. The one in tools/ is an older version, for the checkers. */
const TSC = join(ROOT, 'node_modules/typescript/bin/tsc');
const PROJECT = join(import.meta.dirname, 'tsconfig.declarations.json');

export async function writeDeclarations(): Promise<void> {
  mkdirSync(DIST, { recursive: true });
  using emitted = mkdtempDisposableSync(join(DIST, '.declarations-'));
  await promisify(execFile)(process.execPath, [TSC, '-p', PROJECT, '--outDir', emitted.path]);
  for (const path of globSync('**/*.d.ts', { cwd: emitted.path })) {
    mkdirSync(dirname(builtPath(path)), { recursive: true });
    renameSync(join(emitted.path, path), builtPath(path));
  }
}
