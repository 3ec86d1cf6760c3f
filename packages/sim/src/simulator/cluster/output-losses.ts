/**
 * Tells whether an injected fault explains the loss of a map's output. The deadline of L1 allows
 * extra time only for such a loss, so a primary that drops intact outputs misses the deadline.
 *
 * A fault explains the loss if it can affect the replica that stores the output, and has acted
 * while the output existed. For example, a crash of replica-1 explains the loss of the outputs on
 * replica-1, but neither of those on replica-2, nor of those that replica-1 writes minutes later.
 */
import {
  sameAttempt,
  type AttemptId,
  type Fetch,
  type Microseconds,
  type NodeId,
} from '@lisping/core/protocol';
import { totalDelay } from '../faults/active.ts';
import { splitLink } from '../faults/target.ts';
import type { Fault } from './faults/fault.ts';
import { nodeName } from './nodes.ts';

interface WrittenOutput {
  readonly attempt: AttemptId;
  readonly node: NodeId;
  readonly at: Microseconds;
  /** `at`, or the time of a later fetch that shows that the primary has kept the output. */
  usedAt: Microseconds;
}

/** Observes the faults that a run injects. */
export class OutputLosses {
  /** How long the protocol may still react to a fault that has ended. */
  private readonly recovery: Microseconds;
  /** The outputs of all jobs, by the number of their map. */
  private readonly outputs = new Map<number, WrittenOutput[]>();
  /** For each injected fault, the last time at which it can cause a loss. */
  private readonly actsUntil = new Map<Fault, Microseconds>();
  /** For each replica, when a fetch from it last failed. */
  private readonly fetchFailedAt = new Map<NodeId, Microseconds>();

  constructor(recovery: Microseconds) {
    this.recovery = recovery;
  }

  faultApplied(now: Microseconds, fault: Fault): void {
    this.actsUntil.set(fault, fault.kind === 'corruption' ? now : Infinity);
  }

  faultEnded(now: Microseconds, fault: Fault): void {
    if (fault.kind === 'corruption') return;
    this.actsUntil.set(fault, now + totalDelay([fault]) + this.recovery);
  }

  /** Records that a map attempt has written its output to the disk of `node`. */
  recordOutput(now: Microseconds, node: NodeId, attempt: AttemptId): void {
    this.outputs.getOrInsert(attempt.task, []).push({ attempt, node, at: now, usedAt: now });
  }

  /** Records that a fetch from `source` has timed out, or has arrived damaged. */
  recordFailedFetch(now: Microseconds, source: NodeId): void {
    this.fetchFailedAt.set(source, now);
  }

  /** Records the response to a fetch that a reduce began at the time `issued`. */
  recordFetch(issued: Microseconds, { from, locations }: Fetch): void {
    // Until the primary has reacted to a failure, a reduce may still ask for a dropped output.
    if (issued <= (this.fetchFailedAt.get(from) ?? Infinity) + this.recovery) return;
    for (const { attempt } of locations) {
      const output = this.find(attempt);
      if (output !== undefined) output.usedAt = issued;
    }
  }

  /**
   * Whether a fetch from the replica of this output has failed since the output was written or last
   * used. The primary then has cause to drop the output, and may have done so although it is still
   * on the disk. For example, a paused replica is told to delete it only after it resumes.
   */
  isInDoubt(attempt: AttemptId): boolean {
    const output = this.find(attempt);
    return output !== undefined && output.usedAt <= (this.fetchFailedAt.get(output.node) ?? -1);
  }

  private find(attempt: AttemptId): WrittenOutput | undefined {
    return this.outputs.get(attempt.task)?.find((output) => sameAttempt(output.attempt, attempt));
  }

  /** Whether a fault explains the loss of another output of the map that `rerun` has run again. */
  isExplained(rerun: AttemptId): boolean {
    const outputs = this.outputs.get(rerun.task) ?? [];
    return outputs
      .filter(({ attempt }) => attempt.job === rerun.job && !sameAttempt(attempt, rerun))
      .some((output) => this.isExposed(output));
  }

  private isExposed({ node, at }: WrittenOutput): boolean {
    for (const [fault, until] of this.actsUntil) {
      if (at <= until && canLoseOutputs(fault, nodeName(node))) return true;
    }
    return false;
  }
}

/** Whether a fault can destroy the outputs on `holder`, or give the primary cause to drop them. */
function canLoseOutputs(fault: Fault, holder: string): boolean {
  const { target } = fault;
  switch (fault.kind) {
    case 'corruption':
      return target === holder;
    // A new primary knows only the outputs of the replicas that register in time.
    case 'crash':
    case 'crash-at-write':
      return target === holder || isPrimaryName(target);
    case 'successor':
    case 'journal-slow':
    case 'journal-cut':
    case 'journal-full':
      return true;
    // On a reader, these fail its fetches from any source. On a primary, they expire any replica.
    case 'pause':
    case 'clock':
    case 'disk-slow':
    case 'corrupt-reads':
      return takesPartInShuffle(target);
    case 'cut':
    case 'loss':
    case 'duplication':
    case 'delay':
    case 'reorder':
    case 'hold':
      return isLinkOf(target, holder);
    case 'slow':
    case 'disk-full':
    case 'store-full':
    case 'store-slow':
    case 'tie':
    case 'task':
    case 'cancel':
    case 'output-deleted':
      return false;
  }
}

/** Whether the link connects `holder` to a primary or to another replica. */
function isLinkOf(target: string, holder: string): boolean {
  const { left = [], right = [] } = splitLink(target) ?? {};
  const connects = (near: readonly string[], far: readonly string[]): boolean =>
    (near.includes(holder) || near.includes('*')) && far.some(takesPartInShuffle);
  return connects(left, right) || connects(right, left);
}

function isPrimaryName(name: string): boolean {
  return name === 'primary' || name === 'successor';
}

/** The client and the output store have no part in the shuffle. */
function takesPartInShuffle(name: string): boolean {
  return name !== 'client' && name !== 'store';
}
