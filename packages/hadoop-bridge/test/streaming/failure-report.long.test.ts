// A failed child must exit with a non-zero code and log the error, the record and the user's source
// line, because Hadoop keeps only the log.
import { job } from '@lisping/core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { prepareJob, type PreparedJob } from '../support/children.ts';

const SOURCE = `import { job } from 'lisping'; import { stdout } from 'node:process';

function check(line: string): void {
  if (line === 'throw') throw new TypeError('cannot parse ' + line);
  if (line === 'exit') process.exit(0);
  if (line === 'late') setTimeout(() => { throw new RangeError('too late'); }, 0);
  if (line === 'reject') void Promise.reject(new RangeError('rejected'));
}

export default job({
  name: 'checking',
  map(line, emit, context) {
    check(line);
    if (line === 'NaN') emit('k', NaN);
    if (line === 'surrogate') emit('\\ud800', 1);
    if (line === 'names') for (let i = 0; i < 70; i++) context.counter('name ' + i);
    if (line === 'print') { console.log('seen by people only'); stdout.write('and this\\n'); }
    emit(line, 1);
  },
  reduce(key, values, emit) {
    if (key === 'bad') throw new Error('no bad keys');
    if (key === 'leave') process.exit(0);
    emit(key, [...values].length);
  },
});
`;

let children: PreparedJob;
beforeAll(async () => {
  children = await prepareJob(SOURCE, job({ map() {}, reduce() {} }));
});
afterAll(() => children.remove());

const ENV = {
  mapreduce_task_partition: '7',
  mapreduce_task_attempt_id: 'attempt_1700000000000_0001_m_000007_2',
  mapreduce_map_input_file: 'hdfs://nn:8020/in/a file.txt',
};
const mapping = (line: string): string => `0\tfine\n5\t${line}\n100\tnever\n`;

describe('a map failure', () => {
  test.each([
    ['throw', 'LISPING_E_JOB_THREW', 4],
    ['exit', 'LISPING_E_TASK_DIED', 5],
    ['NaN', 'LISPING_E_VALUE', 14],
    ['surrogate', 'LISPING_E_KEY', 15],
  ])('is reported with its line and record: %s', (line, code, place) => {
    const { failure, code: exit, log } = children.map(mapping(line), ENV);
    expect(exit).toBe(1);
    expect(failure).toMatchObject({
      version: 1,
      job: 'checking',
      kind: 'map',
      task: 7,
      attempt: 2,
      error: {
        code,
        where: { file: 'job.ts', line: place },
        record: { input: '/in/a file.txt', offset: 5, text: line },
      },
    });
    expect(log.join('\n')).toContain(`lisping:   at job.ts:${place}:`);
    expect(log.some((each) => each.startsWith('lisping:order:counter:'))).toBe(false);
  });

  test.each([
    ['late', 'LISPING_E_ASYNC', 6],
    ['reject', 'LISPING_E_ASYNC', 7],
  ])('is reported after the last record: %s', (line, code, place) => {
    const { failure, code: exit } = children.map(mapping(line));
    expect(exit).toBe(1);
    expect(failure?.error).toMatchObject({ code, where: { file: 'job.ts', line: place } });
  });

  test("is reported for counters over Hadoop's limits", () => {
    const { failure, code } = children.map(mapping('names'));
    expect(code).toBe(1);
    expect(failure?.error.code).toBe('LISPING_E_COUNTER');
  });
});

test('a reduce failure is reported with the key and the group index', () => {
  const { failure, code, out } = children.reduce('a\t1\na\t1\nbad\t1\n');
  expect([code, out]).toEqual([1, '']);
  expect(failure).toMatchObject({
    kind: 'reduce',
    error: {
      code: 'LISPING_E_JOB_THREW',
      where: { line: 21 },
      record: { offset: 1, text: 'bad' },
    },
  });
});

test('process.exit() in reduce is reported as a failure', () => {
  const { failure, code } = children.reduce('a\t1\nleave\t1\n');
  expect(code).toBe(1);
  expect(failure).toMatchObject({
    kind: 'reduce',
    error: {
      code: 'LISPING_E_TASK_DIED',
      where: { line: 22 },
      record: { offset: 1, text: 'leave' },
    },
  });
});

test('an error while loading the job is reported with its line', async () => {
  const broken = await prepareJob(
    `const a: any = null;\na.b;\nexport default 1;\n`,
    job({ map() {} }),
  );
  const { failure, code } = broken.map('');
  broken.remove();
  expect(code).toBe(1);
  expect(failure?.error).toMatchObject({
    code: 'LISPING_E_JOB_LOAD',
    where: { file: 'job.ts', line: 2 },
  });
});

test('the JSON failure report is pure ASCII', () => {
  const { log } = children.map('0\tthrow\n', { mapreduce_map_input_file: 'file:/é世𝒳' });
  expect(log.find((line) => line.startsWith('lisping:failure '))).toMatch(/^[\x20-\x7e]+$/);
});

test('text that the job prints goes to the log, not the output', () => {
  const { out, log, code } = children.map(mapping('print'));
  expect([out, code]).toEqual(['fine\t1\nprint\t1\nnever\t1\n', 0]);
  expect(log).toEqual(expect.arrayContaining(['seen by people only', 'and this']));
});

test('an unterminated line from the job hides neither counters nor errors', async () => {
  const dots = await prepareJob(
    `import { job } from 'lisping';
export default job({
  map(line, emit) {
    process.stdout.write('.');
    if (line === 'throw') throw new Error('hidden');
    emit(line, 1);
  },
});
`,
    job({ map() {} }),
  );
  const [fine, failed] = [dots.map('0\tfine\n'), dots.map(mapping('throw'))];
  dots.remove();
  expect(fine.log).toContain('lisping:order:counter:lisping check,records_read,1');
  expect(failed.failure?.error).toMatchObject({ code: 'LISPING_E_JOB_THREW', where: { line: 5 } });
});

test.each([
  ['a timer', 'setTimeout(() => {}, 60_000)'],
  ['a file read', "void readFile('/dev/null')"],
])('pending async work is an error: %s', async (_what, later) => {
  const leaving = await prepareJob(
    `import { readFile } from 'node:fs/promises';
import { job } from 'lisping';
export default job({ map(line, emit) { ${later}; emit(line, 1); } });
`,
    job({ map() {} }),
  );
  const { failure, code } = leaving.map('0\tline\n');
  leaving.remove();
  expect(code).toBe(1);
  expect(failure?.error).toMatchObject({
    code: 'LISPING_E_ASYNC',
    message: expect.stringMatching(/pending/),
  });
});

test('counters, including records_read, are reported at the end', () => {
  expect(children.map('0\ta\n2\tb\n').log).toEqual([
    'lisping:order:counter:lisping,lisping.map_input_records,2',
    'lisping:order:counter:lisping,lisping.map_output_records,2',
    'lisping:order:counter:lisping check,records_read,2',
  ]);
});
