/**
 * Scenarios for the shuffle: map outputs that are unreachable, corrupt or lost.
 *
 * A scenario is a template from which `--faults swarm` draws faults that matter together. Times are
 * in microseconds.
 */
import type { Fault } from '../../../cluster/faults/fault.ts';
import type { FaultDraws } from '../../../cluster/faults/draws.ts';
import { taskKindOf } from '../../../cluster/faults/injection-point.ts';
import {
  hasShuffle,
  restartPrimary,
  restartReplica,
  slowWrite,
  twoStep,
  type Scenario,
} from './scenario.ts';

/**
 * Wipes a replica's disk during the shuffle. Half of the time, another replica is slow to reduce.
 */
function loseOutputs(draws: FaultDraws): readonly Fault[] {
  const at = draws.late();
  const target = draws.replica();
  const until = at + 1 + draws.below(draws.pick(600_000, 8_000_000));
  const crash: Fault = { at, kind: 'crash', target, disk: 'wiped', until };
  const other = draws.among(draws.others(target));
  if (other === undefined || draws.oneIn(2)) return [crash];
  const start = Math.max(0, at - draws.below(1_500_000));
  const factor = draws.between(3, 12);
  return [
    crash,
    { at: start, kind: 'slow', target: other, until: at + 4 * draws.wholeRun(), factor },
  ];
}

export const SHUFFLE_SCENARIOS: readonly Scenario[] = [
  {
    // The link between two replicas fails, for a few requests or for longer than the job takes.
    name: 'broken-replica-link',
    weight: 2,
    applies: hasShuffle,
    make(draws) {
      const at = draws.at();
      const from = draws.replica();
      const target = `${from}${draws.pick('->', '<->')}${draws.among(draws.others(from)) ?? '*'}`;
      const until = at + draws.pick(draws.between(500_000, 3_000_000), 4 * draws.wholeRun());
      return [
        draws.pick<Fault>(
          { at, kind: 'cut', target, until },
          { at, kind: 'loss', target, until, perMille: draws.pick(300, 700) },
        ),
      ];
    },
  },
  {
    // A replica still reaches the primary, but its links to or from all other replicas are cut.
    name: 'replica-isolated-from-peers',
    weight: 3,
    applies: hasShuffle,
    make(draws) {
      const at = draws.at();
      const replica = draws.replica();
      const until = at + draws.pick(1, 4, 4) * draws.wholeRun();
      const isInbound = draws.oneIn(2);
      return draws.others(replica).map((peer): Fault => {
        const target = isInbound ? `${peer}->${replica}` : `${replica}->${peer}`;
        return { at, kind: 'cut', target, until };
      });
    },
  },
  {
    // Segments are corrupt on every disk, so a reducer that reports all of its sources is right.
    name: 'widespread-corruption',
    weight: 2,
    applies: hasShuffle,
    make(draws) {
      const start = draws.late();
      const replica = draws.replica();
      return [replica, ...draws.others(replica)].flatMap((target) =>
        [3_000_000, 15_000_000].map((window): Fault => {
          return {
            at: start + draws.below(window),
            kind: 'corruption',
            target,
            partition: draws.below(64),
          };
        }),
      );
    },
  },
  {
    // One or two replicas corrupt whatever they fetch, so healthy sources look faulty.
    name: 'reader-side-corruption',
    weight: 2,
    applies: hasShuffle,
    make(draws) {
      const at = draws.pick(0, draws.at());
      const until = at + draws.pick(1, 4, 4) * draws.wholeRun();
      const replica = draws.replica();
      const readers = [replica, ...draws.others(replica).slice(0, draws.below(2))];
      return readers.map((target) => ({ at, kind: 'corrupt-reads', target, until }));
    },
  },
  {
    // After a restart, a replica registers map outputs that are corrupt.
    name: 'corrupt-outputs-registered',
    weight: 2,
    applies: hasShuffle,
    make(draws) {
      const at = draws.at();
      const target = draws.replica();
      const then = at + draws.below(6_000_000);
      return [
        { at, kind: 'corruption', target, partition: draws.pick(null, draws.below(64)) },
        draws.pick(restartReplica(draws, target, then), restartPrimary(then)),
      ];
    },
  },
  {
    // Map output locations and assignments reach the reducers out of order.
    name: 'reordered-locations',
    weight: 2,
    applies: hasShuffle,
    make(draws) {
      const at = draws.below(draws.late());
      const target = `primary->${draws.pick('*', draws.replica())}`;
      const by = draws.between(300_000, 3_000_000);
      return [{ at, kind: 'reorder', target, until: at + draws.wholeRun(), by }];
    },
  },
  {
    // A part is reported while the re-execution of a map that it consumed is being journaled.
    name: 'part-races-map-rerun',
    weight: 5,
    applies: hasShuffle,
    make: twoStep(loseOutputs, (draws, points, earlier) => {
      const reports = points.filter(({ kind }) => kind === 'report');
      const finished = earlier.filter(({ kind }) => kind === 'report').map(({ task }) => task);
      const reruns = reports.filter(
        ({ task }) => taskKindOf(task) === 'map' && finished.includes(task),
      );
      const races = reports
        .filter(({ task }) => taskKindOf(task) === 'reduce')
        .flatMap((part) => reruns.map((map) => ({ part, map })))
        // Holding the part's report any longer would make its replica expire.
        .filter(
          ({ part, map }) =>
            map.node !== part.node && map.at > part.at && map.at < part.at + 3_800_000,
        );
      const race = draws.among(races);
      if (race === undefined) return [];
      const { part, map } = race;
      const by = draws.between(300_000, 1_900_000);
      return [
        {
          at: part.at,
          kind: 'hold',
          target: `${part.node}->primary`,
          until: map.at + draws.below(by),
        },
        slowWrite(map.at, by),
      ];
    }),
  },
  {
    // Map outputs are lost, and the primary crashes right after one of its next journal writes.
    name: 'output-loss-then-failover',
    weight: 2,
    applies: hasShuffle,
    make(draws) {
      const at = draws.late() + draws.below(8_000_000);
      const until = at + draws.wholeRun();
      const write = draws.between(1, 2);
      const down = draws.pick(1, draws.duration());
      return [
        ...loseOutputs(draws),
        { at, kind: 'crash-at-write', target: 'primary', until, write, when: 'after', down },
      ];
    },
  },
];
