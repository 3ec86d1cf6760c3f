/**
 * Handles fetch failures by deciding which of three things is at fault:
 * - The segment is missing or corrupt: re-run that map.
 * - The source sends heartbeats but is unreachable: re-run all the maps whose output it holds.
 * - The reporter fails with several sources: move its reduce to another replica.
 *
 * A fetch failure never counts toward a task's retry limit. If these remedies do not help,
 * shuffle-stall.ts fails the job.
 */
import { unreachable } from '@lisping/core';
import { nodeId, sameAttempt, type AttemptId, type Microseconds, type NodeId } from '../ids.ts';
import type { FetchFailure } from '../messages.ts';
import { withItem } from '../lists.ts';
import { findAttempt, killAttempt } from './attempts.ts';
import { unregisterAllOutputs, unregisterMapOutput } from './map-outputs.ts';
import { sendEpochNotice, NO_NODES, replicaRecord, queueKill } from './replica-records.ts';
import { recordFailedFetch } from './shuffle-stall.ts';
import {
  findTask,
  taskOf,
  type LiveAttempt,
  type PrimaryState,
  type ReplicaRecord,
  type Task,
} from './state.ts';

export function onFetchFailure(
  state: PrimaryState,
  now: Microseconds,
  from: NodeId,
  message: FetchFailure,
): void {
  const reporter = replicaRecord(state, from);
  if (message.incarnation < reporter.incarnation) return sendEpochNotice(state, from);
  if (message.incarnation > reporter.incarnation) return;
  const source = state.replicas.get(nodeId(message.source));
  // Ignore failures to fetch from a previous incarnation of the source.
  if (source === undefined || message.sourceIncarnation < source.incarnation) return;
  const isReaderCorrupt =
    message.problem === 'corrupt' && recordCorruption(state, reporter, message);
  const task = findTask(state, message.attempt);
  // Avoid a faulty reader even if its attempt has been preempted in the meantime.
  if (isReaderCorrupt && task !== undefined) avoidReplica(task, reporter);
  const live = findAttempt(reporter, message.attempt);
  // Never drop map outputs on the report of an attempt that has been killed or has ended.
  if (live === undefined || live.ended) return;
  if (source.status === 'member') {
    const isFirstRepair = !isReaderCorrupt && reportsFirstDamage(state, message);
    recordFailedFetch(state, now, live, source, message, isFirstRepair);
  }
  switch (message.problem) {
    case 'corrupt':
      return isReaderCorrupt ? killAttempt(state, live) : invalidateOutputs(state, source, message);
    case 'missing':
      return invalidateOutputs(state, source, message);
    case 'unreachable':
      return onUnreachable(state, live, source, message.failures);
    default:
      return unreachable(message.problem);
  }
}

/** Returns true if a report lists damaged outputs, and no earlier output of their maps was. */
function reportsFirstDamage(state: PrimaryState, { problem, outputs }: FetchFailure): boolean {
  if (problem === 'unreachable') return false;
  return outputs.every((output) => {
    const first = findTask(state, output)?.firstDamagedOutput ?? output;
    return sameAttempt(first, output);
  });
}

/**
 * Records a report of corruption, and returns true if the reporter is the likely cause. If a
 * replica reports corrupt segments from several sources in a row, suspect the reader, not the
 * sources. This is tracked per replica, because an attempt may be preempted after reading from only
 * one source.
 */
function recordCorruption(
  state: PrimaryState,
  reporter: ReplicaRecord,
  { fetchedIntactSinceLastFailure, source }: FetchFailure,
): boolean {
  // An intact fetch in between shows that the earlier corruption was not the reader's fault.
  if (fetchedIntactSinceLastFailure) reporter.corruptSources = NO_NODES;
  reporter.corruptSources = withNode(reporter.corruptSources, nodeId(source));
  return !isTrustedReader(state, reporter) && hasOtherTrustedReader(state, reporter);
}

function withNode(nodes: readonly NodeId[], node: NodeId): readonly NodeId[] {
  return nodes.includes(node) ? nodes : withItem(nodes, node);
}

function isTrustedReader({ timing }: PrimaryState, { corruptSources }: ReplicaRecord): boolean {
  return corruptSources.length < timing.failedSourcesPerReporter;
}

/**
 * If every replica is a suspected reader, the data itself is corrupt and moving a task won't help.
 */
function hasOtherTrustedReader(state: PrimaryState, reporter: ReplicaRecord): boolean {
  for (const other of state.replicas.values()) {
    if (other !== reporter && other.status !== 'lost' && isTrustedReader(state, other)) return true;
  }
  return false;
}

