/**
 * Measures what a run cost. Checkers accept any correct scheduler, so a scheduler that only wastes
 * time or work passes them all. `cost.long.test.ts` catches it by comparing these totals with
 * recorded budgets. The observer counts outcomes and never asks why the scheduler made a decision.
 */
import {
  attemptName,
  encodeMessage,
  type AttemptId,
  type Effect,
  type EffectResult,
  type Epoch,
  type Heartbeat,
  type JournalEntry,
  type Message,
  type Microseconds,
  type NodeId,
} from '@lisping/core/protocol';
import type { WorldView } from '../../../src/simulator/cluster/observer.ts';
import type { Observer } from '../../../src/simulator/cluster/protocol.ts';
import type { Fate } from '../../../src/simulator/kernel/observer.ts';

/** Costs, summed over any number of schedules unless stated otherwise. */
export interface Cost {
  /** The time until the last job finished. */
  makespanSeconds: number;
  /** The attempts that a primary assigned. */
  attempts: number;
  /** The slot time of attempts that never committed, including re-runs of lost map output. */
  wastedSlotSeconds: number;
  /** The time that slots of registered replicas were free before the last job finished. */
  idleSlotSeconds: number;
  /** The control messages sent before the last job finished. */
  messages: number;
  /** The encoded size of the largest control message of any schedule. */
  largestMessageBytes: number;
  /** The fetches of a segment that some attempt of the same reduce had already fetched. */
  refetchedSegments: number;
}

/** Returns a cost of zero. */
export function noCost(): Cost {
  return {
    makespanSeconds: 0,
    attempts: 0,
    wastedSlotSeconds: 0,
    idleSlotSeconds: 0,
    messages: 0,
    largestMessageBytes: 0,
    refetchedSegments: 0,
  };
}

/**
 * Observes one schedule and adds its cost to `total`. Slot time is sampled at each heartbeat.
 *
 * @example
 * const total = noCost();
 * simulate({ ...options, observe: () => [new CostObserver(total)] });
 */
export class CostObserver implements Observer {
  private readonly total: Cost;
  private slots = 0;
  private secondsPerSample = 0;
  /** By attempt: the slot time used so far, in seconds. */
  private readonly slotTime = new Map<string, number>();
  private readonly committed = new Set<string>();
  private readonly fetched = new Set<string>();
  private finishedAt: Microseconds = 0;
  /** Counted since a job last finished. Whatever follows the last job is never added. */
  private pending = { messages: 0, idleSlotSeconds: 0 };

  constructor(total: Cost) {
    this.total = total;
  }

  begin({ slots, timing }: WorldView): void {
    this.slots = slots;
    this.secondsPerSample = timing.heartbeatInterval / 1_000_000;
  }

  sent(_now: Microseconds, _from: NodeId, _to: NodeId, message: Message, fate: Fate): void {
    if (fate === 'duplicate') return;
    this.pending.messages++;
    this.total.largestMessageBytes = Math.max(
      this.total.largestMessageBytes,
      Buffer.byteLength(encodeMessage(message)),
    );
    if (message.kind === 'assign') this.total.attempts++;
    else if (message.kind === 'heartbeat') this.sample(message);
  }

  private sample({ running }: Heartbeat): void {
    const { slots, slotTime, secondsPerSample } = this;
    this.pending.idleSlotSeconds += Math.max(0, slots - running.length) * secondsPerSample;
    for (const key of running.map(keyOf)) {
      slotTime.set(key, (slotTime.get(key) ?? 0) + secondsPerSample);
    }
  }

  completed(_now: Microseconds, _node: NodeId, request: Effect, result: EffectResult): void {
    if (request.kind !== 'fetch' || result.kind !== 'fetched') return;
    request.locations.forEach(({ map }, i) => {
      if (result.statuses[i] !== 'ok') return;
      const segment = `${request.attempt.job} ${map} ${request.partition}`;
      if (this.fetched.has(segment)) this.total.refetchedSegments++;
      this.fetched.add(segment);
    });
  }

  journalDurable(
    _now: Microseconds,
    _node: NodeId,
    _epoch: Epoch,
    _first: number,
    entries: readonly JournalEntry[],
  ): void {
    for (const entry of entries) {
      if (entry.kind === 'map-committed' || entry.kind === 'part-committed') {
        this.committed.add(keyOf(entry.attempt));
      }
    }
  }

  jobCompleted(now: Microseconds): void {
    this.finishedAt = now;
    this.total.messages += this.pending.messages;
    this.total.idleSlotSeconds += this.pending.idleSlotSeconds;
    this.pending = { messages: 0, idleSlotSeconds: 0 };
  }

  end(): void {
    this.total.makespanSeconds += this.finishedAt / 1_000_000;
    for (const [key, seconds] of this.slotTime) {
      if (!this.committed.has(key)) this.total.wastedSlotSeconds += seconds;
    }
  }
}

function keyOf(attempt: AttemptId): string {
  return `${attempt.job} ${attempt.epoch} ${attemptName(attempt)}`;
}
