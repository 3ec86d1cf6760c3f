/**
 * The faults that have acted so far in a run. This is all that a checker knows about faults, so a
 * fault that is only planned, or that has missed its target, can never excuse a violation.
 */
import type { Microseconds } from '@lisping/core/protocol';
import type { Fault } from '../../cluster/faults/fault.ts';
import { nodeName, PRIMARY, SUCCESSOR } from '../../cluster/nodes.ts';
import type { Observer } from '../../cluster/protocol.ts';

/** A fault, and the time in which it has really been active. */
export interface FaultSpan {
  readonly fault: Fault;
  readonly from: Microseconds;
  /** `Infinity` while the fault is active. */
  until: Microseconds;
}

export class FaultHistory implements Observer {
  /** In the order in which the faults began. */
  readonly spans: FaultSpan[] = [];
  /** The same faults, without their times. */
  readonly acted: Fault[] = [];

  faultApplied(now: Microseconds, fault: Fault): void {
    this.spans.push({ fault, from: now, until: Infinity });
    this.acted.push(fault);
  }

  faultEnded(now: Microseconds, fault: Fault): void {
    const span = this.spans.findLast((other) => other.fault === fault);
    if (span !== undefined) span.until = now;
  }

  /** Returns the faults that began no later than `time`. */
  actedBy(time: Microseconds): Fault[] {
    return this.spans.filter(({ from }) => from <= time).map(({ fault }) => fault);
  }

  /**
   * Whether a fault has moved a primary's clock ahead, which excuses a leftover directory. The
   * primary repeats a job's cleanup after the longest delay of a store operation. It cannot measure
   * a jump of its clock exactly, so each one makes the cleanup up to two ticks early, and a delayed
   * request can still create an empty directory.
   */
  hasPrimaryClockJumpedAhead(): boolean {
    return this.acted.some(
      (fault) =>
        fault.kind === 'clock' &&
        fault.offset > 0 &&
        (fault.target === nodeName(PRIMARY) || fault.target === nodeName(SUCCESSOR)),
    );
  }
}
