/**
 * Handles outages: attempts that could not run because their replica's disk is full, or because it
 * could not get the code or the input. The task is not at fault and the cause is often temporary,
 * so these attempts do not count toward the retry limit. Instead, the replica backs off, and the
 * job fails only if the outage lasts and affects every replica.
 */
import type { Microseconds, NodeId } from '../ids.ts';
import type { TaskError } from '../plan.ts';
import { isActive } from './attempts.ts';
import { proposeOutcome } from './commit.ts';
import type { LiveAttempt, PrimaryState } from './state.ts';
import { recordFailure } from './status.ts';

/** Time alone is no evidence, since one attempt may take longer than the outage timeout. */
const MIN_BACKOFFS_PER_REPLICA = 3;

/**
 * Records an outage report, and fails the job with its error if the outage has lasted too long.
 * The replica backs off and not the task, because a replica that fails at once would otherwise
 * take every queued task in turn.
 */
export function recordOutage(
  state: PrimaryState,
  now: Microseconds,
  live: LiveAttempt,
  error: TaskError,
): void {
  const { replica, task } = live;
  const { outageBackoff, outageTimeout } = state.timing;
  const { since, backoffs } = (task.job.outage ??= {
    since: now,
    backoffs: new Map<NodeId, number>(),
  });
  recordFailure(state, live, error);
  // The attempts in a replica's other slots usually end for the same reason, and count as one.
  if (replica.backoffUntil === null) backoffs.set(replica.id, (backoffs.get(replica.id) ?? 0) + 1);
  replica.backoffUntil = now + outageBackoff;
  // A pause of the primary, which may serve the input, restarts the timeout.
  if (now - Math.max(since, state.gracePeriodUntil) < outageTimeout) return;
  for (const other of state.replicas.values()) {
    if (other !== replica && !isActive(other)) continue;
    if ((backoffs.get(other.id) ?? 0) < MIN_BACKOFFS_PER_REPLICA) return;
  }
  const seconds = Math.round((now - since) / 1_000_000);
  const message = `No replica could run ${task.kind} task ${task.index} for ${seconds} s. ${error.message}`;
  proposeOutcome(state, task.job, 'failing', { ...error, message });
}
