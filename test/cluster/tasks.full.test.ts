// Variations of the tests in tasks.long.test.ts. The tests share one cluster.
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseJson, useSandbox } from '../support/lisping.ts';
import type { LiveCluster } from '../support/live-cluster.ts';
import { CONFINED_FILES, PRINTING_FILES, REUSE_FILES } from './support/task-jobs.ts';
import { expectStop, processesOf, runJob, startTaskCluster } from './support/task-runs.ts';

let cluster: LiveCluster;

beforeAll(async () => {
  cluster = await startTaskCluster();
});
afterAll(() => cluster.stop());

describe('a task process', () => {
  const sandbox = useSandbox(CONFINED_FILES);
  const run = (...args: string[]) => runJob(sandbox, ...args);

  test.each([
    ['structuredClone(process.env).ONLY_HERE', 'ONLY_HERE from the environment at default.mjs:3'],
    ["attempt(() => process.loadEnvFile('in.txt'))", 'default.mjs:3 looks for in.txt'],
  ])('a task stops at %s, which only the client has', (expression, message) =>
    expectStop(sandbox, cluster, expression, message),
  );

  test('an import of node:sqlite explains the sandbox', async () => {
    const program = `import 'node:sqlite';
import { job } from 'lisping';
export default job({ map: (line, emit) => emit(line, 1) });`;
    writeFileSync(sandbox.file('sqlite.mjs'), program);
    expect((await run('sqlite.mjs', '--input', 'in.txt', ...cluster.flags))['error']).toMatchObject(
      {
        message: expect.stringContaining('The task sandbox denies access to node:sqlite'),
        hint: expect.stringContaining('--file'),
      },
    );
  });

  test('every split of a CSV file receives the header', async () => {
    const rows = Array.from({ length: 30 }, (_, n) => `${n},${n % 2 === 0 ? 'even' : 'odd'}\n`);
    writeFileSync(sandbox.file('numbers.csv'), `n,kind\n${rows.join('')}"truncated\n`);
    writeFileSync(
      sandbox.file('by-kind.mjs'),
      `import { csv, job, sum } from 'lisping';
    export default job({
      input: csv({ header: true, quotedNewlines: false, malformed: 'skip' }),
      map: (row, emit) => emit(row.kind, Number(row.n)),
      reduce: (kind, numbers, emit) => emit(kind, sum(numbers)),
    });`,
    );
    const flags = ['--input=numbers.csv', '--output=kinds', '--split-bytes=80', ...cluster.flags];
    const result = await sandbox.lisping('run', 'by-kind.mjs', ...flags, '--json');
    expect(parseJson(result)).toMatchObject({ counters: { 'lisping.malformed_records': 1 } });
    expect(readFileSync(sandbox.file('kinds/part-00000'), 'utf8')).toBe('even\t210\nodd\t225\n');
  });
});

describe('the reuse of a process', () => {
  const sandbox = useSandbox(REUSE_FILES);

  test('two jobs with the same code share no process', async () => {
    const processes = () => processesOf(sandbox, cluster, ['nothing'], 3);
    const [one, other] = await Promise.all([processes(), processes()]);
    expect(one.filter((pid) => other.includes(pid))).toEqual([]);
  });
});

describe('printed output', () => {
  const sandbox = useSandbox(PRINTING_FILES);

  test("a task's error keeps the end of a very long line", async () => {
    const args = ['fails.ts', '--input=one.txt', '--param=by=long', ...cluster.flags];
    expect(await runJob(sandbox, ...args)).toMatchObject({
      error: { printed: expect.stringMatching(/^[^e]{1997}end$/) },
    });
  });
});
