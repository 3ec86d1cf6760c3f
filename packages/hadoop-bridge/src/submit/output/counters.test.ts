// Counter names must survive the round trip through Hadoop, which truncates names and limits
// groups.
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { reportCounters } from '../../streaming/reporter.ts';
import { jobCounters } from './counters.ts';

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'lisping-counters-'));
});
afterAll(() => rmSync(directory, { recursive: true }));

/** Reports counters with these names, and parses the reporter lines as Hadoop does. */
function report(names: readonly string[]): { group: string; name: string; total: number }[] {
  const log = join(directory, 'log');
  const fd = openSync(log, 'w');
  try {
    reportCounters(
      Object.fromEntries(names.map((name) => [name, 2])),
      0,
      { kind: 'map', task: 0 },
      fd,
    );
  } finally {
    closeSync(fd);
  }
  const orders = readFileSync(log, 'utf8').matchAll(/^lisping:order:counter:([^,]*),(.*),(\d+)$/gm);
  return [...orders].map(([, group = '', name = '', n]) => ({ group, name, total: Number(n) }));
}

test.each([
  [
    'preserves names of Object.prototype members',
    ['constructor', 'toString', '__proto__', 'hasOwnProperty'],
  ],
  [
    'preserves a surrogate pair where a long name is split',
    [`x${'😀'.repeat(40)}`, '😀'.repeat(40)],
  ],
])('%s', (_what, names) => {
  const counters = jobCounters(report(names));
  expect(Object.entries(counters)).toEqual(names.map((name) => [name, 2]));
});

test('rejects more long names than Hadoop has counter groups', () => {
  const names = Array.from({ length: 40 }, (_, i) => `${i} ${'x'.repeat(70)}`);
  expect(() => report(names)).toThrow(expect.objectContaining({ code: 'LISPING_E_COUNTER' }));
  expect(report(names.map((name) => name.slice(0, 60)))).toHaveLength(41);
});
