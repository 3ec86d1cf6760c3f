// Ctrl-C during minimization still reports the failure found so far.
import { createHash } from 'node:crypto';
import { afterEach, expect, it } from 'vitest';
import { jobFile } from '../support/jobs.ts';
import { parseJson, createSandbox, type Sandbox } from '../support/lisping.ts';

let sandbox: Sandbox;
afterEach(() => sandbox.remove());

/** A slow job whose reduce throws. */
const SLOW = jobFile(
  `
  map(line, emit) { wait(); for (const word of line.split(' ')) emit(word, line); },
  reduce(key, values, emit) { if ([...values].length > 1) throw new Error('a duplicate'); },`,
  'function wait() { const end = performance.now() + 2; while (performance.now() < end); }',
);

/** A job whose minimal failing input is still large. */
const NEEDS_LARGE_INPUT = jobFile(
  `
  map(line, emit) { wait(); emit('all', line); },
  reduce(key, lines, emit) { if ([...lines].length > 150) throw new Error('too many'); emit(key); },`,
  'function wait() { const end = performance.now() + 0.3; while (performance.now() < end); }',
);

it('prints a working replay ID, and writes only the file for that ID', async () => {
  const noise = Array.from({ length: 400 }, (_, i) => createHash('sha256').update(`${i}`));
  const lines = noise.map((hash) => hash.digest('hex')).join('\n');
  sandbox = createSandbox({ 'much.ts': NEEDS_LARGE_INPUT, 'in.txt': `${lines}\n` });
  const args = ['much.ts', '--input', 'in.txt', '--replicas', '1', '--seed', 's'];
  const { process, result } = sandbox.startWithEnv(
    { XDG_CACHE_HOME: sandbox.file('cache') },
    'sim',
    ...args,
  );
  let updates = 0;
  process.stderr?.on('data', (chunk: Buffer) => {
    if (/Minimizing \d+%/.test(chunk.toString()) && ++updates === 2) process.kill('SIGINT');
  });
  const { code, stdout } = await result;
  expect(code).toBe(130);
  const id = /Replay {2}lisping replay (\S+)/.exec(stdout)?.[1] ?? '';
  const files = sandbox.listFiles().filter((name) => name.endsWith('.replay'));
  expect(files.map((name) => sandbox.file(name))).toEqual([id]);
  const again = parseJson(await sandbox.lisping('replay', id, 'much.ts', '--json'));
  expect(again).toMatchObject({ verdict: 'failed', error: { code: 'LISPING_E_JOB_THREW' } });
});

it('announces the failure, and prints its summary when interrupted', async () => {
  const lines = Array.from({ length: 300 }, (_, i) => `a ${i}`).join('\n');
  sandbox = createSandbox({ 'slow.ts': SLOW, 'in.txt': `${lines}\n` });
  const args = ['slow.ts', '--input', 'in.txt', '--replicas', '3', '--seed', 's'];
  const { process, result } = sandbox.start('sim', ...args);
  let isInterrupted = false;
  process.stderr?.on('data', (chunk: Buffer) => {
    if (isInterrupted || !chunk.toString().includes('Ctrl-C to stop')) return;
    isInterrupted = true;
    process.kill('SIGINT');
  });
  const { code, stdout, stderr } = await result;
  expect(code).toBe(130);
  expect(stderr).toContain('Interrupted while minimizing');
  expect(stderr).toContain('Found a failure. Minimizing it');
  expect(stdout).toContain('FAILED');
  expect(stdout).toMatch(/Replay {2}lisping replay \S+\.replay slow\.ts\n/);
});
