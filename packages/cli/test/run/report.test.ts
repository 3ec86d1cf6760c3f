// `lisping run --report` and the option `report` of `run()`. sim/report.test.ts has the viewer's tests.
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import type * as Lisping from 'lisping';
import { expect, test } from 'vitest';
import { jobFile } from '../support/jobs.ts';
import { useSandbox, parseJson } from '../support/lisping.ts';
import { attemptDetails, readReport } from '../support/run-report.ts';

// Worker threads need the built package, whereas vitest would resolve an import to the sources.
const { job, keyValue, pipeline, run } = createRequire(import.meta.url)(
  'lisping',
) as typeof Lisping;

const sandbox = useSandbox({
  'in/a.txt': 'a\nb\na\n',
  'in/b.txt': 'c\n',
  'many.txt': `${'x'.repeat(99)}\n`.repeat(20_000),
  'lookup.ts': `import { fromRows, lines, read } from 'lisping';
export default read('words', lines())
  .map((word) => ({ word }))
  .lookup(fromRows([{ word: 'a', n: 1 }]), 'word', 'word', ['n'])
  .distinct();`,
  'throws.ts': jobFile("map(line) { if (line === 'c') throw new Error('no c'); },"),
});

const input = sandbox.file('in');
const count = job({
  name: 'count',
  reduces: 2,
  map: (line, emit) => emit(line, 1),
  partition: (key) => (key === 'a' ? 0 : 1),
  reduce: (key, ones, emit) => emit(key, [...ones].length),
});

test('has the attempts, counters and partitions of each pass', async () => {
  const flaky = job({
    name: 'flaky',
    input: keyValue(),
    map([key], emit, { attempt }) {
      if (key === 'a' && attempt === 0) throw new Error('once');
      emit(key, 1);
    },
  });
  const [output, report] = [sandbox.file('passes'), sandbox.file('passes.html')];
  expect(await run(pipeline([count, flaky]), { input, output, report })).toMatchObject({ report });

  const data = readReport(report);
  expect(data).toMatchObject({ verdict: 'succeeded', failure: null, job: 'count + flaky' });
  expect(data.runs).toMatchObject([
    { title: 'Pass 1 of 2: count', bars: 4, partitions: [{ records: 2 }, { records: 2 }] },
    { title: 'Pass 2 of 2: flaky', bars: 3, counters: { 'lisping.map_input_records': 3 } },
  ]);
  expect(attemptDetails(data)[0]).toMatchObject({
    split: `${input}/a.txt from byte 0`,
    input: '3 records, 6 B',
    spills: '0',
  });
  expect(data.runs[1]?.strings).toContainEqual(expect.stringContaining('once'));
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

test('counts spills', async () => {
  const [output, report] = [sandbox.file('spills'), sandbox.file('spills.html')];
  await run(count, { input: sandbox.file('many.txt'), output, report, maxMemory: 1 });
  expect(Number(attemptDetails(readReport(report))[0]?.['spills'])).toBeGreaterThan(0);
});

test(
  'explains a failure, and hides the values of parameters and variables',
  { tags: 'long' },
  async () => {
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
  },
);

test('is written when the run is interrupted', async () => {
  const interrupt = new AbortController();
  const report = sandbox.file('interrupted.html');
  const options = { input, report, signal: interrupt.signal, onProgress: () => interrupt.abort() };
  await expect(run(count, options)).rejects.toMatchObject({
    code: 'LISPING_E_INTERRUPTED',
    report,
  });
  expect(readReport(report).verdict).toBe('interrupted');
});

test('a report that cannot be written leaves the result as it is', async () => {
  const [directory, output] = [sandbox.file('gone'), sandbox.file('kept')];
  mkdirSync(directory);
  const onProgress = (): void => rmSync(directory, { recursive: true, force: true });
  const result = await run(count, { input, output, report: `${directory}/r.html`, onProgress });
  expect([result.report, result.reportError?.code]).toEqual([undefined, 'LISPING_E_FILE']);
  expect(existsSync(`${output}/_SUCCESS`)).toBe(true);
});

test.each([
  ['missing/r.html', 'does not exist'],
  ['refused/r.html', 'inside the output directory'],
  ['in/r.html', 'inside the input'],
  ['throws.ts', 'not a report'],
  ['.', 'is a directory'],
])('refuses to write to %s before the job starts', async (name, problem) => {
  const options = { input, output: sandbox.file('refused'), report: sandbox.file(name) };
  await expect(run(count, options)).rejects.toThrow(problem);
  expect(existsSync(options.output)).toBe(false);
});
