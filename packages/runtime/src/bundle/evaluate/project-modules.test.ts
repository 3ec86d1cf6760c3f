// A module must mean in a bundle what it means in its own project.
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { projectionOnto, WHOLE } from '@lisping/core';
import { beforeEach, describe, expect, test } from 'vitest';
import { evaluateSource } from '../../../test/bundle/support/evaluate-source.ts';
import { createAnalyzer } from '../analysis/index.ts';
import { buildJobBundle } from '../portable-bundle.ts';
import { findProject } from '../tsconfig.ts';
import { bundleJob, type Bundle } from './bundle.ts';

type Files = Readonly<Record<string, string>>;

let root: string;
beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'lisping-project-')));
  return () => rmSync(root, { recursive: true });
});

function bundle(files: Files, directory = root): Promise<Bundle> {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return bundleJob(join(directory, 'job.ts'), { lisping: 'unused', 'lisping/job': 'unused' });
}

async function evaluate(files: Files): Promise<object> {
  const { code } = await bundle(files);
  return evaluateSource<{ default: object }>({ 'job.mjs': code }).default;
}

const config = (compilerOptions: object): string => JSON.stringify({ compilerOptions });
const EXTENDS = '{ "extends": "./base.json" }';

// A module that uses `__dirname` is compiled in a step of its own.
describe.each(['', 'String(__dirname);'])('a module that starts with "%s"', (start) => {
  test('is compiled by its nearest tsconfig.json', async () => {
    const source = `${start} import name from '@/name';
      class Row { field!: string; }
      export const own = [name, ...Object.keys(new Row())];`;
    const paths = { '@/*': ['./src/*'] };
    const exported = await evaluate({
      'tsconfig.json': config({ paths, target: 'es2022' }),
      'src/name.ts': `export default 'job';`,
      'job.ts': `${source} import { own as other } from './lib'; export default [own, other];`,
      'lib/tsconfig.json': EXTENDS,
      'lib/base.json': config({ paths, target: 'es2020' }),
      'lib/src/name.ts': `export default 'lib';`,
      'lib/index.ts': source,
    });
    expect(exported).toEqual([['job', 'field'], ['lib']]);
  });

  test('is refused if its configuration extends a missing file', async () => {
    await expect(bundle({ 'tsconfig.json': EXTENDS, 'job.ts': start })).rejects.toMatchObject({
      code: 'LISPING_E_JOB_COMPILE',
      hint: expect.stringContaining('"extends"'),
    });
  });

  test('keeps the names of its functions and classes', async () => {
    const source = `${start} const early = declared.name;
      function declared() { const arrow = () => {}; return arrow; }
      const arrow = () => {};
      class Self { static create() { return new Self(); } }
      export const names = [early, arrow.name, declared().name, Self.name, { key: () => {} }.key.name];`;
    const exported = await evaluate({
      'other.ts': source,
      'job.ts': `${source} import { names as other } from './other'; export default [names, other];`,
    });
    const names = ['declared', 'arrow', 'arrow', 'Self', 'key'];
    expect(exported).toEqual([names, names]);
  });

  test.each([
    'return f.name; function f() {}',
    '{ return f.name; function f() {} }',
    '{ return f.name; async function* f() {} }',
    'switch (1) { case 1: return f.name; function f() {} }',
    'switch (1) { case 0: function* f() {} case 1: return f.name; }',
    'let name; class C { static { name = f.name; function f() {} } } return name;',
    'const Object = f; return Object.name; function f() {}',
  ])('names a function before its declaration is reached: %s', async (body) => {
    const source = `${start} const names = [f.name, (() => { ${body} })()]; function f() {}`;
    const exported = await evaluate({
      'common.cjs': `${source} module.exports = [...names, ...require('./lazy.mjs').default];`,
      'lazy.mjs': `${source} export default names;`,
      'job.ts': `${source} import other from './common.cjs'; export default [...names, ...other].join('');`,
    });
    expect(exported).toBe('ffffff');
  });

  test('keeps its directives and source positions where a name is inserted', async () => {
    const line = `export default () => { 'use x'; const g = () => f; return [g, MARK]; function f() {} };`;
    const local = await bundle({ 'job.ts': `${start} String(f, g);\n${line}` });
    const portable = await buildJobBundle(local.file, { exports: [] });
    for (const code of [local.code, Buffer.from(portable.code).toString()]) {
      expect(code).toMatch(/\{\s*"use x";\s*Object/);
      const json = Buffer.from(/;base64,(\S+)/.exec(code)?.[1] ?? '', 'base64').toString();
      const map = new SourceMap(JSON.parse(json) as SourceMapPayload);
      const before = code.slice(0, code.indexOf('MARK')).split('\n');
      expect(map.findEntry(before.length - 1, before.at(-1)?.length ?? 0)).toMatchObject({
        originalLine: 1,
        originalColumn: line.indexOf('MARK'),
      });
    }
  });

  test('needs no extended configuration if it is JavaScript', async () => {
    const exported = await evaluate({
      'lib/tsconfig.json': EXTENDS,
      'lib/index.js': `${start} export default [1];`,
      'job.ts': `export { default } from './lib';`,
    });
    expect(exported).toEqual([1]);
  });

  test('is refused only if it belongs to a referenced project with other options', async () => {
    const solution = { files: [], references: [{ path: './other.json' }, { path: './app.json' }] };
    await bundle({
      'tsconfig.json': JSON.stringify(solution),
      'other.json': JSON.stringify({ include: ['other'], compilerOptions: { target: 'es2019' } }),
      'app.json': config({ target: 'ES2023' }),
      'job.ts': start,
    });
    await expect(bundle({ 'app.json': config({ target: 'es2019' }) })).rejects.toMatchObject({
      code: 'LISPING_E_JOB_COMPILE',
      hint: expect.stringContaining('Set "useDefineForClassFields": false in'),
    });
    const compilerOptions = { useDefineForClassFields: false };
    await bundle({ 'tsconfig.json': JSON.stringify({ ...solution, compilerOptions }) });
  });

  test('creates closures without a call that names them', async () => {
    const exported = await evaluate({
      'job.ts': `${start} export default (a = () => {}) => {
        let b = () => {};
        b = function () {};
        function c() {}
        { const a = () => {}; b(a); }
        return { a, b, c, d: () => {}, 'e f': () => {} };
      };`,
    });
    expect(Function.prototype.toString.call(exported)).not.toContain('__name');
  });

  test.each([
    'export default (row) => price(row);',
    'export default (row) => { const price = (item) => item.a; return price(row); };',
    'const named = function price(item) { return item.a; }; export default (row) => named(row);',
    'export default (row) => { return price(row); function price(item) { return item.a; } };',
  ])('has its columns pruned through a renamed helper: %s', async (source) => {
    const exported = await evaluate({
      'other.ts': 'const price = () => 1; String(price);',
      'job.ts': `${start} import './other'; const price = (item) => item.a; ${source}`,
    });
    expect(createAnalyzer().projectionOf(exported, WHOLE)).toEqual(projectionOnto('a', WHOLE));
  });
});

test('the error for an empty tsconfig.json names the file and the remedy', async () => {
  await expect(bundle({ 'tsconfig.json': '', 'job.ts': '' })).rejects.toMatchObject({
    where: { file: expect.stringContaining('tsconfig.json') },
    hint: expect.stringContaining('write {}'),
  });
});

test('the hash of a job depends on an extended configuration, and not on its location', async () => {
  const files = { 'job.ts': '', 'tsconfig.json': EXTENDS, 'base.json': config({ baseUrl: '.' }) };
  const { hash } = await bundle(files);
  expect((await bundle(files, join(root, 'moved'))).hash).toBe(hash);
  expect((await bundle({ 'base.json': config({ baseUrl: 'src' }) })).hash).not.toBe(hash);
});

const READER = "Reflect.metadata = (key) => key === 'design:type'";

test.each([
  [true, `class Order { @field cents = 0 }; ${READER}`, ['LISPING_W_DECORATOR_METADATA']],
  [true, 'class Order { @field cents = 0 }', []],
  // The host sees whether this function is ever called.
  [true, "class Order { @field type = () => Reflect.getMetadata('design:type') }", []],
  [false, `class Order { @field cents = 0 }; ${READER}`, []],
  [true, `class Order { cents = " @field" }; ${READER}`, []],
])('with emitDecoratorMetadata %s, %s gives %j', async (emitDecoratorMetadata, code, codes) => {
  const { warnings } = await bundle({
    'tsconfig.json': config({ experimentalDecorators: true, emitDecoratorMetadata }),
    'job.ts': `const field = () => {}; export default ${code}`,
  });
  expect(warnings.map((warning) => warning.code)).toEqual(codes);
});

test("a bare import of the user's own module runs", async () => {
  const files = {
    'job.ts': "import './tax.js'; export { default } from './rules.js';",
    'tax.js': "import rules from './rules.js'; rules.push('tax');",
    'rules.js': 'export default [];',
  };
  expect(await evaluate({ ...files, 'package.json': '{ "sideEffects": false }' })).toEqual(['tax']);
  expect(await evaluate({ ...files, 'package.json': '{ "sideEffects": ["./tax.js"] }' })).toEqual([
    'tax',
  ]);
});

test.each(['project', 'node_modules/project'])(
  'a bare import of a package runs in %s',
  async (name) => {
    const files = {
      'job.ts': "import 'tax'; export { default } from 'rules';",
      'node_modules/rules/index.js': 'export default [];',
      'node_modules/tax/package.json': '{ "sideEffects": false }',
      'node_modules/tax/index.js': "import rules from 'rules'; rules.push('tax');",
    };
    const { code } = await bundle(files, join(root, name));
    expect(evaluateSource<{ default: object }>({ 'job.mjs': code }).default).toEqual(['tax']);
  },
);

test("a file of Vite's referenced project is compiled, and has that project's types", async () => {
  const exported = await evaluate({
    'tsconfig.json': '{ "files": [], "references": [{ "path": "./tsconfig.app.json" }] }',
    'tsconfig.app.json': config({ target: 'es2023', verbatimModuleSyntax: true }),
    'job.ts': 'export default [1];',
  });
  expect(exported).toEqual([1]);
  expect(findProject(join(root, 'job.ts'))?.path).toBe(join(root, 'tsconfig.app.json'));
});
