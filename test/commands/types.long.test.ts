// The type check before a run, with the real compiler.
import { existsSync, readFileSync } from 'node:fs';
import { run, simulate, submit } from 'lisping';
import { expect, test } from 'vitest';
import { parseJson, useSandbox } from '../support/lisping.ts';

const program = (condition: string): string => `import { csv, read } from 'lisping';
const untyped = (value) => value;
export default read('orders', csv({ header: true, schema: { price: 'int?' } }))
  .filter((order) => ${condition});`;
const WRONG = program('order.price < 10');
const OLD_OPTIONS = {
  target: 'es5',
  lib: ['es5'],
  moduleResolution: 'node',
  baseUrl: '.',
  strict: true,
};
const MANIFEST = '{ "version": "4.0.0", "bin": { "tsc": "tsc.cjs" } }';

const sandbox = useSandbox(
  {
    'orders.csv': 'price\n5\n',
    'wrong.ts': WRONG,
    'old/tsconfig.json': JSON.stringify({ compilerOptions: OLD_OPTIONS }),
    'old/node_modules/typescript/package.json': MANIFEST,
    'old/node_modules/typescript/tsc.cjs': 'console.log("error TS5023: Unknown compiler option.")',
    'old/right.ts': program('untyped([5].includes(order.price ?? 0))'),
    'old/wrong.ts': WRONG,
    'exact/tsconfig.json': JSON.stringify({
      compilerOptions: { exactOptionalPropertyTypes: true },
      exclude: ['dist'],
    }),
    'exact/dist/stale.d.ts': "import './stale-source.ts';",
    'exact/dist/stale-source.ts': "export const stale: number = '';",
    'exact/job.ts': `${program('true')}
      export const twice = (row: { n?: number } | { m: 1 }) => ('n' in row ? 2 * row.n : 0);`,
    'killed/node_modules/typescript/package.json': MANIFEST,
    'killed/node_modules/typescript/tsc.cjs': "process.kill(process.pid, 'SIGKILL');",
    'killed/job.ts': program('true'),
  },
  { checksTypes: true },
);

const json = async (...args: string[]) =>
  parseJson(await sandbox.lisping(...args, '--input=orders.csv', '--json'));
const MISTAKE = { code: 'LISPING_E_TYPES', where: { line: 4 } };

test.each(['run', 'sim', 'submit'])('%s stops at a mistake', async (command) => {
  expect(await json(command, 'wrong.ts', '--output=out')).toMatchObject({ error: MISTAKE });
  expect(existsSync(sandbox.file('out'))).toBe(false);
});

test('the functions stop at a mistake, unless `types` is false', async () => {
  const job = sandbox.file('wrong.ts');
  const input = sandbox.file('orders.csv');
  await expect(run(job, { input })).rejects.toMatchObject(MISTAKE);
  await expect(simulate(job, { input })).rejects.toMatchObject(MISTAKE);
  await expect(submit(job, { input, output: 'out' })).rejects.toMatchObject(MISTAKE);
  expect(await simulate(job, { input, types: false })).toMatchObject({ verdict: 'passed' });
});

test('the test of a replay skips the compiler if the types would stop it', async () => {
  const { replay } = await json('sim', 'wrong.ts', '--no-types');
  await sandbox.lisping('replay', String(replay), 'wrong.ts', '--as-test=wrong.test.ts');
  expect(readFileSync(sandbox.file('wrong.test.ts'), 'utf8')).toContain('types: false');
});

test('an old compiler and old options neither stop a right program nor hide a mistake', async () => {
  expect(await json('run', 'old/right.ts', '--output=right')).not.toHaveProperty('error');
  expect(await json('run', 'old/wrong.ts', '--output=out')).toMatchObject({ error: MISTAKE });
});

test("a program that is right by the project's options runs, whatever it excludes", async () => {
  expect(await json('run', 'exact/job.ts', '--output=exact-out')).not.toHaveProperty('error');
});

test('a compiler that cannot finish stops a run, unless it is skipped', async () => {
  const args = ['run', 'killed/job.ts', '--output=skipped'];
  expect(await json(...args)).toMatchObject({ error: { code: 'LISPING_E_INCONCLUSIVE' } });
  expect(await json(...args, '--no-types')).not.toHaveProperty('error');
});

test('an aborted signal interrupts a run, and is not taken for a failure of the compiler', async () => {
  const options = { input: sandbox.file('orders.csv'), signal: AbortSignal.abort() };
  await expect(run(sandbox.file('killed/job.ts'), options)).rejects.toMatchObject({
    code: 'LISPING_E_INTERRUPTED',
  });
});
