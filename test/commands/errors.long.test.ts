// Each mistake in a job file or a path gives one error with the right code, exit code and location,
// and leaves no partial output.
import { spawnSync } from 'node:child_process';
import { NO_HADOOP } from '../support/cli.ts';
import { beforeAll, describe, expect, it } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { BIN, parseJson, useSandbox, type ProcessResult } from '../support/lisping.ts';

/** A valid reduce function for the cases whose mistake is elsewhere. */
const REDUCE = 'reduce(key, values, emit) { emit(key); },';

interface Case {
  readonly title: string;
  readonly args: readonly string[];
  readonly exit: number;
  readonly code: string;
  readonly message: RegExp;
  readonly where?: object;
  readonly record?: object;
  /** One function renders all errors as text, so only one case of each shape checks that form. */
  readonly checksText?: true;
}

const FILES: Readonly<Record<string, string | Uint8Array>> = {
  'in.txt': 'first line\nsecond line\nthird line\n',
  'map-1': 'first line\nsecond line\n',
  'nested/a.txt': 'a\n',
  'nested/deeper/b.txt': 'b\n',
  'taken/part-00000': 'old\n',
  'word-count.ts': WORD_COUNT,
  'syntax.ts': `import { job } from 'lisping';\nexport default job({\n  map(line, emit) { emit(line 1); },\n});\n`,
  'missing-import.ts': `import { helper } from './nowhere.ts';\nexport default helper;\n`,
  'wrong-import.ts': `import { job } from 'lisping/jobs';\nexport default job;\n`,
  'missing-export.ts': `import { job, nothere } from 'lisping';\nexport default job({ map() { nothere(); } });\n`,
  'no-default.ts': `export const job = 1;\n`,
  'no-job.ts': `export default { map() {} };\n`,
  'throws-at-load.ts': `const nothing: { x?: { y: number } } = {};\nexport default nothing.x!.y;\n`,
  'no-map.ts': `import { job } from 'lisping';\nexport default job({ reduce() {} } as never);\n`,
  'map-throws.ts': jobFile(
    `name: 'thrower',\n map(line, emit) { if (line.startsWith('second')) fail(line); emit(line, 1); }, ${REDUCE}`,
    `function fail(line: string): never {\n  throw new TypeError('cannot use ' + line);\n}`,
  ),
  'reduce-throws.ts': jobFile(
    `map(line, emit) { emit(line, 1); }, reduce(key) { throw new RangeError('no ' + key); },`,
  ),
  'partition.ts': jobFile(`map(line, emit) { emit(line, 1); }, partition: () => 1.5, ${REDUCE}`),
  'combine-one.ts': jobFile(
    `map(line, emit) { emit(line, 1); }, combine: ((counts: number[]) => counts.length) as never, ${REDUCE}`,
  ),
  'value-nan.ts': jobFile(`map(line, emit) { emit(line, NaN); }, ${REDUCE}`),
  'jöb one.ts': jobFile(`map(line, emit) { emit(line, NaN); }, ${REDUCE}`),
  'job 100%.ts': jobFile(`map(line, emit) { emit(line, NaN); }, ${REDUCE}`),
  'fraction.ts': jobFile(`map(line, emit) { emit(line, 0.5); }, combine: sum, ${REDUCE}`),
  'parameter.ts': jobFile(
    `map(line, emit, context) { emit(line, context.parameter('limit')); }, ${REDUCE}`,
  ),
  'map-only.ts': jobFile(`map(line, emit) { emit(line); },`),
  'exits.ts': jobFile(`map() { process.exit(0); }, ${REDUCE}`),
};

const IN = ['--input', 'in.txt'];
const OUT = ['--output', 'out'];

/** Returns the arguments that run a job over in.txt. */
function run(job: string, ...more: string[]): readonly string[] {
  return ['run', job, ...IN, ...OUT, ...more];
}

const SECOND = { input: 'in.txt', offset: 11, text: 'second line' };
const FIRST = { input: 'in.txt', offset: 0, text: 'first line' };

