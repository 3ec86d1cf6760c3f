// `lisping sim --workload`: its summary, its errors, and replaying it.
// @module-tag long
import { afterEach, describe, expect, test } from 'vitest';
import { parseJson, createSandbox, type Sandbox } from '../support/lisping.ts';

let sandbox: Sandbox;
afterEach(() => sandbox.remove());

const MIB = 1024 * 1024;
const row = (...fields: readonly (string | number)[]): string => `${fields.join('\t')}\n`;
const SWIM =
  row('job0', 0, 0, 1200 * MIB, 300 * MIB, MIB) +
  row('job1', 7, 7, 100, 0, 50) +
  row('job2', 30, 23, 2000 * MIB, 600 * MIB, MIB, 'a/path');
const SLS = JSON.stringify({
  'job.id': 'one',
  'job.tasks': [
    { 'container.type': 'map', 'duration.ms': 4000, count: 30 },
    { 'container.type': 'reduce', 'duration.ms': 2000 },
  ],
});
const FAULTS = JSON.stringify([
  { at: 5_000_000, kind: 'crash', target: 'primary', disk: 'kept', until: 8_000_000 },
  { at: 9_000_000, kind: 'crash', target: 'replica-1', disk: 'wiped', until: 20_000_000 },
]);

describe('lisping sim --workload', () => {
  test('runs a SWIM trace and summarizes its jobs', async () => {
    sandbox = createSandbox({ 'day.tsv': SWIM });
    const args = ['sim', '--workload', 'day.tsv', '--replicas', '8', '--seed', 's'];
    const result = await sandbox.lisping(...args, '--fail-rate', '0.4', '--json');
    expect(result).toMatchObject({ code: 0, stderr: '' });
    expect(parseJson(result)).toMatchObject({
      job: 'day.tsv',
      verdict: 'passed',
      tasks: { map: { total: 27 }, reduce: { total: 5 } },
      workload: {
        name: 'day.tsv',
        jobs: { total: 3, succeeded: 3, failed: 0, cancelled: 0 },
        tasks: { maps: 27, reduces: 5 },
        latencyMicroseconds: { p50: expect.any(Number), max: expect.any(Number) },
      },
    });
    const text = await sandbox.lisping(...args);
    expect(text.stdout).toContain('jobs 3 ─▸ map 27 ─▸ reduce 5');
    expect(text.stdout).toMatch(/Jobs {2}3 succeeded[^]*slot utilization [\d.]+%[^]*PASSED/);
    expect(text.stdout).toContain('--workload day.tsv');
  });

  test('replays a schedule with faults, and refuses a different workload file', async () => {
    sandbox = createSandbox({ 'jobs.json': SLS, 'faults.json': FAULTS, 'other.json': `${SLS}\n` });
    const args = ['sim', '--workload', 'jobs.json', '--replicas', '4', '--faults', 'faults.json'];
    const first = parseJson(await sandbox.lisping(...args, '--json'));
    expect(first).toMatchObject({ verdict: 'passed', faults: { crash: 2 } });
    const id = String(first['replay']);
    const again = await sandbox.lisping('replay', id, 'jobs.json', '--json');
    expect((await sandbox.lisping('replay', id)).stderr).toContain('needs its workload file');
    expect(parseJson(again)).toMatchObject({ verdict: 'passed', traceHash: first['traceHash'] });
    const other = await sandbox.lisping('replay', id, 'other.json');
    expect(other.code).toBe(2);
    expect(other.stderr).toContain('other.json differs from the workload');
  });

  test('prints no latency if no job succeeded, and attributes that to the fault', async () => {
    const hangs = { at: 0, kind: 'task', target: '*', task: 'map-0', effect: 'hangs' };
    const faults = JSON.stringify([{ ...hangs, until: 100_000_000_000 }]);
    sandbox = createSandbox({ 'jobs.json': SLS, 'faults.json': faults });
    const args = ['sim', '--workload', 'jobs.json', '--replicas', '4', '--faults', 'faults.json'];
    const { code, stdout, stderr } = await sandbox.lisping(...args);
    expect(code).toBe(1);
    expect(stdout).toContain('Latency  n/a (no job succeeded)');
    expect(stdout + stderr).toContain('An injected task fault outlasted every retry');
  });

  test('reports an invalid file with its name and line', async () => {
    sandbox = createSandbox({
      'bad.tsv': `${SWIM}job3\t-1\t0\t1\t1\t1\n`,
      'bad.json': '{"job.tasks":',
    });
    const table = await sandbox.lisping('sim', '--workload', 'bad.tsv', '--json');
    expect(table.code).toBe(2);
    expect(parseJson(table)).toMatchObject({
      error: {
        code: 'LISPING_E_WORKLOAD_FILE',
        message: expect.stringContaining('bad.tsv: line 4: The submit time must be') as string,
      },
    });
    const json = await sandbox.lisping('sim', '--workload', 'bad.json');
    expect(json.stderr).toContain('bad.json: line 1');
    const none = await sandbox.lisping('sim', '--workload', 'none.tsv');
    expect(none).toMatchObject({ code: 2 });
    expect(none.stderr).toContain('Cannot read the workload file none.tsv');
  });

  test.each([
    [['job.ts'], 'JOB'],
    [['--input', 'x'], '--input'],
    [['--reduces', '3'], '--reduces'],
    [['--split-bytes', '3'], '--split-bytes'],
    [['--param', 'a=b'], '--param'],
    [['--no-memo'], '--no-memo'],
    [['--output', 'out'], '--output'],
    [['--check-determinism'], '--check-determinism'],
  ])('rejects %j', async (more, name) => {
    sandbox = createSandbox({ 'day.tsv': SWIM });
    const result = await sandbox.lisping('sim', '--workload', 'day.tsv', ...more);
    expect(result.code).toBe(2);
    expect(result.stderr).toContain(`${name} cannot be used with --workload`);
  });
});
