// The test that `--as-test` writes must fail while the bug exists and pass once it is
// fixed, both for a bug in a job and for a bug in the protocol.
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, test } from 'vitest';
import { RUNS_ALL_CASES } from '@lisping/test-support/cases';
import { parseJson, createSandbox, type Sandbox } from '../support/lisping.ts';

const MODULES = fileURLToPath(new URL('../../../../node_modules', import.meta.url));
const PACKAGES = fileURLToPath(new URL('../../..', import.meta.url));

let sandbox: Sandbox;
afterEach(() => sandbox.remove());

interface ProcessResult {
  readonly status: number | null;
  readonly output: string;
}

function node(...args: readonly string[]): ProcessResult {
  const env = { ...process.env, NO_COLOR: '1', VITEST: undefined, LISPING_TEST_JSON: undefined };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: sandbox.path,
    env,
    encoding: 'utf8',
  });
  return { status, output: `${stdout}${stderr}` };
}

function vitest(...args: readonly string[]): ProcessResult {
  // The default reporter prints only the names of slow tests.
  const flags = ['--reporter', 'verbose', '--root', sandbox.path];
  return node(join(MODULES, 'vitest/vitest.mjs'), 'run', ...flags, ...args);
}

function replayOf(json: unknown): string {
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

const SELECTED_BUGS = Object.entries(BUGS).filter(([, { isSlow }]) => RUNS_ALL_CASES || !isSlow);

const FAULTS = [
  { at: 0, kind: 'task', target: '*', task: 'reduce-1', effect: 'throws', until: 900_000_000 },
];

interface VitestReport {
  readonly testResults: readonly {
    readonly name: string;
    readonly assertionResults: readonly { status: string; failureMessages: readonly string[] }[];
  }[];
}

test('the test for each kind of bug fails until the job is fixed', async () => {
  sandbox = createSandbox({ 'in.txt': '3\n7\n1\n12\n5\n', 'faults.json': JSON.stringify(FAULTS) });
  symlinkSync(MODULES, sandbox.file('node_modules'));
  mkdirSync(sandbox.file('wrong'));
  const source = (job: string): string => `${HEAD}export default ${job};\n`;
  await Promise.all(
    SELECTED_BUGS.map(async ([name, { wrong, command, isSlow, flags = [] }]) => {
      const [job, file] = [`wrong/${name}.ts`, `wrong/test/${name}.test.ts`];
      writeFileSync(sandbox.file(job), source(isSlow ? SUM : wrong));
      const common = [job, '--input=in.txt', '--seed=s', ...flags];
      const replay = async (): Promise<string[]> => {
        const found = parseJson(await sandbox.lisping('sim', ...common, '--replicas=3', '--json'));
        writeFileSync(sandbox.file(job), source(wrong));
        return ['replay', replayOf(found['shrunk'] ?? found), job, ...(isSlow ? ['--anyway'] : [])];
      };
      const words = command === undefined ? await replay() : [command, ...common, '--no-types'];
      const written = await sandbox.lisping(...words, '--as-test', file);
      expect(written.stdout, written.stderr).toContain(` Wrote  ${file}\n`);
    }),
  );
  // The same tests beside fixed jobs, so that one vitest process can run both.
  cpSync(sandbox.file('wrong'), sandbox.file('fixed'), { recursive: true });
  for (const [name, { fixed = SUM }] of SELECTED_BUGS)
    writeFileSync(sandbox.file(`fixed/${name}.ts`), source(fixed));

  const { output } = vitest('--no-isolate', '--reporter=json', '--outputFile=report.json');
  const report = JSON.parse(readFileSync(sandbox.file('report.json'), 'utf8')) as VitestReport;
  const resultsOf = (file: string): unknown =>
    report.testResults.find(({ name }) => name.endsWith(file))?.assertionResults;
  for (const [name, { says }] of SELECTED_BUGS) {
    const message = new RegExp(`\\(seed: 's'\\)[^]*(${says.source})[^]*?\\n +at `, says.flags);
    expect
      .soft(resultsOf(`wrong/test/${name}.test.ts`), `${name}: ${output}`)
      .toMatchObject([{ status: 'failed', failureMessages: [expect.stringMatching(message)] }]);
    expect
      .soft(resultsOf(`fixed/test/${name}.test.ts`), name)
      .toMatchObject([{ status: 'passed', failureMessages: [] }]);
  }
});

test('an existing file is not replaced', async () => {
  sandbox = createSandbox({ 'old.test.ts': 'old' });
  const id = replayOf(parseJson(await sandbox.lisping('sim', '--replicas=2', '--json')));
  const again = await sandbox.lisping('replay', id, '--as-test', 'old.test.ts', '--json');
  expect(parseJson(again)).toMatchObject({ error: { code: 'LISPING_E_FILE' } });
  expect(readFileSync(sandbox.file('old.test.ts'), 'utf8')).toBe('old');
});

/** Installs a copy of the built packages in the sandbox, so that a test can patch the protocol. */
function install(): void {
  const modules = sandbox.file('node_modules');
  mkdirSync(modules);
  for (const name of readdirSync(MODULES)) {
    if (name.startsWith('.') || name === 'lisping' || name === '@lisping') continue;
    symlinkSync(join(MODULES, name), join(modules, name));
  }
  for (const name of readdirSync(PACKAGES)) {
    const target = join(modules, name === 'cli' ? 'lisping' : `@lisping/${name}`);
    for (const entry of ['dist', 'bin', 'bundle.mjs', 'package.json', 'node_modules']) {
      const source = join(PACKAGES, name, entry);
      if (existsSync(source)) cpSync(source, join(target, entry), { recursive: true });
    }
  }
}

const COUNTED = 'add(task.canonical.counters);';

/** Adds or removes a bug that counts the counters of a retried task twice. */
function setCounterBug(broken: boolean): void {
  const file = sandbox.file('node_modules/@lisping/protocol/dist/primary/apply.js');
  const source = readFileSync(join(PACKAGES, 'protocol/dist/primary/apply.js'), 'utf8');
  expect(source.split(COUNTED)).toHaveLength(2);
  const twice = `{ ${COUNTED} if (task.canonical.attempt.number > 0) ${COUNTED} }`;
  writeFileSync(file, broken ? source.replace(COUNTED, twice) : source);
  expect(node(sandbox.file('node_modules/lisping/bundle.mjs')).status).toBe(0);
}

// This test copies every package, and bundles the executable twice.
if (RUNS_ALL_CASES)
  test(
    'the test for a bug in the protocol fails until the protocol is fixed',
    {
      timeout: 240_000,
    },
    () => {
      sandbox = createSandbox({});
      install();
      setCounterBug(true);
      const bin = sandbox.file('node_modules/lisping/bin/lisping.js');
      const sizes = ['--replicas', '5', '--fail-rate', '0.5', '--schedules', '20', '--seed', 's'];
      const sim = node(bin, 'sim', ...sizes, '--json');
      const found: unknown = JSON.parse(sim.output);
      expect(found).toMatchObject({
        verdict: 'failed',
        shrunk: {
          faults: 1,
          minimal: true,
          without: ['passed'],
          check: { name: 'counters-are-sums' },
        },
      });
      const id = replayOf((found as { readonly shrunk: unknown }).shrunk);
      expect(node(bin, 'replay', id, '--as-test', 'counters.test.ts').status).toBe(1);

      const onBroken = vitest('counters.test.ts');
      expect(onBroken.status).toBe(1);
      expect(onBroken.output).toContain('Counters differ from the sums over committed attempts');
      setCounterBug(false);
      expect(vitest('counters.test.ts').status).toBe(0);
    },
  );
