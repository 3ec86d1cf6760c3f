// `lisping run` with empty input, empty output, and input that disappears.
import { mkdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { parseJson, useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({
  'a.txt': 'a\n',
  'b.txt': 'b\n',
  'word-count.ts': WORD_COUNT,
  'returns.ts': jobFile(
    `map(line) { return [line, 1]; }, reduce(word, counts, emit) { emit(word); }`,
  ),
  'deletes.ts': jobFile(
    `map(line, emit) { rmSync('b.txt', { force: true }); emit(line, 1); },`,
    `import { rmSync } from 'node:fs';`,
  ),
});

test('an empty input directory that is allowed succeeds with a warning', async () => {
  mkdirSync(sandbox.file('empty'));
  const result = await sandbox.lisping(
    'run',
    'word-count.ts',
    '--input',
    'empty',
    '--output',
    'one',
    '--allow=LISPING_W_EMPTY_INPUT',
  );
  expect(result.code).toBe(0);
  expect(result.stdout).toContain('Warning  The input has no records.');
});

test('a map that returns instead of emitting succeeds with a warning', async () => {
  const result = await sandbox.lisping('run', 'returns.ts', '--input', 'a.txt', '--output', 'two');
  expect(result.code).toBe(0);
  expect(result.stdout).toContain('Warning  map() emitted nothing.');
});

test('an input that is deleted during the job fails it', async () => {
  const args = ['deletes.ts', '--input', 'a.txt,b.txt', '--output', 'three', '--json'];
  const result = await sandbox.lisping('run', ...args);
  expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_INPUT_CHANGED' } });
  expect(result.code).toBe(4);
  expect(sandbox.listFiles()).not.toContain('three');
});
