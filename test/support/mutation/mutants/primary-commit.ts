/**
 * Deliberate bugs in `primary/commit.ts` for the simulator to find. Each edit replaces its `anchor`
 * text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/primary/commit.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'cleanup-races-store-operations',
    description: 'Cleanup starts while store operations of the job are still in flight',
    edits: [{ file, anchor: 'if (job.storeOperationsInFlight > 0) return;', replacement: '' }],
  },
  {
    name: 'late-output-not-deleted',
    description:
      'An output directory that a delayed request creates for a failed job is never deleted',
    edits: [
      {
        file,
        anchor: "cleanup(state, { kind: 'delete-output', output, job });",
        replacement: "propose(state, { kind: 'job-cleaned', job });",
      },
    ],
  },
  {
    name: 'failed-job-output-kept',
    description: 'The output of a failed or canceled job is not deleted',
    edits: [
      {
        file,
        anchor: "if (done === 'delete-temporary' && job.status !== 'succeeding') {",
        replacement: "if (done === 'make-success') {",
      },
    ],
  },
  {
    name: 'temporary-files-kept',
    description: 'A successful job leaves its temporary directory behind',
    edits: [
      {
        file,
        anchor: "if (done === 'make-success') return deleteTemporary(state, job);",
        replacement: '',
      },
    ],
  },
  {
    name: 'empty-job-never-finishes',
    description: 'A job without tasks never commits',
    edits: [
      {
        file,
        anchor:
          "if (partCount(job.plan) === 0 && job.prepared) proposeOutcome(state, job, 'succeeding', null);",
        replacement: '',
      },
    ],
  },
  {
    name: 'cancel-during-commit',
    description: 'A cancel request replaces the outcome of a job that is already committing',
    seenIn: 'MAPREDUCE-5009',
    edits: [
      {
        file,
        anchor: "if (job.status !== 'running' || job.outcomePending) return;",
        replacement: "if (job.status !== 'running' && outcome !== 'cancelling') return;",
      },
    ],
  },
  {
    name: 'outcome-decided-twice',
    description: 'A second outcome can be decided while the first is being journaled',
    edits: [
      {
        file,
        anchor: "if (job.status !== 'running' || job.outcomePending) return;",
        replacement: "if (job.status !== 'running') return;",
      },
    ],
  },
  {
    name: 'commit-not-resumed',
    description: 'A new primary does not resume a commit that its predecessor started',
    seenIn: 'MAPREDUCE-5485',
    edits: [
      {
        file,
        anchor: "if (job.status !== 'running') return beginFinalizing(state, job);",
        replacement: "if (job.status !== 'running') return;",
      },
    ],
  },
  {
    name: 'deferred-cleanup-never-starts',
    description:
      'Cleanup that waits for in-flight store operations does not start when they complete',
    edits: [
      {
        file,
        anchor: 'if (!isStillNeeded(job, operation)) return finalizeWhenStoreIdle(state, job);',
        replacement: 'if (!isStillNeeded(job, operation)) return;',
      },
    ],
  },
  {
    name: 'cleanup-before-journal',
    description: 'Cleanup starts before the outcome of the job is journaled',
    edits: [
      {
        file,
        anchor: "propose(state, { kind: 'job-outcome', job: job.plan.job, outcome, error });",
        replacement: `if (outcome !== 'succeeding') deleteTemporary(state, job);
  propose(state, { kind: 'job-outcome', job: job.plan.job, outcome, error });`,
      },
    ],
  },
  {
    name: 'final-status-before-journal',
    description: 'The client receives the final status before it is journaled',
    edits: [
      {
        file,
        anchor: "propose(state, { kind: 'job-ended', job: id, status: finalStatus(job) });",
        replacement: `propose(state, { kind: 'job-ended', job: id, status: finalStatus(job) });
  state.effects.push({
    kind: 'send',
    to: job.client,
    message: {
      kind: 'job-status', epoch: state.epoch, incarnation: 0, job: id,
      status: finalStatus(job),
      progress: { maps: 0, mapsDone: 0, reduces: 0, reducesDone: 0, mapProgress: 0, reduceProgress: 0 },
      error: job.error, counters: {}, endedJobs: 0, replicas: 0,
    },
  });`,
      },
    ],
  },
  {
    name: 'success-before-last-part',
    description: 'The job succeeds while its last part is still unpublished',
    edits: [
      {
        file,
        anchor: 'if (job.partsPublished < partCount(job.plan)) return;',
        replacement: 'if (job.partsPublished < partCount(job.plan) - 1) return;',
      },
    ],
  },
  {
    name: 'existing-output-accepted',
    description: 'A job writes into an output directory that already exists',
    edits: [
      {
        file,
        anchor:
          "if (status !== 'ok') return proposeOutcome(state, job, 'failing', outputExists(job));",
        replacement: '',
      },
    ],
  },
  {
    name: 'conflicting-part-accepted',
    description: 'A part that already exists with different content counts as published',
    edits: [
      {
        file,
        anchor:
          "if (status === 'taken') return proposeOutcome(state, job, 'failing', outputTaken(task));",
        replacement: "if (status === 'taken') status = 'ok';",
      },
    ],
  },
  {
    name: 'store-operation-not-retried',
    description: 'A store operation with an indeterminate result is not retried',
    edits: [
      {
        file,
        anchor: `state.storeRetries.push({ at: now + state.timing.storeRetryDelay, request });
    return;
  }
  switch`,
        replacement: `return;
  }
  switch`,
      },
    ],
  },
  {
    name: 'parts-not-republished',
    description: 'A new primary does not publish the parts that its predecessor had committed',
    edits: [
      {
        file,
        anchor:
          'for (const task of committingTasks(job)) if (task.committed !== null) publishPart(state, task);',
        replacement: '',
      },
    ],
  },
];
