/**
 * Scenarios for membership: registration, expiry, leases, and messages that outlive an incarnation.
 *
 * A scenario is a template from which `--faults swarm` draws faults that matter together. Times are
 * in microseconds.
 */
import type { Fault } from '../../../cluster/faults/fault.ts';
import type { SwarmOptions } from '../../../cluster/faults/draws.ts';
import { restartPrimary, slowJournal, type Scenario } from './scenario.ts';

/** A replica starts its registration again after this many heartbeats without a response. */
const RESYNC_HEARTBEATS = 4;

/** Whether a replica can start its registration again before it expires, as in a live cluster. */
const hasLongLease = ({ timing }: SwarmOptions): boolean =>
  timing.expiryTimeout > 2 * RESYNC_HEARTBEATS * timing.heartbeatInterval;

/**
 * Restarts the primary, and delays the messages of one replica from then on. Half of the delays are
 * just below the time after which the replica starts its registration again, so that only some
 * responses arrive in time. The others are anywhere below the expiry timeout.
 */
const slowRegistration: Scenario['make'] = (draws, { timing }) => {
  const at = draws.at();
  const replica = draws.replica();
  const target = draws.pick(`primary->${replica}`, `primary->${replica}`, `${replica}->primary`);
  const { heartbeatInterval, expiryTimeout } = timing;
  const by = draws.pick(
    RESYNC_HEARTBEATS * heartbeatInterval - draws.below(Math.ceil(0.6 * heartbeatInterval)),
    draws.between(heartbeatInterval, expiryTimeout),
  );
  const until = at + draws.pick(draws.long(), draws.wholeRun());
  return [restartPrimary(at), { at, kind: 'delay', target, until, by, perMille: 1000 }];
};

