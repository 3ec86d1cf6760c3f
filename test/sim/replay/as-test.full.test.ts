// The test that `--as-test` writes fails until the bug is fixed, for each kind of bug in a job and
// for a bug in the protocol.
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../support/cli.ts';
import { createSandbox, type Sandbox } from '../../support/lisping.ts';
import {
  BUG_NAMES,
  expectFailureUntilFixed,
  LONG_BUG_NAMES,
  MODULES,
  node,
  replayOf,
  vitest,
} from '../support/regression-tests.ts';

test('the test for each further kind of bug fails until the job is fixed', async () => {
  await expectFailureUntilFixed(BUG_NAMES.filter((name) => !LONG_BUG_NAMES.includes(name)));
});

/** Installs a copy of the sources in the sandbox, so that a test can patch the protocol. */
function install(sandbox: Sandbox): void {
  const modules = sandbox.file('node_modules');
  mkdirSync(join(modules, '@lisping'), { recursive: true });
  for (const name of readdirSync(MODULES)) {
    if (name.startsWith('.') || name === 'lisping' || name === '@lisping') continue;
    symlinkSync(join(MODULES, name), join(modules, name));
  }
  for (const path of ['package.json', 'tsconfig.json', 'packages', 'tools/build'])
    cpSync(join(ROOT, path), sandbox.file(`clone/${path}`), { recursive: true });
  symlinkSync(modules, sandbox.file('clone/node_modules'));
  for (const name of readdirSync(join(ROOT, 'packages'))) {
    const link = join(modules, name === 'cli' ? 'lisping' : `@lisping/${name}`);
    symlinkSync(sandbox.file(`clone/packages/${name}`), link);
  }
}

const APPLY = 'packages/core/src/protocol/primary/apply.ts';
const COUNTED = 'add(task.canonical.counters);';

/** Adds or removes a bug that counts the counters of a retried task twice. */
function setCounterBug(sandbox: Sandbox, broken: boolean): void {
  const source = readFileSync(join(ROOT, APPLY), 'utf8');
  expect(source.split(COUNTED)).toHaveLength(2);
  const twice = `{ ${COUNTED} if (task.canonical.attempt.number > 0) ${COUNTED} }`;
  writeFileSync(sandbox.file(`clone/${APPLY}`), broken ? source.replace(COUNTED, twice) : source);
  expect(node(sandbox, sandbox.file('clone/tools/build/main.ts')).status).toBe(0);
}

test('the test for a bug in the protocol fails until the protocol is fixed', () => {
  const sandbox = createSandbox({});
  onTestFinished(() => sandbox.remove());
  install(sandbox);
  setCounterBug(sandbox, true);
  const bin = sandbox.file('node_modules/lisping/bin/lisping.js');
  const sizes = ['--replicas', '5', '--fail-rate', '0.5', '--schedules', '20', '--seed', 's'];
  const sim = node(sandbox, bin, 'sim', ...sizes, '--json');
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
  expect(node(sandbox, bin, 'replay', id, '--as-test', 'counters.test.ts').status).toBe(1);

  const onBroken = vitest(sandbox, 'counters.test.ts');
  expect(onBroken.status).toBe(1);
  expect(onBroken.output).toContain('Counters differ from the sums over committed attempts');
  setCounterBug(sandbox, false);
  expect(vitest(sandbox, 'counters.test.ts').status).toBe(0);
});
