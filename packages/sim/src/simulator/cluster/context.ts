/**
 * The state that all hosts of one run share, and the model of how long their work takes. A host
 * simulates the I/O and the computation of one node on behalf of its state machine.
 */
import { mixKey, type Draws } from '@lisping/runtime/host/instruments';
import type {
  AttemptId,
  Fetch,
  EffectBuffer,
  JobCompleted,
  JournalEntry,
  Microseconds,
  NodeId,
  StepDown,
  Timing,
} from '@lisping/core/protocol';
import { attemptKey, taskKey } from './keys.ts';
import type { StepDuration, ClusterConfig } from './config.ts';
import type { ClusterProcess, ClusterWorld } from './protocol.ts';
import type { WorkloadPort } from './workload-port.ts';

/** Receives the effects that leave the protocol, and the events that may be progress. */
export interface HostListener {
  steppedDown(now: Microseconds, process: ClusterProcess, reason: StepDown['reason']): void;
  jobCompleted(now: Microseconds, completion: JobCompleted): void;
  /** A fetch that began at `issued` has completed, and its attempt now holds `maps` segments. */
  fetched(request: Fetch, issued: Microseconds, maps: number): void;
  /** A fetch from `source` has timed out, or has arrived damaged. */
  fetchFailed(source: NodeId): void;
  /** A map attempt has written its output to the disk of `node`. */
  outputWritten(node: NodeId, attempt: AttemptId): void;
  /** An entry of the journal has become durable. */
  journaled(entry: JournalEntry): void;
}

/** Counters that the hosts update during a run. */
export class ScheduleStats {
  /** Attempts that started on a replica. */
  mapAttempts = 0;
  reduceAttempts = 0;
  /** Attempts lost in a crash. For maps, also outputs lost on a wiped disk. */
  mapsLost = 0;
  reducesLost = 0;
  /** Attempts that a crash, a task fault or a full disk has ended. */
  endedAttempts = 0;
  /** The total duration of the task executions that ran to completion. */
  computeTime: Microseconds = 0;
}

export interface HostContext {
  readonly world: ClusterWorld;
  readonly listener: HostListener;
  readonly config: ClusterConfig;
  readonly timing: Timing;
  readonly work: WorkloadPort;
  /** Randomness for the durations of steps. */
  readonly steps: Draws;
  /** Randomness for the fate of writes that are interrupted. */
  readonly crashes: Draws;
  readonly stats: ScheduleStats;
  /**
   * One effect buffer for all replicas, which is safe because the world drains each machine before
   * it calls the next. With thousands of replicas, separate buffers would thrash the CPU cache.
   */
  readonly effects: EffectBuffer;
}

/** Returns the duration of a step. Its jitter depends only on the seed and `key`. */
export function stepDuration(
  context: HostContext,
  step: StepDuration,
  bytes: number,
  key: number,
): Microseconds {
  const size = Math.floor(bytes / step.bytesPerMicrosecond);
  return step.base + size + context.steps.below(step.jitter, key);
}

/**
 * Returns the duration of an attempt. It depends mostly on the task and a little on the attempt.
 */
export function taskDuration(
  context: HostContext,
  step: StepDuration,
  bytes: number,
  attempt: AttemptId,
): Microseconds {
  const { steps, config, work } = context;
  const modeled = work.durationOf(attempt);
  if (modeled !== null) return modeled;
  const base = stepDuration(context, step, bytes, taskKey(attempt));
  return base + steps.below(config.attemptJitter, mixKey(attemptKey(attempt), 3));
}

/** An upper bound on {@link taskDuration} for all attempts at the same task. */
export function longestDuration(
  context: HostContext,
  step: StepDuration,
  bytes: number,
  attempt: AttemptId,
): Microseconds {
  const modeled = context.work.durationOf(attempt);
  if (modeled !== null) return modeled;
  return stepDuration(context, step, bytes, taskKey(attempt)) + context.config.attemptJitter;
}
