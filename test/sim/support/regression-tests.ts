// Writes the tests of `--as-test` for jobs with known bugs, and runs them with vitest.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, vi } from 'vitest';
import { parseJson, createSandbox, type Sandbox } from '../../support/lisping.ts';

export const MODULES = fileURLToPath(new URL('../../../node_modules', import.meta.url));

interface ProcessResult {
  readonly status: number | null;
  readonly output: string;
}

export function node(sandbox: Sandbox, ...args: readonly string[]): ProcessResult {
  const env = { ...process.env, NO_COLOR: '1', VITEST: undefined, LISPING_TEST_JSON: undefined };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: sandbox.path,
    env,
    encoding: 'utf8',
  });
  return { status, output: `${stdout}${stderr}` };
}

export function vitest(sandbox: Sandbox, ...args: readonly string[]): ProcessResult {
  // The default reporter prints only the names of slow tests.
  const flags = ['--reporter', 'verbose', '--root', sandbox.path];
  return node(sandbox, join(MODULES, 'vitest/vitest.mjs'), 'run', ...flags, ...args);
}

export function replayOf(json: unknown): string {
  if (typeof json !== 'object' || json === null || !('replay' in json)) {
    throw new Error(`No replay id in ${JSON.stringify(json)}`);
  }
  return String(json.replay);
}

const HEAD = `import { job, pipeline } from 'lisping';
const sum = (values) => [...values].reduce((a, b) => a + b, 0);
const total = (key, values, emit) => emit(key, sum(values));
const numbers = (line, emit) => emit('all', Number(line));
`;

const SUM = 'job({ map: numbers, reduce: total })';

const first = (map: string): string =>
  `job({ map: ${map}, reduce(key, values, emit) { for (const value of values) return emit(key, value); } })`;

const twoPasses = (second: string): string =>
  `pipeline([job({ name: 'one', map: (line, emit) => emit(line, 1), reduce: total }), ${second}])`;

const SECOND_MAP = "([line], emit) => emit('all', Number(line))";

interface Bug {
  readonly wrong: string;
  /** [default: `SUM`] */
  readonly fixed?: string;
  /** [default: `sim`, followed by `replay`] */
  readonly command?: 'check';
  readonly flags?: readonly string[];
  /** Takes the replay id from a job without the bug, to wait for one timeout less. */
  readonly isSlow?: true;
  /** What the message of the failing test contains. */
  readonly says: RegExp;
}

const BUGS: Readonly<Record<string, Bug>> = {
  // It loads, and throws, only with its variables.
  variables: {
    wrong: `process.env.NAME.trim() && job({ map() { if (new Date(0).getHours() === 9) throw new Error('nine'); }, reduce: total })`,
    flags: ['--env=NAME=first', '--env=TZ=Asia/Tokyo'],
    says: /nine/,
  },
  throws: {
    wrong:
      "job({ map(line, emit) { if (line === '7') throw new Error('seven'); numbers(line, emit); }, reduce: total })",
    says: /seven/,
  },
  random: {
    wrong: "job({ map: (line, emit) => emit('all', Math.random()), reduce: total })",
    says: /LISPING_E_/,
  },
  hang: {
    wrong: "job({ map(line, emit) { while (line === '7'); numbers(line, emit); }, reduce: total })",
    isSlow: true,
    says: /LISPING_E_TASK_STUCK/,
  },
  pipeline: {
    wrong: twoPasses("job({ map() { throw new Error('second'); }, reduce: total })"),
    fixed: twoPasses(`job({ map: ${SECOND_MAP}, reduce: total })`),
    says: /second/,
  },
  'check-order': { command: 'check', wrong: first('numbers'), says: /value-order/ },
  'check-pipeline': {
    command: 'check',
    wrong: twoPasses(first(SECOND_MAP)),
    fixed: twoPasses(`job({ map: ${SECOND_MAP}, reduce: total })`),
    says: /pass 2/,
  },
  // The faults fail a job only if it has a second reduce task.
  faults: {
    wrong: 'job({ map: numbers, reduce: total, reduces: 2 })',
    flags: ['--faults=faults.json'],
    says: /reduce-1/,
  },
};

