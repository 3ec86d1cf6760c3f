// A program object runs in its caller's thread, beside the caller's logger and fake timers.
import fs from 'node:fs';
import { check, job, lines, outputs, read, run, simulate } from 'lisping';
import { expect, onTestFinished, test, vi } from 'vitest';

const input = { lines: ['a'] };
const options = { input, seed: 'objects' };
const PASSED = { verdict: 'passed' };
const words = read('words', lines());

test('a program may print with fs.write, as pino does', async () => {
  const { write } = fs;
  const log = (): void => fs.write(2, '', () => {});
  const rows = words.map((word) => {
    log();
    return word;
  });
  const logging = job({ mapSetup: log, map: (line, emit) => emit(line, 1) });
  expect((await run(outputs({ rows }), { input })).outputs.rows).toEqual(['a']);
  expect(await check(logging, options)).toMatchObject(PASSED);
  expect(await simulate(logging, { ...options, replicas: 2 })).toMatchObject(PASSED);
  expect(fs.write).toBe(write);
});

test('fake timers change no verdict, and stay in place', async () => {
  vi.useFakeTimers({ now: 5 });
  onTestFinished(() => void vi.useRealTimers());
  const lengths = words.map((word) => word.length);
  const times = words.map(() => Date.now());
  expect(await check(lengths, options)).toMatchObject(PASSED);
  expect(await simulate(lengths, { ...options, replicas: 2 })).toMatchObject(PASSED);
  expect(await check(times, options)).toMatchObject({ verdict: 'failed' });
  expect(Date.now()).toBe(5);
});
