// `check` varies the host, however a job file reads it. Named imports need Node's own loader, so
// these tests use files.
import { check } from 'lisping';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createSandbox } from '../support/lisping.ts';

/** Returns the failures and warnings of a job file, as "name: message". */
async function findProblems(topLevel: string, program: string): Promise<string[]> {
  const code = `import { job, lines, read } from 'lisping'; ${topLevel}; export default ${program};`;
  const sandbox = createSandbox({ 'job.mjs': code, 'in.txt': 'a\nb\n' });
  onTestFinished(() => sandbox.remove());
  const options = { input: sandbox.file('in.txt'), seed: 'a', types: false, timeLimit: 600 };
  const { properties } = await check(sandbox.file('job.mjs'), options);
  return properties
    .filter(({ status }) => status === 'failed' || status === 'warning')
    .map(({ name, message }) => `${name}: ${message}`);
}

const dataset = (value: string): string => `read('in', lines()).map((line) => line + (${value}))`;
const job = (value: string): string => `job({ map: (line, emit) => emit(line, ${value}) })`;
const DEPENDS_ON_HOST = [expect.stringMatching(/^retry: .*depends on the host's/)];

describe.each([
  ['a dataset', dataset],
  ['a job', job],
])('%s', (_, program) => {
  test.each([
    [`import { hostname } from 'node:os'`, 'hostname()'],
    [`import * as os from 'os'; const cores = os.cpus().length`, 'cores'],
    [`import { pid } from 'node:process'`, 'pid'],
  ])('fails after %s', async (topLevel, value) => {
    expect(await findProblems(topLevel, program(value))).toEqual(DEPENDS_ON_HOST);
  });

  test('passes if it only logs the host', async () => {
    const topLevel = `import os from 'node:os'; const name = os.hostname()`;
    const value = `(line === 'a' && console.error(name, process.pid), 1)`;
    expect(await findProblems(topLevel, program(value))).toEqual([]);
  });
});

test('a dataset fails if it reads the host after a top-level await', async () => {
  const topLevel = `const { pid } = await import('node:process')`;
  expect(await findProblems(topLevel, dataset('pid'))).toEqual(DEPENDS_ON_HOST);
});
