// A project's own TypeScript that accepts every program. Most tests are not about types, and many
// of their programs are wrong on purpose. Lisping prefers a project's compiler to its own, so these
// tests need no flag, print the same commands as a user's run, and do not wait for the real
// compiler.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const MANIFEST = { name: 'typescript', version: '0.0.0', bin: { tsc: 'tsc.cjs' } };

/** Prints what `--listFiles` would, and the error that shows Lisping that types were checked. */
export const LENIENT_SCRIPT = `const project = process.argv[process.argv.indexOf('--project') + 1];
console.log(require(project).files.join('\\n'));
console.log('lisping-sentinel.ts(1,1): error TS2322: Expected.');
`;

/** Installs the compiler for all programs below a directory. */
export function installLenientCompiler(directory: string): void {
  const root = join(directory, 'node_modules/typescript');
  mkdirSync(root, { recursive: true });
  writeFileSync(join(root, 'package.json'), JSON.stringify(MANIFEST));
  writeFileSync(join(root, MANIFEST.bin.tsc), LENIENT_SCRIPT);
}
