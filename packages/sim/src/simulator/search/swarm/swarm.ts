/**
 * Draws the faults of a swarm schedule: a storm, a single named scenario, or a random mix of
 * scenarios and independent faults. Each mix enables a different subset of the fault kinds (Groce
 * et al., "Swarm Testing", ISSTA 2012). Some mixes also get a compound fault, which is several
 * kinds of fault on one node at once, and some schedules get races between task reports.
 *
 * A schedule is one simulated run. A scenario is a template for faults that matter only together,
 * such as a pause of the primary and the start of its successor.
 *
 * Most protocol bugs need one or two faults at a precise moment, and with every kind of fault in
 * every run, one fault would mask another. A scenario targets a rule of the protocol, and never a
 * particular mutant.
 *
 * The result is a plain list of faults, which replays and shrinks without the generator. A fault
 * that must follow an event is therefore aimed in a trial run. The real run cannot aim its own
 * faults, since the end of a fault also decides when the cluster heals, and a replay would then
 * differ.
 */
import { Draws } from '@lisping/runtime/host/instruments';
import { DEFAULT_TIMING } from '@lisping/core/protocol';
import { nodeName, replicaNode } from '../../cluster/nodes.ts';
import { FaultDraws, type SwarmOptions, type Theme } from '../../cluster/faults/draws.ts';
import { FAULT_KINDS, type Fault } from '../../cluster/faults/fault.ts';
import type { FaultGeneratorOptions } from '../../cluster/faults/generator.ts';
import type { InjectionPoint, StartTrialRun } from '../../cluster/faults/injection-point.ts';
import { drawFaults } from './draw-faults.ts';
import { raceReports } from './races.ts';
import { COMPOUND_FAULT } from './scenarios/general.ts';
import { SCENARIOS } from './scenarios/index.ts';
import type { Scenario } from './scenarios/scenario.ts';
import { drawStormFaults, isStorm } from './storm.ts';
import { sortByTime } from '../../faults/fault.ts';

/** The share of schedules, storms aside, that consist of a single scenario, in thousandths. */
const SINGLE_SCENARIO = 600;
/** The share of schedules, storms aside, that also get races, in thousandths. */
const WITH_RACES = 300;
/** The share of mixes that also get a compound fault, in thousandths. */
const WITH_COMPOUND = 200;

/**
 * Returns the faults of one schedule, sorted by time. The same seed and options give the same
 * faults.
 *
 * @param seed Any string.
 * @param options The cluster and the job to draw faults for.
 *
 * @example
 * const faults = swarmFaults('a', { replicas: 5, makespan: 20_000_000 });
 */
export function swarmFaults(seed: string, options: FaultGeneratorOptions): Fault[] {
  const { replicas, makespan, timing = DEFAULT_TIMING, without = [] } = options;
  const { maps = 1, reduces = 1, jobs = 1 } = options;
  const { startTrialRun } = options;
  const injectionPoints = startTrialRun === undefined ? () => [] : cachePoints(startTrialRun);
  const setting: SwarmOptions = {
    replicas,
    makespan,
    timing,
    maps,
    reduces,
    jobs,
    injectionPoints,
  };
  const draws = new Draws(seed, 'swarm');
  const theme = drawTheme(draws, setting);
  const allowed = FAULT_KINDS.filter((kind) => !without.includes(kind));
  const storm = isStorm(seed) ? drawStormFaults(seed, allowed, setting) : [];
  if (storm.length > 0) {
    options.onScenario?.('storm');
    return sortByTime(storm);
  }
  const drawsOf = (key: number): FaultDraws => new FaultDraws(draws, key, setting, theme);
  const make = (scenario: Pick<Scenario, 'name' | 'make'>, scenarioDraws: FaultDraws): Fault[] => {
    const faults = scenario
      .make(scenarioDraws, setting)
      .filter(({ kind }) => allowed.includes(kind));
    if (faults.length > 0) options.onScenario?.(scenario.name);
    return faults;
  };
  const scenarios = SCENARIOS.filter(({ applies }) => applies?.(setting) ?? true).flatMap(
    (scenario) =>
      new Array<(draws: FaultDraws) => Fault[]>(scenario.weight).fill((own) => make(scenario, own)),
  );
  const single = draws.perMille(SINGLE_SCENARIO, 19)
    ? (scenarios[draws.below(scenarios.length, 20)]?.(drawsOf(21)) ?? [])
    : [];
  const faults = single.length > 0 ? single : drawFaults(draws, allowed, scenarios, drawsOf);
  if (single.length === 0 && draws.perMille(WITH_COMPOUND, 24)) {
    faults.push(...make(COMPOUND_FAULT, drawsOf(25)));
  }
  const hasRaces = startTrialRun !== undefined && draws.perMille(WITH_RACES, 22);
  const races = hasRaces ? raceReports(drawsOf(23), setting, faults, startTrialRun) : [];
  if (races.length > 0 && races.every(({ kind }) => allowed.includes(kind))) {
    options.onScenario?.('report-races');
    faults.push(...races);
  }
  return sortByTime(faults);
}

/** Runs each list of faults at most once, however many further faults are aimed at its events. */
function cachePoints(startTrialRun: StartTrialRun): SwarmOptions['injectionPoints'] {
  const runs = new Map<string, readonly InjectionPoint[]>();
  return (faults) =>
    runs.getOrInsertComputed(JSON.stringify(faults), () => startTrialRun(faults).finish());
}

/** Draws the node and the time that most faults of the schedule cluster around, if any. */
function drawTheme(draws: Draws, { replicas, makespan }: SwarmOptions): Theme {
  const replica = nodeName(replicaNode(draws.below(replicas, 11)));
  const isAboutPrimary = draws.below(3, 12) === 0;
  const hasVictim = draws.perMille(600, 13);
  const hasFocus = draws.perMille(400, 14);
  return {
    victim: hasVictim ? (isAboutPrimary ? 'primary' : replica) : null,
    focus: hasFocus ? draws.below(Math.max(1, makespan), 15) : null,
  };
}
