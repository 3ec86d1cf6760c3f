// A later `run()`, `simulate()` or `check()` of a job file reuses the thread of an earlier one, and
// sees nothing that it has left.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { PassThrough } from 'node:stream';
import type * as Lisping from 'lisping';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { useSandbox } from '../support/lisping.ts';

// Worker threads need the built package, whereas vitest would resolve an import to the sources.
const require = createRequire(import.meta.url);
const { check, run, simulate } = require('lisping') as typeof Lisping;

const sandbox = useSandbox({ 'in.txt': 'a\n', 'count.cjs': 'exports.n = 0;' });
const input = sandbox.file('in.txt');

/** Writes a job that emits its thread and the value of an expression. */
function writeJob(name: string, expression: string, topLevel = ''): string {
  const source = `import { threadId } from 'node:worker_threads';
    import { job } from 'lisping';
    ${topLevel}
    export default job({ map: (_line, emit, context) => emit(threadId, ${expression}) });`;
  writeFileSync(sandbox.file(`${name}.ts`), source);
  return sandbox.file(`${name}.ts`);
}

async function runOnce(
  job: string,
  options: Omit<Lisping.RunOptions, 'output'> = {},
): Promise<{ thread: unknown; value: unknown }> {
  const pairs: unknown[] = [];
  for await (const pair of await run(job, { input, ...options })) pairs.push(pair);
  const [thread, value] = pairs.flat();
  return { thread, value };
}

test('a reused thread has the parameters and the output of its new run, and no old state', async () => {
  const job = writeJob(
    'state',
    "(console.log(context.parameter('p')), [context.parameter('p'), ++own, ++globalThis.shared])",
    'let own = 0; globalThis.shared ??= 0;',
  );
  const { thread } = await runOnce(job, {
    parameters: { p: 'first' },
    jobOutput: new PassThrough(),
  });
  const jobOutput = new PassThrough({ encoding: 'utf8' });
  expect(await runOnce(job, { parameters: { p: 'second' }, jobOutput })).toEqual({
    thread,
    value: ['second', 1, 1],
  });
  expect(jobOutput.read()).toBe('second\n');
});

test('a run sees a changed import and its own variables', async () => {
  const job = writeJob(
    'edited',
    "text + (process.env.SUFFIX ?? '')",
    "import text from './text.ts';",
  );
  for (const text of ['a', 'b']) {
    writeFileSync(sandbox.file('text.ts'), `export default '${text}';`);
    expect((await runOnce(job, { env: { SUFFIX: '!' } })).value).toBe(`${text}!`);
    expect((await runOnce(job)).value).toBe(text);
  }
});

test('a reused thread has only the variables of its call', async () => {
  const job = writeJob(
    'variables',
    "[env.A, env.B, env.SEEN, (env.SEEN = '1')].join()",
    "import { env } from 'node:process';",
  );
  const first = await runOnce(job, { env: { A: 'a' } });
  expect(first.value).toBe('a,,,1');
  expect(await runOnce(job, { env: { B: 'b' } })).toMatchObject({
    thread: first.thread,
    value: ',b,,1',
  });
});

test.each([
  ['prototype', '(Array.prototype.seen = 1)', ''],
  ['global', '(globalThis.escape = 1)', ''],
  ['constant', "(Object.defineProperty(globalThis, 'c', { value: 1 }), 1)", ''],
  ['method', '(Buffer.prototype.seen = 1)', ''],
  ['frozen object', '(Object.freeze(JSON), 1)', ''],
  ['property', '(process.seen = 1)', ''],
  ['timer', '1', 'setInterval(() => {}, 1000).unref();'],
  ['listener', '1', "process.on('exit', () => {});"],
  [
    'module',
    "++createRequire(import.meta.url)('./count.cjs').n",
    "import { createRequire } from 'node:module';",
  ],
])('a thread with a leftover %s is not reused', async (name, expression, topLevel) => {
  const job = writeJob(name, expression, topLevel);
  expect((await runOnce(job)).thread).not.toBe((await runOnce(job)).thread);
});

