/**
 * Scenarios that assume no particular bug: they inject a fault at whatever rare event a run has.
 *
 * A scenario is a template from which `--faults swarm` draws faults that matter together. Times are
 * in microseconds.
 */
import type { Fault, FaultKind } from '../../../cluster/faults/fault.ts';
import { faultOfKind } from '../../../cluster/faults/kinds.ts';
import { drawCompoundFault } from '../../../faults/compound.ts';
import {
  cancelJob,
  pausePrimary,
  pickRare,
  restartPrimary,
  restartReplica,
  slowWrite,
  twoStep,
  type Scenario,
} from './scenario.ts';

const isReplica = (name: string | null): name is string => name?.startsWith('replica-') === true;

/** The kinds in a compound fault that only a replica can have. */
const REPLICA_KINDS: readonly FaultKind[] = ['slow', 'disk-slow', 'disk-full'];

/** Several kinds of fault at once, on the primary or on a replica. */
export const COMPOUND_FAULT: Pick<Scenario, 'name' | 'make'> = {
  name: 'compound-fault',
  make(draws) {
    const target = draws.node('primary');
    const at = draws.at();
    const until = at + draws.pick(draws.duration(), draws.long());
    const peers = ['primary', 'store', ...draws.others(target)].filter((peer) => peer !== target);
    const faults = drawCompoundFault({ at, until, target }, peers, draws);
    return faults.filter(({ kind }) => isReplica(target) || !REPLICA_KINDS.includes(kind));
  },
};

/** @param others The scenarios that may serve as the first step, to provoke rare events. */
export function generalScenarios(others: readonly Scenario[]): readonly Scenario[] {
  const anyFaults: Scenario['make'] = (draws, setting) => {
    const scenario = draws.among(others.filter(({ applies }) => applies?.(setting) ?? true));
    if (scenario !== undefined && draws.oneIn(2)) return scenario.make(draws, setting);
    const kind = draws.pick('crash', 'pause', 'corruption', 'cut', 'slow', 'cancel', 'task');
    return [faultOfKind(kind, draws)];
  };
  return [
    {
      // A node that takes part in a rare event fails within half a second of it.
      name: 'fault-at-rare-event',
      weight: 8,
      make: twoStep(anyFaults, (draws, points) => {
        const point = pickRare(draws, points);
        if (point === undefined) return [];
        const target = draws.among([point.node, point.peer].filter(isReplica));
        if (target === undefined || draws.oneIn(4)) {
          const restart = restartPrimary(point.at, point.at + draws.between(1, 500_000));
          return [draws.pick(restart, pausePrimary(draws, point.at))];
        }
        const at = Math.max(0, point.at + draws.between(-500_000, 500_000));
        const until = at + draws.timer();
        return [
          draws.pick<Fault>(
            restartReplica(draws, target, at),
            { at, kind: 'pause', target, until },
            { at, kind: 'cut', target: `${target}->primary`, until },
            { at, kind: 'cut', target: `primary->${target}`, until },
            { at, kind: 'corruption', target, partition: null },
          ),
        ];
      }),
    },
    {
      // While a rare journal entry is being written, the replica that it concerns restarts. If it
      // concerns no replica, the user cancels the job or the primary restarts.
      name: 'fault-during-journal-write',
      weight: 8,
      make: twoStep(anyFaults, (draws, points) => {
        const write = pickRare(draws, points, 'journal');
        if (write === undefined) return [];
        const at = write.at + draws.below(600_000);
        return [
          slowWrite(write.at, draws.between(600_000, 1_800_000)),
          isReplica(write.peer)
            ? restartReplica(draws, write.peer, at)
            : draws.pick(cancelJob(at), restartPrimary(at)),
        ];
      }),
    },
    {
      // A rare message is duplicated, or its predecessor on the same link arrives again after it.
      name: 'duplicate-of-rare-message',
      weight: 4,
      make: twoStep(anyFaults, (draws, points, earlier) => {
        const message = pickRare(draws, points, 'message');
        if (message === undefined) return [];
        const { at, kind, node, peer } = message;
        const previous = [...earlier, ...points].findLast(
          (other) =>
            other.at < at && other.kind === kind && other.node === node && other.peer === peer,
        );
        const copy = {
          kind: 'duplication',
          target: `${node}->${peer ?? '*'}`,
          perMille: 1000,
        } as const;
        const by = 1 + draws.below(draws.pick(3_000, 60_000, 2_000_000));
        if (previous === undefined || draws.oneIn(2))
          return [{ ...copy, at, until: at + 300_000, by }];
        return [{ ...copy, at: previous.at, until: previous.at + 1, by: at - previous.at + by }];
      }),
    },
  ];
}
