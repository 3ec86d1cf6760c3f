import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { cachedBuild } from './build-cache.ts';
import { buildModule } from './build-module.ts';

let root: string;
let cache: string;
beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'lisping-cache-')));
  cache = join(root, 'cache/lisping/jobs');
  vi.stubEnv('XDG_CACHE_HOME', join(root, 'cache'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true });
});

function write(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
}

/** Builds app/job.js. `isHit` tells whether esbuild was skipped, which resolves `lisping` again. */
async function build(api = 'file:///api.js'): Promise<{ text: string; isHit: boolean }> {
  let isHit = true;
  let isAsync = false;
  const built = buildModule({
    directory: root,
    lisping: () => {
      isHit &&= !isAsync;
      return { path: api, external: true };
    },
    esbuildOptions: { entryPoints: [join(root, 'app/job.js')], outfile: 'out.mjs' },
  });
  isAsync = true;
  const { outputFiles } = await built;
  return { text: outputFiles[0]?.text ?? '', isHit };
}

/** Builds app/job.js until it is cached. The first build only finds the probes. */
async function fillCache(): Promise<{ text: string }> {
  await build();
  return await build();
}

const job = (specifier: string): Record<string, string> => ({
  'app/job.js': `import 'lisping'; export { default } from '${specifier}';`,
});
const OLD = 'export default "OLD";';
const NEW = 'export default "NEW";';

test.each([
  ['an edited import', './a.js', { 'app/a.js': OLD }, { 'app/a.js': NEW }],
  ['a preferred extension', './a', { 'app/a.js': OLD }, { 'app/a.ts': NEW }],
  ['the file that is literally named', './a.js', { 'app/a.ts': OLD }, { 'app/a.js': NEW }],
  ['a file that shadows a directory', './a', { 'app/a/index.js': OLD }, { 'app/a.js': NEW }],
  [
    'a new manifest',
    './a',
    { 'app/a/index.js': OLD, 'app/a/b.js': NEW },
    { 'app/a/package.json': '{"main":"b.js"}' },
  ],
  [
    'a closer package',
    'p',
    { 'node_modules/p/index.js': OLD },
    { 'app/node_modules/p/index.js': NEW },
  ],
  [
    'a file in a package',
    'p/a',
    { 'node_modules/p/a/index.js': OLD },
    { 'node_modules/p/a.js': NEW },
  ],
])('rebuilds after %s', async (_name, specifier, before, after) => {
  write({ ...job(specifier), ...before });
  const { text } = await fillCache();
  expect(text).toContain('OLD');
  write({ 'app/output/part-00000': 'unrelated' });
  expect(await build()).toEqual({ text, isHit: true });
  write(after);
  expect((await build()).text).toContain('NEW');
});

test.each(['base.json', 'tsconfig.json', 'app/tsconfig.json'])(
  'rebuilds after %s is written',
  async (name) => {
    write({
      ...job('./a.ts'),
      'app/a.ts': 'export default class { field!: string }',
      'tsconfig.json': '{ "extends": "./base.json" }',
      'base.json': '{}',
    });
    await fillCache();
    expect(await build()).toEqual({ text: expect.stringContaining('field'), isHit: true });
    write({ [name]: '{ "compilerOptions": { "target": "es2020" } }' });
    expect((await build()).text).not.toContain('field');
  },
);

test('rebuilds after the alias of a library gains a better match', async () => {
  write({
    ...job('../lib/a.js'),
    'lib/tsconfig.json':
      '{ "compilerOptions": { "paths": { "b": ["./new/b.js", "./old/b.js"] } } }',
    'lib/a.js': "export { default } from 'b';",
    'lib/old/b.js': OLD,
  });
  await fillCache();
  write({ 'lib/new/b.js': NEW });
  expect((await build()).text).toContain('NEW');
});

test('rebuilds after a symbolic link is redirected', async () => {
  write({ ...job('./lib/a.js'), 'old/a.js': OLD, 'new/a.js': NEW });
  symlinkSync('../old', join(root, 'app/lib'));
  await fillCache();
  rmSync(join(root, 'app/lib'));
  symlinkSync('../new', join(root, 'app/lib'));
  expect((await build()).text).toContain('NEW');
});

test('rebuilds with other options, and after a glob gains a match', async () => {
  write({ ...job('./a.js'), 'app/a.js': OLD });
  await fillCache();
  expect((await build('file:///other.js')).text).toContain('other.js');
  write({
    'app/a.js': 'export default (name) => import(`./all/${name}.js`);',
    'app/all/x.js': OLD,
  });
  await fillCache();
  write({ 'app/all/y.js': NEW });
  expect((await build()).text).toContain('NEW');
});

test('caches the first build after an edit that keeps the imports', async () => {
  write({ ...job('./a.js'), 'app/a.js': OLD });
  await fillCache();
  write({ 'app/a.js': NEW });
  const { text } = await build();
  expect(await build()).toEqual({ text, isHit: true });
});

test.each(['before', 'after'])(
  'builds once per call, and does not cache a build during which a file changed %s it was read',
  async (when) => {
    const read = (): string => readFileSync(join(root, 'a.js'), 'utf8');
    let builds = 0;
    const buildWithEdit = async (edit?: string): Promise<string | undefined> => {
      const { outputFiles } = await cachedBuild({ directory: root }, async () => {
        builds++;
        if (edit !== undefined && when === 'before') write({ 'a.js': edit });
        const text = read();
        if (edit !== undefined && when === 'after') write({ 'a.js': edit });
        const inputs = { 'a.js': { bytes: 0, imports: [] } };
        return { outputFiles: [{ text }], metafile: { inputs, outputs: {} } };
      });
      return outputFiles[0]?.text;
    };
    write({ 'a.js': OLD });
    await buildWithEdit();
    await buildWithEdit(NEW);
    // The file gets the contents that the last build has not seen.
    write({ 'a.js': when === 'before' ? OLD : NEW });
    expect(await buildWithEdit()).toBe(read());
    expect(builds).toBe(3);
  },
);

test('is private, and is ignored once other users have access', async () => {
  write({ ...job('./a.js'), 'app/a.js': OLD });
  await fillCache();
  expect(statSync(cache).mode & 0o777).toBe(0o700);
  chmodSync(cache, 0o777);
  expect((await build()).isHit).toBe(false);
});

test('survives concurrent builds, a corrupt entry and an unusable directory', async () => {
  write({ ...job('./a.js'), 'app/a.js': OLD });
  const [{ text }] = await Promise.all([build(), build(), build()]);
  const entries = readdirSync(cache);
  expect(entries).toHaveLength(1);
  writeFileSync(join(cache, entries[0] ?? ''), '{"probes":');
  expect(await build()).toEqual({ text, isHit: false });
  vi.stubEnv('XDG_CACHE_HOME', join(root, 'app/a.js'));
  expect(await build()).toEqual({ text, isHit: false });
});

test('keeps at most 100 entries', async () => {
  write({ ...job('./a.js'), 'app/a.js': OLD });
  mkdirSync(cache, { recursive: true, mode: 0o700 });
  for (let i = 0; i < 120; i++) writeFileSync(join(cache, `${i}.json`), '');
  await fillCache();
  expect(readdirSync(cache)).toHaveLength(100);
  expect((await build()).isHit).toBe(true);
});
