/** The faults that the network applies to packets. */
import type { Microseconds } from '@lisping/core/protocol';

interface OnLink {
  /** When the fault begins, in microseconds since the start. */
  readonly at: Microseconds;
  /** When the fault ends, in microseconds since the start. */
  readonly until: Microseconds;
  /**
   * `a->b` is one direction and `a<->b` is both. An end can be a group, as in `a,b<->c`, or `*` for
   * any node.
   */
  readonly target: string;
}

interface PerPacket extends OnLink {
  /** The probability that a packet is affected, in thousandths. */
  readonly perMille: number;
  /** If set, only the n-th packet on the link after `at` is eligible, counting from 1. */
  readonly packet?: number;
}

/** A partition: every packet is dropped. */
export interface CutFault extends OnLink {
  readonly kind: 'cut';
}

/** Packets are dropped at random. */
export interface LossFault extends PerPacket {
  readonly kind: 'loss';
  /** If set, only the messages of this kind are dropped, and `packet` counts only those. */
  readonly message?: string;
}

/** Packets are delivered twice. */
export interface DuplicationFault extends PerPacket {
  readonly kind: 'duplication';
  /** The time between the original and the duplicate. Random if omitted. */
  readonly by?: Microseconds;
}

/** Packets take `by` microseconds longer. */
export interface DelayFault extends PerPacket {
  readonly kind: 'delay';
  /** The extra delay in microseconds. */
  readonly by: Microseconds;
}

/** Each packet gets its own random delay of less than `by`, so packets overtake each other. */
interface ReorderFault extends OnLink {
  readonly kind: 'reorder';
  /** The limit of the delay in microseconds. */
  readonly by: Microseconds;
}

/** Packets are held until the fault ends, then arrive in sending order unless a `tie` is active. */
export interface HoldFault extends OnLink {
  readonly kind: 'hold';
  /** If set, only the messages of this kind are held, and others overtake them. */
  readonly message?: string;
}

export type LinkFault =
  CutFault | LossFault | DuplicationFault | DelayFault | ReorderFault | HoldFault;
