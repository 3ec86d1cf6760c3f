// Simulates a pipeline that records which threads have run it, for the tests of
// `lisping sim --workers`.
import { expect, onTestFinished } from 'vitest';
import { createSandbox, parseJson } from '../../support/lisping.ts';

/** Each thread leaves a file. The first thread is slow until a helper has run the last pass. */
const PIPELINE = `
  import { readdirSync, writeFileSync } from 'node:fs';
  import { threadId } from 'node:worker_threads';
  import { job, pipeline, sum } from 'lisping';

  const { RUN, WAIT, FAIL, EXIT } = process.env;
  const threads = () => readdirSync('.').filter((name) => name.startsWith(RUN + '-')).length;
  globalThis.isFirst ??= threads() === 0;
  // Only the top level may write a file. It runs again before each task.
  if (globalThis.hasMapped) writeFileSync(RUN + '-' + threadId, '');
  const count = job({
    map: (line, emit) => emit(line, 1),
    reduce: (line, counts, emit) => emit(line, sum(counts)),
  });
  const total = job({
    map(record, emit, context) {
      if (EXIT && !isFirst && globalThis.hasMapped) process.exit(3);
      globalThis.hasMapped = true;
      if (WAIT && threads() < 2) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
      emit('lines', FAIL && context.attempt === 1 ? 0 : 1);
    },
    reduce: (key, counts, emit) => emit(key, sum(counts)),
  });
  export default pipeline([count, total]);`;

type Environment = Readonly<Record<string, string>>;

/**
 * Returns the result without its wall time, and the number of threads that have run the last pass.
 */
export async function simulateOnWorkers(
  workers: number,
  environment: Environment,
  ...flags: string[]
): Promise<{ json: Record<string, unknown>; threads: number }> {
  const sandbox = createSandbox({ 'job.ts': PIPELINE, in: 'a\n' });
  onTestFinished(() => sandbox.remove());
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

/**
 * Expects each of these numbers of workers to use helper threads, and to give the result of one
 * worker.
 */
export async function expectSameResult(
  verdict: string,
  environment: Environment,
  counts: readonly number[],
): Promise<void> {
  const flags = [
    '--schedules=60',
    '--fail-rate=1',
    ...(verdict === 'failed' ? ['--keep-going'] : []),
  ];
  const alone = await simulateOnWorkers(1, environment, ...flags);
  expect(alone).toMatchObject({ json: { verdict, schedules: 60 }, threads: 1 });
  for (const workers of counts) {
    const { json, threads } = await simulateOnWorkers(workers, environment, ...flags);
    expect(json).toEqual(alone.json);
    expect(threads).toBeGreaterThan(1);
    expect(threads).toBeLessThanOrEqual(workers);
  }
}