test('a failure on a reused thread has its location, and ends the thread', async () => {
  const job = writeJob('fails', "JSON.parse(context.parameter('json'))");
  const parse = (json: string) => runOnce(job, { parameters: { json } });
  const { thread } = await parse('1');
  await expect(parse('{')).rejects.toMatchObject({ where: { line: 4 } });
  expect((await parse('1')).thread).not.toBe(thread);
});

test('concurrent runs have their own threads', async () => {
  const job = writeJob('concurrent', "context.parameter('p')");
  const echo = async (p: string) => (await runOnce(job, { parameters: { p } })).value;
  await echo('warm');
  expect(await Promise.all(['a', 'b', 'c'].map(echo))).toEqual(['a', 'b', 'c']);
});

test('an idle thread ends after a minute', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const job = writeJob('expires', '1');
  const { thread } = await runOnce(job);
  vi.advanceTimersByTime(60_000);
  expect((await runOnce(job)).thread).not.toBe(thread);
});

test('a thread keeps the process alive only while it works', () => {
  const script = `const { run } = require(${JSON.stringify(require.resolve('lisping'))});
    const once = () => run(${JSON.stringify(writeJob('ends', "console.log('task')"))}, ${JSON.stringify({ input })});
    once().then(once).then(() => console.log('done'));`;
  writeFileSync(sandbox.file('service.cjs'), script);
  const { status, stdout } = spawnSync(process.execPath, [sandbox.file('service.cjs')], {
    encoding: 'utf8',
    timeout: 40_000,
  });
  expect({ status, stdout }).toEqual({ status: 0, stdout: 'task\ntask\ndone\n' });
});

describe.each([
  ['simulate', (job: string, options: object) => simulate(job, { replicas: 3, ...options })],
  ['check', (job: string, options: object) => check(job, { types: false, ...options })],
])('%s()', (name, call) => {
  /** Writes a job that prints its thread when it is evaluated. */
  function writeTested(expression: string, topLevel = ''): string {
    const source = `import { threadId } from 'node:worker_threads';
      import { job } from 'lisping';
      console.log(threadId);
      let count = 0;
      ${topLevel}
      export default job({ map: (line, emit) => emit(line, ${expression}) });`;
    writeFileSync(sandbox.file(`${name}.ts`), source);
    return sandbox.file(`${name}.ts`);
  }

  async function testOnce(job: string, options: object = {}) {
    const jobOutput = new PassThrough({ encoding: 'utf8' });
    const lines = ['a', 'b', 'c'];
    const result = await call(job, { input: { lines }, seed: 's', jobOutput, ...options });
    const thread = Number.parseInt(String(jobOutput.read()));
    expect(thread).toBeGreaterThan(0);
    return { ...result, wallMilliseconds: 0, passes: [], thread }; // each pass has a wall time too
  }

  test('gives a job with state the same result on one thread, until the file changes', async () => {
    for (const [expression, verdict] of [
      ['++count', 'failed'],
      ['Math.sign(++count)', 'passed'],
    ] as const) {
      const job = writeTested(expression);
      const first = await testOnce(job);
      expect(first.verdict).toBe(verdict);
      for (let calls = 1; calls < 5; calls++) expect(await testOnce(job)).toEqual(first);
    }
  });

  test('gives a reused thread only the variables of its call', async () => {
    const job = writeTested('process.env.COUNTS ? ++count : 0');
    const without = await testOnce(job);
    const counting = await testOnce(job, { env: { COUNTS: 'yes' } });
    expect(counting.error?.message).toContain('state');
    expect(await testOnce(job)).toEqual(without);
  });

  // `check()` has no option for its timeout.
  if (name === 'simulate') {
    test('does not reuse a thread on which a task was terminated', async () => {
      const job = writeTested('hang()', 'function hang() { for (;;); }');
      const options = { taskTimeoutMs: 20, shrink: false };
      expect((await testOnce(job, options)).thread).not.toBe((await testOnce(job, options)).thread);
    });
  }

  test.each([
    'Math.extra = 1;',
    "import { createRequire } from 'node:module'; createRequire(import.meta.url)('./count.cjs');",
  ])('does not reuse a thread after %s', async (topLevel) => {
    const job = writeTested('0', topLevel);
    expect((await testOnce(job)).thread).not.toBe((await testOnce(job)).thread);
  });
});
