// The test that `lisping replay --as-test` writes must fail while the bug exists and pass once it is
// fixed, both for a bug in a job and for a bug in the protocol.
// @module-tag long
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
import { variantOptions } from '@lisping/sim';
import { writeRegressionTest } from '@lisping/testing';
import { jobFile } from '../support/jobs.ts';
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

function vitest(file: string): ProcessResult {
  // The default reporter prints only the names of slow tests.
  const flags = ['--reporter', 'verbose', '--root', sandbox.path];
  return node(join(MODULES, 'vitest/vitest.mjs'), 'run', ...flags, file);
}

async function shrunkReplay(...args: readonly string[]): Promise<string> {
  const { shrunk } = parseJson(await sandbox.lisping('sim', ...args, '--json'));
  return replayOf(shrunk);
}

function replayOf(shrunk: unknown): string {
  if (typeof shrunk !== 'object' || shrunk === null || !('replay' in shrunk)) {
    throw new Error('nothing was shrunk');
  }
  return String(shrunk.replay);
}

/** Loads, and emits, only with the variables of `ENV`. */
const FIRST = jobFile(`
  name: process.env.JOB_NAME.trim(),
  map(line, emit) { if (new Date(0).getHours() === 9) for (const word of line.split(' ')) emit('all', word); },
  reduce(key, values, emit) { for (const value of values) return emit(key, value); },`);

const ENV = ['--env=JOB_NAME=first', '--env=TZ=Asia/Tokyo'];

const LEAST = jobFile(`
  map(line, emit) { for (const word of line.split(' ')) emit('all', word); },
  reduce(key, values, emit) { emit(key, [...values].sort().at(0)); },`);

test('the test for a bug in a job fails until the job is fixed', { timeout: 120_000 }, async () => {
  sandbox = createSandbox({ 'in.txt': 'c a\nb d\n'.repeat(50), 'jobs/first.ts': FIRST });
  symlinkSync(MODULES, sandbox.file('node_modules'));
  const id = await shrunkReplay('jobs/first.ts', '--input', 'in.txt', '--replicas', '4', ...ENV);
  expect(parseJson(await sandbox.lisping('replay', id, '--input=in.txt', '--json'))).toMatchObject({
    warnings: [],
    error: { message: 'The replay id already contains its minimized input' },
  });
  const file = 'test/regressions/first.test.ts';
  const replayed = await sandbox.lisping('replay', id, '--as-test', file);
  expect(replayed.stdout).toContain(` Wrote  ${file}\n`);
  const source = readFileSync(sandbox.file(file), 'utf8');
  expect(source).toContain(`import job from '../../jobs/first.ts';`);
  expect(source).not.toMatch(/[0-9a-f]{16}/);

  const before = vitest(file);
  expect(before.status).toBe(1);
  expect(before.output).toContain('Output depends on the order of values');
  writeFileSync(sandbox.file('jobs/first.ts'), LEAST);
  expect(vitest(file).status).toBe(0);

  const again = await sandbox.lisping('replay', id, '--as-test', file, '--json');
  expect(again.code).toBe(2);
  expect(parseJson(again)).toMatchObject({ error: { code: 'LISPING_E_FILE' } });
  expect(readFileSync(sandbox.file(file), 'utf8')).toBe(source);
});

test('the test passes if the job fails as expected under generated faults', () => {
  sandbox = createSandbox({});
  symlinkSync(MODULES, sandbox.file('node_modules'));
  const file = 'full.test.ts';
  writeRegressionTest(sandbox.file(file), {
    job: null,
    variant: null,
    pass: null,
    inputs: [{ path: 'in.txt', bytes: Buffer.from('a word\n') }],
    options: { replicas: 3, slots: 2, reduces: 1, splitBytes: 100, parameters: {}, memo: true },
    knobs: {},
    seed: 's',
    faults: [{ at: 0, kind: 'store-full', target: 'store', until: 900_000_000 }],
    checks: [],
    error: 'LISPING_E_DISK_FULL',
    verdict: 'passed',
    isDrawn: true,
  });
  const { status, output } = vitest(file);
  expect(status, output).toBe(0);
  expect(output).toContain('fail the job with LISPING_E_DISK_FULL');
});

test('the test for an exhaustive-search schedule uses the same cluster variant', () => {
  sandbox = createSandbox({});
  symlinkSync(MODULES, sandbox.file('node_modules'));
  const { inputs, replicas, slots, reduces, splitBytes, seed } = variantOptions('failing-map');
  const known = {
    job: null,
    variant: 'failing-map',
    pass: null,
    inputs,
    seed,
    knobs: {},
    checks: [],
  };
  const options = {
    replicas,
    slots: slots ?? 1,
    reduces: reduces ?? 1,
    splitBytes,
    parameters: {},
    memo: false,
  };
  const test = { ...known, options, faults: [], isDrawn: false } as const;
  writeRegressionTest(sandbox.file('small.test.ts'), { ...test, error: null, verdict: 'passed' });
  const { status, output } = vitest('small.test.ts');
  expect(status, output).toBe(1); // Only this variant has a map that throws.
  expect(output).toContain('LISPING_E_MAP_THREW');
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
  const file = sandbox.file('node_modules/@lisping/core/dist/protocol/primary/apply.js');
  const source = readFileSync(join(PACKAGES, 'core/dist/protocol/primary/apply.js'), 'utf8');
  expect(source.split(COUNTED)).toHaveLength(2);
  const twice = `{ ${COUNTED} if (task.canonical.attempt.number > 0) ${COUNTED} }`;
  writeFileSync(file, broken ? source.replace(COUNTED, twice) : source);
  expect(node(sandbox.file('node_modules/lisping/bundle.mjs')).status).toBe(0);
}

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
