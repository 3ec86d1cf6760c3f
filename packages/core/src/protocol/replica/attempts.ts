/**
 * Runs attempts on a replica. A map attempt writes its output to the local disk. A reduce attempt
 * shuffles, reduces and uploads its part. A map of a map-only job also uploads a part.
 */
import { assert, unreachable } from '@lisping/core';
import type { Fetch, EffectResult, StoreStatus } from '../effects.ts';
import { sameAttempt, type AttemptId, type Microseconds } from '../ids.ts';
import { counterLimitError, shortenError } from '../limits.ts';
import { withItem } from '../lists.ts';
import type { Assign, FetchFailure, LocationPage } from '../messages.ts';
import type { MapOutputLocation, TaskCounters, TaskSpec } from '../plan.ts';
import { finishAttempt } from './completion.ts';
import type { Run } from './run.ts';
import { Shuffle, type FetchBatch } from './shuffle.ts';
import {
  hasLease,
  MAX_ASSIGNMENT_AGE,
  nextEffect,
  send,
  type Pending,
  type ReplicaState,
} from './state.ts';

/** Shared by all attempts, since most leave this phase immediately. */
const WAITING: Run['phase'] = { kind: 'waiting' };

/** Accepts an assignment, unless it is a duplicate, already killed, or older than the snapshot. */
export function onAssign(state: ReplicaState, now: Microseconds, message: Assign): void {
  const { attempt, task } = message;
  if (!isTaskOf(attempt, task)) return;
  if (state.membership !== 'member' || message.heartbeatSeen < state.snapshotHeartbeat) return;
  if (message.heartbeatSeen < state.heartbeatNumber - MAX_ASSIGNMENT_AGE) return;
  if (state.outputs.isClosed(attempt)) return;
  if (state.runs.some((run) => sameAttempt(run.attempt, attempt))) return;
  state.runs = withItem(state.runs, { attempt, task, phase: WAITING, consumedFraction: 0 });
  startWaiting(state, now);
}

/** Returns false if an assignment contradicts itself, which no correct primary sends. */
function isTaskOf(attempt: AttemptId, { job, maps, reduces, split }: TaskSpec): boolean {
  const isMap = attempt.kind === 'map';
  return (
    attempt.job === job && attempt.task < (isMap ? maps : reduces) && isMap === (split !== null)
  );
}

/** Starts waiting attempts in FIFO order, if the lease is valid and slots are free. */
export function startWaiting(state: ReplicaState, now: Microseconds): void {
  if (!hasLease(state, now)) return;
  let busy = 0;
  for (const run of state.runs) {
    if (busy === state.options.slots) return;
    if (run.phase.kind === 'waiting') startRun(state, now, run);
    busy++;
  }
}

function startRun(state: ReplicaState, now: Microseconds, run: Run): void {
  const { attempt, task } = run;
  if (attempt.kind === 'map') {
    const effect = nextEffect(state);
    state.pending.push({ kind: 'run', effect, run });
    run.phase = { kind: 'mapping', effect };
    state.effects.push({ kind: 'run-map', effect, attempt, task });
    return;
  }
  run.phase = {
    kind: 'shuffling',
    shuffle: new Shuffle(task.maps, state.timing),
  };
  requestLocations(state, attempt, 0);
  advance(state, now, run);
}

/** Retries the fetches and uploads whose backoff has elapsed. */
export function advanceRuns(state: ReplicaState, now: Microseconds): void {
  for (const run of state.runs) advance(state, now, run);
}

function advance(state: ReplicaState, now: Microseconds, run: Run): void {
  const { phase } = run;
  switch (phase.kind) {
    case 'shuffling':
      return advanceShuffle(state, now, run, phase.shuffle);
    case 'uploading': {
      const { retryAt } = phase.upload;
      if (retryAt !== null && retryAt <= now) upload(state, run);
      return;
    }
    case 'waiting':
    case 'mapping':
    case 'reducing':
      return;
    default:
      return unreachable(phase);
  }
}

