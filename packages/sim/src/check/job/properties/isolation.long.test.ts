// The properties that instrument the job, on job objects, which run on the calling thread.
import { execSync } from 'node:child_process';
import { randomUUID, randomUUIDv7 } from 'node:crypto';
import fs, { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { get } from 'node:http';
import os, { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compileJobs, encodeUtf8, job, type AnyJob } from '@lisping/core';
import { resolveSettings } from '@lisping/runtime/driver';
import { afterAll, expect, test } from 'vitest';
import { checkProgram } from '../../check-program.ts';

const target = join(tmpdir(), `lisping-isolation-${randomUUID()}`);
afterAll(() => rmSync(target, { force: true }));

const inputs = [{ path: 'lines', bytes: encodeUtf8('apple\npear\nquince\n') }];
const mapping = (compute: (line: string) => unknown): AnyJob =>
  job({ map: (line: string, emit) => emit(line, String(compute(line))) });

/** Returns the first property that does not hold, as "name: message". */
async function problemOf(subject: AnyJob, env = {}): Promise<string | undefined> {
  const { properties } = await checkProgram(compileJobs(subject), {
    inputs,
    seed: 'a',
    run: resolveSettings({ env }),
  });
  const found = properties.find(({ status }) => status === 'failed' || status === 'warning');
  return found && `${found.name}: ${found.message}`;
}

function ignoringErrors(action: () => void): void {
  try {
    action();
  } catch {
    // The check must notice the call all the same.
  }
}

const globals = (): unknown[] => [
  Date,
  Math.random,
  Intl.Collator,
  fetch,
  process.env,
  Reflect.get(process, 'exit'),
  fs.writeFileSync,
  appendFileSync,
  execSync,
  randomUUID,
];
const before = globals();
let calls = 0;

test.each<[string, RegExp, (line: string) => unknown]>([
  ['a write', /^side-effects: .*writes a file/, () => appendFileSync(target, '')],
  ['a caught write', /^side-effects/, () => ignoringErrors(() => fs.openSync(target, 'w'))],
  ['a write for an empty record', /^side-effects/, (line) => line || appendFileSync(target, '')],
  ['a process', /^side-effects: .*starts a process/, () => execSync(`touch ${target}`)],
  ['fetch', /^side-effects: .*opens a socket/, () => fetch('http://127.0.0.1:9')],
  ['an HTTP request', /^side-effects: .*opens a socket/, () => get('http://127.0.0.1:9')],
  ['new Date()', /^retry: .*clock/, () => new Date().getFullYear()],
  ['Date()', /^retry: .*clock/, () => Date().slice(0, 15)],
  ['a rare random branch', /^retry: .*Math.random/, () => Math.random() < 1e-6],
  ['a UUID', /^retry: .*crypto/, () => randomUUID()],
  ['a UUID of version 7', /^retry: .*crypto/, () => randomUUIDv7()],
  ['Temporal.Now', /^retry: .*clock/, () => Temporal.Now.plainDateISO().year],
  ['toLocaleString()', /^retry: .*locale/, () => (1234.5).toLocaleString()],
  ['Intl.Collator', /^retry: .*locale/, () => new Intl.Collator().compare('ä', 'z')],
  ['the user', /^retry: .*host/, () => os.userInfo().username],
  ['a test for a single core', /^retry: .*host/, () => os.availableParallelism() === 1],
  ['a counter', /^state/, () => calls++],
  ['a variable', /^environment: The output depends/, () => process.env['LISPING_TEST_UNSET']],
])('detects %s', async (_, problem, compute) => {
  expect(await problemOf(mapping(compute))).toMatch(problem);
  expect(existsSync(target)).toBe(false);
});

test.each<[string, (line: string) => unknown]>([
  ['reading a file', () => readFileSync(new URL(import.meta.url)).length],
  ['a fixed date', () => Date.parse('2009-02-03') + Number(new Date(0) instanceof Date)],
  ['an explicit locale', () => 'ä'.localeCompare('z', 'de')],
  ['a clock and random numbers that do not affect the output', () => Date.now() > Math.random()],
  ['a variable that was passed', () => process.env['PASSED']],
])('accepts %s', async (_, compute) => {
  expect(await problemOf(mapping(compute), { PASSED: 'yes' })).toBeUndefined();
});

test('detects state that stops changing after the first run', async () => {
  const seen = new Set<string>();
  const distinct = job({
    map(line: string, emit) {
      if (!seen.has(line)) emit(line);
      seen.add(line);
    },
  });
  expect(await problemOf(distinct)).toMatch(/^state/);
});

test('restores the globals', async () => {
  expect(await problemOf(mapping((line) => line || process.exit(1)))).toMatch(/^unusual-records/);
  globals().forEach((value, index) => expect(value).toBe(before[index]));
});
