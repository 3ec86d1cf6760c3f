// The result of `lisping sim`: its JSON fields, exit codes, output and summary.
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { afterEach, describe, expect, it } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { parseJson, createSandbox, type Sandbox } from '../support/lisping.ts';

let sandbox: Sandbox;
afterEach(() => sandbox.remove());

const HASH = expect.stringMatching(/^[0-9a-f]{16}$/);
const SUMS = { total: expect.any(Number), attempts: expect.any(Number), lost: expect.any(Number) };

describe('lisping sim', () => {
  it('shows the most common words of the built-in word count', async () => {
    sandbox = createSandbox({ 'in.txt': 'b a b\nb c a\n' });
    const { stdout } = await sandbox.lisping('sim', '--replicas', '3', '--input', 'in.txt');
    expect(stdout).toMatch(/The most common of 3 words:\n +3 {2}b\n +2 {2}a\n +1 {2}c\n/);
  });

  it('prints all documented JSON fields', async () => {
    sandbox = createSandbox({});
    const result = await sandbox.lisping(
      'sim',
      '--seed',
      'x',
      '--replicas',
      '10',
      '--fail-rate',
      '0.3',
      '--schedules',
      '2',
      '--json',
    );
    expect(result).toMatchObject({ code: 0, stderr: '' });
    expect(parseJson(result)).toMatchObject({
      version: expect.stringMatching(/^\d+\.\d+\.\d+$/),
      job: 'word-count',
      seed: 'x',
      replicas: 10,
      verdict: 'passed',
      schedules: 2,
      events: expect.any(Number),
      simulatedMicroseconds: expect.any(Number),
      wallMilliseconds: expect.any(Number),
      faults: { crash: expect.any(Number) },
      tasks: { map: { ...SUMS, total: 400 }, reduce: { ...SUMS, total: 32 } },
      traceHash: HASH,
      replay: expect.stringMatching(/^r1\./),
      output: { records: expect.any(Number), sha256: expect.stringMatching(/^[0-9a-f]{64}$/) },
    });
    const { checks } = parseJson(result);
    expect(checks).toBeInstanceOf(Array);
  });

  it('writes the same parts as `lisping run`', async () => {
    sandbox = createSandbox({ 'wc.ts': WORD_COUNT, 'in.txt': 'b a\nc a\n'.repeat(50) });
    const args = ['wc.ts', '--input', 'in.txt', '--split-bytes', '37', '--reduces', '3'];
    const sim = await sandbox.lisping(
      'sim',
      ...args,
      '--replicas=9',
      '--fail-rate',
      '0.5',
      '--output',
      'simulated',
      '--json',
    );
    await sandbox.lisping('run', ...args, '--output', 'ran');
    const content = (name: string): string => readFileSync(sandbox.file(name), 'utf8');
    expect(readdirSync(sandbox.file('simulated'))).toEqual(readdirSync(sandbox.file('ran')));
    const parts = [0, 1, 2].map((number) => content(`ran/part-0000${number}`));
    expect([0, 1, 2].map((number) => content(`simulated/part-0000${number}`))).toEqual(parts);
    const sha256 = createHash('sha256').update(parts.join('')).digest('hex');
    expect(parseJson(sim)).toMatchObject({ output: { records: 3, sha256 } });
  });

  it('reports the record, the source line and a replay ID if map throws', async () => {
    sandbox = createSandbox({
      'bad.ts': jobFile(`map(line) { throw new Error('no ' + line); }, reduce() {},`),
      'in.txt': 'x\ny\n',
    });
    const result = await sandbox.lisping(
      'sim',
      'bad.ts',
      '--replicas=3',
      '--input',
      'in.txt',
      '--output',
      'out',
      '--json',
    );
    expect(result.code).toBe(1);
    expect(parseJson(result)).toMatchObject({
      verdict: 'failed',
      replay: expect.stringMatching(/^r1\./),
      error: {
        code: 'LISPING_E_JOB_THREW',
        where: { file: 'bad.ts', line: 4 },
        record: { input: 'in.txt', offset: 0, text: 'x' },
      },
    });
    expect(sandbox.listFiles()).toEqual(['bad.ts', 'in.txt']);
    const plain = await sandbox.lisping('sim', 'bad.ts', '--replicas=3', '--input', 'in.txt');
    expect(plain.code).toBe(1);
    expect(plain.stdout).toMatch(
      /FAILED[^]*no x[^]*bad\.ts:4[^]*Replay {2}lisping replay \S+\.replay bad\.ts\n/,
    );
    expect(plain.stdout.match(/no x/g)).toHaveLength(1);
    // Without output, the checks on the output are skipped rather than passed.
    expect(plain.stdout).not.toContain('✓');
    expect(plain.stdout).toMatch(/Checks {2}\d+ passed \| [1-9]\d* skipped\n/);
  });

  it('rejects a job without input', async () => {
    sandbox = createSandbox({ 'wc.ts': WORD_COUNT });
    const result = await sandbox.lisping('sim', 'wc.ts');
    expect(result.code).toBe(2);
    expect(result.stderr).toContain('Missing required flag --input');
  });

  it('simulates and replays a pipeline', async () => {
    sandbox = createSandbox({
      'in.txt': 'a b a c\n',
      'job.ts': `import { job, keyValue, pipeline, sum } from 'lisping';
        const count = job({ name: 'count', map(line: string, emit) { for (const word of line.split(' ')) emit(word, 1); },
          combine: sum, reduce(word, counts, emit) { emit(word, sum(counts)); } });
        const swap = job({ name: 'swap', input: keyValue(),
          map([word, count]: readonly [string, string], emit) { emit(count, word); },
          reduce(count, words, emit) { emit(count, [...words].sort().join(',')); } });
        export default pipeline([count, swap]);`,
    });
    const args = [
      'job.ts',
      '--replicas=5',
      '--input',
      'in.txt',
      '--fail-rate',
      '0.3',
      '--output',
      'out',
      '--json',
    ];
    const json = parseJson(await sandbox.lisping('sim', ...args));
    expect(json).toMatchObject({
      verdict: 'passed',
      job: 'count + swap',
      tasks: { map: { total: 2 } },
    });
    expect(readFileSync(sandbox.file('out/part-00000'), 'utf8')).toBe('1\tb,c\n2\ta\n');
    const again = parseJson(
      await sandbox.lisping('replay', String(json['replay']), 'job.ts', '--json'),
    );
    expect(again['traceHash']).toBe(json['traceHash']);
  });

  it('writes no output for a canceled job, with a note', async () => {
    const cancel = [{ at: 1_000_000, kind: 'cancel', target: 'client' }];
    sandbox = createSandbox({
      'wc.ts': WORD_COUNT,
      'in.txt': 'b a\nc a\n',
      'faults.json': JSON.stringify(cancel),
    });
    const args = [
      'wc.ts',
      '--replicas=3',
      '--input',
      'in.txt',
      '--faults',
      'faults.json',
      '--output',
      'out',
    ];
    const result = await sandbox.lisping('sim', ...args);
    expect(result.code).toBe(0);
    expect(result.stdout).toContain('The job was canceled and wrote no output');
    expect(result.stdout).toContain(
      '– Output equals the sequential run: skipped (the job was canceled)',
    );
    expect(sandbox.listFiles()).toEqual(['faults.json', 'in.txt', 'wc.ts']);
  });

  it('reports faults with no effect and forced restarts', async () => {
    const crash = { kind: 'crash', disk: 'kept', until: null };
    const faults = [
      { ...crash, at: 1_000_000, target: 'primary' },
      { ...crash, at: 1_000_001, target: 'primary' },
    ];
    sandbox = createSandbox({
      'wc.ts': WORD_COUNT,
      'in.txt': 'b a\nc a\n',
      'faults.json': JSON.stringify(faults),
    });
    const args = ['sim', 'wc.ts', '--replicas=3', '--input', 'in.txt', '--faults', 'faults.json'];
    const { code, stdout } = await sandbox.lisping(...args);
    expect(code).toBe(0);
    expect(stdout).toContain('1 crash | 1 with no effect');
    expect(stdout).toContain('Restarted 1 failed node so that the job could finish');
    const json = parseJson(await sandbox.lisping(...args, '--json'));
    expect(json).toMatchObject({ faults: { crash: 1 }, ineffectiveFaults: 1, forcedRestarts: 1 });
  });

  it('fits into 80 columns, except for the command to copy', async () => {
    sandbox = createSandbox({});
    const result = await sandbox.lisping(
      'sim',
      '--fail-rate',
      '0.4',
      '--schedules',
      '2',
      '--seed',
      '1',
      '--reduces',
      '64',
    );
    const lines = result.stdout.split('\n').filter((line) => !line.includes('Rerun with:'));
    expect(Math.max(...lines.map((line) => Array.from(line).length))).toBeLessThanOrEqual(80);
    expect(result.stdout).not.toContain('\u001B');
  });
});