/** Handles the result of a `run-map`, `run-reduce` or upload effect. */
export function onRunCompleted(
  state: ReplicaState,
  now: Microseconds,
  run: Run,
  result: EffectResult,
): void {
  const error = 'counters' in result ? counterLimitError(result.counters) : null;
  if (error !== null) {
    if (result.kind === 'mapped') state.effects.push({ kind: 'discard', attempt: run.attempt });
    return onRunCompleted(state, now, run, { kind: 'failed', error });
  }
  switch (result.kind) {
    case 'mapped': {
      const { checksums, lengths, counters } = result;
      state.outputs.add({ attempt: run.attempt, checksums, lengths, counters });
      finishAttempt(state, run, { kind: 'mapped', checksums, lengths, counters });
      break;
    }
    case 'part': {
      const consumed = run.phase.kind === 'reducing' ? run.phase.shuffle.consumed() : 0;
      beginUpload(state, run, result.part, result.counters, consumed);
      break;
    }
    case 'failed':
    case 'unavailable':
      finishAttempt(state, run, { kind: result.kind, error: shortenError(result.error) });
      break;
    case 'process-lost':
      finishAttempt(state, run, { kind: 'process-lost', record: result.record });
      break;
    case 'disk-full':
      finishAttempt(state, run, { kind: 'aborted', reason: 'disk-full' });
      break;
    case 'store':
      onUploaded(state, now, run, result.status);
      break;
    case 'fetched':
    case 'unreachable':
    case 'planned':
    case 'plan-failed':
    case 'journal-list':
    case 'journal-created':
    case 'journal-read':
    case 'journal-written':
    case 'journal-failed':
    case 'journal-corrupt':
      return assert(false, `unexpected result ${result.kind} for an attempt`);
    default:
      return unreachable(result);
  }
  startWaiting(state, now);
}

// -------------------------------------------------------------------- shuffle

function advanceShuffle(state: ReplicaState, now: Microseconds, run: Run, shuffle: Shuffle): void {
  const { attempt, task } = run;
  if (shuffle.complete) {
    const effect = nextEffect(state);
    state.pending.push({ kind: 'run', effect, run });
    run.phase = { kind: 'reducing', shuffle, effect };
    const sources = shuffle.takeSources();
    assert(sources.length === task.maps, 'reduce started without all its segments');
    state.effects.push({ kind: 'run-reduce', effect, attempt, task, sources });
    return;
  }
  for (;;) {
    const batch = shuffle.nextBatch(now);
    if (batch === null) return;
    const { from, endpoint, locations } = batch;
    const effect = nextEffect(state);
    const fetch: Fetch = {
      kind: 'fetch',
      effect,
      attempt,
      from,
      endpoint,
      partition: attempt.task,
      locations,
    };
    state.pending.push({ kind: 'fetch', effect, run, shuffle, batch: fetch });
    state.effects.push(fetch);
  }
}

/**
 * Passes a page of the location log to its reduce, and requests the next page if there is one. Only
 * a page that advances the cursor triggers a request. Otherwise a network that duplicates messages
 * would double the traffic with every page.
 */
export function onLocationPage(state: ReplicaState, now: Microseconds, page: LocationPage): void {
  for (const run of state.runs) {
    const { attempt, phase } = run;
    if (attempt.task !== page.partition || attempt.job !== page.job) continue;
    if (phase.kind !== 'shuffling' && phase.kind !== 'reducing') continue;
    const { shuffle } = phase;
    const before = shuffle.cursor;
    if (shuffle.applyPage(page) && phase.kind === 'reducing') {
      finishAttempt(state, run, { kind: 'aborted', reason: 'stale-input' });
      startWaiting(state, now);
      continue;
    }
    advance(state, now, run);
    if (page.more && shuffle.cursor > before) requestLocations(state, attempt, shuffle.cursor);
  }
}

