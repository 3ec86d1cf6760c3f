// A program object runs in its caller's thread, beside the caller's logger and fake timers.
import fs from 'node:fs';
import { check, csv, job, lines, outputs, read, run, simulate } from 'lisping';
import { describe, expect, onTestFinished, test, vi } from 'vitest';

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

describe.each([
  ['useFakeTimers', () => vi.useFakeTimers()],
  ['setSystemTime', () => vi.setSystemTime('2026-06-01')],
])('after vi.%s()', (_, install) => {
  function fakeClock(): void {
    install();
    onTestFinished(() => void vi.useRealTimers());
  }

  test.each([
    () => String(new Date().getTime() - Date.parse('2026-03-01') - Date.UTC(1970)),
    () => new Intl.DateTimeFormat('en-US').format(),
  ])('a use of the clock is found: %s', async (readClock) => {
    fakeClock();
    const { DateTimeFormat } = Intl;
    expect((await check(words.map(readClock), options)).error?.message).toContain('clock');
    expect(Intl.DateTimeFormat).toBe(DateTimeFormat);
  });

  test('a date column is a Date', async () => {
    fakeClock();
    const events = read('events', csv({ header: false, schema: { at: 'date' } }));
    const rows = events.map(({ at }) => at instanceof Date);
    const input = { lines: ['2026-03-01T00:00:00Z'] };
    expect((await run(outputs({ rows }), { input })).outputs.rows).toEqual([true]);
    expect(await check(rows, { ...options, input })).toMatchObject(PASSED);
  });
});
