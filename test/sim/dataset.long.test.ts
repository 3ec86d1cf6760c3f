// Dataset programs in `lisping sim`, `lisping replay`, `simulate()` and `check()`.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { check, lines, read, simulate, type JobContext, type SimulateResult } from 'lisping';
import { matchers } from 'lisping/testing';
import { expect, test } from 'vitest';
import { BIN, useSandbox, parseJson } from '../support/lisping.ts';

expect.extend(matchers);

const sandbox = useSandbox({
  'a.txt': '1\n2\n3\n',
  'b.txt': '2\n3\n',
  'throws.ts': `import { lines, read } from 'lisping';
const times = (name: string) => read(name, lines()).map((line) => new Date(Number(line))).distinct();
export default times('a').join(times('b'), (a) => a, (b) => b).crossJoin(times('b'))
  .map(([[a]]) => (a.getTime() === 3 ? a.nothing() : a)).sortBy((time) => time);`,
  'packed.ts': `import { lines, read } from 'lisping';
export default read('t', lines()).map((line, { input }) => (input.file + line === 'b.txt3' ? line.nothing() : line)).distinct();`,
  'rows.csv': `n,note\n${Array.from({ length: 300 }, (_, n) => `${n % 100},"a\nb"\n`).join('')}`,
  'counts.ts': `import { csv, read } from 'lisping';
export default read('t', csv({ header: true })).groupBy('n').aggregate((a) => ({ rows: a.count() }))
  .groupBy('rows').aggregate((a) => ({ keys: a.count() }));`,
  'ids.txt': Array.from({ length: 40_000 }, (_, n) => `${n}\n`).join(''),
  'large-trial.ts': `import { lines, read } from 'lisping';
const ids = read('t', lines()).map((id) => ({ id, copy: id }));
export default ids.leftJoin(ids, 'id', 'id').aggregate((a) => ({ n: a.count(([, match]) => match?.copy !== '') }));`,
  'rounds.ts': `import { lines, read } from 'lisping';
export default read('a', lines()).iterate((rows) => rows.distinct(), { times: 2 });`,
  'endless.ts': `import { lines, read } from 'lisping';
export default read('a', lines())
  .iterate((rows) => rows.distinct(), { maxIterations: 4, changes: (rows) => rows });`,
});

const corpus = (name: string): string => join(import.meta.dirname, '../check', name);
const INPUTS = ['--input', 'a=a.txt', '--input', 'b=b.txt'];

const SHOP = [corpus('right/dataset-shop.ts'), '--input', corpus('testdata/shop')];

test.each([
  ['default', []],
  ['given', ['--reduces=2', '--split-bytes=400']],
])('sim writes the bytes of run, with %s sizes', async (name, sizes) => {
  const args = [...SHOP, ...sizes];
  const faults = ['--replicas=3', '--fail-rate=0.7', '--seed=s', `--report=${name}.html`];
  await sandbox.lisping('run', ...args, `--output=run-${name}`);
  const { stdout } = await sandbox.lisping('sim', ...args, ...faults, `--output=sim-${name}`);
  expect(sandbox.readDirectory(`sim-${name}`)).toEqual(sandbox.readDirectory(`run-${name}`));
  expect(stdout.match(/Pass \d+: distinct .*/g)).toEqual([expect.stringContaining('4 rounds')]);
  expect(stdout.match(/Output equals/g)).toHaveLength(1);
  expect(stdout).toMatch(/ended [1-9]\d* attempts/);
});

test('divides a CSV file and its shuffle among the slots, and replays the swarm in every pass', async () => {
  const args = ['counts.ts', '--input=rows.csv', '--replicas=3', '--faults=swarm', '--seed=s'];
  const { stdout } = await sandbox.lisping('sim', ...args, '--schedules=3', '--trace=sim.ndjson');
  expect(stdout).toMatch(/Pass 1: .* 6 maps, 6 reduces\n.*Pass 2: .* maps, 1 reduce\n/);
  expect(stdout).toContain('Schedules  3 of 3');
  const { replay } = parseJson(await sandbox.lisping('sim', ...args, '--schedules=3', '--json'));
  await sandbox.lisping('replay', String(replay), 'counts.ts', '--trace=replay.ndjson');
  const [first, second] = ['sim', 'replay'].map((name) =>
    readFileSync(sandbox.file(`${name}.ndjson`), 'utf8'),
  );
  expect(first === second).toBe(true); // toBe(second) would print both traces.
});

test('the progress names the pass, and the round of a loop', { tags: 'needs-util-linux' }, () => {
  // A log shows only what takes seconds, but a terminal gets every update. script(1) provides one.
  const command = `'${process.execPath}' '${BIN}' sim rounds.ts --input=a.txt --replicas=2 --seed=s`;
  const { stdout } = spawnSync('script', ['--quiet', '-c', command, '/dev/null'], {
    cwd: sandbox.path,
    env: { ...process.env, TERM: 'xterm', CI: undefined },
    encoding: 'utf8',
  });
  expect([...new Set(stdout.match(/Pass \d of [^·\r]*(?= ·)/g))]).toEqual([
    'Pass 1 of 3',
    'Pass 2 of 3 (round 1)',
    'Pass 2 of 3 (round 2)',
    'Pass 3 of 3',
  ]);
});

