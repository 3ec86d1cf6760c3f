/**
 * Scenarios for the end of a job: publishing to the store, cleanup, and cancellation.
 *
 * A scenario is a template from which `--faults swarm` draws faults that matter together. Times are
 * in microseconds.
 */
import type { Fault } from '../../../cluster/faults/fault.ts';
import type { FaultDraws } from '../../../cluster/faults/draws.ts';
import {
  cancelJob,
  pausePrimary,
  pickRare,
  restartPrimary,
  slowJournal,
  twoStep,
  type Scenario,
} from './scenario.ts';

/** Cancels the job while the store still holds its first requests, which then take effect late. */
function cancelDuringSetup(draws: FaultDraws): readonly Fault[] {
  const at = draws.between(60_000, 400_000);
  const by = draws.between(3_000_000, 29_000_000);
  return [{ at: 0, kind: 'store-slow', target: 'store', until: at, by }, cancelJob(at)];
}

export const COMMIT_SCENARIOS: readonly Scenario[] = [
  {
    // The store stays full, which must fail the job, or is unreachable for minutes, which must not.
    name: 'store-outage',
    weight: 2,
    make(draws) {
      const at = draws.at();
      if (draws.oneIn(4)) return [{ at, kind: 'cut', target: '*->store', until: at + 240_000_000 }];
      return [{ at, kind: 'store-full', target: 'store', until: at + 4 * draws.wholeRun() }];
    },
  },
  {
    // One replica's uploads, or the responses to them, are lost until its retries run out.
    name: 'replica-cut-from-store',
    weight: 2,
    make(draws) {
      const at = draws.at();
      const replica = draws.replica();
      const target = draws.pick(`${replica}->store`, `store->${replica}`);
      return [{ at, kind: 'cut', target, until: at + draws.pick(2, 5) * draws.wholeRun() }];
    },
  },
  {
    // A store request takes effect long after it timed out, possibly after a failover or a cancel.
    name: 'late-store-request',
    weight: 3,
    make(draws) {
      const at = draws.pick(0, 0, draws.at());
      const until = at + draws.duration();
      const target = draws.pick('primary->store', 'primary->store', `${draws.replica()}->store`);
      const by = draws.pick(draws.long(), draws.wholeRun() + draws.below(6_000_000));
      const late = draws.pick<Fault>(
        { at, kind: 'delay', target, until, by, perMille: 1000 },
        { at, kind: 'duplication', target, until, perMille: 1000, by },
        { at, kind: 'hold', target, until: at + by },
      );
      return draws.pick(
        [late],
        [late, restartPrimary(draws.wholeRun())],
        [late, cancelJob(at + draws.below(3_000_000))],
      );
    },
  },
  {
    // The cleanup of a canceled job is interrupted by a store timeout or by a failover.
    name: 'interrupted-cleanup',
    weight: 2,
    make: twoStep(cancelDuringSetup, (draws, points) => {
      const request = pickRare(draws, points, 'store');
      if (request === undefined) return [];
      const { at, node } = request;
      const target = draws.pick(`store->${node}`, `${node}->store`);
      return [
        draws.pick<Fault>(
          { at, kind: 'cut', target, until: at + draws.timer() },
          { at, kind: 'store-slow', target: 'store', until: at + 100_000, by: draws.long() },
          restartPrimary(at + draws.between(1, 1_000_000)),
        ),
      ];
    }),
  },
  {
    // The primary pauses or restarts, or the user cancels, while a store request is in flight.
    name: 'fault-during-store-request',
    weight: 4,
    make(draws, { injectionPoints }) {
      const requests = injectionPoints([]).filter(
        ({ source, node }) => source === 'store' && node === 'primary',
      );
      const request = pickRare(draws, requests);
      if (request === undefined) return [];
      const { at } = request;
      const by = draws.between(300_000, 1_500_000);
      const then = at + draws.below(by);
      return [
        { at, kind: 'store-slow', target: 'store', until: at + 2_000, by },
        draws.pick(pausePrimary(draws, then), restartPrimary(then), cancelJob(then)),
      ];
    },
  },
  {
    // A cancel request arrives first, and its submit request arrives while it is being journaled.
    name: 'cancel-overtakes-submit',
    weight: 1,
    make(draws) {
      const at = draws.between(1, 400_000);
      const writeTime = draws.between(300_000, 1_900_000);
      const by = at + draws.between(1_000, writeTime);
      return [
        { at: 0, kind: 'delay', target: 'client->primary', until: at, by, perMille: 1000 },
        cancelJob(at),
        slowJournal(at, at + 100_000, writeTime),
      ];
    },
  },
  {
    // The user cancels while the client cannot reach the primary, or the primary a replica.
    name: 'cancel-while-unreachable',
    weight: 2,
    make(draws) {
      const at = draws.pick(draws.below(100_000), draws.at());
      const until = at + draws.between(100_000, 5_000_000);
      const target = draws.pick(
        'client->primary',
        'client<->primary',
        `primary->${draws.replica()}`,
      );
      return [
        draws.pick<Fault>(
          { at, kind: 'cut', target, until },
          { at, kind: 'hold', target, until },
          restartPrimary(at, until),
        ),
        cancelJob(at + draws.below(until - at)),
      ];
    },
  },
  {
    // Requests of the client and status updates for it arrive twice or out of order.
    name: 'unreliable-client-link',
    weight: 2,
    make(draws) {
      const at = draws.pick(0, draws.at());
      const until = at + draws.wholeRun();
      const by = draws.pick(draws.between(1, 30_000), draws.pastExpiry(), draws.pastExpiry());
      const target = draws.pick('primary->client', 'primary<->client');
      return [
        draws.pick<Fault>(
          { at, kind: 'duplication', target, until, perMille: draws.pick(500, 1000), by },
          { at, kind: 'delay', target, until, perMille: 300, by },
        ),
      ];
    },
  },
];
