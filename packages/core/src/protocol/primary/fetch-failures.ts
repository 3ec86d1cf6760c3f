/**
 * Handles fetch failures by deciding which of three things is at fault:
 * - The source's copy of a segment is missing or corrupt: re-run that map.
 * - The source sends heartbeats but is unreachable: re-run all the maps whose output it holds.
 * - The reporter cannot reach its sources: move its reduce.
 *
 * A fetch failure never counts toward a task's retry limit. Each remedy spends a restart of its
 * tasks instead, and shuffle-stall.ts says when the remedies have not helped.
 */
import { nodeId, type AttemptId, type Microseconds, type NodeId } from '../ids.ts';
import type { FetchFailure } from '../messages.ts';
import { findAttempt, killAttempt } from './attempts.ts';
import { avoidForRerun, avoidReplicas } from './avoid.ts';
import { recordBrokenLink, weighEvidence } from './broken-links.ts';
import { unregisterMapOutput } from './map-outputs.ts';
import { sendEpochNotice, replicaRecord, queueKill } from './replica-records.ts';
import {
  exceedsBudget,
  failStalledJob,
  hasViableAttempt,
  isSpeculative,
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
const NO_NODES: readonly NodeId[] = [];

/** A source is silent after this many heartbeat intervals. One lost heartbeat is not enough. */
const SILENT_HEARTBEATS = 2.5;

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
  const live = findAttempt(reporter, message.attempt);
  // Never drop map outputs on the report of an attempt that has been killed or has ended.
  if (live === undefined || live.ended) return;
  if (message.problem === 'unreachable' && isSilent(state, now, source)) return;

  const stall = recordFailedFetch(now, live, source, message);
  const remedy = chooseRemedy(state, now, live, source, message);
  const restarted = findRestarted(state, live, remedy);
  if (exceedsBudget(restarted)) {
    if (!hasViableAttempt(live)) return failStalledJob(state, now, live.task, stall);
    recordRestarts(state, now, findRestartedByMove(live));
    return moveReduce(state, live, NO_NODES);
  }
  recordRestarts(state, now, restarted);
  if (remedy.kind === 'move-reduce') moveReduce(state, live, remedy.avoid);
  else if (remedy.kind === 'drop-outputs') dropOutputs(state, now, source, remedy);
}

/**
 * Returns true if the source's heartbeats have stopped too. Such a source is left to the failure
 * detector, so that a pause that is shorter than the expiry timeout costs none of its outputs. The
 * status alone would not do: with a long lease, fetches fail long before the source is suspect.
 */
function isSilent({ timing }: PrimaryState, now: Microseconds, source: ReplicaRecord): boolean {
  const silence = now - source.lastHeardAt;
  return source.status !== 'member' || silence > SILENT_HEARTBEATS * timing.heartbeatInterval;
}

function chooseRemedy(
  state: PrimaryState,
  now: Microseconds,
  live: LiveAttempt,
  source: ReplicaRecord,
  { problem, outputs, failures }: FetchFailure,
): Remedy {
  if (problem !== 'unreachable') {
    const held = outputs.filter((output) =>
      findTask(state, output)?.copies.some((copy) => copy.replica === source),
    );
    // Re-run elsewhere, since the source may corrupt the output again.
    const avoid = problem === 'corrupt' ? [source.id] : NO_NODES;
    return { kind: 'drop-outputs', outputs: held, avoid };
  }
  const { replica: reporter, failingSince } = live;
  recordBrokenLink(now, reporter, source);
  const { fetchFailuresPerSource, failedSourcesPerReporter, maxFetchBackoff } = state.timing;
  // A brief disruption may fail a request to every source, but each of them only once.
  if (failures === 1 && now - (failingSince ?? now) < maxFetchBackoff) return RETRY;
  const isAtLimit = failures >= fetchFailuresPerSource;
  // Most reports are about one source, and need no look at the other replicas before the limit.
  if (!isAtLimit && (reporter.unreachable?.size ?? 0) < failedSourcesPerReporter) return RETRY;
  const { isReaderAtFault, unreachable, witnesses } = weighEvidence(state, now, live, source);
  if (isReaderAtFault) return { kind: 'move-reduce', avoid: witnesses };
  if (!isAtLimit) return RETRY;
  const all = source.outputs.flatMap(({ attempts }) => attempts);
  return { kind: 'drop-outputs', outputs: all, avoid: unreachable };
}

/** Returns the tasks of the attempt's job that a remedy restarts. */
function findRestarted(state: PrimaryState, live: LiveAttempt, remedy: Remedy): Task[] {
  if (remedy.kind === 'retry') return [];
  if (remedy.kind === 'move-reduce') return findRestartedByMove(live);
  const maps = remedy.outputs.flatMap((output) => findTask(state, output) ?? []);
  return maps.filter(({ job }) => job === live.task.job);
}

/** Moving a speculative attempt restarts nothing, since the older attempt keeps its segments. */
function findRestartedByMove(live: LiveAttempt): Task[] {
  return isSpeculative(live) ? [] : [live.task];
}

/** Kills the reporting attempt, and has its task scheduled elsewhere. */
function moveReduce(state: PrimaryState, live: LiveAttempt, avoid: readonly NodeId[]): void {
  avoidReplicas(state, live.task, [live.replica.id, ...avoid]);
  killAttempt(state, live);
}

/** Deletes map outputs, so that their maps run again. */
function dropOutputs(
  state: PrimaryState,
  now: Microseconds,
  source: ReplicaRecord,
  { outputs, avoid }: Extract<Remedy, { kind: 'drop-outputs' }>,
): void {
  for (const attempt of outputs) {
    const task = findTask(state, attempt);
    if (task === undefined) continue;
    queueKill(source, attempt);
    task.job.outputsDroppedAt = now;
    avoidForRerun(state, task, avoid);
    unregisterMapOutput(state, source, attempt);
  }
}