const CASES: readonly Case[] = [
  {
    title: 'a missing job file',
    checksText: true,
    args: run('nowhere.ts'),
    exit: 2,
    code: 'LISPING_E_NO_JOB',
    message: /nowhere\.ts/,
  },
  {
    title: 'a directory without a job.ts',
    args: run('nested'),
    exit: 2,
    code: 'LISPING_E_NO_JOB',
    message: /No job file in directory nested/,
  },
  {
    title: 'a job that does not compile',
    checksText: true,
    args: run('syntax.ts'),
    exit: 2,
    code: 'LISPING_E_JOB_COMPILE',
    message: /Expected/,
    where: { file: 'syntax.ts', line: 3, column: 31 },
  },
  {
    title: 'an import of a missing file',
    args: run('missing-import.ts'),
    exit: 2,
    code: 'LISPING_E_JOB_COMPILE',
    message: /nowhere\.ts/,
    where: { file: 'missing-import.ts', line: 1, column: 24 },
  },
  {
    title: 'an import of an unknown lisping entry point',
    args: run('wrong-import.ts'),
    exit: 2,
    code: 'LISPING_E_JOB_COMPILE',
    message: /lisping\/jobs/,
  },
  {
    title: 'an import of an unknown lisping export',
    args: run('missing-export.ts'),
    exit: 2,
    code: 'LISPING_E_JOB_COMPILE',
    message: /Module "lisping" has no export named "nothere"/,
    where: { file: 'missing-export.ts', line: 1, column: 15 },
  },
  {
    title: 'no default export',
    args: run('no-default.ts'),
    exit: 2,
    code: 'LISPING_E_JOB_SHAPE',
    message: /no-default\.ts has no default export/,
  },
  {
    title: 'a default export that is not a job',
    args: run('no-job.ts'),
    exit: 2,
    code: 'LISPING_E_JOB_SHAPE',
    message: /no-job\.ts/,
  },
  {
    title: 'a job file that throws while loading',
    args: run('throws-at-load.ts'),
    exit: 2,
    code: 'LISPING_E_JOB_LOAD',
    message: /Failed to load .*throws-at-load\.ts/,
    where: { file: 'throws-at-load.ts', line: 2, column: 27 },
  },
  {
    title: 'a job without map',
    args: run('no-map.ts'),
    exit: 2,
    code: 'LISPING_E_JOB_SHAPE',
    message: /no map/,
    where: { file: 'no-map.ts', line: 2, column: 16 },
  },
  {
    title: 'a map that throws on every attempt',
    checksText: true,
    args: run('map-throws.ts'),
    exit: 1,
    code: 'LISPING_E_JOB_THREW',
    message: /map\(\) threw TypeError: cannot use second line \(map task 0 failed 4 times\)/,
    where: { file: 'map-throws.ts', line: 3, column: 9 },
    record: SECOND,
  },
  {
    title: 'a reduce that throws',
    args: run('reduce-throws.ts'),
    exit: 1,
    code: 'LISPING_E_JOB_THREW',
    message: /reduce\(\) threw RangeError: no first line \(reduce task 0 failed 4 times\)/,
    record: { input: 'reduce-0', offset: 0, text: 'first line' },
  },
  {
    title: 'a partition function that returns a fraction',
    args: run('partition.ts', '--reduces', '4'),
    exit: 1,
    code: 'LISPING_E_PARTITION',
    message: /partition\(\) returned 1\.5 for key/,
    record: FIRST,
  },
  {
    title: 'a combine function with one parameter',
    args: run('combine-one.ts'),
    exit: 2,
    code: 'LISPING_E_JOB_SHAPE',
    message: /1 parameter/,
  },
  {
    title: 'a value that is NaN',
    args: run('value-nan.ts'),
    exit: 1,
    code: 'LISPING_E_VALUE',
    message: /Invalid value: .*NaN/,
    record: FIRST,
  },
  ...['jöb one.ts', 'job 100%.ts'].map((file) => ({
    title: `an error in a file named ${file}`,
    args: run(file),
    exit: 1,
    code: 'LISPING_E_VALUE',
    message: /Invalid value: .*NaN/,
    where: { file, line: 4, column: 19 },
  })),
  {
    title: 'a fraction in sum',
    args: run('fraction.ts'),
    exit: 1,
    code: 'LISPING_E_SUM',
    message: /0\.5/,
    record: FIRST,
  },
  {
    title: 'a missing parameter',
    args: run('parameter.ts'),
    exit: 2,
    code: 'LISPING_E_PARAMETER',
    message: /limit/,
  },
  {
    title: 'a parameter with the reserved prefix',
    args: run('word-count.ts', '--param', 'lisping.sample=x'),
    exit: 2,
    code: 'LISPING_E_USAGE',
    message: /uses the reserved prefix/,
  },
  {
    title: '--reduces for a map-only job',
    args: run('map-only.ts', '--reduces', '3'),
    exit: 2,
    code: 'LISPING_E_USAGE',
    message: /--reduces 3/,
  },
  {
    title: 'a job that calls process.exit',
    args: run('exits.ts'),
    exit: 1,
    code: 'LISPING_E_TASK_DIED',
    message: /called process\.exit/,
    where: { file: 'exits.ts', line: 4, column: 17 },
    record: FIRST,
  },
  {
    title: 'a missing input',
    args: ['run', 'word-count.ts', '--input', 'nowhere.txt', ...OUT],
    exit: 2,
    code: 'LISPING_E_INPUT_MISSING',
    message: /nowhere\.txt/,
  },
  {
    title: 'a glob without matches',
    args: ['run', 'word-count.ts', '--input', 'no*such', ...OUT],
    exit: 2,
    code: 'LISPING_E_INPUT_MISSING',
    message: /no\*such/,
  },
  {
    title: 'a directory inside an input directory',
    args: ['run', 'word-count.ts', '--input', 'nested', ...OUT],
    exit: 2,
    code: 'LISPING_E_INPUT_IS_DIRECTORY',
    message: /nested\/deeper/,
  },
  {
    title: 'no --input',
    args: ['run', 'word-count.ts', ...OUT],
    exit: 2,
    code: 'LISPING_E_USAGE',
    message: /Missing required flag --input/,
  },
  {
    title: 'an existing output directory, which is checked before the input',
    args: ['run', 'word-count.ts', '--input', 'absent.txt', '--output', 'taken'],
    exit: 2,
    code: 'LISPING_E_OUTPUT_EXISTS',
    message: /taken already exists/,
  },
  {
    title: '--overwrite of a regular file',
    args: ['run', 'word-count.ts', ...IN, '--output', 'in.txt', '--overwrite'],
    exit: 2,
    code: 'LISPING_E_OUTPUT_EXISTS',
    message: /not a directory/,
  },
  {
    title: '--overwrite of a directory that contains the input',
    args: ['run', 'word-count.ts', '--input', 'taken', '--output', 'taken', '--overwrite'],
    exit: 2,
    code: 'LISPING_E_FILE',
    message: /would delete taken/,
  },
  {
    title: '--overwrite of the root directory',
    args: ['run', 'word-count.ts', ...IN, '--output', '/', '--overwrite'],
    exit: 2,
    code: 'LISPING_E_OUTPUT_EXISTS',
    message: /which is not job output/,
  },
  {
    title: 'an output path below a regular file',
    args: ['run', 'word-count.ts', ...IN, '--output', 'in.txt/out'],
    exit: 2,
    code: 'LISPING_E_FILE',
    message: /Cannot write in\.txt\/out/,
  },
  {
    title: 'no --output',
    args: ['run', 'word-count.ts', ...IN],
    exit: 2,
    code: 'LISPING_E_USAGE',
    message: /Missing required flag --output/,
  },
];

