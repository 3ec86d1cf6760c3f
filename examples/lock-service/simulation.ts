// The simulation of the lock service: its nodes, its faults and its checks.
import { simulateMachines, type BaseFault, type MachinesResult } from 'lisping/sim';
import { GOAL, lockServer, store, worker, type Context, type Fence } from './lock-service.ts';

/** A schedule to replay instead of running the swarm. */
export interface SavedSchedule {
  readonly seed: string;
  readonly faults: readonly BaseFault[];
}

export function simulateLockService(fence: Fence, saved?: SavedSchedule): MachinesResult {
  return simulateMachines({
    nodes: {
      lock: lockServer,
      store: (context: Context) => store(context, fence),
      'worker-0': worker,
      'worker-1': worker,
    },
    ...(saved ?? { seed: 'lock', schedules: 2_000, faults: 'swarm' }),
    duration: 1_000_000,
    always: {
      'no acknowledged increment is lost': ({ disk, outputs }) => {
        const value = Number(disk('store').get('value') ?? 0);
        return (
          value >= outputs.length || `${outputs.length} acknowledged, the store holds ${value}`
        );
      },
    },
    eventually: {
      'both workers reach their goal': ({ machine }) =>
        machine('worker-0')?.done === GOAL && machine('worker-1')?.done === GOAL,
    },
  });
}
