// Tests that CommonJS code works inside an ES module bundle.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { buildModule, sourcesOf } from './build-module.ts';

let directory: string;
let loads = 0;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'lisping-bundle-'));
});
afterAll(() => rmSync(directory, { recursive: true }));

/** Bundles and imports job.js, with a stub for `lisping`, and returns its default export. */
async function bundleAndImport(sources: Readonly<Record<string, string>>): Promise<unknown> {
  for (const [name, text] of Object.entries(sources)) {
    mkdirSync(join(directory, name, '..'), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  writeFileSync(join(directory, 'own.mjs'), `export const job = (words) => ['ours', words];`);
  const built = await buildModule({
    directory,
    lisping: () => ({ path: pathToFileURL(join(directory, 'own.mjs')).href, external: true }),
    esbuildOptions: {
      entryPoints: [join(directory, 'job.js')],
      outfile: join(directory, 'out.mjs'),
    },
  });
  expect(sourcesOf(built).sort()).toEqual(Object.keys(sources).sort());
  const file = join(directory, `${++loads}.mjs`); // a new name bypasses the module cache
  writeFileSync(file, built.outputFiles[0]?.text ?? '');
  const { default: exported } = (await import(pathToFileURL(file).href)) as { default: unknown };
  return exported;
}

test('lets a package require built-in modules, even if the job defines its own require', async () => {
  const exported = await bundleAndImport({
    'node_modules/old/index.js': `
      const Emitter = require('events'); // a class, not a namespace
      const { basename } = require('node:path');
      exports.name = class extends Emitter { of(path) { return basename(path); } };`,
    'job.js': `
      import { createRequire } from 'node:module';
      import { name } from 'old';
      const require = createRequire(import.meta.url);
      export default [new name().of('/a/b'), require('node:path').basename('/c/d')];`,
  });
  expect(exported).toEqual(['b', 'd']);
});

test('bundles a CommonJS job', async () => {
  const exported = await bundleAndImport({
    'job.js': `const { job } = require('lisping'); module.exports = job('words');`,
  });
  expect(exported).toEqual(['ours', 'words']);
});

test('gives a package a __dirname that explains why its files are missing', async () => {
  const exported = await bundleAndImport({
    'node_modules/beside/index.js': `
      const data = require('node:path').join(__dirname, 'data.json');
      exports.read = () => require('node:fs').readFileSync(data);`,
    'job.js': `import { read } from 'beside'; export default read;`,
  });
  expect(exported).toThrow('files-next-to-the-code-are-not-bundled/data.json');
});

test.each([
  ['an array', 'ids.json', '[42,\n  1436278513418522631]', '', { line: 2, column: 3 }],
  ['an object', 'ids.json', '{"s":"-9007199254740993","n":-9007199254740993}', '', { column: 30 }],
  ['another extension', 'ids.data', '9007199254740993', "with { type: 'json' }", { column: 1 }],
])('refuses to round an integer of imported JSON: %s', async (_, name, text, attributes, where) => {
  const job = `import ids from './${name}' ${attributes}; export default ids;`;
  await expect(bundleAndImport({ [name]: text, 'job.js': job })).rejects.toMatchObject({
    message: expect.stringContaining('loses precision'),
    where: { file: join(directory, name), ...where },
  });
});

test('imports JSON whose integers are exact, and any JSON as text', async () => {
  const exported = await bundleAndImport({
    'exact.json': '["9007199254740993", 9007199254740992, 0.12345678901234567890]',
    'big.json': '9007199254740993',
    'job.js': `import exact from './exact.json'; import big from './big.json' with { type: 'text' };
      export default [exact[0], exact[1], big];`,
  });
  expect(exported).toEqual(['9007199254740993', 2 ** 53, '9007199254740993']);
});

test.each([
  ['paths', '{ "compilerOptions": { "paths": { "@/*": ["./none/*", "./src/*"] } } }', '@/name'],
  ['baseUrl', '{ /* a comment */ "compilerOptions": { "baseUrl": "src" } }', 'name'],
  ['extends', '{ "extends": "./config/base.json" }', '~name'],
])('resolves an import by the %s of tsconfig.json', async (_, config, specifier) => {
  mkdirSync(join(directory, 'config'), { recursive: true });
  const base = { compilerOptions: { paths: { '~name': ['../src/name.ts'] } } };
  writeFileSync(join(directory, 'config/base.json'), JSON.stringify(base));
  writeFileSync(join(directory, 'tsconfig.json'), config);
  onTestFinished(() => rmSync(join(directory, 'tsconfig.json')));
  const exported = await bundleAndImport({
    'src/name.ts': `export default 'own' as string;`,
    // The aliases do not apply inside a library.
    'node_modules/name/index.js': `export default 'installed';`,
    'node_modules/user/index.js': `export { default } from 'name';`,
    'job.js': `import own from '${specifier}'; import used from 'user'; export default [own, used];`,
  });
  expect(exported).toEqual(['own', 'installed']);
});

test('rejects a native addon', async () => {
  const building = bundleAndImport({
    'node_modules/native/parts.node': 'machine code',
    'job.js': `import parts from 'native/parts.node'; export default parts;`,
  });
  await expect(building).rejects.toMatchObject({
    code: 'LISPING_E_JOB_COMPILE',
    message: 'Package "native" uses native code (a .node file), which cannot be bundled',
    where: { line: 1 },
  });
});

test('names a package that loads native code through a helper, unless it has a fallback', async () => {
  const exported = await bundleAndImport({
    'node_modules/@db/fast/index.js': `exports.open = () => require('bindings')('fast.node');`,
    'node_modules/either/index.js': `try { module.exports = require('node-gyp-build')(__dirname); }
      catch { module.exports = 'fallback'; }`,
    'job.js': `import { open } from '@db/fast'; import either from 'either';
      export default () => either === 'fallback' && open();`,
  });
  expect(exported).toThrow('Package "@db/fast" uses native code');
});

test('suggests installing a missing package', async () => {
  await expect(
    bundleAndImport({ 'job.js': `export { default } from 'absent';` }),
  ).rejects.toMatchObject({
    message: 'Cannot find package "absent"',
    hint: expect.stringContaining('npm install absent'),
  });
});
