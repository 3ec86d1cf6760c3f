import { LispingError } from '@lisping/core';
import { resolveSettings } from '@lisping/runtime/driver';
import type { SimReply, SimSubject } from '@lisping/sim/engine';
import stringWidth from 'string-width';
import { expect, test } from 'vitest';
import { PLAIN, type Output } from '../terminal/output.ts';
import type { Invocation } from './invocation.ts';
import { formatFinishedSchedules, formatSimSummary, type SummaryOptions } from './summary.ts';

const TERMINAL: Output = { ...PLAIN, isTerminal: true };

const PASS = {
  role: 'main' as const,
  index: 0,
  name: 'word-count',
  counters: {},
  wallMilliseconds: 500,
  reduces: 16,
};
const PASSED: SimReply = {
  title: {
    kind: 'job',
    job: 'word-count',
    seed: 's',
    replicas: 50,
    failRate: 0.1,
    latency: null,
    faults: null,
    passes: [{ job: 'word-count', reduces: 16 }],
  },
  verdict: 'passed',
  schedules: 1,
  events: 12_000,
  simulatedMicroseconds: 36_000_000,
  simulationMilliseconds: 500,
  faults: { crash: 6 },
  ineffectiveFaults: 0,
  endedAttempts: 9,
  inputShare: 1,
  forcedRestarts: 0,
  tasks: {
    map: { total: 200, attempts: 224, lost: 20 },
    reduce: { total: 16, attempts: 18, lost: 2 },
  },
  passes: [{ ...PASS, maps: 200 }],
  traceHash: '6f43970bcaab8a3c',
  jobTime: {
    schedules: 1,
    meanMicroseconds: 33e6,
    slowestMicroseconds: 33e6,
    slowestFaultFreeMicroseconds: 30e6,
    faultFreeMicroseconds: 30e6,
    baseline: 'mean',
  },
  makespan: 30_000_000,
  checks: [{ name: 'nothing-left-behind', title: 'Nothing leaks', ok: true }],
  cancelled: 0,
  failedJobs: 0,
  output: { records: 10, sha256: '' },
  counters: {},
  operators: [],
  written: [],
  memo: { hits: 0, misses: 0 },
  error: null,
  stack: '',
  shrunk: null,
  properties: [],
  warnings: [],
  replay: 'r1.abc',
  isSplittable: true,
};

const INVOCATION: Invocation = {
  subject: { kind: 'built-in' },
  settings: resolveSettings(),
  schedules: 1,
  allChecks: false,
  rerunCommand: 'lisping sim --seed s',
};

function summarize(
  reply: Partial<SimReply>,
  overrides: Partial<Invocation> = {},
  error: SummaryOptions['error'] = null,
): string {
  const invocation = { ...INVOCATION, ...overrides };
  const options = { wallMilliseconds: 2000, error, invocation };
  return formatSimSummary({ ...PASSED, ...reply }, options, TERMINAL);
}

/** Returns the width of the widest line, ignoring commands, which are never wrapped. */
function maxWidth(text: string): number {
  const lines = text.split('\n').filter((line) => !line.includes('lisping '));
  return Math.max(...lines.map((line) => stringWidth(line)));
}

test('names the pass and the fault of an expected failure', () => {
  const passes = ['distinct', 'sortBy day'].map((job) => ({ job, reduces: 1 }));
  const error = { code: 'LISPING_E_OUTPUT_DELETED', message: '' } as const;
  const text = summarize({
    title: { ...PASSED.title, passes },
    schedules: 3,
    failedJobs: 1,
    expectedFailures: [{ pass: 1, count: 1, schedule: 2, error }],
  });
  expect(text.replaceAll(/\s+/g, ' ')).toContain(
    'Pass 2 (sortBy day) failed as expected in 1 of 3 schedules. The fault in schedule 2: the output directory was deleted.',
  );
});

test('counts the failed schedules of --keep-going, with a replay for each check', () => {
  const failures = [
    { check: 'finished-in-time', count: 3, first: 2, replay: 'r1.late' },
    { check: 'nothing-left-behind', count: 1, first: 7, replay: 'r1.leak' },
  ];
  const lines = summarize({ verdict: 'failed', schedules: 10, failures }).trimEnd().split('\n');
  expect(lines.slice(-5).map((line) => line.trim())).toEqual([
    'Failed  4 of 10 schedules',
    'Check  finished-in-time | 3 schedules | first in schedule 2',
    'lisping replay r1.late',
    'Check  nothing-left-behind | 1 schedule | first in schedule 7',
    'lisping replay r1.leak',
  ]);
  expect(summarize({ failures: [] })).not.toContain('Failed');
});

test("gives the job's time with and without faults", () => {
  expect(summarize({})).toContain('Job time  33.0 s (1.10×) | 30.0 s without faults');
  expect(summarize({ schedules: 4, faults: {} })).toContain(
    'mean of the 1 that succeeded 33.0 s | slowest',
  );
});

test('wraps a long list of faults', () => {
  const kinds = ['crash', 'loss', 'delay', 'reorder', 'pause', 'disk-slow', 'disk-full', 'hold'];
  const text = summarize({ faults: Object.fromEntries(kinds.map((kind) => [kind, 12])) });
  expect(text).toMatch(/\n {5}Faults {2}12 crashes \| .*\n {13}12 /);
  expect(maxWidth(text)).toBeLessThanOrEqual(80);
});

