// The property `types` of `lisping check`, with the real compiler.
import { expect, test } from 'vitest';
import { LENIENT_SCRIPT } from '../support/lenient-compiler.ts';
import { useSandbox, parseJson } from '../support/lisping.ts';

const program = (imports: string, test: string): string => `import { csv, read } from 'lisping';
${imports}
export default read('orders', csv({ header: true, schema: { status: 'string' } }))
  .filter((order) => ${test});`;

/** Returns the files of a project with a right program, whose compiler runs `script`. */
const withCompiler = (project: string, script: string) => ({
  [`${project}/job.ts`]: program('', 'true'),
  [`${project}/node_modules/typescript/package.json`]:
    '{ "version": "6.0.0", "bin": { "tsc": "tsc.cjs" } }',
  [`${project}/node_modules/typescript/tsc.cjs`]: script,
});

const sandbox = useSandbox(
  {
    'orders.csv': 'status\npaid\n',
    'misspelled.ts': program('', "order.staus !== 'void'"),
    'optional.ts': `${program('', 'true').slice(0, -1)}
  .map((order) => ({ state: order.status.at(0) })).groupBy('state').aggregate((a) => ({ n: a.count() }));`,
    'broken.ts': 'export default (;',
    'aliased/node_modules/typescript/package.json': '{"version":"6.0.99","bin":{"tsc6":"tsc6.js"}}',
    'aliased/node_modules/typescript/tsc6.js': LENIENT_SCRIPT,
    'aliased/job.ts': program('', 'true'),
    'project/tsconfig.json': JSON.stringify({
      compilerOptions: {
        strict: true,
        module: 'preserve',
        types: ['node'],
        paths: { '@/*': ['./src/*'] },
      },
      include: ['src'],
    }),
    'project/node_modules/untyped/index.js': 'exports.some = (list, f) => list.some(f);',
    ...withCompiler('slow', `${LENIENT_SCRIPT}setTimeout(() => {}, 2500);`),
    ...withCompiler('killed', "process.kill(process.pid, 'SIGKILL');"),
    'nest/tsconfig.json':
      '{ "compilerOptions": { "module": "preserve", "types": ["runner/globals"] } }',
    'nest/node_modules/runner/globals.d.ts': 'declare const BUILD: string;',
    'nest/job.ts': program('', 'order.staus === BUILD'),
    'project/src/globals.d.ts': 'type Status = string;',
    'project/src/unrelated.ts': "export const n: number = 'not imported';",
    'project/src/paid.ts': "export const PAID: Status = 'paid';",
    'project/src/job.ts': `${program(
      "import { some } from 'untyped';\nimport { PAID } from '@/paid';\nimport 'node:fs';",
      'some([PAID], (status) => status === order.status) && Buffer.from(PAID).length > 0',
    ).slice(0, -1)}
  .map((order) => ({ isPaid: some([order.status], Boolean), list: [some([], Boolean)] }))
  .flatMap((row) => [[row, some([], Boolean)], some([], Boolean)])
  .map((row) => ({ ...some([row], Boolean), key: 1 }))
  .groupBy('key')
  .aggregate((a) => ({ n: a.count() }));`,
  },
  { checksTypes: true },
);

const check = (...args: string[]) =>
  sandbox.lisping('check', ...args, '--input=orders.csv', '--time-limit=5m', '--json');

test('a misspelled column fails, also if the compiler is skipped', async () => {
  const result = await check('misspelled.ts');
  expect(result.code).toBe(1);
  expect(parseJson(result)).toMatchObject({
    verdict: 'failed',
    properties: [{ name: 'types', status: 'failed' }],
    error: {
      code: 'LISPING_E_TYPES',
      message: expect.stringContaining('staus') as unknown,
      where: { file: 'misspelled.ts', line: 4 },
    },
  });
  expect(parseJson(await check('misspelled.ts', '--no-types'))).toMatchObject({
    error: { code: 'LISPING_E_MISSING_COLUMN' },
  });
});

test('the error about a key that may be undefined says so', async () => {
  expect(parseJson(await check('optional.ts'))).toMatchObject({
    error: { message: expect.stringContaining('state may be undefined') as unknown },
  });
});

test("the project's aliases and globals apply, and missing declarations and other files do not matter", async () => {
  const { properties } = parseJson(await check('project/src/job.ts', '--strict'));
  expect(properties).toContainEqual(expect.objectContaining({ name: 'types', status: 'passed' }));
});

test("runs the project's compiler if it is an alias of @typescript/typescript6", async () => {
  const { properties } = parseJson(await check('aliased/job.ts'));
  expect(properties).toContainEqual(
    expect.objectContaining({ message: 'TypeScript 6.0.99 finds no error' }),
  );
});

test('a syntax error is reported as by any other command', async () => {
  expect(parseJson(await check('broken.ts'))).toMatchObject({
    error: { code: 'LISPING_E_JOB_COMPILE' },
  });
});

test('the compiler is outside the time limit', async () => {
  const result = await sandbox.lisping(
    'check',
    'slow/job.ts',
    '--input=orders.csv',
    '--time-limit=2',
    '--json',
  );
  expect(parseJson(result)['properties']).toContainEqual(
    expect.objectContaining({ name: 'types', status: 'passed' }),
  );
});

test('a compiler that cannot finish makes the check inconclusive', async () => {
  expect(parseJson(await check('killed/job.ts'))).toMatchObject({
    verdict: 'inconclusive',
    error: {
      code: 'LISPING_E_INCONCLUSIVE',
      hint: expect.stringContaining('--no-types') as unknown,
    },
  });
});

test('"types" may name a package outside @types', async () => {
  expect(parseJson(await check('nest/job.ts'))).toMatchObject({
    error: { code: 'LISPING_E_TYPES' },
  });
});
