/**
 * Draws storms. A storm repeats a few kinds of fault on a cluster whose transfers are slow: for
 * example, seven cuts, three clock jumps and nine crashes, while each fetch takes 12 s. A scenario
 * reaches a state that its author has thought of. A storm reaches others, because each fault occurs
 * during the recovery from earlier ones.
 */
import { Draws, mixKey } from '@lisping/runtime/host/instruments';
import type { Microseconds } from '@lisping/core/protocol';
import { FaultDraws, type SwarmOptions, type Theme } from '../../cluster/faults/draws.ts';
import { FAULT_KINDS, type Fault, type FaultKind } from '../../cluster/faults/fault.ts';
import type { InjectionPoint } from '../../cluster/faults/injection-point.ts';
import { faultOfKind } from '../../cluster/faults/kinds.ts';
import type { Knobs } from '../../cluster/knobs.ts';
import { Choices } from '../../faults/choices.ts';
import { sortByTime } from '../../faults/fault.ts';
import { cancelJob } from './scenarios/scenario.ts';

/** The share of schedules that are storms, in thousandths. */
const STORMS = 200;
/** A storm enables one in this many kinds of fault. */
const KINDS_ONE_IN = 5;
const MAX_FAULTS_PER_KIND = 10;
const MIN_TRANSFER_TIME: Microseconds = 1_000_000;
const MAX_TRANSFER_TIME: Microseconds = 30_000_000;
/**
 * The kinds that a storm does not repeat, because they would end the job before the other faults
 * occur.
 */
const FINAL_KINDS: readonly FaultKind[] = ['cancel', 'output-deleted'];
const NO_THEME: Theme = { victim: null, focus: null };

/**
 * Returns true if a schedule is a storm. Only the seed decides, so that its knobs and its faults
 * agree.
 */
export function isStorm(seed: string): boolean {
  return new Draws(seed, 'storm').perMille(STORMS, 0);
}

/** Draws the knobs of a storm. Its transfers are slow, so that many faults occur during one. */
export function drawStormKnobs(seed: string): Knobs {
  const draws = new Draws(seed, 'storm');
  return { extraTransferTime: draws.between(MIN_TRANSFER_TIME, MAX_TRANSFER_TIME, 1) };
}

/**
 * Draws the faults of a storm, in no particular order. Returns none if it enables no allowed kind.
 */
export function drawStormFaults(
  seed: string,
  allowed: readonly FaultKind[],
  options: SwarmOptions,
): Fault[] {
  // Measure the run with its knobs. The given makespan ignores them, and slow transfers multiply
  // it.
  const makespan = options.injectionPoints([]).at(-1)?.at ?? options.makespan;
  const draws = new Draws(seed, 'storm');
  const faults = FAULT_KINDS.flatMap((kind, index) => {
    if (!allowed.includes(kind) || FINAL_KINDS.includes(kind)) return [];
    const kindDraws = new FaultDraws(draws, mixKey(2, index), { ...options, makespan }, NO_THEME);
    if (!kindDraws.oneIn(KINDS_ONE_IN)) return [];
    const length = kindDraws.between(1, MAX_FAULTS_PER_KIND);
    return Array.from({ length }, () => faultOfKind(kind, kindDraws));
  });
  const choices = new Choices(draws, 3);
  if (!allowed.includes('cancel') || !choices.oneIn(KINDS_ONE_IN)) return faults;
  return [...faults, ...drawLateCancel(choices, options.injectionPoints(sortByTime(faults)))];
}

/** Draws a cancellation that races with the end of the job, and so does not cut the storm short. */
function drawLateCancel(choices: Choices, points: readonly InjectionPoint[]): Fault[] {
  const outcome = points.findIndex(({ kind }) => kind === 'job-outcome');
  const point = outcome < 0 ? undefined : choices.among(points.slice(outcome));
  return point === undefined ? [] : [cancelJob(point.at)];
}