test('a failure in a later pass is minimized to rows, and replays', async () => {
  const failed = await sandbox.lisping('sim', 'throws.ts', ...INPUTS, '--replicas=3', '--json');
  const { shrunk } = parseJson(failed) as unknown as SimulateResult;
  const time = '"1970-01-01T00:00:00.003Z"';
  expect(shrunk?.input?.shown.map(({ text }) => text)).toEqual([time]);
  const replayed = await sandbox.lisping('replay', shrunk!.replay, 'throws.ts', '--as-test=t.ts');
  expect(replayed.stdout).toMatch(/map\(\) threw[^]*throws\.ts:4:/);
  expect(readFileSync(sandbox.file('t.ts'), 'utf8')).toContain("'file:lisping-pass-");
});

test('a failure in the second file of a task names that file, also when minimized', async () => {
  const args = ['packed.ts', '--input=t=a.txt', '--input=t=b.txt', '--split-bytes=8MB', '--json'];
  const failed = await sandbox.lisping('sim', ...args);
  const { error, shrunk, tasks } = parseJson(failed) as unknown as SimulateResult;
  expect(tasks.map.total).toBe(1);
  expect(error?.record).toMatchObject({ input: 'b.txt', offset: 2 });
  const replayed = await sandbox.lisping('replay', shrunk?.replay ?? '', 'packed.ts', '--json');
  expect(parseJson(replayed)['error']).toMatchObject({
    record: { input: 'b.txt (minimized)', offset: 0 },
  });
});

test.each([
  ['sim', 'throws.ts', 'LISPING_E_USAGE', 2],
  ['check', 'throws.ts', 'LISPING_E_USAGE', 2],
  ['sim', 'endless.ts', 'LISPING_E_ITERATIONS', 3],
  ['check', 'endless.ts', 'LISPING_E_ITERATIONS', 3],
])('%s %s gives %s with its line', async (command, file, code, line) => {
  const flags = ['--input=a=a.txt', '--sample=all', '--json'];
  if (command === 'check') flags.push('--no-types');
  const result = await sandbox.lisping(command, file, ...flags);
  expect(parseJson(result)['error']).toMatchObject({ code, where: { file, line } });
});

const input = { words: { lines: ['a', 'b', 'b'] }, other: { lines: ['b'] } };
const joined = ({ parameter }: JobContext) =>
  read('words', lines())
    .filter((line) => line !== parameter('skip'))
    .semiJoin(read('other', lines()), String, String)
    .distinct();

test('a function of a context survives faults, on named inputs in memory', async () => {
  const options = { input, parameters: { skip: 'a' }, seed: 's' };
  const knobs = { roundTripsMessages: true } as const; // the name of a pass is no valid job id
  expect(await simulate(joined, { ...options, replicas: 2, faults: [], knobs })).toMatchObject({
    verdict: 'passed',
    output: { records: 1 },
  });
  await expect(joined).toSurviveFaults({ ...options, schedules: 3 });
});

test('check() goes on after an empty pass, and tells which passes got no rows', async () => {
  const counted = (context: JobContext) =>
    joined(context)
      .aggregate((a) => ({ n: a.count() }))
      .sortBy('n');
  const { passes } = await check(counted, { input, parameters: { skip: 'b' } });
  expect(passes.map(({ recordsIn, recordsOut }) => `${recordsIn} ${recordsOut}`)).toEqual([
    '0 0',
    '3 0',
    '0 1',
    '1 1',
  ]);
});

test('a function that no row reached is no warning', async () => {
  const unreached = read('words', lines())
    .map((line) => (line === 'a' ? [line] : []))
    .flatMap((words) => words.slice(1))
    .filter((word) => word !== '')
    .aggregate((a) => ({ n: a.count() }));
  expect(await simulate(unreached, { input: { lines: ['a'] }, replicas: 1 })).toMatchObject({
    verdict: 'passed',
    checked: { unreached: [{ name: 'filter' }] },
    warnings: expect.not.arrayContaining([
      expect.objectContaining({ code: 'LISPING_W_UNTESTED_FUNCTION' }),
    ]),
  });
});

test('the matchers reject a dataset in memory that modifies a row', async () => {
  const sorted = read('words', lines())
    .map((line) => line.split(' '))
    .map((words) => words.sort());
  const options = { input: { lines: ['b a'] }, seed: 's' };
  await expect(sorted).not.toPassCheck(options);
  await expect(sorted).not.toSurviveFaults({ ...options, schedules: 1 });
});

test('a trial that is large enough to be judged early equals the reference run', async () => {
  const flags = ['--input=ids.txt', '--schedules=1', '--replicas=1', '--json'];
  const result = await sandbox.lisping('sim', 'large-trial.ts', ...flags);
  expect(parseJson(result)).toMatchObject({ verdict: 'passed' });
});
