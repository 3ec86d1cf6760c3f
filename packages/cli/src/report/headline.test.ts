import { expect, test } from 'vitest';
import { simHeadline } from './headline.ts';

const jobTime = {
  schedules: 1,
  meanMicroseconds: 37e6,
  slowestMicroseconds: 37e6,
  slowestFaultFreeMicroseconds: 25e6,
  faultFreeMicroseconds: 25e6,
  baseline: 'mean' as const,
};
const CRASHED = {
  schedules: 1,
  faults: { crash: 2 },
  cancelled: 0,
  failedJobs: 0,
  jobTime,
};
const COST = 'or 1.48× its 25.0 s without faults';
const CRASH = { kind: 'crash', target: '', text: '', at: 0, until: 1, node: 1, link: null };
const LOSS = { at: 0, bar: 0, reason: '', fault: 0, rerun: null, isCounted: false };
/** No fault explains its last loss. */
const RUN = {
  faults: [CRASH, CRASH],
  losses: [
    { ...LOSS, what: 'attempt' },
    { ...LOSS, what: 'output' },
    { ...LOSS, what: 'attempt', fault: null },
  ],
} as const;
const LOST = '2 crashes cost 1 attempt and 1 map output';

test.each([
  [{}, `${LOST}, and the job took 37.0 s, ${COST}.`],
  [
    { faults: { crash: 5 } },
    `5 faults were injected, and the job took 37.0 s, ${COST}. In the Timeline, ${LOST}.`,
  ],
  [
    { schedules: 20, faults: { crash: 5, cancel: 6 }, cancelled: 6, failedJobs: 3 },
    `11 faults were injected in 20 schedules, and the job succeeded in 11 of the schedules, where it took 37.0 s on average, ${COST}. In the Timeline, ${LOST}.`,
  ],
  [
    { schedules: 2, failedJobs: 2, jobTime: null },
    `2 faults were injected in 2 schedules, and the job succeeded in none of the schedules. In the Timeline, ${LOST}.`,
  ],
  [{ cancelled: 1, jobTime: null }, `${LOST}, and the job was canceled.`],
  [{ failedJobs: 1, jobTime: null }, `${LOST}, and the job failed, as expected.`],
  [
    {
      schedules: 2,
      jobTime: { ...jobTime, slowestMicroseconds: 50e6, baseline: 'slowest' as const },
    },
    `2 faults were injected in 2 schedules, and the job took 37.0 s on average. The slowest took 50.0 s, or 2.00× its 25.0 s with the same settings and no faults. In the Timeline, ${LOST}.`,
  ],
  [{ jobTime: { ...jobTime, faultFreeMicroseconds: null } }, `${LOST}, and the job took 37.0 s.`],
  [{ faults: {} }, 'No fault was injected, and the job took 37.0 s.'],
])('says what the faults did and cost: %j', (change, sentence) => {
  expect(simHeadline({ ...CRASHED, ...change }, [RUN])).toBe(sentence);
});

test('calls other faults than crashes faults', () => {
  const run = { faults: [CRASH, { ...CRASH, kind: 'cut' }], losses: [] };
  expect(simHeadline(CRASHED, [run])).toMatch(/^2 faults cost 0 attempts, and/);
});
