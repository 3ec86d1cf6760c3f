/**
 * The definition of a scenario, and the building blocks that several scenarios share.
 *
 * An injection point is an event of a preliminary run, such as a journal write, by which a fault
 * can be timed.
 */
import type { Microseconds } from '@lisping/core/protocol';
import type { Fault } from '../../../cluster/faults/fault.ts';
import type { FaultDraws, SwarmOptions } from '../../../cluster/faults/draws.ts';
import type { InjectionPoint } from '../../../cluster/faults/injection-point.ts';

/** A template for faults that only matter together, and that independent draws rarely line up. */
export interface Scenario {
  /** Unique; printed with a failure. */
  readonly name: string;
  /** How often the scenario is chosen, relative to the others that apply. */
  readonly weight: number;
  /** Whether the scenario can occur on this cluster. Omitted: always. */
  readonly applies?: (setting: SwarmOptions) => boolean;
  /** Draws the faults. Returns none if the schedule has no suitable injection point. */
  readonly make: (draws: FaultDraws, setting: SwarmOptions) => readonly Fault[];
}

/**
 * Builds a scenario in two steps: runs the schedule under the `setup` faults, then aims more faults
 * at what that run did. Most rare states arise only after a fault, and last only milliseconds.
 *
 * @param aim Receives the injection points from the first setup fault on, and those before it.
 */
export function twoStep(
  setup: Scenario['make'],
  aim: (
    draws: FaultDraws,
    points: readonly InjectionPoint[],
    earlier: readonly InjectionPoint[],
  ) => readonly Fault[],
): Scenario['make'] {
  return (draws, setting) => {
    const faults = setup(draws, setting);
    const start = faults.length === 0 ? 0 : Math.min(...faults.map(({ at }) => at));
    const points = setting.injectionPoints(faults);
    const earlier = points.filter(({ at }) => at < start);
    const aimed = aim(draws, points.slice(earlier.length), earlier);
    return aimed.length === 0 ? [] : [...faults, ...aimed];
  };
}

/**
 * Picks a kind of event first and then an occurrence, so rare kinds are as likely as common ones.
 *
 * @param source Limits the choice to the events of one source, such as the journal.
 */
export function pickRare(
  draws: FaultDraws,
  points: readonly InjectionPoint[],
  source?: InjectionPoint['source'],
): InjectionPoint | undefined {
  const eligible = points.filter((point) => source === undefined || point.source === source);
  const kind = draws.among([...new Set(eligible.map((point) => point.kind))]);
  return draws.among(eligible.filter((point) => point.kind === kind));
}

export const hasShuffle = ({ replicas, reduces }: SwarmOptions): boolean =>
  replicas > 1 && reduces > 0;

/** Crashes the primary and restarts it at `until`. */
export function restartPrimary(at: Microseconds, until: Microseconds = at + 100_000): Fault {
  return { at, kind: 'crash', target: 'primary', disk: 'kept', until };
}

/** Restarts a replica so quickly that the primary does not notice its absence. */
export function restartReplica(draws: FaultDraws, target: string, at: Microseconds): Fault {
  const disk = draws.pick('kept', 'wiped');
  return { at, kind: 'crash', target, disk, until: at + draws.between(1, 600_000) };
}

/** Pauses the primary for longer than the expiry timeout. */
export function pausePrimary(draws: FaultDraws, at: Microseconds): Fault {
  return { at, kind: 'pause', target: 'primary', until: at + draws.pastExpiry() };
}

/** Delays each of the primary's journal requests by `by`. */
export function slowJournal(at: Microseconds, until: Microseconds, by: Microseconds): Fault {
  return { at, kind: 'journal-slow', target: 'primary', until, by };
}

/** Delays the journal write that starts at `at`, or that a message sent at `at` causes. */
export function slowWrite(at: Microseconds, by: Microseconds): Fault {
  return slowJournal(Math.max(0, at - 1), at + 100_000, by);
}

export function startSuccessor(at: Microseconds): Fault {
  return { at, kind: 'successor', target: 'successor' };
}

export function cancelJob(at: Microseconds): Fault {
  return { at, kind: 'cancel', target: 'client' };
}
