/**
 * Deliberate bugs in `replica/attempts.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/replica/attempts.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'corruption-not-reported',
    description: 'A reducer does not report corrupt segments',
    edits: [
      {
        file,
        anchor:
          "if (corrupt.length > 0) sendFetchFailure(state, attempt, batch, 'corrupt', corrupt, shuffle);",
        replacement: '',
      },
    ],
  },
  {
    name: 'fetch-failure-not-reported',
    description: 'A reducer does not report an unreachable source',
    edits: [
      {
        file,
        anchor: "sendFetchFailure(state, attempt, batch, 'unreachable', batch.locations, shuffle);",
        replacement: '',
      },
    ],
  },
  {
    name: 'attempt-starts-without-lease',
    description: 'A replica starts an attempt after its lease has expired',
    edits: [{ file, anchor: 'if (!hasLease(state, now)) return;', replacement: '' }],
  },
  {
    name: 'fetch-retry-is-fatal',
    description: 'A second failed fetch ends the reduce attempt',
    seenIn: 'MAPREDUCE-6303',
    edits: [
      {
        file,
        anchor: 'shuffle.onUnreachable(now, batch);',
        replacement: `shuffle.onUnreachable(now, batch);
    if (shuffle.failuresOf(batch.from) > 1) {
      return finishAttempt(state, run, { kind: 'aborted', reason: 'stale-input' });
    }`,
      },
    ],
  },
  {
    name: 'reduce-continues-on-stale-input',
    description: 'A running reduce continues after one of its segments is superseded',
    edits: [
      {
        file,
        anchor: "shuffle.applyPage(page) && phase.kind === 'reducing'",
        replacement: 'shuffle.applyPage(page) && false',
      },
    ],
  },
  {
    name: 'duplicate-assignment-runs',
    description: 'A duplicate assignment starts a running attempt a second time',
    edits: [
      {
        file,
        anchor: 'if (state.runs.some((run) => sameAttempt(run.attempt, attempt))) return;',
        replacement: '',
      },
    ],
  },
  {
    name: 'slot-limit-ignored',
    description: 'A replica runs more attempts than it has slots',
    edits: [{ file, anchor: 'if (busy === state.options.slots) return;', replacement: '' }],
  },
  {
    name: 'stale-assignment-accepted',
    description: 'A replica accepts an assignment sent before its latest registration',
    edits: [
      {
        file,
        anchor: '|| message.heartbeatSeen < state.snapshotHeartbeat) return;',
        replacement: ') return;',
      },
    ],
  },
  {
    name: 'launch-after-kill',
    description: 'A replica starts an attempt whose kill request arrived first',
    seenIn: 'MAPREDUCE-3274',
    edits: [{ file, anchor: 'if (state.outputs.isClosed(attempt)) return;', replacement: '' }],
  },
  {
    name: 'rejected-upload-reported',
    description: 'A part that the store rejected is reported as stored',
    edits: [
      {
        file,
        anchor: "{ kind: 'aborted', reason: 'output-deleted' }",
        replacement: "{ kind: 'stored', part, consumed, counters }",
      },
    ],
  },
];
