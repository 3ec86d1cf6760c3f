// `lisping explain`, and the names that it shares with the summary of a run.
import { expect, test } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';

const sandbox = useSandbox({
  'double.ts': `import { fromRows, lines, read } from 'lisping';
console.log('loading');
const doubled = read('numbers', lines()).map(Number).iterate(
  (numbers) => numbers.crossJoin(fromRows([2])).map(([n, factor]) => n * factor),
  { times: 3 },
);
export default doubled.sortBy((n) => n);`,
  'settings.ts': `import { env } from 'node:process';
import { job } from 'lisping';
const name = [env.NAME, new Date(0).getHours(), (1234.5).toLocaleString()].join(' ');
export default job({ name, map() {} });`,
  'numbers.txt': '2\n1\n',
});

test('--json has the passes, their edges and the places of their operators', async () => {
  const result = await sandbox.lisping('explain', 'double.ts', '--input=numbers.txt', '--json');
  const crossJoin = {
    text: 'crossJoin current with rows',
    side: 1,
    where: { file: 'double.ts', line: 4 },
  };
  expect(parseJson(result)).toMatchObject({
    inputs: [{ name: 'numbers', files: 1, bytes: 4 }],
    passes: [
      { inputs: [{ input: 'numbers' }], reduce: [], output: null },
      { name: 'collect for broadcast' },
      { inputs: [{ pass: 0, carried: 2, operators: [crossJoin, { text: 'map' }] }] },
      {
        maySample: true,
        reduce: [{ text: 'sortBy a function' }],
        output: { format: 'jsonLines', parts: 1 },
      },
    ],
    loops: [{ first: 2, last: 2, rounds: 3, where: { line: 3 } }],
  });
});

test('the summary of a run has one row for all rounds of a pass', async () => {
  const explained = await sandbox.lisping('explain', 'double.ts');
  expect(explained.stdout).toContain('┏ Repeat 3 times  double.ts:3\n┃ Pass 3: map  double.ts:4\n');
  const { stdout } = await sandbox.lisping(
    'run',
    'double.ts',
    '--input=numbers.txt',
    '--output=out',
  );
  expect(stdout).toMatch(
    /Pass {2}3: map \| crossJoin current with rows: broadcast \| 3 rounds\s+6 → 6 records\s.*\n( +Rows .*\n)+ +Pass {2}4: sortBy/,
  );
  expect(sandbox.readDirectory('out')['part-00000']).toBe('8\n16\n');
});

test('the job file loads with the variables, time zone and locale of its tasks', async () => {
  const machine = { TZ: 'America/Lima', LC_ALL: 'de_DE.UTF-8' };
  const flags = ['--env=NAME=daily', '--env=TZ=Asia/Tokyo', '--json'];
  const result = await sandbox.lispingWithEnv(machine, 'explain', 'settings.ts', ...flags);
  expect(parseJson(result)).toMatchObject({ job: 'daily 9 1,234.5' });
});
