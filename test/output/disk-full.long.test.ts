// If the disk fills up while output is written, the command exits with 4 and removes its files.
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { parseJson, useSandbox } from '../support/lisping.ts';
import { mountSmallDisk, unmount } from '../support/small-disk.ts';

const DISK_BYTES = 256 * 1024;

/**
 * Emits more than the disk holds, either as compressed spills or as the output of a map-only job.
 */
const LARGE_MAP = `map(line, emit) { for (let i = 0; i < 40000; i++) emit(line + i, 'x'.repeat(100)); },`;

const sandbox = useSandbox({
  'in.txt': 'a\nb\nc\n',
  'fine.ts': WORD_COUNT,
  'spills.ts': jobFile(`${LARGE_MAP} reduce(key, values, emit) { emit(key); },`),
  'catches.ts': jobFile(
    `map(line, emit) { for (let i = 0; i < 40000; i++) try { emit(line + i, 'x'.repeat(100)); } catch {} }, reduce() {},`,
  ),
  'prints.ts': jobFile(LARGE_MAP),
  'amplifies.ts': jobFile(
    `map(line, emit) { emit(line, 1); }, reduce(key, values, emit) { for (let i = 0; i < 4000; i++) emit(key, 'y'.repeat(100)); },`,
  ),
});
const disk = sandbox.file('disk');

describe('a full disk', { tags: 'needs-mount' }, () => {
  beforeAll(() => {
    mountSmallDisk(disk, DISK_BYTES);
    return () => unmount(disk);
  });

  it.each(['spills.ts', 'prints.ts', 'amplifies.ts'])('%s reports the error', async (job) => {
    const result = await sandbox.lisping('run', job, '--input', 'in.txt', '--output', 'disk/out');
    expect(result.stderr).toContain('LISPING_E_DISK_FULL');
    expect(result.stderr).toMatch(/No space left to write disk\/out/);
    expect(result.stderr).not.toContain('.lisping-');
    expect(result.stderr).not.toMatch(/^ +(at|record) /m);
    expect(result.code).toBe(4);
    expect(readdirSync(disk)).toEqual([]);
  });

  it('a spill reports the error, even if the job catches it', async () => {
    const args = ['catches.ts', '--input', 'in.txt', '--output', 'disk/out', '--max-memory', '1'];
    const result = await sandbox.lisping('run', ...args, '--json');
    expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_DISK_FULL' } });
    expect(readdirSync(disk)).toEqual([]);
  });

  it('replay --as-test leaves no partial test file', async () => {
    const args = ['--input', 'in.txt', '--replicas', '3', '--seed', 's', '--json'];
    const { replay } = parseJson(await sandbox.lisping('sim', 'fine.ts', ...args));
    writeFileSync(sandbox.file('disk/fill'), new Uint8Array(DISK_BYTES));
    const result = await sandbox.lisping(
      'replay',
      String(replay),
      'fine.ts',
      '--as-test',
      'disk/x.test.ts',
    );
    expect(result.stderr).toContain('LISPING_E_DISK_FULL');
    expect(result.code).toBe(4);
    expect(readdirSync(disk)).toEqual(['fill']);
    rmSync(sandbox.file('disk/fill'));
  });
});
