// The option `report` of `run()`. The tests of the viewer are in ../sim.
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { job, keyValue, pipeline, run } from 'lisping';
import { expect, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';
import { attemptDetails, readReport } from '../support/run-report.ts';

const sandbox = useSandbox({
  'in/a.txt': 'a\nb\na\n',
  'in/b.txt': 'c\n',
  'many.txt': `${'x'.repeat(99)}\n`.repeat(20_000),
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

test('counts spills', async () => {
  const [output, report] = [sandbox.file('spills'), sandbox.file('spills.html')];
  await run(count, { input: sandbox.file('many.txt'), output, report, maxMemory: 1 });
  expect(Number(attemptDetails(readReport(report))[0]?.['spills'])).toBeGreaterThan(0);
});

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
  ['many.txt', 'not a report'],
  ['.', 'is a directory'],
])('refuses to write to %s before the job starts', async (name, problem) => {
  const options = { input, output: sandbox.file('refused'), report: sandbox.file(name) };
  await expect(run(count, options)).rejects.toThrow(problem);
  expect(existsSync(options.output)).toBe(false);
});
