// One test each of `run`, `sim` and `check` as commands. All other tests of commands are in the
// tier `long`.
import { expect, test } from 'vitest';
import { WORD_COUNT } from '../support/jobs.ts';
import { parseJson, useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({
  'words.txt': 'b a\nb\n',
  'count.ts': WORD_COUNT,
  'random.mjs': `import { lines, read } from 'lisping';
export default read('words', lines()).map(() => Math.random());`,
});

const COUNTS = 'a\t1\nb\t2\n';

test('run reads standard input and writes standard output', async () => {
  const { process, result } = sandbox.start('run', 'count.ts', '--input=-', '--output=-');
  process.stdin?.end('b a\nb\n');
  expect(await result).toMatchObject({ code: 0, stdout: COUNTS });
});

test('sim writes the output of a simulated cluster', async () => {
  const flags = [
    '--input=words.txt',
    '--output=simulated',
    '--replicas=3',
    '--reduces=1',
    '--json',
  ];
  const result = await sandbox.lisping('sim', 'count.ts', ...flags);
  expect(parseJson(result)).toMatchObject({ verdict: 'passed' });
  expect(sandbox.readDirectory('simulated')['part-00000']).toBe(COUNTS);
});

test('check finds the line that makes a program nondeterministic', async () => {
  const result = await sandbox.lisping('check', 'random.mjs', '--input=words.txt');
  expect(result.code).toBe(1);
  expect(result.stdout + result.stderr).toContain('random.mjs:2');
});
