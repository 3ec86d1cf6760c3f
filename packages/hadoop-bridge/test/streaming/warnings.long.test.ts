// A Streaming child applies the job's environment, and its warnings survive Hadoop's counters.
import { job, warningKindOf, warningsIn, withInstructions } from '@lisping/core';
import { digestOfPath, jobEnvironment, NODE_MAJOR } from '@lisping/runtime/host';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { findSymptom } from '../../src/submit/diagnose/symptoms.ts';
import { jobCounters } from '../../src/submit/output/counters.ts';
import { prepareJob, type PreparedJob } from '../support/children.ts';

const SOURCE = `import { job } from 'lisping';
const { CITY, NEEDLE } = process.env;
export default job({
  map: (_line, emit) => emit([CITY, NEEDLE, new Date(0).getHours(), (0.5).toLocaleString()].join('|')),
});`;

let prepared: PreparedJob;
beforeAll(async () => {
  const environment = jobEnvironment({ CITY: 'Tokyo', TZ: 'Asia/Tokyo' }, { NEEDLE: 'oak' });
  prepared = await prepareJob(SOURCE, job({ map() {} }), { environment });
});
afterAll(() => prepared.remove());

test('passes variables, and reports the first description and the total count', () => {
  const [first = [], second = []] = ['0', '1'].map((task) => {
    const { out, log } = prepared.map('0\ta\n', {
      mapreduce_task_partition: task,
      LC_ALL: 'sv_SE',
    });
    expect(out).toBe('Tokyo||9|0.5\n');
    expect(log.at(-1)).toMatch(/^lisping:warning LISPING_W_ENVIRONMENT: The job reads NEEDLE/);
    return log.flatMap((line) => {
      // Hadoop's limits on the lengths of a group and a name.
      const [, group, name = '', n] = /:counter:([^,]{1,127}),([^,]{1,63}),(\d+)$/.exec(line) ?? [];
      return group === undefined ? [] : [{ group, name, total: Number(n) }];
    });
  });
  const totals = jobCounters([...second, ...first]);
  expect(warningsIn(totals)).toMatchObject([{ hint: 'Pass --env NEEDLE="$NEEDLE".' }]);
  expect(Object.entries(totals).flatMap(([name, n]) => (warningKindOf(name) ? n : []))).toEqual([
    2,
  ]);
  expect(warningsIn(jobCounters(second))).toMatchObject([
    {
      message:
        "The program's own code reads a variable of this machine that a cluster does not get",
      count: 1,
    },
  ]);
});

test('a task on another major version of Node and another architecture than its client warns', () => {
  const preload =
    "Object.defineProperty(process.versions, 'node', { value: '99.1.0' }); Object.defineProperty(process, 'arch', { value: 'mips' })";
  const { log } = prepared.map('0\ta\n', {
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(preload)}`,
  });
  expect(log.join('\n')).toContain(
    `LISPING_W_NODE_VERSION: Tasks ran on Node 99, but this command runs on Node ${NODE_MAJOR}.`,
  );
  expect(log.join('\n')).toContain(
    `LISPING_W_ARCHITECTURE: Tasks ran on mips, but this command runs on ${process.arch}.`,
  );
});

test('a task on a Node that is too old fails, and its exit code tells the client why', () => {
  const preload = "Object.defineProperty(process.versions, 'node', { value: '25.9.0' })";
  const { code, out, log } = prepared.map('0\ta\n', {
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(preload)}`,
  });
  expect(out).toBe('');
  expect(log).toEqual([expect.stringMatching(/needs Node 26 or later, .* runs on Node 25\.9\.0/)]);
  expect(findSymptom([`subprocess failed with code ${code}`])?.symptom).toMatchObject({
    cause: 'Node.js on a cluster node is older than version 26',
    hint: expect.stringMatching(/--ship-node.*install Node 26/),
  });
});

test('reports a file and a module that the bundle lacks, although the job catches the errors', async () => {
  const source = `import { existsSync } from 'node:fs';
import { job } from 'lisping';
const found = existsSync(new URL('../blocked.txt', import.meta.url));
for (const name of ['optional', './de']) try { require(name); } catch {}
export default job({ map: (_line, emit) => emit(String(found)) });`;
  const own = await prepareJob(source, job({ map() {} }));
  onTestFinished(() => own.remove());
  const { log } = own.map('0\ta\n');
  expect(log.filter((line) => line.startsWith('lisping:warning'))).toEqual([
    expect.stringMatching(/UNBUNDLED: .*:3 looks for blocked\.txt/),
    expect.stringMatching(/UNBUNDLED: .*:4 requires "\.\/de"/),
  ]);
});

test('a task fails for a file and a module that only the client has', async () => {
  const source = `import { existsSync } from 'node:fs';
import { job } from 'lisping';
existsSync(new URL('./blocked.txt', import.meta.url));
for (const name of ['./xx', './de']) try { require(name); } catch {}
export default job({ map() {} });`;
  const own = await prepareJob(source, job({ map() {} }), {
    siblings: { 'blocked.txt': '', 'de.js': '' },
    parameters: withInstructions({}, { allowedStops: [] }),
  });
  onTestFinished(() => own.remove());
  expect(own.map('0\ta\n').failure?.error).toMatchObject({
    code: 'LISPING_E_STOPPED',
    message: expect.stringMatching(/looks for blocked\.txt.*requires "\.\/de"/),
  });
});

test('a task fails for a copied variable and a file in the working directory of the client', async () => {
  const source = `import { existsSync } from 'node:fs';
import { job } from 'lisping';
export default job({ map: (_line, emit) => emit(String([{ ...process.env }.RATE, existsSync('a.txt')])) });`;
  const facts = { spelled: ['RATE'], clientFiles: [digestOfPath('a.txt')] };
  const own = await prepareJob(source, job({ map() {} }), {
    environment: { ...jobEnvironment({}, { RATE: '5' }), ...facts },
    parameters: withInstructions({}, { allowedStops: [] }),
  });
  onTestFinished(() => own.remove());
  expect(own.map('0\ta\n').log.join('\n')).toMatch(/reads RATE .* looks for a\.txt/);
});
