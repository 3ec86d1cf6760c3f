/**
 * Tracks the request and response bodies that are being transferred, so that a fault can cut them.
 */
import type { Microseconds } from '@lisping/core/protocol';
import { ANY_NODE } from './network.ts';

interface Transfer<Op> {
  readonly operation: Op;
  readonly from: number;
  readonly to: number;
  /** When the last byte leaves the sender. */
  readonly end: Microseconds;
}

const MIN_PRUNE_LENGTH = 64;

export class Transfers<Op> {
  /** Includes finished transfers, until the list reaches `pruneLength`. */
  private list: Transfer<Op>[] = [];
  private pruneLength = MIN_PRUNE_LENGTH;

  add(now: Microseconds, transfer: Transfer<Op>): void {
    if (this.list.push(transfer) < this.pruneLength) return;
    this.list = this.list.filter(({ end }) => end > now);
    this.pruneLength = Math.max(MIN_PRUNE_LENGTH, 2 * this.list.length);
  }

  /** Removes the unfinished transfers on a link, and returns their operations. */
  remove(now: Microseconds, from: number, to: number): Op[] {
    const isOnLink = (transfer: Transfer<Op>): boolean =>
      (from === ANY_NODE || from === transfer.from) && (to === ANY_NODE || to === transfer.to);
    const unfinished = this.list.filter(({ end }) => end > now);
    this.list = unfinished.filter((transfer) => !isOnLink(transfer));
    return unfinished.filter(isOnLink).map(({ operation }) => operation);
  }
}
