// What a job loads or reads outside its bundle is reported, even if the job catches the error.
import { createRequire } from 'node:module';
import type * as Lisping from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';

const { check, simulate } = createRequire(import.meta.url)('lisping') as typeof Lisping;

const HEAD = `import fs from 'node:fs'; import { createRequire } from 'node:module';
import { job, lines, read } from 'lisping'; import library from 'library';
const attempt = (action) => { try { return action(); } catch { return 'fallback'; } };`;
/** `top` is on line 4, and `value` on line 5. */
const jobOf = (top: string, value = '1'): string =>
  `${HEAD}\n${top}\nexport default job({ map(line, emit, context) { emit(line, ${value}); } });`;

/** A module that exports `add(i32, i32)`. */
const WASM = '0061736d0100000001070160027f7f017f030201000707010361646400000a09010700200020016a0b';
const code = 'LISPING_W_UNBUNDLED';

const CASES = [
  ['alias', jobOf(`library.alias('./locale/de');`), /index\.js:2 requires ".\/locale\/de"/],
  ['glob', jobOf('', `library.glob('de')`), /index\.js:3 requires ".\/locale\/de"/],
  [
    'create-require',
    jobOf(`attempt(() => createRequire(import.meta.url)('./table.json'));`),

    /create-require\.mjs:4 requires ".\/table\.json"/,
  ],
  [
    'exists',
    jobOf(`fs.existsSync(new URL('./table.json', import.meta.url));`),

    /exists\.mjs:4 looks for .*table\.json/,
  ],
  ['wasm', jobOf('', 'library.wasm().length'), /index\.js:4 looks for .*add\.wasm/],
  [
    'dataset',
    `${HEAD}\nexport default read('in', lines()).map(() => String(fs.readdirSync(import.meta.dirname + '/in'))).write(lines());`,

    /dataset\.mjs:4 looks for .*in,/,
  ],
] as const;

const sandbox = useSandbox({
  ...Object.fromEntries(CASES.map(([name, source]) => [`${name}.mjs`, source])),
  'in/a.txt': '41\n',
  'table.json': '[7]',
  'node_modules/library/add.wasm': Buffer.from(WASM, 'hex'),
  'node_modules/library/locale/de.js': 'module.exports = 1;',
  'node_modules/library/index.js': `const load = require;
exports.alias = (name) => { try { return load(name); } catch { return 0; } };
exports.glob = (name) => { try { return require('./locale/' + name); } catch { return 0; } };
exports.wasm = () => require('fs').readFileSync(__dirname + '/add.wasm');`,
  'node_modules/library/eager.js': `module.exports = require.resolve('./locale/de');`,
  'resolves.mjs': jobOf(`import path from 'library/eager.js';`, 'path'),
  'throws.mjs': jobOf(`if (!library.alias('./locale/de')) throw new Error('No locale');`),
  'correct.mjs': jobOf(
    `import bytes from 'library/add.wasm';
    const { add } = new WebAssembly.Instance(new WebAssembly.Module(bytes)).exports;
    library.alias('not-installed'); library.alias('./locale/xx');
    fs.existsSync(new URL('./absent.txt', import.meta.url)); fs.existsSync(process.execPath);`,
    `[add(+line, library.glob('de.js')), library.alias('path').sep, fs.readFileSync(context.file('t'))].join()`,
  ),
});
const input = sandbox.file('in');

/** Returns the command's JSON, and the text of its output. */
async function runJob(name: string, ...flags: string[]): Promise<object> {
  const args = [`${name}.mjs`, '--input=in', `--output=out/${name}`, '--json', ...flags];
  const result = await sandbox.lisping('run', ...args);
  const output = result.code === 0 && sandbox.readDirectory(`out/${name}`)['part-00000'];
  return { ...parseJson(result), output };
}

test.each(CASES)('run reports what the bundle lacks: %s', async (name, _, message) => {
  expect(await runJob(name, '--allow', code)).toMatchObject({
    warnings: [{ code, message: expect.stringMatching(message), count: 1 }],
  });
});

test.each([
  ['alias', 'LISPING_E_STOPPED'],
  ['glob', 'LISPING_E_STOPPED'],
  ['create-require', undefined],
  ['wasm', undefined],
])('only a module that fails to load stops a local run: %s', async (name, errorCode) => {
  const result = await sandbox.lisping('run', `${name}.mjs`, '--input=in', '--output=-', '--quiet');
  expect(result.code).toBe(errorCode === undefined ? 0 : 1);
  expect(/LISPING_E_\w+/.exec(result.stderr)?.[0]).toBe(errorCode);
});

test('adds the module to the error that the job throws instead', async () => {
  expect(await runJob('throws', '--allow', code)).toMatchObject({
    error: {
      message: expect.stringContaining('No locale'),
      hint: expect.stringContaining(`requires "./locale/de", which is not in the job's bundle`),
    },
  });
});

test('a package that resolves one of its files loads, with a warning that names it', async () => {
  expect(await runJob('resolves')).toMatchObject({
    output: expect.stringMatching(/^41\t.*library\/locale\/de\.js\n$/),
    warnings: [{ code, hint: expect.stringContaining('library cannot be bundled') }],
  });
});

test('does not report imports, side files, or what is the same on every host', async () => {
  expect(await runJob('correct', '--file=t=table.json')).toMatchObject({
    output: '41\t42,/,[7]\n',
    warnings: [],
  });
});

test.each([
  ['sim', (job: string, more?: object) => simulate(job, { input, schedules: 1, ...more })],
  ['check', (job: string, more?: object) => check(job, { input, ...more })],
])('%s reports the same', async (_, command) => {
  const files = { t: sandbox.file('table.json') };
  for (const [name] of [CASES[0], CASES[4]])
    expect((await command(sandbox.file(`${name}.mjs`), { allow: [code] })).warnings).toMatchObject([
      { code },
    ]);
  expect((await command(sandbox.file('correct.mjs'), { files })).warnings).toEqual([]);
});
