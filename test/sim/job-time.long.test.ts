// The time of a simulated job, with and without faults.
import { fromRows, simulate, type SimulateOptions } from 'lisping';
import { expect, test } from 'vitest';

const onePass = fromRows([{ n: 1 }, { n: 2 }]).distinct();
const twoPasses = onePass.aggregate((a) => ({ total: a.sum('n') }));
const BASE = { seed: 'a', replicas: 3 };

async function timeOf(program: typeof onePass | typeof twoPasses, options: SimulateOptions) {
  return (await simulate(program, { ...BASE, ...options })).jobTime ?? expect.unreachable();
}

test('the baseline is the mean of the same seeds without faults, over all passes', async () => {
  const plain = await timeOf(twoPasses, { schedules: 5 });
  const crashing = await timeOf(twoPasses, { failRate: 1, schedules: 5 });
  expect(crashing).toMatchObject({ schedules: 5, faultFreeMicroseconds: plain.meanMicroseconds });
  expect(crashing.slowestMicroseconds).toBeGreaterThan(crashing.meanMicroseconds);
  expect(plain.meanMicroseconds).toBeGreaterThan(
    1.5 * (await timeOf(onePass, {})).meanMicroseconds,
  );
});

test('the job does not wait for a restart, as the schedule does', async () => {
  const faults = [
    { at: 1e6, kind: 'crash', target: 'replica-2', disk: 'kept', until: 40e6 },
  ] as const;
  const { jobTime, simulatedMicroseconds } = await simulate(onePass, { ...BASE, faults });
  expect(simulatedMicroseconds).toBeGreaterThanOrEqual(40e6);
  expect(jobTime?.meanMicroseconds).toBeLessThan(35e6);
});

test('a canceled job has no time', async () => {
  const faults = [{ at: 1e6, kind: 'cancel', target: 'client' }] as const;
  expect((await simulate(twoPasses, { ...BASE, faults })).jobTime).toBeNull();
});
