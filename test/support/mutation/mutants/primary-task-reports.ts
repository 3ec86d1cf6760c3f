/**
 * Deliberate bugs in `primary/task-reports.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/primary/task-reports.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'full-store-retried-forever',
    description: 'A job never fails, however long the store stays full',
    edits: [
      {
        file,
        anchor: 'task.storeFullAborts >= state.timing.maxStoreFullAborts',
        replacement: 'false',
      },
    ],
  },
  {
    name: 'duplicate-report-rejected',
    description: 'A duplicate of a report that is being journaled is rejected as a losing attempt',
    seenIn: 'MAPREDUCE-4607',
    edits: [
      {
        file,
        anchor:
          'if (task.pendingCommit !== null && sameAttempt(task.pendingCommit, attempt)) return;',
        replacement: '',
      },
    ],
  },
  {
    name: 'task-committed-twice',
    description: 'A second successful attempt replaces the committed one',
    seenIn: 'SPARK-24589',
    edits: [
      {
        file,
        anchor:
          'if (task.committed !== null || task.pendingCommit !== null) return removeAndReject(state, live);',
        replacement: '',
      },
      {
        file,
        anchor: `for (const live of task.live.slice()) killAttempt(state, live);
  publishPart`,
        replacement: 'publishPart',
      },
    ],
  },
  {
    name: 'late-success-unhandled',
    description: 'A successful attempt of a task that is already committed crashes the primary',
    seenIn: 'MAPREDUCE-4748',
    edits: [
      {
        file,
        anchor:
          'if (task.committed !== null || task.pendingCommit !== null) return removeAndReject(state, live);',
        replacement:
          "assert(task.committed === null && task.pendingCommit === null, 'unexpected success');",
      },
      { file, anchor: 'import { unreachable }', replacement: 'import { assert, unreachable }' },
    ],
  },
  {
    name: 'mixed-map-versions-committed',
    description: 'A map output may change after a reduce has committed its earlier version',
    seenIn: 'SPARK-23243',
    edits: [
      {
        file,
        anchor:
          'if (job.reduces.some((reduce) => reduce.committed !== null || reduce.pendingCommit !== null)) {',
        replacement: 'if (false) {',
      },
    ],
  },
  {
    name: 'part-accepted-during-version-bump',
    description: 'A part is accepted while a new version of one of its inputs is being journaled',
    edits: [
      {
        file,
        anchor: 'map.canonical === null || map.pendingCommit !== null',
        replacement: 'map.canonical === null',
      },
    ],
  },
  {
    name: 'stale-part-committed',
    description: 'A part computed from superseded map outputs is committed',
    seenIn: 'SPARK-24589',
    edits: [
      { file, anchor: '!consumedCurrentVersions(task, outcome.consumed)', replacement: 'false' },
    ],
  },
  {
    name: 'map-acked-before-journal',
    description: 'A successful map is acknowledged before it is journaled',
    edits: [
      {
        file,
        anchor: `if (canonical === null) {
    task.pendingCommit = attempt;`,
        replacement: `if (canonical === null) {
    task.pendingCommit = attempt;
    acceptReport(state, replica, attempt);`,
      },
    ],
  },
  {
    name: 'failure-acked-before-journal',
    description: 'A failed attempt is acknowledged before it is journaled',
    edits: [
      {
        file,
        anchor:
          "return proposeFailure(state, live, { kind: 'attempt-failed', attempt, error: outcome.error });",
        replacement: `acceptReport(state, replica, attempt);
      return proposeFailure(state, live, { kind: 'attempt-failed', attempt, error: outcome.error });`,
      },
    ],
  },
  {
    name: 'changed-output-keeps-version',
    description: 'A re-executed map with different output keeps its version number',
    edits: [{ file, anchor: 'sameChecksums(checksums, canonical.checksums)', replacement: 'true' }],
  },
  {
    name: 'part-acked-before-journal',
    description: 'A part is acknowledged before it is journaled',
    edits: [
      {
        file,
        anchor: `task.pendingCommit = attempt;
  const { part, counters } = outcome;`,
        replacement: `task.pendingCommit = attempt;
  acceptReport(state, replica, attempt);
  const { part, counters } = outcome;`,
      },
    ],
  },
  {
    name: 'part-published-before-journal',
    description: 'A part is published before its winning attempt is journaled',
    seenIn: 'SPARK-39195',
    edits: [
      {
        file,
        anchor: `const { part, counters } = outcome;
  propose(state`,
        replacement: `const { part, counters } = outcome;
  task.committed = { attempt, part, counters };
  publishPart(state, task);
  task.committed = null;
  propose(state`,
      },
    ],
  },
  {
    name: 'failure-counted-twice',
    description: 'A duplicate failure report counts as another failure',
    edits: [{ file, anchor: 'if (live?.failurePending === true) return;', replacement: '' }],
  },
  {
    name: 'map-committed-twice',
    description: 'A second successful attempt of a map is committed too',
    edits: [
      {
        file,
        anchor: `if (task.pendingCommit !== null || copies.length > 0) return removeAndReject(state, live);
  if (canonical === null) {`,
        replacement: 'if (canonical === null) {',
      },
    ],
  },
  {
    name: 'failed-task-not-requeued',
    description: 'The task of a failed attempt is not queued again',
    edits: [
      {
        file,
        anchor: `enqueue(state, task);
  return job.status`,
        replacement: 'return job.status',
      },
    ],
  },
  {
    name: 'part-never-published',
    description: 'A committed part is never published',
    edits: [
      {
        file,
        anchor: `publishPart(state, task);
}`,
        replacement: '}',
      },
    ],
  },
  {
    name: 'stale-report-accepted',
    description: 'The primary accepts a task report from another incarnation',
    edits: [
      {
        file,
        anchor: `if (message.incarnation < replica.incarnation) return sendEpochNotice(state, from);
  if (message.incarnation > replica.incarnation) return;`,
        replacement: '',
      },
    ],
  },
  {
    name: 'zombie-attempt-commits',
    description: 'A revoked attempt can still commit its part',
    seenIn: 'SPARK-19631',
    edits: [
      {
        file,
        anchor: `if (live === undefined) return rejectReport(state, replica, attempt);
  if (task.committed !== null`,
        replacement: `if (live === undefined) {
    task.pendingCommit = attempt;
    const { part, counters } = outcome;
    return propose(state, { kind: 'part-committed', attempt, part, counters });
  }
  if (task.committed !== null`,
      },
    ],
  },
];