const FAULTS = [
  { at: 0, kind: 'task', target: '*', task: 'reduce-1', effect: 'throws', until: 900_000_000 },
];

interface VitestReport {
  readonly testResults: readonly {
    readonly name: string;
    readonly assertionResults: readonly { status: string; failureMessages: readonly string[] }[];
  }[];
}

export const BUG_NAMES: readonly string[] = Object.keys(BUGS);

/** One bug that `sim` finds, and one that `check` finds. The tier `full` has the others. */
export const LONG_BUG_NAMES: readonly string[] = ['throws', 'check-order'];

/**
 * Writes a test for each of these bugs, and expects it to fail on the wrong job and to pass on the
 * fixed one.
 */
export async function expectFailureUntilFixed(names: readonly string[]): Promise<void> {
  const bugs = Object.entries(BUGS).filter(([name]) => names.includes(name));
  expect(bugs).toHaveLength(names.length);
  const sandbox = createSandbox({
    'in.txt': '3\n7\n1\n12\n5\n',
    'faults.json': JSON.stringify(FAULTS),
  });
  onTestFinished(() => sandbox.remove());
  symlinkSync(MODULES, sandbox.file('node_modules'));
  mkdirSync(sandbox.file('wrong'));
  const source = (job: string): string => `${HEAD}export default ${job};\n`;
  await Promise.all(
    bugs.map(async ([name, { wrong, command, isSlow, flags = [] }]) => {
      const [job, file] = [`wrong/${name}.ts`, `wrong/test/${name}.test.ts`];
      writeFileSync(sandbox.file(job), source(isSlow ? SUM : wrong));
      const common = [job, '--input=in.txt', '--seed=s', ...flags];
      const replay = async (): Promise<string[]> => {
        const found = parseJson(await sandbox.lisping('sim', ...common, '--replicas=3', '--json'));
        writeFileSync(sandbox.file(job), source(wrong));
        const variables = flags.filter((flag) => flag.startsWith('--env=NAME'));
        const id = replayOf(found['shrunk'] ?? found);
        return ['replay', id, job, ...variables, ...(isSlow ? ['--anyway'] : [])];
      };
      const words = command === undefined ? await replay() : [command, ...common, '--no-types'];
      const written = await sandbox.lisping(...words, '--as-test', file);
      expect(written.stdout, written.stderr).toContain(` Wrote  ${file}\n`);
    }),
  );
  // The same tests beside fixed jobs, so that one vitest process can run both.
  cpSync(sandbox.file('wrong'), sandbox.file('fixed'), { recursive: true });
  for (const [name, { fixed = SUM }] of bugs)
    writeFileSync(sandbox.file(`fixed/${name}.ts`), source(fixed));

  // A test reads the variables of `--env` from its own environment.
  vi.stubEnv('NAME', 'first');
  onTestFinished(() => void vi.unstubAllEnvs());
  const { output } = vitest(sandbox, '--no-isolate', '--reporter=json', '--outputFile=report.json');
  const report = JSON.parse(readFileSync(sandbox.file('report.json'), 'utf8')) as VitestReport;
  const resultsOf = (file: string): unknown =>
    report.testResults.find(({ name }) => name.endsWith(file))?.assertionResults;
  for (const [name, { says }] of bugs) {
    const message = new RegExp(`\\(seed: 's'\\)[^]*(${says.source})[^]*?\\n +at `, says.flags);
    expect
      .soft(resultsOf(`wrong/test/${name}.test.ts`), `${name}: ${output}`)
      .toMatchObject([{ status: 'failed', failureMessages: [expect.stringMatching(message)] }]);
    expect
      .soft(resultsOf(`fixed/test/${name}.test.ts`), name)
      .toMatchObject([{ status: 'passed', failureMessages: [] }]);
  }
}
