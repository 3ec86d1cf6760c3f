// A bundled job file keeps the semantics of ordinary JavaScript and TypeScript modules.
import { readFileSync } from 'node:fs';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { jobFile } from '../support/jobs.ts';
import { parseJson, createSandbox, type Sandbox } from '../support/lisping.ts';

let sandbox: Sandbox;
afterEach(() => sandbox.remove());

/** Runs job.ts and returns its first part. */
async function outputOf(files: Readonly<Record<string, string>>): Promise<string> {
  sandbox = createSandbox(files);
  const result = await sandbox.lisping('run', 'job.ts', '--output', 'out');
  expect(result.code, result.stderr).toBe(0);
  return readFileSync(sandbox.file('out/part-00000'), 'utf8');
}

test('import.meta refers to the original location of each module, in every form', async () => {
  const output = await outputOf({
    'job.ts': jobFile(
      `source: [said, ...where(), import.meta.dirname, globalThis.side, dirname, beside, found], map(text, emit) { emit(text); },`,
      `import { said, where } from './lib/said.ts'; import './lib/side.ts'; import { beside, dirname, found } from './lib/apart.ts';`,
    ),
    'said.txt': 'beside the job',
    'lib/said.txt': 'beside the library',
    'lib/said.ts': `import { readFileSync } from 'node:fs';
export const said = readFileSync(new URL('./said.txt', import.meta.url), 'utf8');
export const where = () => [import.meta.dirname, import.meta.filename];`,
    // This module has no imports or exports.
    'lib/side.ts': `globalThis.side = import.meta.url;`,
    'lib/apart.ts': `export const { dirname } = import.meta;
import text from './side.ts' with { type: 'text' };
if (!text.startsWith('globalThis')) throw new Error('it is a text, too');
(import.meta as { seen?: boolean }).seen = true;
export const beside = import.meta.resolve('./a b.txt');
export const found = import.meta.resolve('node:path');`,
  });
  const lib = sandbox.file('lib');
  expect(output.split('\n')).toEqual([
    'beside the library',
    lib,
    `${lib}/said.ts`,
    sandbox.path,
    `file://${lib}/side.ts`,
    lib,
    `file://${lib}/a%20b.txt`,
    'node:path',
    '',
  ]);
});

test('a file can be imported with and without import attributes', async () => {
  const output = await outputOf({
    'job.ts': jobFile(
      `source: [a.said, b, c], map(text, emit) { emit(text); },`,
      `import a from './a.json'; import { b } from './lib/b.ts'; import c from 'data:text/javascript,export default "data"';`,
    ),
    'a.json': '{ "said": "json" }',
    'lib/b.ts': `import a from '../a.json' with { type: 'json' };\nexport const b = a.said + ' again';`,
  });
  expect(output).toBe('json\njson again\ndata\n');
});

test('a job path may contain glob characters, and import.meta?.url works', async () => {
  sandbox = createSandbox({
    'a*b/j.js': `import { job } from 'lisping'; // no module.exports here
export default job({ source: [import.meta?.url.slice(-4)], map(text, emit) { emit(text); } });`,
  });
  const result = await sandbox.lisping('run', 'a*b/j.js', '--output', 'out');
  expect(result.code, result.stderr).toBe(0);
  expect(readFileSync(sandbox.file('out/part-00000'), 'utf8')).toBe('j.js\n');
});

test('a job compiled to CommonJS by tsc loads', async () => {
  sandbox = createSandbox({
    'job.js': `"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
const lisping_1 = require("lisping");
exports.default = (0, lisping_1.job)({ source: ['old'], map(text, emit) { emit(text); } });`,
  });
  expect((await sandbox.lisping('run', 'job.js', '--output', 'out')).code).toBe(0);
});

test('final() can iterate over its results more than once', async () => {
  sandbox = createSandbox({
    'job.ts': jobFile(`source: [1, 2, 3], map(n, emit) { emit(n); },
final(results) { console.log('mean', [...results].reduce((sum, [n]) => sum + n, 0) / [...results].length); },`),
  });
  const result = await sandbox.lisping('run', 'job.ts', '--output', 'out');
  expect(result.stdout).toContain('mean 2\n');
});

test.each([
  [
    'throws',
    `source: function* () { yield 1; throw new TypeError('bad'); },`,
    /source\(\) threw TypeError: bad/,
  ],
  ['returns a promise', `source: async () => [1],`, /source\(\) returned a Promise/],
])('a source that %s fails with LISPING_E_JOB_THREW', async (_what, source, message) => {
  sandbox = createSandbox({ 'job.ts': jobFile(`${source} map(n, emit) { emit(n); },`) });
  const result = await sandbox.lisping('run', 'job.ts', '--output', 'out', '--json');
  expect(parseJson(result)['error']).toMatchObject({
    code: 'LISPING_E_JOB_THREW',
    message: expect.stringMatching(message),
  });
  expect(sandbox.listFiles()).toEqual(['job.ts']);
});

test('a package that requires native code by a computed path is named', async () => {
  sandbox = createSandbox({
    'node_modules/images/index.js': `const path = '@images/' + process.platform + '.node'; require(path);`,
    'job.ts': jobFile(`source: ['x'], map() {},`, `import 'images';`),
  });
  const result = await sandbox.lisping('run', 'job.ts', '--output', 'out');
  expect(result.stderr).toContain('Package "images" uses native code');
});

test("an exception from deep inside a package names the user's line and the package", async () => {
  sandbox = createSandbox({
    'node_modules/deep/index.js': 'export const descend = (n) => (n > 0 ? descend(n - 1) : n.a.b);',
    'job.ts': jobFile(`source: ['x'], map() { descend(40); },`, `import { descend } from 'deep';`),
  });
  const result = await sandbox.lisping('run', 'job.ts', '--output', 'out');
  expect(result.stderr).toMatch(/job\.ts:\d+:\d+ \(in node_modules.deep.index\.js:1:\d+\)/);
});

test('the command runs a CSV job where code cannot be generated from strings', async () => {
  const own = createSandbox({
    'in.csv': 'a,b\n1,2\n',
    'job.ts': `import { csv, job } from 'lisping';
      export default job({ input: csv({ header: true }), map(row, emit) { emit(row['b']); } });`,
  });
  onTestFinished(() => own.remove());
  const environment = { NODE_OPTIONS: '--disallow-code-generation-from-strings' };
  const run = own.startWithEnv(environment, 'run', 'job.ts', '--input', 'in.csv', '--output', '-');
  expect(await run.result).toMatchObject({ code: 0, stdout: '2\n' });
});
