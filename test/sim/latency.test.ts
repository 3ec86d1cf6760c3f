// The option `latency` of `simulate()` and `toSurviveFaults`.
import { fromRows, simulate, type SimulateOptions } from 'lisping';
import { matchers } from 'lisping/testing';
import { expect, test } from 'vitest';

expect.extend(matchers);

const program = fromRows([{ n: 1 }, { n: 2 }]).distinct();
const BASE = { seed: 'a', replicas: 3 };

test.each<SimulateOptions>([
  { failRate: 1 },
  { faults: [{ at: 1e6, kind: 'crash', target: 'replica-0', disk: 'kept', until: 2e6 }] },
])('with %j, the run without faults has the same latency', async (faults) => {
  const slow = { ...BASE, latency: '0.2s..0.3s' };
  const { verdict, latency, jobTime } = await simulate(program, { ...slow, ...faults });
  expect(verdict).toBe('passed');
  expect(latency).toEqual({ minMicroseconds: 200_000, maxMicroseconds: 300_000 });

  const timeOf = async (options: SimulateOptions): Promise<number> =>
    (await simulate(program, options)).jobTime?.meanMicroseconds ?? Number.NaN;
  expect(jobTime?.faultFreeMicroseconds).toBe(await timeOf(slow));
  expect(jobTime?.faultFreeMicroseconds).toBeGreaterThan((await timeOf(BASE)) + 1e6);
});

test.each<SimulateOptions>([{ faults: 'swarm' }, { faults: [], knobs: { jitter: 1 } }])(
  '%j, which has its own latency, is refused',
  async (options) => {
    await expect(simulate(program, { ...options, latency: '5ms' })).rejects.toThrow(
      '"latency" cannot be used with',
    );
  },
);

test('the matcher takes a latency without a choice of faults', async () => {
  await expect(program).toSurviveFaults({ latency: '50ms', schedules: 2, seed: 'a' });
});
