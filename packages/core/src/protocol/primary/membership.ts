/**
 * Decides which replicas are members, from the time since the primary last heard from each.
 *
 * A replica is `joining` while its snapshot is received and its membership is journaled (see
 * registration.ts), and then a `member`. If its heartbeats stop, it becomes `suspect` and then
 * `lost`. A lost replica has to register again.
 */
import { assert } from '@lisping/core';
import type { Microseconds } from '../ids.ts';
import type { MembershipChange } from '../journal-entries.ts';
import { revoke } from './attempts.ts';
import { propose } from './journal.ts';
import { unregisterAllOutputs } from './map-outputs.ts';
import type { PrimaryState, ReplicaRecord } from './state.ts';

/** Returns true if the journal will list the replica once all pending entries are written. */
export function willBeInJournal({ inJournal, pendingMembership }: ReplicaRecord): boolean {
  return pendingMembership === null ? inJournal : pendingMembership.kind === 'replica-joined';
}

export function proposeMembership(
  state: PrimaryState,
  replica: ReplicaRecord,
  kind: MembershipChange['kind'],
): void {
  const { id, endpoint } = replica;
  const entry: MembershipChange =
    kind === 'replica-joined'
      ? { kind, replica: id, endpoint }
      : { kind, replica: id, ...(replica.isDraining && { drained: true }) };
  replica.pendingMembership = entry;
  propose(state, entry);
}

/** Moves a replica to the newest end of the list that is ordered by last contact. */
export function recordContact(
  state: PrimaryState,
  now: Microseconds,
  replica: ReplicaRecord,
): void {
  replica.lastHeardAt = now;
  replica.newerEpochAt = null;
  unlink(state, replica);
  replica.older = state.newestHeard;
  if (state.newestHeard === null) state.oldestHeard = replica;
  else state.newestHeard.newer = replica;
  state.newestHeard = replica;
}

function unlink(state: PrimaryState, replica: ReplicaRecord): void {
  const { older, newer } = replica;
  if (older === null && newer === null && state.oldestHeard !== replica) return;
  if (older === null) state.oldestHeard = newer;
  else older.newer = newer;
  if (newer === null) state.newestHeard = older;
  else newer.older = older;
  replica.older = null;
  replica.newer = null;
}

/** Marks overdue replicas as suspect or lost. Visits only the overdue end of the list. */
export function expireReplicas(state: PrimaryState, now: Microseconds): void {
  // After the primary itself was paused, heartbeats may still be waiting in its receive queue.
  if (now < state.gracePeriodUntil) return;
  const { suspectTimeout, expiryTimeout } = state.timing;
  let replica = state.oldestHeard;
  while (replica !== null && now - replica.lastHeardAt > suspectTimeout) {
    const { newer } = replica;
    if (now - replica.lastHeardAt > expiryTimeout) markLost(state, replica);
    else if (replica.status === 'member') replica.status = 'suspect';
    replica = newer;
  }
}

/** Declares a replica lost: revokes its attempts and unregisters its map outputs. */
export function markLost(state: PrimaryState, replica: ReplicaRecord): void {
  unlink(state, replica);
  replica.status = 'lost';
  state.awaitedReplicas.delete(replica.id);
  for (const live of replica.live.slice()) revoke(state, live);
  unregisterAllOutputs(state, replica);
  replica.attemptsToKill = [];
  replica.endedJobs = [];
  assert(replica.busySlots === 0, 'lost replica still has busy slots');
  if (!willBeInJournal(replica)) return;
  if (!replica.isDraining) replica.lostAt = state.lastEventAt;
  proposeMembership(state, replica, 'replica-lost');
}