export const MEMBERSHIP_SCENARIOS: readonly Scenario[] = [
  { name: 'slow-registration', weight: 4, applies: hasLongLease, make: slowRegistration },
  {
    // Few schedules have both a long lease and a snapshot of several pages, hence the weight.
    name: 'slow-registration-in-pages',
    weight: 40,
    applies: (setting) =>
      hasLongLease(setting) && setting.maps > setting.replicas * setting.timing.pageSize,
    make: slowRegistration,
  },
  {
    // A replica and the primary lose contact for about as long as one of the protocol's timeouts.
    name: 'outage-near-timeout',
    weight: 3,
    make(draws) {
      const at = draws.at();
      const target = draws.replica();
      const until = at + draws.timer();
      const link = draws.pick(`${target}->primary`, `primary->${target}`);
      return [
        draws.pick<Fault>(
          { at, kind: 'pause', target, until },
          { at, kind: 'crash', target, disk: 'kept', until },
          { at, kind: 'cut', target: link, until },
          { at, kind: 'hold', target: link, until },
        ),
      ];
    },
  },
  {
    // An expired replica returns while its loss, or the re-execution of its tasks, is being
    // journaled.
    name: 'return-during-slow-journal',
    weight: 3,
    make(draws) {
      const at = draws.at();
      const target = draws.replica();
      const until = at + draws.pick(draws.pastExpiry(), draws.long());
      return [
        draws.pick<Fault>(
          { at, kind: 'crash', target, disk: 'kept', until },
          { at, kind: 'pause', target, until },
          { at, kind: 'cut', target: `${target}<->primary`, until },
        ),
        slowJournal(at + 2_000_000, until + 6_000_000, draws.between(500_000, 1_900_000)),
      ];
    },
  },
  {
    // A restarted replica crashes again or is partitioned while it registers.
    name: 'fault-during-registration',
    weight: 2,
    make(draws) {
      const at = draws.at();
      const target = draws.replica();
      const restart = at + 300_000;
      const then = restart + draws.below(draws.pick(6_000, 600_000));
      return [
        { at, kind: 'crash', target, disk: 'kept', until: restart },
        draws.pick<Fault>(
          { at: then, kind: 'crash', target, disk: 'kept', until: then + 3 * draws.wholeRun() },
          {
            at: then,
            kind: 'cut',
            target: `${target}<->primary`,
            until: then + draws.between(1_500_000, 8_000_000),
          },
        ),
      ];
    },
  },
  {
    // Copies of messages to or from one incarnation of a replica arrive during the next one.
    name: 'messages-from-earlier-incarnation',
    weight: 3,
    make(draws) {
      const at = draws.pick(0, draws.at(), draws.at());
      const target = draws.replica();
      const link = draws.pick(`${target}->primary`, `primary->${target}`);
      const crash = at + draws.between(1, 4_000_000);
      const restart = crash + draws.between(1, 1_500_000);
      const by = restart - at + draws.below(3_000_000);
      return [
        { at, kind: 'duplication', target: link, until: crash, perMille: 1000, by },
        { at: crash, kind: 'crash', target, disk: draws.pick('kept', 'wiped'), until: restart },
      ];
    },
  },
  {
    // Messages sent to a replica before it expired arrive after it has registered again.
    name: 'messages-from-before-expiry',
    weight: 2,
    make(draws) {
      const at = draws.at();
      const replica = draws.replica();
      const cut = at + draws.between(200_000, 2_000_000);
      const healed = cut + draws.pastExpiry() + 1_000_000;
      const by = healed - at + draws.between(1_000_000, 2_500_000);
      return [
        { at, kind: 'delay', target: `primary->${replica}`, until: cut, by, perMille: 1000 },
        { at: cut, kind: 'cut', target: `${replica}->primary`, until: healed },
      ];
    },
  },
  {
    // Assignments and responses arrive a second time, possibly long after the attempt has ended.
    name: 'late-duplicate-assignments',
    weight: 2,
    make(draws) {
      const at = draws.pick(0, draws.at());
      const target = `primary->${draws.pick('*', draws.replica())}`;
      const by = draws.between(1_000_000, 20_000_000);
      return [
        { at, kind: 'duplication', target, until: at + draws.wholeRun(), perMille: 1000, by },
      ];
    },
  },
  {
    // A single assignment is dropped.
    name: 'lost-assignment',
    weight: 1,
    make(draws) {
      const assignment = draws.assignment();
      if (!assignment?.peer) return [];
      const { at, peer } = assignment;
      return [{ at, kind: 'cut', target: `primary->${peer}`, until: at + 1 }];
    },
  },
  {
    // The primary restarts and then loses contact with one replica, or its responses are
    // duplicated.
    name: 'unreliable-link-after-failover',
    weight: 3,
    make(draws) {
      const at = draws.oneIn(3) ? draws.moment() : draws.pick(draws.at(), draws.late());
      const restart = at + draws.between(1, 500_000);
      const replica = draws.replica();
      const cut = restart + draws.below(1_500_000);
      const by = 1 + draws.below(draws.pick(2_000, 20_000, 200_000));
      return [
        restartPrimary(at, restart),
        draws.pick<Fault>(
          { at: cut, kind: 'cut', target: `${replica}<->primary`, until: cut + draws.pastExpiry() },
          {
            at: restart,
            kind: 'duplication',
            target: `primary->${replica}`,
            until: restart + 3_000_000,
            perMille: 1000,
            by,
          },
        ),
      ];
    },
  },
  {
    // One replica is down until its tasks have been re-executed. When it returns, another one
    // crashes.
    name: 'rolling-crashes',
    weight: 2,
    make(draws) {
      const at = draws.at();
      const until = at + draws.long();
      const next = until + draws.below(6_000_000);
      const disk = draws.pick('kept', 'wiped');
      const restart = draws.pick(null, next + draws.long());
      return [
        { at, kind: 'crash', target: draws.replica(), disk: 'kept', until },
        { at: next, kind: 'crash', target: draws.anyReplica(), disk, until: restart },
      ];
    },
  },
];
