// Compares the job's output with coreutils and with a plain loop.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { byBytes, lispingJson, partsIn, scratch, sortedLines } from '@lisping/test-support/cli';

const example = import.meta.dirname;
const input = join(example, 'input');

function countedByMap(): string[] {
  const counts = new Map<string, number>();
  for (const file of readdirSync(input)) {
    for (const word of readFileSync(join(input, file), 'utf8').split(/\s+/)) {
      if (word !== '') counts.set(word, (counts.get(word) ?? 0) + 1);
    }
  }
  return byBytes([...counts].map(([word, n]) => `${word}\t${n}`));
}

function countedByCoreutils(): string[] {
  const pipe = `cat "$1"/* | tr -s ' \\t' '\\n' | grep . | sort | uniq -c | sed 's/^ *\\([0-9]*\\) \\(.*\\)/\\2\t\\1/' | sort`;
  const env = { ...process.env, LC_ALL: 'C' };
  const result = execFileSync('sh', ['-c', pipe, 'sh', input], { encoding: 'utf8', env });
  return byBytes(result.split('\n').slice(0, -1));
}

test('run matches a plain loop, with words in byte order', () => {
  const output = join(scratch(), 'counts');
  const { job, parts } = lispingJson('run', example, '--input', input, '--output', output);
  expect(job).toBe('word-count');
  expect(parts).toHaveLength(1);
  expect(partsIn(output).get('part-00000')).toBe(`${countedByMap().join('\n')}\n`);
});

test('run matches coreutils', () => {
  const output = join(scratch(), 'counts');
  lispingJson('run', example, '--input', input, '--output', output, '--reduces', '4');
  const parts = partsIn(output);
  expect([...parts.keys()]).toEqual(['part-00000', 'part-00001', 'part-00002', 'part-00003']);
  expect(sortedLines(parts)).toEqual(countedByCoreutils());
});