test('lists the checks about the job, or all of them with --checks', () => {
  const output = { name: 'output-equals-oracle', title: 'Output is correct', ok: true };
  const reply = { checks: [...PASSED.checks, output] };
  expect(summarize(reply)).toContain('\n\n  ✓ Output is correct\n\n     Checks  2 passed\n');
  expect(summarize(reply, { allChecks: true })).toContain(
    '✓ Nothing leaks\n  ✓ Output is correct\n',
  );
});

test('says what a job that did not finish was waiting for', () => {
  const title = 'The job did not finish in time';
  const check = { name: 'finished-in-time', title, ok: false, detail: 'reduce 0 waits for a slot' };
  const error = new LispingError('LISPING_E_NO_CONVERGENCE', `${title}. Remaining maps: 0`);
  const text = summarize({ verdict: 'no-convergence', checks: [check] }, {}, error.toJSON());
  expect(text).toContain(`${title}: reduce 0 waits for a slot`);
});

test('lists the files it wrote, and suggests --as-test only if no test was written', () => {
  const failed = { verdict: 'failed', written: ['first.test.ts', 'run.html'] } as const;
  // The summary reads nothing else of a replay.
  const subject = { kind: 'replay', program: { kind: 'built-in' }, asTest: 'first.test.ts' };
  expect(summarize(failed, { subject: subject as SimSubject })).toMatch(
    /Replay {2}lisping replay r1.abc\n\n +Wrote {2}first.test.ts\n +Wrote {2}run.html\n$/,
  );
  expect(summarize({ verdict: 'failed' })).toContain('--as-test');
});

test.each([
  [
    'LISPING_E_INVARIANT',
    'map-3 was committed twice',
    /FAILED {2}Broken: map-3 was committed twice/,
  ],
  [
    'LISPING_E_OUTPUT_DIFFERS',
    'part 0 differs: line 2 is "a\t2", expected "a\t1"',
    /at line 2 of part 0[^]*a\\t1 +│ a\\t2/,
  ],
] as const)('states %s once, and marks it in the timeline', (code, detail, expected) => {
  const message = `Broken: ${detail}`;
  const timeline = [{ at: 0, node: 'checker', text: message, isViolation: true, title: 'Broken' }];
  const fault = { at: 0, kind: 'cancel', target: 'client' } as const;
  const reply = {
    verdict: 'failed',
    checks: [{ name: 'check', title: 'Broken', detail, ok: false }],
    failing: { schedule: 0, seed: 's', faults: [fault], knobs: {}, scenarios: [], timeline },
  } as const;
  const text = summarize(reply, {}, { code, message, hint: 'Fix it.' });
  expect(text.match(/Broken/g)).toHaveLength(1);
  expect(text).toMatch(expected);
  expect(text).toContain('checker  detects the violation');
});

test('notes when a passing run tested little', () => {
  expect(summarize({})).not.toContain('Note');
  const title = { ...PASSED.title, failRate: 0 };
  expect(summarize({ title })).toContain('--faults swarm');
  expect(summarize({ title })).not.toContain('--split-bytes');
  expect(summarize({ title: { ...title, faults: 'swarm' } })).not.toContain('--faults');

  expect(summarize({})).toContain('6 crashes | ended 9 attempts');
  expect(summarize({ endedAttempts: 0 })).toContain('No crash hit a running attempt');

  const oneSplit = { passes: [{ ...PASS, maps: 1 }] };
  const text = summarize({ ...oneSplit, title });
  expect(text).toMatch(/--split-bytes[^]*--faults swarm/);
  expect(maxWidth(text)).toBeLessThanOrEqual(80);
  // --split-bytes has no effect on a format that reads whole files.
  expect(summarize({ ...oneSplit, isSplittable: false })).not.toContain('--split-bytes');
});

test('blames idle replicas only if the tasks leave most of them without work', () => {
  const noteFor = (maps: number): string =>
    summarize({ endedAttempts: 0, passes: [{ ...PASS, maps, reduces: 1 }] }).replaceAll(
      /\s+/g,
      ' ',
    );
  expect(noteFor(8)).toMatch(/replicas were idle.*--replicas 4 --fail-rate 0.5 --schedules 10/);
  expect(noteFor(25)).toContain('Try more --schedules');
});

test('does not suggest the swarm, which refuses a latency, to a run that has one', () => {
  const latency = { minMicroseconds: 1, maxMicroseconds: 1 };
  const text = summarize({ title: { ...PASSED.title, failRate: 0, latency } });
  expect(text).toContain('No faults were injected. Try --fail-rate');
});

test('the figures after Ctrl-C say which passes they cover, and that a schedule has failed', () => {
  const invocation = { ...INVOCATION, schedules: 1_000 };
  const finished = { ...PASSED, schedules: 23, pass: undefined, hasFailed: false };
  const text = formatFinishedSchedules(finished, invocation, PLAIN);
  expect(text).toMatch(/23 of 1,000\n.*6 crashes.*\n.*Job time/);
  expect(text).not.toContain('Note');
  const later = { ...finished, pass: 'Pass 2 of 3', hasFailed: true };
  expect(formatFinishedSchedules(later, invocation, { ...PLAIN, width: 200 })).toMatch(
    /Time so far[^]*end with pass 2 of 3[^]*A schedule has failed/,
  );
});
