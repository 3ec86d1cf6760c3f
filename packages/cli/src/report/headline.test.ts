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
  faults: { crash: 5 },
  endedAttempts: 8,
  cancelled: 0,
  failedJobs: 0,
  jobTime,
};
const COST = 'or 1.48× its 25.0 s without faults';

test.each([
  [{}, `5 crashes ended 8 running attempts, and the job took 37.0 s, ${COST}.`],
  [
    { schedules: 20, endedAttempts: 0 },
    `5 crashes in 20 schedules ended no running attempt, and the job took 37.0 s on average, ${COST}.`,
  ],
  [
    { schedules: 20, faults: { crash: 5, cancel: 6 }, cancelled: 6, failedJobs: 3 },
    `11 faults in 20 schedules ended 8 running attempts, and the job succeeded in 11 of the schedules, where it took 37.0 s on average, ${COST}.`,
  ],
  [
    { schedules: 2, failedJobs: 2, jobTime: null },
    '5 crashes in 2 schedules ended 8 running attempts, and the job succeeded in none of the schedules.',
  ],
  [
    { faults: { cancel: 1 }, endedAttempts: 0, cancelled: 1, jobTime: null },
    '1 fault was injected, and the job was canceled.',
  ],
  [
    { failedJobs: 1, jobTime: null },
    '5 crashes ended 8 running attempts, and the job failed, as expected.',
  ],
  [
    {
      schedules: 2,
      jobTime: { ...jobTime, slowestMicroseconds: 50e6, baseline: 'slowest' as const },
    },
    '5 crashes in 2 schedules ended 8 running attempts, and the job took 37.0 s on average. The slowest took 50.0 s, or 2.00× its 25.0 s with the same settings and no faults.',
  ],
  [
    { jobTime: { ...jobTime, faultFreeMicroseconds: null } },
    '5 crashes ended 8 running attempts, and the job took 37.0 s.',
  ],
  [{ faults: {}, endedAttempts: 0 }, 'No fault was injected, and the job took 37.0 s.'],
])('says what the faults did and cost: %j', (change, sentence) => {
  expect(simHeadline({ ...CRASHED, ...change })).toBe(sentence);
});
