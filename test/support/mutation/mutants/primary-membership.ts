/**
 * Deliberate bugs in `primary/membership.ts`, `heartbeats.ts` and `registration.ts` for the
 * simulator to find. Each edit replaces its `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/primary/membership.ts';
const heartbeats = 'core/src/protocol/primary/heartbeats.ts';
const registration = 'core/src/protocol/primary/registration.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'registration-acked-before-journal',
    description: 'A registration is acknowledged before it is journaled',
    edits: [
      {
        file: registration,
        anchor:
          "if (!willBeInJournal(replica)) return proposeMembership(state, replica, 'replica-joined');",
        replacement: `if (!willBeInJournal(replica)) {
    proposeMembership(state, replica, 'replica-joined');
    return completeRegistration(state, replica);
  }`,
      },
    ],
  },
  {
    name: 'replica-expires-early',
    description: 'A replica is declared lost as soon as it is suspect',
    seenIn: 'ray#18449',
    knownSurvivor: 'Fencing keeps the output correct, and no check restates the expiry timeout',
    edits: [
      {
        file,
        anchor: 'if (now - replica.lastHeardAt > expiryTimeout) markLost',
        replacement: 'if (now - replica.lastHeardAt > suspectTimeout) markLost',
      },
    ],
  },
  {
    name: 'map-locations-not-sent',
    description: 'A heartbeat never makes the primary send new map output locations',
    edits: [
      {
        file: heartbeats,
        anchor: 'if (!stale) sendUnreadLocations(state, replica, message.cursors);',
        replacement: '',
      },
    ],
  },
  {
    name: 'stale-heartbeat-accepted',
    description: 'The primary accepts a heartbeat from an earlier incarnation',
    edits: [
      {
        file: heartbeats,
        anchor: `if (message.incarnation < replica.incarnation) return sendEpochNotice(state, from);
  const known`,
        replacement: 'const known',
      },
    ],
  },
  {
    name: 'stale-registration-accepted',
    description: 'The primary accepts a registration from an earlier incarnation',
    edits: [
      {
        file: registration,
        anchor:
          'if (request.incarnation < replica.incarnation) return sendEpochNotice(state, from);',
        replacement: '',
      },
    ],
  },
  {
    name: 'replica-never-expires',
    description: 'A replica that stops sending heartbeats is never declared lost',
    edits: [
      {
        file,
        anchor: `if (now - replica.lastHeardAt > expiryTimeout) markLost(state, replica);
    else if`,
        replacement: 'if',
      },
    ],
  },
  {
    name: 'lost-assignment-not-detected',
    description: 'The primary never notices that an assignment did not reach its replica',
    edits: [
      {
        file: heartbeats,
        anchor:
          'else if (number >= live.heartbeatSeen + ASSIGN_TIMEOUT_HEARTBEATS) killAttempt(state, live);',
        replacement: '',
      },
    ],
  },
  {
    name: 'stalled-registration-keeps-work',
    description: 'A replica that registers forever keeps its attempts and map outputs',
    knownSurvivor:
      'The swarm rarely draws a lasting delay in the right band. A transcript covers it',
    edits: [
      {
        file: registration,
        anchor: 'checkProgress(state, now, replica, request.page);',
        replacement: '',
      },
    ],
  },
  {
    name: 'late-replica-not-told',
    description: 'A replica that registers as a job ends is not told, and deletes a page at a time',
    knownSurvivor: 'The small clusters have too few outputs for a leak. A transcript covers it',
    edits: [
      {
        file: registration,
        anchor: `if (job === undefined) queueEndOfJob(replica, id);
    else job.workers.add(replica);`,
        replacement: '',
      },
    ],
  },
  {
    name: 'new-snapshot-gets-new-mark',
    description: 'The second page of each new snapshot counts as progress',
    knownSurvivor:
      'The swarm rarely draws a lasting delay in the right band. A regression test covers it',
    edits: [
      {
        file: registration,
        anchor: 'replica.snapshot = request.snapshot;',
        replacement: `replica.snapshot = request.snapshot;
  if (replica.registration !== null) replica.registration.mark = 0;`,
      },
    ],
  },
];
