/**
 * Generates the fault schedules for a user's system, in series that share a seed. A series begins with a run without
 * faults. Each schedule then adds one fault, at an event of the run before it. So a fault can also be injected into the recovery from
 * an earlier one, and small combinations come first (ADR 89).
 *
 * See P. Alvaro et al., "Lineage-driven Fault Injection", SIGMOD 2015, and C. Scott et al., "Minimizing Faulty Executions of
 * Distributed Systems", NSDI 2016.
 */
import { Draws } from '@lisping/host/instruments';
import type { Microseconds } from '@lisping/protocol';
import {
  BASE_FAULT_KINDS,
  isLinkKind,
  type BaseFault,
  type BaseFaultKind,
} from '../../faults/fault.ts';
import { Choices } from '../../faults/choices.ts';
import { scheduleSeed } from '../../kernel/random.ts';
import { aimFault, WEIGHTS } from './aim.ts';
import { groupBySteps } from './steps.ts';
import type { Trigger, TriggerLog } from './triggers.ts';

export interface Schedule {
  readonly seed: string;
  /** Sorted by time. */
  readonly faults: readonly BaseFault[];
}

export interface MachineSwarmOptions {
  readonly seed: string;
  /** Nodes that get no faults of processes or disks. Their links still get faults. */
  readonly spare: readonly string[];
  readonly without: readonly BaseFaultKind[];
  /** Longer timers, such as that of an hourly cleanup, do not set the duration of a fault. */
  readonly timerMax: Microseconds;
  /** Runs a schedule, or recalls its last run, and returns its events. */
  readonly logOf: (schedule: Schedule) => TriggerLog;
}

/** Yields schedules without end. */
export function* machineSwarm(options: MachineSwarmOptions): Generator<Schedule, never> {
  for (let series = 0; ; series++) {
    const seed = scheduleSeed(options.seed, series);
    const draws = new Draws(seed, 'swarm');
    let schedule: Schedule = { seed, faults: [] };
    for (let size = 1; size <= lengthOfSeries(series); size++) {
      const fault = drawFault(options.logOf(schedule), new Choices(draws, size), options);
      const faults = fault === null ? schedule.faults : [...schedule.faults, fault];
      schedule = { seed, faults: faults.toSorted((a, b) => a.at - b.at) };
      yield schedule;
    }
  }
}

/** The first two series have one fault, the next four have two, the next eight have three, and so on. */
function lengthOfSeries(series: number): number {
  return Math.floor(Math.log2(series + 2));
}

/** The number of draws after which a system counts as having no event at which an allowed fault can start. */
const DRAWS_MAX = 100;

function drawFault(
  log: TriggerLog,
  choices: Choices,
  options: MachineSwarmOptions,
): BaseFault | null {
  const steps = groupBySteps(log.triggers);
  const timers = [...log.timers].filter((timer) => timer <= options.timerMax);
  for (let draw = 0; draw < DRAWS_MAX; draw++) {
    // Drawing the step first keeps frequent events from crowding out rare ones.
    const repetitions = choices.among(steps) ?? [];
    // The first repetition gets half of the draws, since it usually changes the state.
    const trigger = choices.pick(repetitions[0], choices.among(repetitions));
    if (trigger === undefined) return null;
    const kind = drawKind(trigger, choices);
    const fault = aimFault(kind, trigger, timers, choices);
    const isSpared = !isLinkKind(kind) && options.spare.includes(fault.target);
    if (!options.without.includes(kind) && !isSpared) return fault;
  }
  return null;
}

function drawKind({ kind }: Trigger, choices: Choices): BaseFaultKind {
  const weighted = BASE_FAULT_KINDS.flatMap((each) =>
    Array<BaseFaultKind>(WEIGHTS[kind][each] ?? 0).fill(each),
  );
  return choices.among(weighted) ?? 'crash';
}
