// `lisping replay` reproduces a schedule event for event. Without --anyway, it refuses if the
// protocol, the job or the input has changed.
import { appendFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { jobFile, WORD_COUNT } from '../../support/jobs.ts';
import { parseJson, createSandbox, type Sandbox } from '../../support/lisping.ts';
import { decodeReplayId, encodeReplayId } from '@lisping/sim/engine';
import { job } from 'lisping';
import { simulate } from '../../../packages/cli/src/testing.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = createSandbox({
    'wc.ts': WORD_COUNT,
    'in/a.txt': 'a b c\n'.repeat(200),
    'in/b.txt': 'b\n',
  });
});
afterEach(() => sandbox.remove());

type Json = Record<string, unknown>;

async function sim(...args: readonly string[]): Promise<Json> {
  return parseJson(await sandbox.lisping('sim', ...args, '--json'));
}

async function replay(id: unknown, ...args: readonly string[]): Promise<Json> {
  return parseJson(await sandbox.lisping('replay', String(id), ...args, '--json'));
}

let cachedId: string | null = null;

/** Returns a cached ID for the built-in word count, which replays without any files. */
async function builtInJobId(): Promise<string> {
  cachedId ??= String((await sim('--seed', 's', '--replicas', '3'))['replay']);
  return cachedId;
}

const JOB_ARGS = [
  'wc.ts',
  '--input',
  'in',
  '--split-bytes',
  '100',
  '--reduces',
  '3',
  '--replicas',
  '9',
];

function comparableFields({
  traceHash,
  events,
  simulatedMicroseconds,
  faults,
  tasks,
  output,
  verdict,
}: Json): Json {
  return { traceHash, events, simulatedMicroseconds, faults, tasks, output, verdict };
}

