// Tests which simulations may use helper threads.
import { MessageChannel } from 'node:worker_threads';
import type { SimulationOptions } from '@lisping/sim';
import { expect, test } from 'vitest';
import { faultOptions } from '../faults.ts';
import { poolOf } from './pool.ts';

test("helpers never run the swarm's faults in place of those of another generator", () => {
  const usesHelpers = (faults: Pick<SimulationOptions, 'faults'>, isSwarm = false): boolean =>
    poolOf({ ports: [new MessageChannel().port1], start() {}, jobHash: null, isSwarm })(
      0,
      { ...faults, schedules: 100 } as SimulationOptions,
      (pool) => typeof pool === 'function',
    );
  expect(usesHelpers(faultOptions({ kind: 'swarm', seed: 's' }, 0), true)).toBe(true);
  expect(usesHelpers({ faults: [] })).toBe(true);
  expect(usesHelpers({ faults: () => [] })).toBe(false);
});
