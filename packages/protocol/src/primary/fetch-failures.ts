/**
 * Handles fetch failures by deciding which of three things is at fault:
 * - The segment is missing or corrupt: re-run that map.
 * - The source sends heartbeats but is unreachable: re-run all the maps whose output it holds.
 * - The reporter cannot reach its sources, or corrupts what it reads: move its reduce.
 *
 * A fetch failure never counts toward a task's retry limit. Each remedy spends a restart of its
 * tasks instead, and shuffle-stall.ts says when the remedies have not helped.
 */
import { nodeId, type AttemptId, type Microseconds, type NodeId } from '../ids.ts';
import type { FetchFailure } from '../messages.ts';
import { withItem } from '../lists.ts';
import { findAttempt, killAttempt } from './attempts.ts';
import { recordBrokenLink, weighEvidence } from './broken-links.ts';
import { unregisterMapOutput } from './map-outputs.ts';
import { sendEpochNotice, NO_NODES, replicaRecord, queueKill } from './replica-records.ts';
import {
  failStalledJob,
  hasHealthyRival,
  isStuck,
  recordFailedFetch,
  recordRestarts,
} from './shuffle-stall.ts';
import {
  findTask,
  type LiveAttempt,
  type PrimaryState,
  type ReplicaRecord,
  type Task,
} from './state.ts';

/** What a report leads to. `avoid` are the replicas on which the restarted tasks should not run. */
type Remedy =
  | { readonly kind: 'retry' }
  | { readonly kind: 'move-reduce'; readonly avoid: readonly NodeId[] }
  | {
      readonly kind: 'drop-outputs';
      readonly outputs: readonly AttemptId[];
      readonly avoid: readonly NodeId[];
    };

const RETRY: Remedy = { kind: 'retry' };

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
  if (isReaderCorrupt && task !== undefined) task.avoid = withNode(task.avoid, reporter.id);
  const live = findAttempt(reporter, message.attempt);
  // Never drop map outputs on the report of an attempt that has been killed or has ended.
  if (live === undefined || live.ended) return;
  // Leave suspect and lost sources to the heartbeat failure detector.
  if (message.problem === 'unreachable' && source.status !== 'member') return;

  const stall = recordFailedFetch(now, live, source, message);
  const remedy = isReaderCorrupt
    ? { kind: 'move-reduce' as const, avoid: NO_NODES }
    : chooseRemedy(state, now, live, source, message);
  const restarted = findRestarted(state, live, remedy);
  if (isStuck(state, now, live, stall, restarted)) {
    if (!hasHealthyRival(live)) return failStalledJob(state, now, live.task, stall);
    recordRestarts(state, now, [live.task]);
    return moveReduce(state, live, NO_NODES);
  }
  recordRestarts(state, now, restarted);
  if (remedy.kind === 'move-reduce') moveReduce(state, live, remedy.avoid);
  else if (remedy.kind === 'drop-outputs') dropOutputs(state, source, remedy.outputs, remedy.avoid);
}

function chooseRemedy(
  state: PrimaryState,
  now: Microseconds,
  { replica: reporter, failingSince }: LiveAttempt,
  source: ReplicaRecord,
  { problem, outputs, failures }: FetchFailure,
): Remedy {
  if (problem !== 'unreachable') {
    const held = outputs.filter((output) =>
      findTask(state, output)?.copies.some((copy) => copy.replica === source),
    );
    // Re-run elsewhere: the source may corrupt the output again, and a different source also helps
    // to expose a faulty reader.
    const avoid = problem === 'corrupt' ? [source.id] : NO_NODES;
    return { kind: 'drop-outputs', outputs: held, avoid };
  }
  recordBrokenLink(now, reporter, source);
  const { fetchFailuresPerSource, failedSourcesPerReporter, maxFetchBackoff } = state.timing;
  // A brief outage may fail a request to every source, but each of them only once.
  if (failures === 1 && now - (failingSince ?? now) < maxFetchBackoff) return RETRY;
  const isAtLimit = failures >= fetchFailuresPerSource;
  // Most reports are about one source, and need no look at the other replicas before the limit.
  if (!isAtLimit && (reporter.unreachable?.size ?? 0) < failedSourcesPerReporter) return RETRY;
  const { isReaderAtFault, unreachable, witnesses } = weighEvidence(state, now, reporter, source);
  if (isReaderAtFault) return { kind: 'move-reduce', avoid: witnesses };
  if (!isAtLimit) return RETRY;
  const all = source.outputs.flatMap(({ attempts }) => attempts);
  return { kind: 'drop-outputs', outputs: all, avoid: unreachable };
}

/** Returns the tasks of the attempt's job that a remedy restarts. */
function findRestarted(state: PrimaryState, { task }: LiveAttempt, remedy: Remedy): Task[] {
  if (remedy.kind !== 'drop-outputs') return remedy.kind === 'retry' ? [] : [task];
  const maps = remedy.outputs.flatMap((output) => findTask(state, output) ?? []);
  return maps.filter(({ job }) => job === task.job);
}

/**
 * Kills the reporting attempt and has its task scheduled elsewhere. It extends the avoid list,
 * since replacing that would let the task alternate between two faulty replicas.
 */
function moveReduce(state: PrimaryState, live: LiveAttempt, avoid: readonly NodeId[]): void {
  const { task, replica } = live;
  task.avoid = [replica.id, ...avoid].reduce(withNode, task.avoid);
  killAttempt(state, live);
}

/** Deletes map outputs, so that their maps run again. */
function dropOutputs(
  state: PrimaryState,
  source: ReplicaRecord,
  outputs: readonly AttemptId[],
  avoid: readonly NodeId[],
): void {
  for (const attempt of outputs) {
    const task = findTask(state, attempt);
    if (task === undefined) continue;
    queueKill(source, attempt);
    if (avoid.length > 0) task.avoid = avoid;
    unregisterMapOutput(state, source, attempt);
  }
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
