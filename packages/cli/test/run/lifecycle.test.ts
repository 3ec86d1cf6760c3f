// Setup and cleanup functions give the same output in the local engine and in the simulator.
import { afterAll, expect, test } from 'vitest';
import { createSandbox, parseJson } from '../support/lisping.ts';

const sandbox = createSandbox({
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
  'throws.mjs': `import { job } from 'lisping';
    export default job({
      map() {},
      mapCleanup() { throw new Error('no'); },
    });`,
});
afterAll(() => sandbox.remove());

test.each([[['run']], [['sim', '--fail-rate=0.3', '--schedules=5', '--seed=1', '--no-memo']]])(
  '%j: every task has its own state, and only an empty reducer skips its functions',
  async ([command = '', ...flags]) => {
    const args = ['totals.mjs', '--input=in', `--output=${command}`, ...flags];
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
      code: 'LISPING_E_MAP_THREW',
      message: expect.stringContaining('mapCleanup() threw Error: no'),
      where: { line: 4 },
    });
    expect(parseJson(result)['error']).not.toHaveProperty('record');
  },
);
