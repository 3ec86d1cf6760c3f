// `lisping run --report`, and the passes in the command's summary.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { jobFile } from '../support/jobs.ts';
import { parseJson, useSandbox } from '../support/lisping.ts';
import { readReport } from '../support/run-report.ts';

const sandbox = useSandbox({
  'in/a.txt': 'a\nb\na\n',
  'in/b.txt': 'c\n',
  'lookup.ts': `import { fromRows, lines, read } from 'lisping';
export default read('words', lines())
  .map((word) => ({ word }))
  .lookup(fromRows([{ word: 'a', n: 1 }]), 'word', 'word', ['n'])
  .distinct();`,
  'throws.ts': jobFile("map(line) { if (line === 'c') throw new Error('no c'); },"),
});

test('a broadcast lookup has no time, and is listed in the pass that runs it', async () => {
  const flags = '--input in --output looked-up --report lookup.html';
  const { stdout } = await sandbox.lisping('run', 'lookup.ts', ...flags.split(' '));
  expect(stdout).toContain('broadcast its second dataset (1 row) | runs in pass 2\n');
  expect(stdout).toMatch(
    /Pass {2}2: distinct .*s for 4 operators\n.*read words.*\n.*lookup.ts:3 map \| 4 → 4 rows\n.*:4 lookup/,
  );
  const { graph } = readReport(sandbox.file('lookup.html'));
  const [lookup, distinct] = graph.filter(({ pass }) => pass !== null);
  expect(lookup?.facts).toEqual(['broadcast, runs in pass 2']);
  expect(distinct?.operators).toEqual([
    ['read words', '4 rows'],
    ['map', '4 → 4 rows'],
    ['lookup words with rows on word', '4 → 4 rows'],
    ['distinct', '4 → 3 rows'],
  ]);
});

test('explains a failure, and hides the values of parameters and variables', async () => {
  const flags = '--input in --output out --report failed.html --param p=hunter2 --env E=hunter2';
  const result = await sandbox.lisping('run', 'throws.ts', ...flags.split(' '), '--json');
  expect([result.code, parseJson(result)['report']]).toEqual([1, 'failed.html']);
  expect(readReport(sandbox.file('failed.html'))).toMatchObject({
    verdict: 'failed',
    command: 'lisping run throws.ts --input in --output out --param p=… --env E=…',
    failure: {
      code: 'LISPING_E_JOB_THREW',
      facts: [
        ['At', expect.stringContaining('throws.ts:4:')],
        ['Record', 'in/b.txt at byte 0: "c"'],
      ],
    },
  });
  expect(readFileSync(sandbox.file('failed.html'), 'utf8')).not.toContain('hunter2');
});
