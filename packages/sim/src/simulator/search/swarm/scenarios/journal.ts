/**
 * Scenarios for the journal: failover, fencing of the old primary, and recovery.
 *
 * A scenario is a template from which `--faults swarm` draws faults that matter together. Times are
 * in microseconds.
 */
import type { Fault } from '../../../cluster/faults/fault.ts';
import { crashAtWrite } from '../../../cluster/faults/base-kinds.ts';
import {
  cancelJob,
  pausePrimary,
  restartPrimary,
  restartReplica,
  slowJournal,
  startSuccessor,
  type Scenario,
} from './scenario.ts';

export const JOURNAL_SCENARIOS: readonly Scenario[] = [
  {
    // The primary pauses during a write and resumes after a successor has taken over.
    name: 'paused-primary-with-successor',
    weight: 3,
    make(draws) {
      const at = draws.moment();
      const takeover = at + draws.below(draws.pick(20_000, 2_000_000));
      const until = takeover + draws.pick(draws.between(1, 40_000), draws.duration());
      return [{ at, kind: 'pause', target: 'primary', until }, startSuccessor(takeover)];
    },
  },
  {
    // The primary keeps running, cut off from the journal or the network, while a successor starts.
    name: 'isolated-primary-with-successor',
    weight: 3,
    make(draws) {
      const at = draws.moment();
      const until = at + draws.duration();
      return [
        draws.pick<Fault>(
          { at, kind: 'journal-cut', target: 'primary', until },
          { at, kind: 'cut', target: 'primary<->*', until },
          slowJournal(at, until, draws.timer()),
        ),
        startSuccessor(at + draws.below(draws.pick(20_000, 3_000_000))),
      ];
    },
  },
  {
    // The primary crashes during or right after a journal write, and a successor competes with its
    // restart.
    name: 'crash-at-write-with-successor',
    weight: 2,
    make: (draws) => [
      { ...crashAtWrite(draws), target: 'primary', when: draws.pick('torn', 'after') },
      startSuccessor(draws.moment()),
    ],
  },
  {
    // A restarted primary and a successor open the journal at the same time.
    name: 'concurrent-recovery',
    weight: 2,
    make(draws) {
      const at = draws.momentOr(draws.at());
      const restart = at + draws.pick(draws.between(1, 500_000), draws.duration());
      const faults = [restartPrimary(at, restart), startSuccessor(restart + draws.below(8_000))];
      if (draws.oneIn(2)) return faults;
      const target = draws.journal();
      const by = draws.between(1, 400_000);
      return [
        ...faults,
        { at: restart, kind: 'journal-slow', target, until: restart + 1_000_000, by },
      ];
    },
  },
  {
    // A restarted primary pauses while it opens the journal, which takes about seven requests.
    name: 'pause-during-recovery',
    weight: 2,
    make(draws) {
      const at = draws.at();
      const restart = at + draws.between(1, 500_000);
      const by = draws.between(50_000, 450_000);
      const pause = restart + draws.below(7 * by);
      return [
        restartPrimary(at, restart),
        slowJournal(at, pause + 1_000_000, by),
        pausePrimary(draws, pause),
      ];
    },
  },
  {
    // The journal requests of a restarted primary time out, so their results are indeterminate.
    name: 'journal-timeouts-during-recovery',
    weight: 2,
    make(draws) {
      const at = draws.pick(0, draws.at());
      const until = at + draws.between(500_000, 5_000_000);
      return [restartPrimary(at), slowJournal(at, until, draws.between(1_500_000, 8_000_000))];
    },
  },
  {
    // Every journal write is slow, so a cancel request or a restart arrives while one is pending.
    name: 'slow-journal',
    weight: 2,
    make(draws) {
      const at = draws.pick(0, draws.at());
      const then = draws.at();
      return [
        slowJournal(at, at + 4 * draws.wholeRun(), draws.between(200_000, 1_700_000)),
        draws.pick(cancelJob(then), restartReplica(draws, draws.replica(), then)),
      ];
    },
  },
];