describe('user errors', () => {
  const sandbox = useSandbox(FILES);
  let before: string[];
  beforeAll(() => {
    before = sandbox.listFiles();
  });

  it('suggests --overwrite only for commands that have it', async () => {
    const hintOf = async (command: string): Promise<unknown> => {
      const args = [command, 'word-count.ts', ...IN, '--output', 'taken', '--json'];
      return parseJson(await sandbox.lisping(...args))['error'];
    };
    expect(await hintOf('run')).toMatchObject({ hint: expect.stringContaining('--overwrite') });
    expect(await hintOf('sim')).toMatchObject({ hint: expect.not.stringContaining('overwrite') });
  });

  it('sim also reports the location of a process.exit call', async () => {
    const result = await sandbox.lisping('sim', 'exits.ts', ...IN, '--json');
    const where = { file: 'exits.ts', line: 4, column: 17 };
    expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_TASK_DIED', where } });
  });

  it.each([
    ['map-throws.ts', 'map-1 at byte 11: "second line"'],
    ['reduce-throws.ts', '"first line" (key 1 of reduce-0)'],
  ])(
    '%s shows its record or its key, even if the input is named like a task',
    async (job, shown) => {
      const { stderr } = await sandbox.lisping('run', job, '--input', 'map-1', ...OUT);
      expect(stderr).toContain(shown);
    },
  );

  it('hdfs asks for a cluster if none is configured', async () => {
    const result = await sandbox.lispingWithEnv(NO_HADOOP, 'hdfs', 'ls', '/', '--json');
    expect(parseJson(result)).toMatchObject({
      error: { hint: expect.stringContaining('--namenode') },
    });
  });

  it('reports a deleted working directory', () => {
    const gone = 'mkdir gone; cd gone; rmdir ../gone; exec "$0" "$@"';
    const args = ['-c', gone, process.execPath, BIN, 'run', '/a.ts', '--output', 'o', '--json'];
    const { status, stdout } = spawnSync('sh', args, { cwd: sandbox.path, encoding: 'utf8' });
    expect(status).toBe(2);
    expect(JSON.parse(stdout)).toMatchObject({ error: { code: 'LISPING_E_FILE' } });
  });

  it('rejects a special file that reports size 0', { tags: 'needs-proc' }, async () => {
    const args = ['run', 'word-count.ts', '--input', '/proc/version', ...OUT, '--json'];
    const { error } = parseJson(await sandbox.lisping(...args));
    expect(error).toMatchObject({ message: expect.stringMatching(/not a regular file/) });
  });

  it.each(CASES.filter(({ checksText }) => checksText))(
    '$title, as text',
    async ({ args, exit, code, message, where, record }) => {
      const result = await sandbox.lisping(...args);
      expect(result.stdout).toBe('');
      expect(result.stderr).toContain(code);
      expect(unwrapped(result)).toMatch(message);
      expect(result.stderr).not.toMatch(/^\s+at .*\.js:\d+/m);
      if (where !== undefined) expect(result.stderr).toContain(Object.values(where).join(':'));
      if (record !== undefined)
        expect(result.stderr).toContain(JSON.stringify(Object.values(record).at(-1)));
      expect(result.code).toBe(exit);
      expect(sandbox.listFiles()).toEqual(before);
    },
  );

  it.each(CASES)('$title, as JSON', async ({ args, exit, code, message, where, record }) => {
    const result = await sandbox.lisping(...args, '--json');
    const { error } = parseJson(result);
    expect(error).toMatchObject({ code, message: expect.stringMatching(message) });
    expect(error).toHaveProperty('hint');
    if (where !== undefined) expect(error).toMatchObject({ where });
    if (record !== undefined) expect(error).toMatchObject({ record });
    expect(result.stderr).toBe('');
    expect(result.code).toBe(exit);
    expect(sandbox.listFiles()).toEqual(before);
  });
});

/** Returns stderr with line wrapping undone. */
function unwrapped({ stderr }: ProcessResult): string {
  return stderr.replaceAll(/\s+/g, ' ');
}
