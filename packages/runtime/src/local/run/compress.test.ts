// `compress: 'gzip'` in `run()`.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { job } from '@lisping/core';
import { withSettings } from '@lisping/runtime/driver';
import { beforeAll, expect, it } from 'vitest';
import { useDirectory } from '@lisping/test-support/directory';
import { run } from '../run/run.ts';

const root = useDirectory();
const [input, output] = [join(root, 'in'), join(root, 'out')];
beforeAll(() => writeFileSync(input, 'a\nb\na\n'));

const count = job({
  map: (line: string, emit) => emit(line, 1),
  reduce: (key, ones, emit) => emit(key, [...ones].length),
});

it('writes a gzip file for every part, even an empty one, and describes the stored files', async () => {
  await run(count, withSettings({ input, output, compress: 'gzip' }));
  const options = { input, output, reduces: 5, mode: { kind: 'replace-unpartitioned' } } as const;
  const { parts } = await run(count, withSettings({ ...options, compress: 'gzip' }));
  const names = [0, 1, 2, 3, 4].map((n) => `part-0000${n}.gz`);
  expect(readdirSync(output).sort()).toEqual(['_SUCCESS', ...names]);
  const files = names.map((name) => readFileSync(join(output, name)));
  // Hadoop's hash of a one-byte key is 31 plus the byte: 128 for "a", and 129 for "b".
  expect(files.map((file) => gunzipSync(file).toString())).toEqual([
    '',
    '',
    '',
    'a\t2\n',
    'b\t1\n',
  ]);
  expect(parts).toEqual(
    files.map((file, n) => ({
      name: names[n],
      bytes: file.length,
      records: n < 3 ? 0 : 1,
      sha256: createHash('sha256').update(file).digest('hex'),
    })),
  );
});
