/**
 * The faults that apply to any protocol. A fault schedule is plain data: a list of records with
 * absolute times in integer microseconds. A run depends only on that list and the seed, whether the
 * list came from a generator, a file or the shrinker.
 *
 * A fault begins `at` and ends at `until`, or earlier if the world heals. `target` names a node,
 * except in link faults.
 */
import type { Microseconds } from '@lisping/core/protocol';
import type { LinkFault } from '../kernel/link-faults.ts';
import type { DiskAfterCrash } from '../kernel/process.ts';

/** The fields common to all faults, including the kinds that a protocol adds. */
export interface FaultRecord {
  readonly at: Microseconds;
  readonly kind: string;
  readonly target: string;
  /** Omitted for an instantaneous fault; null for a permanent crash. */
  readonly until?: Microseconds | null;
}

/** A fault that is active during an interval. */
export interface IntervalFault {
  /** When the fault begins, in microseconds since the start. */
  readonly at: Microseconds;
  /** When the fault ends, in microseconds since the start. */
  readonly until: Microseconds;
  /** The name of the node. */
  readonly target: string;
}

/** A process crashes. Its pending operations never complete, and `disk` says what it loses. */
export interface CrashFault {
  /** When it happens, in microseconds since the start. */
  readonly at: Microseconds;
  readonly kind: 'crash';
  /** The name of the node. */
  readonly target: string;
  /** What remains on the disk. */
  readonly disk: DiskAfterCrash;
  /** When the process restarts. If null it stays down, even after the world heals. */
  readonly until: Microseconds | null;
}

/** A process crashes at its k-th durable write. The fault is armed from `at` to `until`. */
export interface CrashAtWriteFault extends IntervalFault {
  readonly kind: 'crash-at-write';
  /** Which write after `at`, counting from 1. */
  readonly write: number;
  /** Whether none, part or all of the write reaches the disk. It is never acknowledged. */
  readonly when: 'before' | 'torn' | 'after';
  /** How long the process stays down; null means permanently. */
  readonly down: Microseconds | null;
}

/**
 * A process is paused, as by a long GC. Its events queue up, and disk I/O in progress continues.
 */
interface PauseFault extends IntervalFault {
  readonly kind: 'pause';
}

/** A process takes `factor` times as long to compute. */
interface SlowFault extends IntervalFault {
  readonly kind: 'slow';
  /** How many times as long it takes. */
  readonly factor: number;
}

/**
 * A node's clock jumps by `offset` and then runs fast by `drift` parts per million (slow if
 * negative). Readings stay monotonic: after a backward jump the clock holds until time catches up.
 * When the fault ends, the drift stops but the offset remains.
 */
interface ClockFault extends IntervalFault {
  readonly kind: 'clock';
  /** The jump in microseconds. A negative one goes backward. */
  readonly offset: Microseconds;
  /** In parts per million. */
  readonly drift: number;
}

/** A node's disk is full, so writes fail. */
interface DiskFullFault extends IntervalFault {
  readonly kind: 'disk-full';
}

/** A node's disk takes `factor` times as long to read and write. */
export interface DiskSlowFault extends IntervalFault {
  readonly kind: 'disk-slow';
  /** How many times as long it takes. */
  readonly factor: number;
}

/**
 * Event times are rounded up to multiples of `grain` microseconds, and simultaneous events are
 * delivered in reverse (`last`) or shuffled order.
 */
interface TieFault extends IntervalFault {
  readonly kind: 'tie';
  readonly target: '*';
  /** In microseconds. */
  readonly grain: Microseconds;
  /** The order of simultaneous events. */
  readonly prefer: 'last' | 'shuffled';
}

/**
 * A fault of a process, a clock, a disk or a link, which any protocol can be tested with. It begins
 * `at` and ends `until` a time in integer microseconds since the start. Its `target` is the name of
 * a node, or a link such as `a->b`.
 */
export type BaseFault =
  | CrashFault
  | CrashAtWriteFault
  | PauseFault
  | SlowFault
  | ClockFault
  | LinkFault
  | DiskFullFault
  | DiskSlowFault
  | TieFault;

export type BaseFaultKind = BaseFault['kind'];

export const LINK_FAULT_KINDS: readonly LinkFault['kind'][] = [
  'cut',
  'loss',
  'duplication',
  'delay',
  'reorder',
  'hold',
];

/** The order is part of how a seed maps to a random schedule. */
export const BASE_FAULT_KINDS: readonly BaseFaultKind[] = [
  'crash',
  'crash-at-write',
  'pause',
  'slow',
  'clock',
  ...LINK_FAULT_KINDS,
  'disk-full',
  'disk-slow',
  'tie',
];

export function isLinkKind(kind: string): kind is LinkFault['kind'] {
  return LINK_FAULT_KINDS.some((other) => other === kind);
}

export function isBaseKind(kind: string): kind is BaseFaultKind {
  return BASE_FAULT_KINDS.some((other) => other === kind);
}

export function isBaseFault(fault: FaultRecord): fault is BaseFault {
  return isBaseKind(fault.kind);
}

export function sortByTime<F extends FaultRecord>(faults: readonly F[]): F[] {
  return faults.toSorted((a, b) => a.at - b.at);
}
