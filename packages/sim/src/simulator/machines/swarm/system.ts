/**
 * What the swarm, the random fault generator, knows of a user's system from the options of
 * `simulateMachines`.
 */
import type { Microseconds } from '@lisping/core/protocol';
import type { Choices } from '../../faults/choices.ts';
import { isLinkKind, type BaseFault, type BaseFaultKind } from '../../faults/fault.ts';
import type { TriggerLog } from './triggers.ts';

export interface System {
  readonly nodes: readonly string[];
  /**
   * Nodes that get no faults of processes or disks, which are usually the clients. Their links
   * still get faults.
   */
  readonly spare: readonly string[];
  /** The kinds of fault that must not be generated. */
  readonly without: readonly BaseFaultKind[];
  /** Faults begin within this time. */
  readonly duration: Microseconds;
  /** The longest time that a write takes without faults. */
  readonly diskLatency: Microseconds;
  /** Longer timers, such as that of an hourly cleanup, do not set the duration of a fault. */
  readonly timerMax: Microseconds;
}

/** Stands in for the timers of a system that sets none. */
const DEFAULT_TIMER = 1_000_000;

export function isAllowed({ spare, without }: System, { kind, target }: BaseFault): boolean {
  return !without.includes(kind) && (isLinkKind(kind) || !spare.includes(target));
}

/**
 * Returns the length of a timeout that the system may have. Faults are measured by it, since only a
 * timeout makes a node notice one. It is usually one of the run's timers, and otherwise a guess at
 * a deadline that sets no timer.
 */
export function drawTimer(system: System, log: TriggerLog, choices: Choices): Microseconds {
  const timers = [...log.timers].filter((timer) => timer <= system.timerMax);
  const timer = Math.max(1, choices.among(timers) ?? DEFAULT_TIMER);
  return choices.oneIn(4) ? drawDeadline(system, timer, choices) : timer;
}

/**
 * Returns a guess at a deadline that a node compares with `now`, such as the end of a lease. No
 * effect shows its length, so each doubling of `timer` that fits in the fault phase is equally
 * likely. Returns `timer` if none fits.
 */
function drawDeadline({ duration }: System, timer: Microseconds, choices: Choices): Microseconds {
  const lengths: Microseconds[] = [];
  for (let length = 2 * timer; length <= duration; length *= 2) lengths.push(length);
  return choices.among(lengths) ?? timer;
}
