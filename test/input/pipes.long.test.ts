// `lisping run` with `--input -` and `--output -`.
import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeAll, expect, test } from 'vitest';
import { jobFile } from '../support/jobs.ts';
import { useSandbox, parseJson } from '../support/lisping.ts';

const sandbox = useSandbox({
  'tmp/keep': '',
  'prints.ts': jobFile(
    `map(line, emit) { console.log('saw', line); emit(line, 1); }, reduce(key, ones, emit) { emit(key, sum(ones)); },`,
  ),
  'noisy.ts': jobFile(
    `map(line, emit) {
      execSync('echo child', { stdio: 'inherit' });
      spawnSync('echo', ['by number'], { stdio: ['ignore', 1, 2] });
      writeSync(1, 'logger\\n');
      appendFileSync('/dev/stdout', 'by path\\n');
      emit(line, String(execSync('printf captured')));
    },`,
    `import { execSync, spawnSync } from 'node:child_process';
    import { appendFileSync, writeSync } from 'node:fs';
    spawnSync('cat', { stdio: ['inherit', 'ignore', 'ignore'] });`,
  ),
  'table.ts': jobFile(
    `output: csv({ columns: ['wörd', 'n'], header: true }), map(line, emit) { emit(line, 'n'); },
    partition: (key) => (key === 'a' ? 1 : 3), reduce(key, _, emit) { emit(key, 'n'); },`,
  ),
  'rows.ts': `import { csv, lines, read } from 'lisping';
    export default read('words', lines()).map((word) => ({ word })).write(csv({ schema: { word: 'string' }, header: true }));`,
  'floods.ts': jobFile(
    `source: [1], map(_, emit) { for (let i = 0; i < 3e5; i++) emit(i, 'text'); },`,
  ),
});
let files: string[];
beforeAll(() => {
  files = sandbox.listFiles();
});
const start = (...args: readonly string[]) =>
  sandbox.startWithEnv({ TMPDIR: sandbox.file('tmp') }, 'run', ...args);

afterEach(() => expect(sandbox.listFiles()).toEqual(files));

test('reads stdin and writes only the records to stdout', async () => {
  const { process: child, result } = start('prints.ts', '--input', '-', '--output', '-', '--quiet');
  child.stdin?.end('b\na\nb\n');
  expect(await result).toMatchObject({
    code: 0,
    stdout: 'a\t1\nb\t2\n',
    stderr: 'saw b\nsaw a\nsaw b\n',
  });
});

test('a child process or a logger neither reads the input nor writes into the data', async () => {
  const { process: child, result } = start('noisy.ts', '--input', '-', '--output', '-', '--quiet');
  child.stdin?.end('a\n');
  expect(await result).toMatchObject({
    stdout: 'a\tcaptured\n',
    stderr: 'child\nby number\nlogger\nby path\n',
  });
});

test.each([
  // The first part is empty, and the last row looks like the header.
  ['table.ts', ['--reduces', '4'], 'a\nwörd\n', 'wörd,n\na,n\n"wörd",n\n'],
  ['rows.ts', ['--split-bytes', '2'], 'a\nb\nc\n', 'word\na\nb\nc\n'],
])('prints one header for the parts of %s', async (job, flags, input, stdout) => {
  const { process: child, result } = start(job, '--input', '-', '--output', '-', ...flags);
  child.stdin?.end(input);
  expect(await result).toMatchObject({ code: 0, stdout });
});

test('succeeds quietly if the reader closes the pipe', async () => {
  const { process: child, result } = start('floods.ts', '--output', '-', '--quiet');
  child.stdout?.once('data', () => child.stdout?.destroy());
  expect(await result).toMatchObject({ code: 0, stderr: '' });
});

test('Ctrl-C stops a run that waits for stdin', async () => {
  const { process: child, result } = start('prints.ts', '--input', '-', '--output', 'out');
  while (!readdirSync(sandbox.path).some((name) => name.includes('.lisping-'))) await sleep(20);
  child.kill('SIGINT');
  expect((await result).code).toBe(130);
});

test('--json with --output - is a usage error', async () => {
  const result = await start('floods.ts', '--output', '-', '--json').result;
  expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_USAGE' } });
});