describe('lisping replay', () => {
  it('reproduces the built-in job, including its trace', async () => {
    const crashing = ['--seed', 'r', '--replicas', '10', '--fail-rate', '0.4'];
    const run = await sim(...crashing, '--trace', 'one.ndjson');
    expect(comparableFields(await replay(run['replay'], '--trace', 'two.ndjson'))).toEqual(
      comparableFields(run),
    );
    const trace = (name: string): string => readFileSync(sandbox.file(name), 'utf8');
    const one = trace('one.ndjson');
    expect(one.split('\n').length).toBeGreaterThan(1000);
    expect(trace('two.ndjson') === one).toBe(true); // toBe(one) would print both traces.
    cachedId = String(run['replay']);
  });

  it('reproduces a job file and prints the same ID', async () => {
    const run = await sim(...JOB_ARGS, '--seed', 's', '--fail-rate', '0.5', '--param', 'x=y');
    const again = await replay(run['replay'], 'wc.ts');
    expect(comparableFields(again)).toEqual(comparableFields(run));
    expect(again['replay']).toBe(run['replay']);
  });

  it('keeps the latency in the header, the command, the ID, the test and the report', async () => {
    const args = [...JOB_ARGS, '--fail-rate', '0.5', '--latency', '20ms..80ms', '--seed', 's'];
    const { stdout } = await sandbox.lisping('sim', ...args);
    expect(stdout).toMatch(/latency 20ms\.\.80ms[^]*Rerun with: .* --latency 20ms\.\.80ms /);
    const run = await sim(...args);
    const again = await replay(run['replay'], 'wc.ts', '--as-test=a.test.ts', '--report=a.html');
    expect(comparableFields(again)).toEqual(comparableFields(run));
    expect(again['latency']).toEqual({ minMicroseconds: 20_000, maxMicroseconds: 80_000 });
    expect(readFileSync(sandbox.file('a.test.ts'), 'utf8')).toContain("latency: '20ms..80ms'");
    expect(readFileSync(sandbox.file('a.html'), 'utf8')).toContain('latency 20ms..80ms');
  });

  it('reproduces the minimized failure of a map-only job', async () => {
    const throwing = `map(line) { if (line === 'b') throw new Error('no'); }, reduce() {},`;
    writeFileSync(sandbox.file('throws.ts'), jobFile(throwing));
    const args = ['throws.ts', '--input', 'in', '--reduces', '0', '--replicas', '3'];
    const { shrunk } = await sim(...args, '--seed', 'a');
    const id = (shrunk as Json)['replay'];
    expect(await replay(id, 'throws.ts')).toMatchObject({ error: { code: 'LISPING_E_JOB_THREW' } });
  });

  it('gives a minimized failure of a reduce the same id, and names its task', async () => {
    const throwing = `map(line, emit) { emit(line, 1); }, reduce(key) { if (key === 'b') throw new Error('no'); },`;
    writeFileSync(sandbox.file('throws.ts'), jobFile(throwing));
    const { shrunk } = await sim('throws.ts', '--input', 'in', '--replicas', '3', '--seed', 'a');
    const id = (shrunk as Json)['replay'];
    expect(await replay(id, 'throws.ts')).toMatchObject({
      replay: id,
      error: { record: { kind: 'key', input: 'reduce-0' } },
    });
  });

  it('reproduces the last of several schedules', async () => {
    const many = await sim(...JOB_ARGS, '--seed', 's', '--fail-rate', '0.5', '--schedules', '3');
    const { seed, traceHash } = decodeReplayId(String(many['replay']));
    const alone = await sim(...JOB_ARGS, '--seed', seed, '--fail-rate', '0.5');
    const again = await replay(many['replay'], 'wc.ts');
    expect(comparableFields(again)).toEqual(comparableFields(alone));
    expect(again['traceHash']).toBe(traceHash);
  });

  it('reproduces a list of faults from the file with its long ID', async () => {
    const faults = Array.from({ length: 400 }, (_, i) => ({
      at: i * 1013,
      kind: 'delay',
      target: `replica-${i % 9}->primary`,
      until: i * 1013 + 7919 + i,
      by: i * 37,
      perMille: i,
    }));
    writeFileSync(sandbox.file('faults.json'), JSON.stringify(faults));
    const run = await sim(...JOB_ARGS, '--faults', 'faults.json');
    expect(run['replay']).toMatch(/^r1\.\S{2000}/);
    writeFileSync(sandbox.file('id.replay'), `${String(run['replay'])}\n`);
    expect(comparableFields(await replay('id.replay', 'wc.ts'))).toEqual(comparableFields(run));
  });

  it('refuses a changed protocol, input or job without --anyway', async () => {
    const { replay: id } = await sim(...JOB_ARGS, '--seed', 's');
    const other = encodeReplayId({
      ...decodeReplayId(String(id)),
      fingerprint: '0123456789abcdef',
    });
    expect(await replay(other, 'wc.ts')).toMatchObject({
      error: { code: 'LISPING_E_REPLAY_MISMATCH', message: expect.stringContaining('protocol') },
    });
    expect(await replay(other, 'wc.ts', '--anyway')).toMatchObject({ verdict: 'passed' });

    appendFileSync(sandbox.file('in/b.txt'), 'more\n');
    expect(await replay(id, 'wc.ts')).toMatchObject({
      error: { code: 'LISPING_E_REPLAY_MISMATCH', message: expect.stringContaining('in/b.txt') },
    });
    expect(await replay(id, 'wc.ts', '--input=in', '--anyway')).toMatchObject({
      verdict: 'passed',
    });

    writeFileSync(sandbox.file('in/b.txt'), 'b\n');
    appendFileSync(sandbox.file('wc.ts'), '// changed\n');
    expect(await replay(id, 'wc.ts')).toMatchObject({
      error: { code: 'LISPING_E_REPLAY_MISMATCH', message: expect.stringContaining('wc.ts') },
    });
  });

  it('replays the ID of a job object with its file and --anyway', async () => {
    const object = job({ map: (line: string, emit) => emit(line, 1) });
    const { replay: id } = await simulate(object, { input: { lines: ['a'] }, replicas: 1 });
    expect(await replay(id, 'wc.ts', '--anyway')).toMatchObject({ verdict: 'passed' });
  });

  it('rejects a PROGRAM for the built-in job, and an unknown ID format', async () => {
    const id = await builtInJobId();
    expect(await replay(id, 'wc.ts')).toMatchObject({
      error: {
        code: 'LISPING_E_REPLAY_MISMATCH',
        message: expect.stringContaining('not with wc.ts'),
      },
    });
    expect(await replay(id.replace('r1.', 'r9.'))).toMatchObject({
      error: { message: expect.stringContaining('Unsupported replay id format r9') },
    });
  });

  it('fails if the replay diverges from the recorded run', async () => {
    const random = `map(line, emit) { emit('n', Math.floor(Math.random() * 1000)); },
      reduce(key, values, emit) { emit(key, [...values].sort()); },`;
    writeFileSync(sandbox.file('random.ts'), jobFile(random));
    const { replay: id } = await sim('random.ts', '--input', 'in', '--replicas', '3');
    const result = await sandbox.lisping('replay', String(id), 'random.ts', '--json');
    expect(result.code).toBe(1);
    expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_REPLAY_TRACE' } });
    expect(await replay(id, 'random.ts', '--anyway')).toHaveProperty('verdict');
  });

  it('accepts new locations for the job and the input', async () => {
    const { replay: id, traceHash } = await sim(...JOB_ARGS, '--seed', 's');
    renameSync(sandbox.file('wc.ts'), sandbox.file('moved.ts'));
    renameSync(sandbox.file('in'), sandbox.file('elsewhere'));
    const hint = expect.stringContaining('--input PATH');
    expect(await replay(id, 'moved.ts')).toMatchObject({
      error: { code: 'LISPING_E_INPUT_MISSING', hint },
    });
    expect(await replay(id, 'moved.ts', '--input', 'elsewhere')).toMatchObject({
      verdict: 'passed',
      traceHash,
    });
    const { stdout } = await sandbox.lisping(
      'replay',
      String(id),
      'moved.ts',
      '--input',
      'elsewhere',
    );
    expect(stdout).toContain(`Rerun with: lisping replay ${String(id)} moved.ts --input elsewhere`);
  });

  it('rejects a corrupt or truncated ID', async () => {
    const text = await builtInJobId();
    for (const wrong of [
      'nonsense',
      text.slice(0, -3),
      text.replace('r1.', 'r9.'),
      `${text.slice(0, 20)}AAAA${text.slice(24)}`,
    ]) {
      const result = await sandbox.lisping('replay', wrong, '--json');
      expect(result.code).toBe(2);
      expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_REPLAY_FORMAT' } });
    }
  });

  it.each([
    ['', '"" is neither a replay id nor a file'],
    ['.', '"." is neither a replay id nor a file'],
    ['binary', 'The file binary does not contain a replay id'],
    ['x'.repeat(5000), `"${'x'.repeat(39)}…" is neither a replay id nor a file`],
  ])('rejects %j with a short, printable message', async (id, message) => {
    writeFileSync(sandbox.file('binary'), '\u001B[31m');
    const result = await sandbox.lisping('replay', id, '--json');
    expect(result.code).toBe(2);
    expect(parseJson(result)).toMatchObject({
      error: { code: 'LISPING_E_REPLAY_FORMAT', message },
    });
  });
});
