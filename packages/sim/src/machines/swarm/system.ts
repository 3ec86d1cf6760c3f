/** What the swarm, the random fault generator, knows of a user's system from the options of `simulateMachines`. */
import type { Microseconds } from '@lisping/protocol';
import type { Choices } from '../../faults/choices.ts';
import { isLinkKind, type BaseFault, type BaseFaultKind } from '../../faults/fault.ts';
import type { TriggerLog } from './triggers.ts';

export interface System {
  readonly nodes: readonly string[];
  /** Nodes that get no faults of processes or disks, which are usually the clients. Their links still get faults. */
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

/** Returns the duration of one of the run's timers. Faults are measured by it, since only a timeout makes a node notice one. */
export function drawTimer(system: System, log: TriggerLog, choices: Choices): Microseconds {
  const timers = [...log.timers].filter((timer) => timer <= system.timerMax);
  return Math.max(1, choices.among(timers) ?? DEFAULT_TIMER);
}
