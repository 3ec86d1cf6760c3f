// A mistake gets one verdict from every function and matcher, whether the program is a path or an
// import. So does the same line below a comment that excuses it.
import { execFile } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, test } from 'vitest';
import { ROOT } from '../support/cli.ts';
import { useSandbox } from '../support/lisping.ts';

const MISTAKES = {
  DECIMAL_EQUALITY: 'row.billed !== row.paid',
  TIME_SPELLING: "row.at >= '2026-03-01T00:00:00Z'",
  OPERAND_TYPES: 'row.at - 1 > 0',
  NULL_AS_ZERO: 'row.gust < 10',
  MISSING_COLUMN: "row.staus !== 'paid'",
};

/** The analysis of the plan finds a mistake in the operator's function, and a guard one in `f`. */
const PLACES = { direct: 'f', helper: '(row) => [row].map(f)[0]' };

const DOORS = ['run', 'check', 'simulate', 'toPassCheck', 'toSurviveFaults'];

const CASES = Object.entries(MISTAKES).flatMap(([name, expression]) =>
  [false, true].map((isExcused) => ({ code: `LISPING_W_${name}`, expression, isExcused })),
);

const sandbox = useSandbox({
  ...Object.fromEntries(
    CASES.flatMap(({ code, expression, isExcused }, at) =>
      Object.entries(PLACES).map(([place, f]) => [
        `${place}-${at}.ts`,
        `import { csv, read } from 'lisping';
const money = 'decimal(9,2)';
const schema = { billed: money, paid: money, at: 'timestamp', gust: 'int?', status: 'string' } as const;
const f = (row: any) =>
  // ${isExcused ? `lisping-allow ${code}` : ''}
  ${expression};
export default read('t', csv({ header: false, schema })).map(${f});`,
      ]),
    ),
  ),
  'cycle.mjs': `#!/usr/bin/env node\r
import './other.mjs';
export function net(gross, tax) {
  return gross // pre-tax, in cents
    - tax;
}
try { net(1, 2) < net.x.y; } catch ({ stack }) { console.log(/cycle.mjs:[\\d:]+/.exec(stack)[0]); }`,
  'other.mjs': "import { net } from './cycle.mjs'; console.log(net(10, 3));",
  'package.json': '{ "type": "module" }',
  'doors.mjs': `import { check, run, simulate } from 'lisping';
import { matchers } from 'lisping/testing';
const options = { input: { lines: ['9.50,9.50,2026-03-01T00:00:00Z,,paid'] }, types: false };
const describe = ({ verdict, error, warnings }) => [verdict === 'passed', error ?? warnings];
const match = ({ pass, message }) => [pass, pass ? [] : message()];
const doors = {
  run: (job) => run(job, options).then(({ warnings }) => [true, warnings], (error) => [false, error]),
  check: (job) => check(job, options).then(describe),
  simulate: (job) => simulate(job, options).then(describe),
  toPassCheck: (job) => matchers.toPassCheck(job, options).then(match),
  toSurviveFaults: (job) => matchers.toSurviveFaults(job, { ...options, schedules: 1 }).then(match),
};
const results = {};
const [names, ...files] = process.argv.slice(2);
for (const file of files)
  for (const [form, job] of [['path', file], ['import', (await import('./' + file)).default]])
    for (const door of names.split(',')) results[file + ' ' + form + ' ' + door] = await doors[door](job);
console.log(JSON.stringify(results));`,
});

beforeAll(() => {
  mkdirSync(sandbox.file('node_modules'), { recursive: true });
  symlinkSync(join(ROOT, 'packages/cli'), sandbox.file('node_modules/lisping'), 'junction');
});

async function runWithHook(...args: string[]): Promise<string> {
  const command = ['--import', 'lisping/register', ...args];
  return (await promisify(execFile)(process.execPath, command, { cwd: sandbox.file('.') })).stdout;
}

test('code outside a task runs as without the hook', async () => {
  expect(await runWithHook('cycle.mjs')).toBe('7\ncycle.mjs:7:25\n');
});

test.each(CASES)('$code, excused: $isExcused', async (each) => {
  const files = Object.keys(PLACES).map((place) => `${place}-${CASES.indexOf(each)}.ts`);
  // The functions treat all guards alike, so one guard goes through all of them.
  const doors = each.code === CASES[0]?.code ? DOORS : ['run'];
  const stdout = await runWithHook('doors.mjs', doors.join(), ...files);
  const results = Object.entries(JSON.parse(stdout) as Record<string, [boolean, unknown]>);
  expect(results).toHaveLength(4 * doors.length);
  for (const [door, [passes, details]] of results) {
    const text = JSON.stringify(details);
    expect([door, passes], text).toEqual([door, each.isExcused]);
    if (each.isExcused) expect(details, door).toEqual([]);
    else expect(text.replaceAll(/(\\n| )+/g, ' '), door).toContain(`// lisping-allow ${each.code}`);
  }
});
