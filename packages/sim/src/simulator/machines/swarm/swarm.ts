/**
 * Generates the fault schedules for a user's system. Two searches share the schedules, since they
 * find different bugs.
 *
 * A series finds bugs that need a few faults at exact moments, such as a crash between a vote and
 * its write. It begins with a run without faults. Each schedule then adds one fault, aimed at an
 * event of the run before it. See P. Alvaro et al., "Lineage-driven Fault Injection", SIGMOD 2015.
 *
 * A storm finds bugs that need a long scenario, such as four leaders in a row. It has dozens of
 * faults at random times. A long search consists mostly of storms.
 *
 * A protocol does its work in a few milliseconds, and then waits for much longer timers, so faults
 * at random times mostly miss the work. The swarm of MapReduce solves that with scenarios, which a
 * user's protocol does not have. A series needs none: randomness is keyed (ADR 3), so each run is
 * the same as the one before it, up to the new fault. Unlike lineage-driven fault injection, a
 * series is random, and does not prove that no small combination of faults fails.
 *
 * Three other searches were tried, and found no more bugs than storms: feedback from rare pairs of
 * events, a fault whenever a node reaches a chosen step, and branching from rare states.
 */
import { Draws } from '@lisping/runtime/host/instruments';
import { Choices } from '../../faults/choices.ts';
import { sortByTime, type BaseFault } from '../../faults/fault.ts';
import { scheduleSeed } from '../../kernel/random.ts';
import { drawAimedFault } from './aim.ts';
import { drawStorm } from './storm.ts';
import type { System } from './system.ts';
import type { TriggerLog } from './triggers.ts';

export interface Schedule {
  readonly seed: string;
  /** Sorted by time. */
  readonly faults: readonly BaseFault[];
  /** True if the swarm will ask for the events of this schedule's run. */
  readonly isProbe?: boolean;
}

interface SwarmOptions extends System {
  readonly seed: string;
  /** Runs a schedule, or recalls its last run, and returns its events. */
  readonly logOf: (schedule: Schedule) => TriggerLog;
}

/**
 * The number of series at the start that no storms follow, so that a simple bug is found with few
 * faults.
 */
const CALM_SERIES = 6;
/**
 * The number of series before the storms get a growing share of the schedules. These series and
 * their storms are the first 186 schedules. A longer search finds few more bugs with a series.
 */
const EVEN_SERIES = 30;

/** Yields schedules without end. */
export function* machineSwarm(options: SwarmOptions): Generator<Schedule, never> {
  for (let series = 0; ; series++) {
    const seed = scheduleSeed(options.seed, series);
    const draws = new Draws(seed, 'swarm');
    const length = lengthOfSeries(series);
    const faultless = options.logOf({ seed, faults: [] });
    let latest = faultless;
    let faults: readonly BaseFault[] = [];
    for (let size = 1; size <= length; size++) {
      const fault = drawAimedFault(options, latest, new Choices(draws, size));
      if (fault !== null) faults = sortByTime([...faults, fault]);
      const schedule = { seed, faults, isProbe: size < length };
      yield schedule;
      if (schedule.isProbe) latest = options.logOf(schedule);
    }
    const storms = countStorms(series);
    for (let index = 1; index <= storms; index++) {
      const stormSeed = scheduleSeed(`${seed} storm`, index);
      const choices = new Choices(new Draws(stormSeed, 'storm'), 0);
      yield {
        seed: stormSeed,
        faults: sortByTime(drawStorm(options, { faultless, latest }, choices)),
      };
    }
  }
}

/**
 * The first two series have one fault, the next four have two, the next eight have three, and so
 * on.
 */
function lengthOfSeries(series: number): number {
  return Math.floor(Math.log2(series + 2));
}

/** Returns the number of storms that follow a series. */
function countStorms(series: number): number {
  if (series < CALM_SERIES) return 0;
  return series < EVEN_SERIES ? lengthOfSeries(series) : 2 * series;
}
