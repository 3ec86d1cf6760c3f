// The interface between a map task and the collector that buffers, combines and writes its pairs.
import type { MapContext, TotalsSink } from '../../job/context.ts';
import type { HeapGauge } from '../config.ts';
import type { FailureTracker } from '../failure-tracker.ts';
import type { CounterSet } from '../counters.ts';
import type { Position } from '../position.ts';
import type { Segment } from '../segment/segment.ts';

/** The state that a map task shares with its collector. */
export interface CollectorContext {
  readonly counters: CounterSet;
  readonly position: Position;
  readonly failures: FailureTracker;
  readonly context: MapContext;
  /** See `TaskInstructions.mayValuesWait`. */
  readonly mayValuesWait: boolean;
  /** See `TaskConfig.heap`. */
  readonly heap?: HeapGauge | undefined;
}

/** Receives the pairs of one map attempt. */
export interface Collector {
  emit(key: unknown, value?: unknown): void;
  /** Emits a key given as a byte range. Null if the key must be passed to `emit` as a subarray. */
  readonly emitRange: EmitRange | null;
  /** Present if the collector combines with a fold. */
  readonly totalsSink?: TotalsSink;
  /**
   * Present if the collector combines with a fold. Folds the values that wait, and lets no later
   * one wait. The task calls it before `mapCleanup`, whose values belong to no record.
   */
  readonly finishWaiting?: () => void;
  /** Flushes, and returns any retained output: the segments, or the part of a map-only job. */
  finish(): { readonly segments: readonly Segment[]; readonly part: Uint8Array | null };
}

/** Emits a pair whose key is `bytes[start, end)`. */
export type EmitRange = (bytes: Uint8Array, start: number, end: number, value: unknown) => void;
