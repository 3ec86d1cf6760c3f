// Job functions must be synchronous. Work that a job defers to a timer or a promise must always
// fail with LISPING_E_ASYNC, and never produce incomplete output.
import { beforeAll, describe, expect, it } from 'vitest';
import { jobFile } from '../support/jobs.ts';
import { parseJson, useSandbox } from '../support/lisping.ts';

const JOBS: Readonly<Record<string, string>> = {
  'emits-late.ts': jobFile(`map(line, emit) { setTimeout(() => emit(line, 1), 0); },`),
  'emits-much-later.ts': jobFile(`map(line, emit) { setTimeout(() => emit(line, 1), 60_000); },`),
  'emits-in-a-promise.ts': jobFile(
    `map(line, emit) { void Promise.resolve().then(() => emit(line, 1)); },`,
  ),
  'rejects.ts': jobFile(
    `map(line, emit) { void Promise.reject(new Error('late')); emit(line, 1); },`,
  ),
  'throws-late.ts': jobFile(
    `map(line, emit) { setTimeout(() => { throw new Error('late'); }, 0); emit(line, 1); },`,
  ),
  'throws-late-at-the-top.ts': jobFile(
    `map(line, emit) { emit(line, 1); },`,
    `setTimeout(() => { throw new Error('late'); }, 0);`,
  ),
  'emits-in-zlib-callback.ts': jobFile(
    `map(line, emit) { emit('seen', 1); gzip('x'.repeat(5e6), (_, zipped) => emit(line, zipped.length)); },`,
    `import { gzip } from 'node:zlib';`,
  ),
  'emits-a-hash.ts': jobFile(
    `map(line, emit) { void crypto.subtle.digest('SHA-256', Buffer.alloc(5e6)).then(() => emit(line, 1)); },`,
  ),
  'swallows-late-emit-error.ts': jobFile(
    `map(line, emit) { emit('seen', 1); void Promise.resolve().then(() => emit(line, 1)).catch(() => undefined); },`,
  ),
  'combines-late.ts': jobFile(
    `map(line, emit) { emit(line, 1); },
     combine(key, values, emit) { void Promise.resolve().then(() => emit(key, 1)).catch(() => undefined); },
     reduce() {},`,
  ),
  'counts-late.ts': jobFile(
    `map(line, emit, context) { void Promise.resolve().then(() => context.counter('late')).catch(() => undefined); },`,
  ),
  'final-promises.ts': jobFile(
    `map(line, emit) { emit(line, 1); }, final: () => new Promise(() => undefined),`,
  ),
  'reduce-reads-a-file.ts': jobFile(
    `map(line, emit) { emit(line, 1); },
     reduce(key, values, emit) { readFile('in.txt', () => emit(key)); },`,
    `import { readFile } from 'node:fs';`,
  ),
};
const sandbox = useSandbox({ 'in.txt': 'a\nb\n', ...JOBS });
let names: string[];
beforeAll(() => {
  names = sandbox.listFiles();
});

describe('a job that defers work', () => {
  it.each(Object.keys(JOBS))('%s fails and writes no output', async (job) => {
    const result = await sandbox.lisping(
      'run',
      job,
      '--input',
      'in.txt',
      '--output',
      'out',
      '--json',
    );
    expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_ASYNC' } });
    expect(result).toMatchObject({ code: 1, stderr: '' });
    expect(sandbox.listFiles()).toEqual(names);
  });

  it('reports the source line of a late emit or throw, and blames no record', async () => {
    const run = (job: string) =>
      sandbox.lisping('run', job, '--input', 'in.txt', '--output', 'out', '--json');
    const { error } = parseJson(await run('emits-late.ts'));
    expect(error).toMatchObject({ where: { file: 'emits-late.ts', line: 4 } });
    expect(error).not.toHaveProperty('record');
    expect(parseJson(await run('throws-late.ts'))).toMatchObject({
      error: { message: expect.stringContaining('late'), where: { file: 'throws-late.ts' } },
    });
  });

  it.each([
    'emits-late.ts',
    'rejects.ts',
    'throws-late.ts',
    'emits-much-later.ts',
    'swallows-late-emit-error.ts',
  ])('%s also fails under sim', async (job) => {
    const result = await sandbox.lisping(
      'sim',
      job,
      '--input',
      'in.txt',
      '--replicas',
      '5',
      '--output',
      'out',
      '--json',
    );
    expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_ASYNC' } });
    expect(result.code).toBe(1);
    expect(sandbox.listFiles()).toEqual(names);
  });
});
