// A command, its function and its matcher agree on each kind of finding.
import { check, simulate, type CheckOptions } from 'lisping';
import { matchers } from 'lisping/testing';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { parseJson, useSandbox } from '../support/lisping.ts';

const program = (code: string): string => `import { csv, job, pipeline, read } from 'lisping';
let n;
const map = (line, emit) => emit(...line.split(','));
export default ${code};`;
const afterLists = (result: string): string =>
  program(`pipeline([
    job({ map, reduce: (who, items, emit) => emit(who, [...items]) }),
    job({ map: ([who, items], emit) => emit(who, ${result}) }),
  ])`);

const sandbox = useSandbox({
  'in.csv': 'who,item\nada,tea\nada,jam\nbob,tea\n',
  'splits.mjs': program(
    'job({ mapSetup() { n = 0; }, map(line, emit) { if (n++) emit(line, 1); } })',
  ),
  'reduces.mjs': program(
    'job({ map, reduceSetup() { n = 0; }, reduce: (who, _, emit) => emit(who, n++) })',
  ),
  'column.mjs': program(
    `read('in', csv({ header: true, schema: { who: 'string' } })).filter((row) => row.whoo !== 'ada')`,
  ),
  'clock.mjs': program("(n = Date.now(), read('in', csv({ header: true })).map(() => n))"),
  'length.mjs': afterLists('items.length'),
  'first.mjs': afterLists('items[0]'),
});

const SCHEDULE = { replicas: 2, failRate: 0 };
type Options = Pick<CheckOptions, 'input' | 'seed' | 'allow'>;

describe.each([
  { command: ['check'], call: check, match: matchers.toPassCheck },
  {
    command: ['sim', '--replicas=2'],
    call: (job: string, options: Options) => simulate(job, { ...options, ...SCHEDULE }),
    match: (job: string, options: Options) =>
      matchers.toSurviveFaults(job, { ...options, ...SCHEDULE }),
  },
])('$command.0', ({ command, call, match }) => {
  const runCommand = (job: string, ...flags: string[]) =>
    sandbox.lisping(...command, job, '--input=in.csv', '--seed=1', '--json', ...flags);

  test.each([
    ['splits.mjs', [], 'LISPING_E_SPLIT_BOUNDARIES'],
    ['splits.mjs', ['LISPING_W_INTERMEDIATE_ORDER'], 'LISPING_E_SPLIT_BOUNDARIES'],
    ['splits.mjs', ['LISPING_W_PROPERTY'], null],
    ['reduces.mjs', [], 'LISPING_E_REDUCE_COUNT'],
    ['reduces.mjs', ['LISPING_W_PROPERTY'], null],
    ['column.mjs', [], 'LISPING_E_MISSING_COLUMN'],
    ['column.mjs', ['LISPING_W_MISSING_COLUMN'], null],
    ['clock.mjs', [], 'LISPING_E_NONDETERMINISTIC'],
    ['length.mjs', [], null],
    ['first.mjs', ['LISPING_W_INTERMEDIATE_ORDER'], 'LISPING_E_VALUE_ORDER'],
  ] as const)('%s, allowing %j, has the error %s', async (job, allow, code) => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    const expected = code === null ? { verdict: 'passed' } : { verdict: 'failed', error: { code } };
    const ofCommand = await runCommand(job, ...allow.map((each) => `--allow=${each}`));
    expect(parseJson(ofCommand)).toMatchObject(expected);
    expect(ofCommand.code).toBe(code === null ? 0 : 1);
    const options = { input: sandbox.file('in.csv'), seed: 1, allow };
    expect(await call(sandbox.file(job), options)).toMatchObject(expected);
    expect((await match(sandbox.file(job), options)).pass).toBe(code === null);
  });

  test("the command's hint has the flag", async () => {
    expect((await runCommand('splits.mjs')).stdout).toContain('`--allow LISPING_W_PROPERTY`');
  });

  test('--strict rejects an order between two jobs', async () => {
    expect(parseJson(await runCommand('length.mjs', '--strict'))).toMatchObject({
      error: { code: 'LISPING_E_STRICT', message: expect.stringContaining('INTERMEDIATE_ORDER') },
    });
  });
});
