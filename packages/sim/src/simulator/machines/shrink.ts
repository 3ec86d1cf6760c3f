/**
 * Shrinks a failing fault schedule of a user's system to a minimal one that fails the same check.
 */
import { sortByTime, type BaseFault } from '../faults/fault.ts';
import { tryParseFault, type FaultSchema } from '../faults/parse.ts';
import { BudgetedRunner } from '../faults/shrink/budgeted-runner.ts';
import {
  derivedSeeds,
  removeFaults,
  simplifyFaults,
  type Candidate,
} from '../faults/shrink/list-passes.ts';
import { removeDelayingFault } from './delaying-faults.ts';
import type { MachineOutcome } from './run.ts';
import type { Trigger } from './swarm/triggers.ts';

type MachineCandidate = Candidate<BaseFault>;

/** Runs a schedule of the user's system. */
interface Runner {
  readonly outcomeOf: (candidate: MachineCandidate) => MachineOutcome;
  readonly triggersOf: (candidate: MachineCandidate) => readonly Trigger[];
}

/** In events. */
const BUDGET = 3_000_000;
/** The budget for removing faults that only delay the others, which is separate. In events. */
const DELAYS_BUDGET = 1_000_000;
/** The fixed cost of a run, in events. */
const COST_OF_RUN = 500;
const MAX_ROUNDS = 4;

/** Runs the schedules that the shrinking passes propose, and charges their cost to the budget. */
class MachineTrials extends BudgetedRunner<MachineCandidate> {
  private readonly check: string;
  private readonly run: (candidate: MachineCandidate) => MachineOutcome;
  private readonly schema: FaultSchema<BaseFault>;

  constructor(
    first: MachineCandidate,
    check: string,
    run: (candidate: MachineCandidate) => MachineOutcome,
    schema: FaultSchema<BaseFault>,
  ) {
    super(first, BUDGET);
    this.check = check;
    this.run = run;
    this.schema = schema;
  }

  /** True if the candidate fails the same check as the original. */
  fails(candidate: MachineCandidate): boolean {
    return this.eventsToFailure(candidate) !== null;
  }

  /** The number of events until that check fails, or null if it does not. */
  eventsToFailure(candidate: MachineCandidate): number | null {
    // A replay sorts its faults, and their order decides between events at the same time.
    const { violation, events } = this.run({ ...candidate, faults: sortByTime(candidate.faults) });
    this.spent += COST_OF_RUN + events;
    return violation?.name === this.check ? events : null;
  }

  readonly valid = (fields: Readonly<Record<string, unknown>>): BaseFault | null =>
    tryParseFault(fields, this.schema);
}

/**
 * Returns a seed and faults with which `check` still fails, but no longer does if any one fault is
 * removed.
 */
export function shrinkSchedule(
  first: MachineCandidate,
  check: string,
  { outcomeOf, triggersOf }: Runner,
  schema: FaultSchema<BaseFault>,
): MachineCandidate {
  const trials = new MachineTrials(first, check, outcomeOf, schema);
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const { best } = trials;
    removeFaults(trials, round === 0 ? 0 : 4);
    simplifyFaults(trials);
    if (trials.best === best) break;
  }
  polish(trials);
  for (;;) {
    trials.budget = trials.spent + DELAYS_BUDGET;
    if (!removeDelayingFault(trials, triggersOf)) return trials.best;
    polish(trials);
  }
}

/** Shortens the run, simplifies and minimizes the faults, and sorts them by time. */
function polish(trials: MachineTrials): void {
  findShortestSeed(trials);
  simplifyFaults(trials);
  const { seed, faults } = makeMinimal(trials);
  trials.best = { seed, faults: sortByTime(faults) };
}

const SEEDS = 200;
/**
 * A long run, such as one that times out, is tried with fewer seeds, so that all take about this
 * many events.
 */
const SEEDS_BUDGET = 200_000;

/** Tries other seeds and keeps the one that fails after the fewest events, for a short timeline. */
function findShortestSeed(trials: MachineTrials): void {
  const { best } = trials;
  let fewest = trials.eventsToFailure(best) ?? Infinity;
  for (const seed of derivedSeeds(best.seed, Math.min(SEEDS, Math.floor(SEEDS_BUDGET / fewest)))) {
    if (trials.exhausted) return;
    const candidate = { ...best, seed };
    const events = trials.eventsToFailure(candidate);
    if (events === null || events >= fewest) continue;
    fewest = events;
    trials.best = candidate;
  }
}

/** Removes single faults until none can be removed. Ignores the budget, to guarantee minimality. */
function makeMinimal(trials: MachineTrials): MachineCandidate {
  for (;;) {
    const { seed, faults } = trials.best;
    const shorter = faults.map((_, index) => ({ seed, faults: faults.toSpliced(index, 1) }));
    const failing = shorter.find((candidate) => trials.fails(candidate));
    if (failing === undefined) return trials.best;
    trials.best = failing;
  }
}
