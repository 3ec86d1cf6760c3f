/**
 * The state of an attempt on a replica, from its assignment until it ends.
 */
import type { AttemptId, EffectId, Microseconds } from '../ids.ts';
import { SHUFFLE_SHARE, type PartIdentity, type TaskCounters, type TaskSpec } from '../plan.ts';
import type { Shuffle } from './shuffle.ts';

/** A finished part that is being uploaded from the attempt's workspace to the output store. */
interface Upload {
  readonly part: PartIdentity;
  readonly counters: TaskCounters;
  readonly consumed: number;
  tries: number;
  /** When to retry after an unknown result. Null while a request is in flight. */
  retryAt: Microseconds | null;
}

type RunPhase =
  /** Waiting for a lease, or for a slot whose previous attempt has not been killed yet. */
  | { readonly kind: 'waiting' }
  | { readonly kind: 'mapping'; readonly effect: EffectId }
  | { readonly kind: 'shuffling'; readonly shuffle: Shuffle }
  | { readonly kind: 'reducing'; readonly shuffle: Shuffle; readonly effect: EffectId }
  | { readonly kind: 'uploading'; readonly upload: Upload };

export interface Run {
  readonly attempt: AttemptId;
  readonly task: TaskSpec;
  phase: RunPhase;
  /** The fraction of its input that user code has consumed, as reported by the host. */
  consumedFraction: number;
}

/** Returns an attempt's progress, from 0 to 1. */
export function progressOf({ phase, consumedFraction }: Run): number {
  switch (phase.kind) {
    case 'waiting':
    case 'mapping':
      return consumedFraction;
    case 'shuffling':
      return (SHUFFLE_SHARE * phase.shuffle.fetchedCount) / Math.max(1, phase.shuffle.maps);
    case 'reducing':
      return SHUFFLE_SHARE + (1 - SHUFFLE_SHARE) * consumedFraction;
    case 'uploading':
      return 1;
  }
}
