// Setup and cleanup functions, and side files, give the same output in the local engine and in the
// simulator.
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';

const sandbox = useSandbox({
  'in/a': 'x\ny\nz\n',
  'in/b': 'x\n',
  'in/empty': '',
  // No variable is ever reset, so the output is right only if each task has its own.
  'totals.mjs': `import { job, sum } from 'lisping';
    let [lines, keys, total] = [0, 0, 0];
    export default job({
      reduces: 3,
      mapSetup() { lines += 100; },
      map() { lines++; },
      mapCleanup(emit) { emit('lines', lines); emit('tasks', 1); },
      combine: sum,
      partition: (key) => (key === 'lines' ? 0 : 1),
      reduceSetup() { keys += 10; },
      reduce(key, values) { keys++; total += sum(values); },
      reduceCleanup: (emit) => emit(keys, total),
    });`,
  '_[table].txt': 'side',
  'side.mjs': `import { readFileSync } from 'node:fs';
    import { job } from 'lisping';
    const read = (context) => readFileSync(context.file('table'), 'utf8');
    export default job({
      source: ['x'],
      map: (line, emit, context) => emit(read(context), 1),
      reduce: (key, values, emit, context) => emit(key, read(context)),
    });`,
  'awaits.mjs': `import { job } from 'lisping';
    const one = await Promise.resolve(1);
    export default job({ source: ['x'], mapSetup() {}, map: (line, emit) => emit(line, one) });`,
  'throws.mjs': `import { job } from 'lisping';
    export default job({
      map() {},
      mapCleanup() { throw new Error('no'); },
    });`,
});

test.each([[['run']], [['sim', '--fail-rate=0.3', '--schedules=5', '--seed=1', '--no-memo']]])(
  '%j: every task has its own state, and only an empty reducer skips its functions',
  async ([command = '', ...flags]) => {
    // The job reports on its tasks, so its output is meant to depend on them.
    const allow = '--allow=LISPING_W_PROPERTY';
    const args = ['totals.mjs', '--input=in', `--output=${command}`, allow, ...flags];
    expect(await sandbox.lisping(command, ...args)).toMatchObject({ code: 0 });
    const parts = [0, 1, 2].map((part) => sandbox.readDirectory(command)[`part-0000${part}`]);
    expect(parts).toEqual(['11\t304\n', '11\t3\n', '']);
  },
);

test.each([[['run', '--output=failed']], [['sim', '--no-shrink']]])(
  '%j: a failed cleanup has a source position and no record',
  async (args) => {
    const result = await sandbox.lisping(...args, 'throws.mjs', '--input=in', '--json');
    expect(parseJson(result)['error']).toMatchObject({
      code: 'LISPING_E_JOB_THREW',
      message: expect.stringContaining('mapCleanup() threw Error: no'),
      where: { line: 4 },
    });
    expect(parseJson(result)['error']).not.toHaveProperty('record');
  },
);

test('maps and reduces read a side file, whose path is not a pattern', async () => {
  const result = await sandbox.lisping(
    'run',
    'side.mjs',
    '--file=table=_[table].txt',
    '--output=-',
  );
  expect(result).toMatchObject({ code: 0, stdout: 'side\tside\n' });
});

test('a replay id records its side files, and notices a change', async () => {
  writeFileSync(sandbox.file('changes'), 'old');
  const flags = ['--file=table=changes', '--output=side', '--json'];
  const { replay } = parseJson(await sandbox.lisping('sim', 'side.mjs', ...flags));
  expect(sandbox.readDirectory('side')['part-00000']).toBe('old\told\n');
  expect(await sandbox.lisping('replay', String(replay), 'side.mjs')).toMatchObject({ code: 0 });
  writeFileSync(sandbox.file('changes'), 'new');
  const changed = await sandbox.lisping('replay', String(replay), 'side.mjs', '--json');
  expect(parseJson(changed)['error']).toMatchObject({ code: 'LISPING_E_REPLAY_MISMATCH' });
});

test.each([
  ['other=in/a', 'Missing side file "table"'],
  ['table=in', 'in is not a regular file'],
])('rejects --file %s', async (file, message) => {
  const result = await sandbox.lisping('run', 'side.mjs', '--file', file, '--output=-');
  expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});

test.each([
  ['run', ['LISPING_W_UNUSED_OPTION']],
  ['sim', ['LISPING_W_SHARED_STATE', 'LISPING_W_UNUSED_OPTION']],
])('%s of a job with top-level await and an unused --file warns of %j', async (command, codes) => {
  const args = ['awaits.mjs', '--file=table=side.mjs', `--output=awaits-${command}`, '--json'];
  expect(parseJson(await sandbox.lisping(command, ...args))).toMatchObject({
    warnings: codes.map((code) => ({ code })),
  });
});