function onUnreachable(
  state: PrimaryState,
  live: LiveAttempt,
  source: ReplicaRecord,
  failures: number,
): void {
  // Leave suspect and lost sources to the heartbeat failure detector.
  if (source.status !== 'member') return;
  live.fetchFailures ??= new Map();
  live.fetchFailures.set(source.id, failures);
  if (isReporterAtFault(state, live)) return blameReporter(state, live);
  if (!isSourceAtFault(state, live, source)) return;
  if (isMutualBlame(state, live.replica, source)) return blameReporter(state, live);
  if (!isReportedByOthers(live, source.id)) (live.excludedSources ??= new Set()).add(source.id);
  live.replica.sourcesBlamed = withNode(live.replica.sourcesBlamed, source.id);
  excludeSource(state, source);
}

/** Kills the reporting attempt and has its task scheduled elsewhere. No failure is counted. */
function blameReporter(state: PrimaryState, live: LiveAttempt): void {
  avoidReplica(live.task, live.replica);
  killAttempt(state, live);
}

/**
 * Extends the avoid list. Replacing it would let the task alternate between two faulty replicas.
 */
function avoidReplica(task: Task, { id }: ReplicaRecord): void {
  task.avoid = withNode(task.avoid, id);
}

/**
 * Returns true if the attempt has failed with several sources that no other replica has reported.
 */
function isReporterAtFault(state: PrimaryState, live: LiveAttempt): boolean {
  const { fetchFailures, excludedSources } = live;
  let uncorroborated = excludedSources?.size ?? 0;
  for (const [source, failures] of fetchFailures ?? []) {
    // A single failure may be transient, and an excluded source has been counted already.
    if (failures < 2 || excludedSources?.has(source) === true) continue;
    if (state.replicas.get(source)?.status === 'member' && !isReportedByOthers(live, source))
      uncorroborated++;
  }
  return uncorroborated >= state.timing.failedSourcesPerReporter;
}

/** Returns true if the attempt has reached the limit of consecutive failures with this source. */
function isSourceAtFault(state: PrimaryState, live: LiveAttempt, source: ReplicaRecord): boolean {
  const failures = live.fetchFailures?.get(source.id) ?? 0;
  return failures >= state.timing.fetchFailuresPerSource;
}

/**
 * Detects two replicas that cannot reach each other while there is no third member. Their map
 * outputs would move back and forth forever, so the replica that reported first gets all the work.
 */
function isMutualBlame(
  state: PrimaryState,
  reporter: ReplicaRecord,
  source: ReplicaRecord,
): boolean {
  if (!source.sourcesBlamed.includes(reporter.id)) return false;
  for (const other of state.replicas.values()) {
    if (other !== reporter && other !== source && other.status === 'member') return false;
  }
  return true;
}

function isReportedByOthers(live: LiveAttempt, source: NodeId): boolean {
  for (const task of live.task.job.reduces) {
    for (const other of task.live) {
      if (other.replica !== live.replica && other.fetchFailures?.has(source)) return true;
    }
  }
  return false;
}

/** Drops all map outputs on an unreachable source, so that those maps are re-run elsewhere. */
function excludeSource(state: PrimaryState, source: ReplicaRecord): void {
  for (const { job, attempts } of source.outputs) {
    for (const attempt of attempts) {
      queueKill(source, attempt);
      const task = taskOf(job, attempt);
      if (task !== undefined) task.avoid = [source.id];
    }
  }
  unregisterAllOutputs(state, source);
  for (const job of state.jobs) {
    for (const task of job.reduces) {
      for (const live of task.live) live.fetchFailures?.delete(source.id);
    }
  }
}

/** Drops only the map outputs that the report lists as missing or corrupt. */
function invalidateOutputs(
  state: PrimaryState,
  source: ReplicaRecord,
  message: FetchFailure,
): void {
  const isCorrupt = message.problem === 'corrupt';
  for (const attempt of message.outputs) invalidateOutput(state, source, attempt, isCorrupt);
}

function invalidateOutput(
  state: PrimaryState,
  source: ReplicaRecord,
  attempt: AttemptId,
  isCorrupt: boolean,
): void {
  const task = findTask(state, attempt);
  if (task === undefined || !task.copies.some((copy) => copy.replica === source)) return;
  task.firstDamagedOutput ??= attempt;
  queueKill(source, attempt);
  // Re-run elsewhere: the source may corrupt the output again, and a different source also helps to
  // expose a faulty reader.
  if (isCorrupt) task.avoid = [source.id];
  unregisterMapOutput(state, source, attempt);
}
