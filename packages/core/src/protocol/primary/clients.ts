/**
 * Handles job submission and cancellation. A request is acknowledged only after it is journaled.
 */
import type { EffectResult } from '../effects.ts';
import type { JobId, NodeId } from '../ids.ts';
import { shortenError } from '../limits.ts';
import type { Cancel, Submit } from '../messages.ts';
import { isKnown, mayBeForgotten } from './apply.ts';
import { proposeOutcome } from './commit.ts';
import { propose, expectEffect } from './journal.ts';
import { sendJobStatus } from './status.ts';
import type { PrimaryState } from './state.ts';

/** Starts planning a new job. A repeated submission gets the job's status instead. */
export function onSubmit(state: PrimaryState, from: NodeId, { spec, since }: Submit): void {
  if (isKnown(state, spec.job) || mayBeForgotten(state, since)) {
    return sendJobStatus(state, from, spec.job, since);
  }
  state.pendingJobs.set(spec.job, from);
  const effect = expectEffect(state, { kind: 'plan', spec, client: from });
  state.effects.push({ kind: 'plan', effect, spec });
}

/** Proposes to accept or reject a job once the host has planned it. */
export function onPlanned(
  state: PrimaryState,
  job: JobId,
  client: NodeId,
  result: Extract<EffectResult, { kind: 'planned' | 'plan-failed' }>,
): void {
  // Ignore the result if the job is no longer waiting for its plan.
  if (!state.pendingJobs.has(job) || state.ended.has(job)) return;
  if (result.kind === 'planned') {
    return propose(state, { kind: 'job-submitted', plan: result.plan, client });
  }
  propose(state, {
    kind: 'job-rejected',
    job,
    status: 'failed',
    error: shortenError(result.error),
  });
}

/**
 * Cancels a job. An unknown job is journaled as cancelled, so that a late submission is rejected.
 */
export function onCancel(state: PrimaryState, from: NodeId, { job: id, since }: Cancel): void {
  const job = state.jobsById.get(id);
  if (job !== undefined) {
    proposeOutcome(state, job, 'cancelling', null);
    return sendJobStatus(state, from, id);
  }
  if (state.ended.has(id) || mayBeForgotten(state, since)) {
    return sendJobStatus(state, from, id, since);
  }
  // An earlier request for this job is still being planned or journaled. The client will retry.
  if (state.pendingJobs.has(id)) return;
  state.pendingJobs.set(id, from);
  propose(state, { kind: 'job-rejected', job: id, status: 'cancelled', error: null });
}
