// The public `simulate()` and `check()` and their matchers, as a job's own tests call them.
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import fc from 'fast-check';
import type * as Lisping from 'lisping';
import type { Emit } from 'lisping';
import type * as Testing from 'lisping/testing';
import { describe, expect, test } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { useSandbox, parseJson } from '../support/lisping.ts';

// Worker threads need the built package, whereas vitest would resolve an import to the sources.
const require = createRequire(import.meta.url);
const { check, job, lines, pipeline, simulate, sum } = require('lisping') as typeof Lisping;
const { faultsArbitrary, matchers } = require('lisping/testing') as typeof Testing;
expect.extend(matchers);

const sandbox = useSandbox({
  'in.txt': 'b a\nb\n',
  'word-count.ts': WORD_COUNT,
  'endless.ts': jobFile('map() { for (;;); },'),
});

const input = { lines: ['b a', 'b', 'c'] };
const wordCount = job({
  map(line, emit: Emit<string, number>) {
    for (const word of line.split(' ')) emit(word, 1);
  },
  reduce: (word, counts, emit) => emit(word, sum(counts)),
});
const first = job({
  name: 'first',
  input: lines(),
  map: (line, emit: Emit<string, string>) => emit('all', line),
  reduce: (key, lines, emit) => emit(key, [...lines][0] ?? ''),
});

describe.each([
  { name: 'simulate', call: simulate, command: 'sim', matcher: 'toSurviveFaults' },
  { name: 'check', call: check, command: 'check', matcher: 'toPassCheck' },
] as const)('$name()', ({ call, command, matcher }) => {
  test('resolves to what the command prints', async () => {
    const [file, path] = [sandbox.file('word-count.ts'), sandbox.file('in.txt')];
    const printed = await sandbox.lisping(command, file, '--input', path, '--seed=s', '--json');
    const result = await call(pathToFileURL(file), { input: path, seed: 's' });
    // Only the command can set the time zone.
    const warnings = result.warnings.filter(({ code }) => code !== 'LISPING_W_LOCALE');
    expect(parseJson(printed)).toEqual({
      ...result,
      ...('counters' in result && {
        passes: result.passes.map((pass) => ({ ...pass, wallMilliseconds: expect.any(Number) })),
      }),
      verdict: 'passed',
      warnings,
      version: expect.any(String),
      wallMilliseconds: expect.any(Number),
    });
  });

  test('finds the bug in the second pass of a pipeline object', async () => {
    expect(await call(pipeline([wordCount, first]), { input, seed: 's' })).toMatchObject({
      verdict: 'failed',
      error: { code: 'LISPING_E_VALUE_ORDER' },
    });
  });

  test('has a matcher whose message gives the seed and the counterexample', async () => {
    await expect(wordCount)[matcher]({ input, seed: 's' });
    const lines = ['north', 'south'];
    await expect(expect(first)[matcher]({ input: { lines }, seed: 's' })).rejects.toThrow(
      /^Expected first to .* \(seed: 's'\)\n[^]*FAILED[^]*north[^]*south/,
    );
  });

  test.each<[object, RegExp]>([
    [{ input: { lines: 1 } }, /"input" must be a path, an array/],
    [{ input, env: { A: 'b' } }, /requires a job file/],
    [{}, /input/],
  ])('rejects the options %j', async (options, message) => {
    await expect(call(wordCount, options)).rejects.toMatchObject({
      code: 'LISPING_E_USAGE',
      message: expect.stringMatching(message),
    });
  });

  test('stops a job file that loops forever when the signal aborts', async () => {
    const stopped = call(sandbox.file('endless.ts'), { input, signal: AbortSignal.timeout(300) });
    await expect(stopped).rejects.toMatchObject({ code: 'LISPING_E_INTERRUPTED' });
  });

  test('stops a job object with the exception from onProgress', async () => {
    const reason = new Error('enough');
    const onProgress = (): never => {
      throw reason;
    };
    await expect(call(wordCount, { input, onProgress })).rejects.toBe(reason);
  });
});

test('a fault that no job survives fails the simulation unless it is allowed', async () => {
  const faults = [{ at: 0, kind: 'store-full', target: 'store', until: 900_000_000 }] as const;
  const options = { input, replicas: 3, faults, shrink: false };
  await expect(wordCount).not.toSurviveFaults(options);
  await expect(wordCount).toSurviveFaults({ ...options, allowFatalFaults: true });
});

test('a job survives generated fault lists', async () => {
  const property = fc.asyncProperty(faultsArbitrary({ replicas: 3, makespan: 5e6 }), (faults) =>
    expect(wordCount).toSurviveFaults({
      input,
      replicas: 3,
      faults,
      allowFatalFaults: true,
      seed: 's',
    }),
  );
  await fc.assert(property, { numRuns: 5, seed: 1 });
});

test('the word count is the only built-in job', async () => {
  const result = await simulate(
    { builtIn: 'word-count' },
    { input: { lines: ['a'] }, replicas: 3 },
  );
  expect(result).toMatchObject({ verdict: 'passed', output: { records: 1 } });
  // @ts-expect-error: JavaScript callers can pass any name.
  const other = simulate({ builtIn: 'sort' });
  await expect(other).rejects.toMatchObject({ code: 'LISPING_E_JOB_SHAPE' });
});

test('importing lisping does not load the simulator', () => {
  const hook = `export function resolve(name, context, next) {
    if (/^@lisping.(sim|testing)/.test(name)) throw new Error(name);
    return next(name, context);
  }`;
  const script = `require('node:module').register(${JSON.stringify(`data:text/javascript,${encodeURIComponent(hook)}`)});
    import(${JSON.stringify(pathToFileURL(require.resolve('lisping')).href)});`;
  expect(spawnSync(process.execPath, ['-e', script], { encoding: 'utf8' })).toMatchObject({
    status: 0,
  });
});
