/**
 * Tracks which address the primary is at. There is no leader election: an operator or supervisor
 * starts a successor at one of a fixed list of addresses. Replicas and clients try those addresses
 * round-robin until a primary responds.
 */
import { assert } from '@lisping/core';
import type { NodeId } from './ids.ts';

export class PrimaryAddress {
  /** The address to send requests to. */
  current: NodeId;
  private readonly candidates: readonly NodeId[];
  private readonly maxUnanswered: number;
  private unanswered = 0;

  /** @param maxUnanswered Consecutive unanswered requests after which the next address is tried. */
  constructor(candidates: readonly NodeId[], maxUnanswered: number) {
    const [first] = candidates;
    assert(first !== undefined, 'at least one primary address is required');
    this.candidates = candidates;
    this.maxUnanswered = maxUnanswered;
    this.current = first;
  }

  /** Records a response from the primary, and switches to its address. */
  recordResponse(from: NodeId = this.current): void {
    this.current = from;
    this.unanswered = 0;
  }

  /** Counts a request that is about to be sent. Returns true if it moved on to the next address. */
  recordRequest(): boolean {
    if (++this.unanswered <= this.maxUnanswered) return false;
    const next =
      this.candidates[(this.candidates.indexOf(this.current) + 1) % this.candidates.length];
    assert(next !== undefined, 'primary address index is out of range');
    this.current = next;
    this.unanswered = 0;
    return true;
  }
}
