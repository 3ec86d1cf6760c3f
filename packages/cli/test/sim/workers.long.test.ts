// `lisping sim --workers` on real threads. run-schedules.test.ts covers the cache's corner cases.
import { afterEach, expect, test } from 'vitest';
import { createSandbox, parseJson, type Sandbox } from '../support/lisping.ts';

let sandbox: Sandbox;
afterEach(() => sandbox.remove());

/** Each thread leaves a file. The first thread is slow until a helper has run the last pass. */
const PIPELINE = `
  import { readdirSync, writeFileSync } from 'node:fs';
  import { threadId } from 'node:worker_threads';
  import { job, pipeline, sum } from 'lisping';

  const { RUN, WAIT, FAIL, EXIT } = process.env;
  const threads = () => readdirSync('.').filter((name) => name.startsWith(RUN + '-')).length;
  globalThis.isFirst ??= threads() === 0;
  const count = job({
    map: (line, emit) => emit(line, 1),
    reduce: (line, counts, emit) => emit(line, sum(counts)),
  });
  const total = job({
    map(record, emit, context) {
      writeFileSync(RUN + '-' + threadId, '');
      if (EXIT && !isFirst) process.exit(3);
      if (WAIT && threads() < 2) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
      emit('lines', FAIL && context.attempt === 1 ? 0 : 1);
    },
    reduce: (key, counts, emit) => emit(key, sum(counts)),
  });
  export default pipeline([count, total]);`;

async function simulate(workers: number, environment: Record<string, string>, ...flags: string[]) {
  const result = await sandbox.lispingWithEnv(
    { RUN: `thread${workers}`, WAIT: workers > 1 ? 'yes' : '', ...environment },
    ...'sim job.ts --input in --replicas 3 --seed s --no-memo --no-shrink --json'.split(' '),
    `--workers=${workers}`,
    ...flags,
  );
  const threads = sandbox.listFiles().filter((name) => name.startsWith(`thread${workers}-`)).length;
  const stdout = result.stdout.replaceAll(/"wallMilliseconds": \d+/g, '"wallMilliseconds": 0');
  return { json: parseJson({ ...result, stdout }), threads };
}

const MANY = ['--schedules', '60', '--fail-rate', '1'];

test.each([
  ['passed', {}, [], [2, 7]],
  ['failed', { FAIL: 'yes' }, ['--keep-going'], [3]],
  ['passed', { EXIT: 'yes' }, [], [3]],
])(
  'one and several workers agree that a pipeline %s with %j',
  async (verdict, environment, flags, counts) => {
    sandbox = createSandbox({ 'job.ts': PIPELINE, in: 'a\n' });
    const alone = await simulate(1, environment, ...MANY, ...flags);
    expect(alone).toMatchObject({ json: { verdict, schedules: 60 }, threads: 1 });
    for (const workers of counts) {
      const { json, threads } = await simulate(workers, environment, ...MANY, ...flags);
      expect(json).toEqual(alone.json);
      expect(threads).toBeGreaterThan(1);
      expect(threads).toBeLessThanOrEqual(workers);
    }
  },
);

test('a short run starts no helper', async () => {
  sandbox = createSandbox({ 'job.ts': PIPELINE, in: 'a\n' });
  expect(await simulate(7, { WAIT: '' }, '--schedules', '3')).toMatchObject({ threads: 1 });
});