function requestLocations(state: ReplicaState, { job, task }: AttemptId, cursor: number): void {
  send(state, {
    kind: 'location-request',
    epoch: state.epoch,
    incarnation: state.options.incarnation,
    job,
    partition: task,
    cursor,
  });
}

/** Handles the result of a fetch, and reports any failure to the primary. */
export function onFetched(
  state: ReplicaState,
  now: Microseconds,
  { run, shuffle, batch }: Extract<Pending, { kind: 'fetch' }>,
  result: EffectResult,
): void {
  const { attempt } = run;
  // The source is not at fault, so this is not a fetch failure.
  if (result.kind === 'disk-full') return onRunCompleted(state, now, run, result);
  if (result.kind === 'fetched') {
    const { missing, corrupt } = shuffle.onFetched(now, batch, result.statuses);
    if (missing.length > 0) sendFetchFailure(state, attempt, batch, 'missing', missing, shuffle);
    if (corrupt.length > 0) sendFetchFailure(state, attempt, batch, 'corrupt', corrupt, shuffle);
  } else {
    assert(result.kind === 'unreachable', 'expected a fetch result');
    shuffle.onUnreachable(now, batch);
    sendFetchFailure(state, attempt, batch, 'unreachable', batch.locations, shuffle);
  }
  advance(state, now, run);
}

function sendFetchFailure(
  state: ReplicaState,
  attempt: AttemptId,
  { from: source }: FetchBatch,
  problem: FetchFailure['problem'],
  locations: readonly MapOutputLocation[],
  shuffle: Shuffle,
): void {
  const failures = shuffle.failuresOf(source);
  const [first] = locations;
  assert(first !== undefined, 'fetch failure lists no segments');
  const { sourceIncarnation } = first;
  const outputs = locations.map((location) => location.attempt);
  send(state, {
    kind: 'fetch-failure',
    epoch: state.epoch,
    incarnation: state.options.incarnation,
    attempt,
    source,
    sourceIncarnation,
    problem,
    failures,
    outputs,
  });
}

// -------------------------------------------------------------------- upload

function beginUpload(
  state: ReplicaState,
  run: Run,
  part: Extract<EffectResult, { kind: 'part' }>['part'],
  counters: TaskCounters,
  consumed: number,
): void {
  run.phase = {
    kind: 'uploading',
    upload: { part, counters, consumed, tries: 0, retryAt: null },
  };
  upload(state, run);
}

function upload(state: ReplicaState, run: Run): void {
  const { attempt, task, phase } = run;
  assert(phase.kind === 'uploading', 'attempt has no part to upload');
  const { upload } = phase;
  upload.tries++;
  upload.retryAt = null;
  const effect = nextEffect(state);
  state.pending.push({ kind: 'run', effect, run });
  const { output } = task;
  const operation = { kind: 'upload', output, attempt, part: upload.part } as const;
  state.effects.push({ kind: 'store', effect, operation });
}

function onUploaded(state: ReplicaState, now: Microseconds, run: Run, status: StoreStatus): void {
  const { phase } = run;
  assert(phase.kind === 'uploading', 'store result without an upload');
  const { part, consumed, counters, tries } = phase.upload;
  switch (status) {
    case 'ok':
      return finishAttempt(state, run, { kind: 'stored', part, consumed, counters });
    case 'full':
      return finishAttempt(state, run, { kind: 'aborted', reason: 'store-full' });
    case 'unknown':
      if (tries < state.timing.maxUploadTries) {
        phase.upload.retryAt = now + state.timing.storeRetryDelay;
        return;
      }
      return finishAttempt(state, run, { kind: 'aborted', reason: 'upload-failed' });
    case 'no-parent':
      return finishAttempt(state, run, { kind: 'aborted', reason: 'output-deleted' });
    case 'no-source':
    case 'exists':
    case 'taken':
      return finishAttempt(state, run, { kind: 'aborted', reason: 'upload-failed' });
    default:
      return unreachable(status);
  }
}
