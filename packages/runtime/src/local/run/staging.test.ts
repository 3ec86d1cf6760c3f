// A run stages each part when its task ends.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { job, type Emit } from '@lisping/core';
import { withSettings } from '@lisping/runtime/driver';
import { parquet } from '@lisping/core/formats';
import { useDirectory } from '@lisping/test-support/directory';
import { beforeAll, expect, it } from 'vitest';
import { run } from './run.ts';

const root = useDirectory();
const input = ['a', 'b', 'c'].map((name) => join(root, name));
beforeAll(() => input.forEach((path) => writeFileSync(path, basename(path))));

/** Lists every copy of the first task's part below `directory`. */
function findFirstParts(directory: string): string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((path) =>
    basename(path).startsWith('part-00000'),
  );
}

it('keeps only the staged copy of a part, and removes it if a later task fails', async () => {
  const parent = join(root, 'failed');
  let found: string[] = [];
  const failing = job({
    map(line: string, emit) {
      if (line !== 'c') return emit(line, 1);
      found = findFirstParts(parent);
      throw new Error('the last task');
    },
  });
  const running = run(
    failing,
    withSettings({ input, output: join(parent, 'out'), compress: 'gzip' }),
  );
  await expect(running).rejects.toMatchObject({ code: 'LISPING_E_JOB_THREW' });
  expect(found).toEqual([expect.stringMatching(/^\.lisping-.*part-00000\.gz$/)]);
  expect(readdirSync(root)).not.toContain('failed');
});

it("moves a task's only Parquet file without copying it", async () => {
  const parent = join(root, 'moved');
  const output = join(parent, 'out');
  let inodes: number[] = [];
  const converting = job({
    output: parquet({ schema: { line: 'string', nothing: 'string?' } }),
    map(line: string, emit: Emit<string, null>) {
      if (line === 'a')
        inodes = findFirstParts(parent).map((path) => statSync(join(parent, path)).ino);
      emit(line, null);
    },
  });
  const { parts } = await run(converting, withSettings({ input, output }));
  const name = 'part-00000.parquet';
  const file = readFileSync(join(output, name));
  const sha256 = createHash('sha256').update(file).digest('hex');
  expect(inodes).toEqual([statSync(join(output, name)).ino]);
  expect(file.subarray(-4).toString()).toBe('PAR1');
  expect(parts[0]).toEqual({ name, bytes: file.length, records: 1, sha256 });
});
