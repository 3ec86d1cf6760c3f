// The public `simulate()` and `check()` and their matchers, as a job's own tests call them.
import { spawnSync } from 'node:child_process';
import { pathToFileURL } from 'node:url';
import { check, job, lines, pipeline, simulate, sum, type Emit } from 'lisping';
import { matchers } from 'lisping/testing';
import { describe, expect, test } from 'vitest';
import { jobFile, WORD_COUNT } from '../support/jobs.ts';
import { useSandbox, parseJson } from '../support/lisping.ts';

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

test('importing lisping does not load the simulator, but simulate() does', () => {
  // The loader of the bundle reads each script as it is needed. Only the simulator's has the name
  // of this check.
  const script = `import fs from 'node:fs';
    import { syncBuiltinESMExports } from 'node:module';
    const { readFileSync } = fs;
    let isLoaded = false;
    fs.readFileSync = (path, ...rest) => {
      const data = readFileSync(path, ...rest);
      isLoaded ||= String(path).endsWith('.js') && data.includes('counters-are-sums');
      return data;
    };
    syncBuiltinESMExports();
    const { job, simulate } = await import('lisping');
    console.log(isLoaded);
    await simulate(job({ map() {} }), { input: { lines: ['a'] }, replicas: 1 });
    console.log(isLoaded);`;
  const options = { cwd: import.meta.dirname, input: script, encoding: 'utf8' } as const;
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module'], options);
  expect(stdout, stderr).toBe('false\ntrue\n');
});

test('a fault that no job survives fails the simulation unless it is allowed', async () => {
  const faults = [{ at: 0, kind: 'store-full', target: 'store', until: 900_000_000 }] as const;
  const options = { input, replicas: 3, faults, shrink: false };
  await expect(wordCount).not.toSurviveFaults(options);
  await expect(wordCount).toSurviveFaults({ ...options, allowFatalFaults: true });
});
