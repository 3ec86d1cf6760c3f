/**
 * Scenarios for tasks that need several attempts: stragglers, speculation and retries.
 *
 * A scenario is a template from which `--faults swarm` draws faults that matter together. Times are
 * in microseconds.
 */
import type { Fault } from '../../../cluster/faults/fault.ts';
import type { FaultDraws } from '../../../cluster/faults/draws.ts';
import type { InjectionPoint } from '../../../cluster/faults/injection-point.ts';
import { slowJournal, type Scenario } from './scenario.ts';

/** Slows a replica down from early in the job until after its normal end. */
function straggler(
  draws: FaultDraws,
  target: string,
  factor: number,
): Extract<Fault, { kind: 'slow' }> {
  const at = draws.below(6_000_000);
  return { at, kind: 'slow', target, until: at + 3 * draws.wholeRun(), factor };
}

export const SPECULATION_SCENARIOS: readonly Scenario[] = [
  {
    // One replica is ten times slower, and nothing else goes wrong.
    name: 'straggler',
    weight: 3,
    make: (draws) => [straggler(draws, draws.replica(), 10)],
  },
  {
    // A straggler is also paused or on a slow link, so kill requests and reports cross.
    name: 'unresponsive-straggler',
    weight: 2,
    applies: ({ replicas }) => replicas > 1,
    make(draws) {
      const target = draws.replica();
      const at = draws.at();
      const until = at + draws.wholeRun();
      const link = draws.pick(`${target}->primary`, `primary->${target}`);
      return [
        straggler(draws, target, draws.pick(3, 10)),
        draws.pick<Fault>(
          { at, kind: 'pause', target, until },
          { at, kind: 'delay', target: link, until, by: draws.timer(), perMille: 1000 },
        ),
      ];
    },
  },
  {
    // The original attempt succeeds or fails while the speculative one is being journaled, or vice
    // versa.
    name: 'attempts-finish-together',
    weight: 4,
    applies: ({ replicas }) => replicas > 1,
    make(draws, { injectionPoints }) {
      const target = draws.replica();
      const slow = straggler(draws, target, draws.between(2, 5));
      const { at } = slow;
      const until = at + 3 * draws.wholeRun();
      const faults = [
        slow,
        slowJournal(at + 3_000_000, until + 3_000_000, draws.between(300_000, 1_900_000)),
      ];
      if (draws.oneIn(3)) {
        return [...faults, { at, kind: 'task', target, until, task: '*', effect: 'throws' }];
      }
      // A straggler gets a speculative attempt only if it is far behind, so let it catch up.
      const points = injectionPoints(faults);
      const isOvertaken = ({ task }: InjectionPoint): boolean =>
        points.some(
          (other) => other.kind === 'assign' && other.peer === target && other.task === task,
        );
      const commit = draws.among(
        points.filter(
          (point) => point.kind === 'part-committed' && point.peer !== target && isOvertaken(point),
        ),
      );
      if (commit === undefined || commit.at <= at) return faults;
      return faults.with(0, { ...slow, until: commit.at });
    },
  },
  {
    // A task throws on every replica, and the primary restarts before the retries run out.
    name: 'failing-task-with-failover',
    weight: 2,
    make(draws) {
      const at = draws.below(5_000_000);
      const until = at + 4 * draws.wholeRun();
      const write = draws.between(5, 22);
      const down = draws.duration();
      return [
        { at, kind: 'task', target: '*', until, task: draws.task(), effect: 'throws' },
        { at: 0, kind: 'crash-at-write', target: 'primary', until, write, when: 'after', down },
      ];
    },
  },
  {
    // A task's process is killed on every replica: always at the same record, which must fail the
    // job, or at a different record on each replica, which must not.
    name: 'task-process-killed',
    weight: 3,
    make(draws) {
      const at = draws.below(5_000_000);
      const kill = { at, kind: 'task', task: draws.task(), effect: 'killed' } as const;
      if (!draws.oneIn(3)) {
        return [{ ...kill, target: '*', until: at + 4 * draws.wholeRun(), record: draws.below(3) }];
      }
      const until = at + draws.long();
      const replica = draws.replica();
      const replicas = [replica, ...draws.others(replica).slice(0, 3)];
      return replicas.map((target, record) => ({ ...kill, target, until, record }));
    },
  },
];
