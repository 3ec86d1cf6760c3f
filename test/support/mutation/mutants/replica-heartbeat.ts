/**
 * Deliberate bugs in `replica/heartbeat.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/replica/heartbeat.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'lease-unwatched-while-registering',
    description: 'A replica that registers again stops watching its lease',
    edits: [
      {
        file,
        anchor: `=== 'joining') {
    checkLease(state, now);`,
        replacement: "=== 'joining') {",
      },
    ],
  },
  {
    name: 'lease-starts-at-response',
    description: 'A lease runs from the heartbeat response instead of from the request',
    edits: [
      {
        file,
        anchor: 'renewLease(state, now, sentAt);',
        replacement: 'renewLease(state, now, Math.max(now, sentAt));',
      },
    ],
  },
  {
    name: 'lease-never-expires',
    description: 'A replica keeps working long after its lease should have expired',
    seenIn: 'SPARK-19631',
    edits: [
      {
        file,
        anchor: 'const until = from + state.timing.leaseDuration;',
        replacement: 'const until = from + state.timing.leaseDuration * 1000;',
      },
    ],
  },
  {
    name: 'location-log-not-reset',
    description: 'A reducer keeps its position in the location log when the primary changes',
    edits: [{ file, anchor: 'run.phase.shuffle.restartLog();', replacement: '' }],
  },
  {
    name: 'replica-never-fails-over',
    description: 'A replica keeps using the address of a primary that no longer responds',
    edits: [
      {
        file,
        anchor: 'const switchedPrimary = state.address.recordRequest();',
        replacement: 'const switchedPrimary = false;',
      },
    ],
  },
  {
    name: 'stale-heartbeat-response-accepted',
    description: 'A replica accepts a heartbeat response that a later one has overtaken',
    edits: [
      {
        file,
        anchor: "if (message.number <= state.lastAcked || state.membership !== 'member') return;",
        replacement: "if (state.membership !== 'member') return;",
      },
    ],
  },
];
