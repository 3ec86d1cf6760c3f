// Divides the work of a pass into stages, and the budget among them. A stage is the map tasks of
// one input, or the reduce tasks. Each gets only a part of the budget, so that a large input does
// not keep later passes from being tested.
//
// For example, with 10 seconds left, the map phase of a join gets 6. Its smaller input may take 3
// of those, and the larger input gets what remains of the 6.
import { isDefaultInput, slicesOf, type PassOutline, type TaskSlices } from '@lisping/core';
import type { PassPlan } from '@lisping/runtime/driver';
import type { FileRef } from '@lisping/storage/io';
import type { Check } from '../request.ts';
import { headTasks, type Head } from './head.ts';
import { sortedByRank } from './spool.ts';
import { mapTask, type Task } from './tasks.ts';

/**
 * The fraction of the remaining budget that the map or the reduce phase of a pass may spend, since
 * the cost of later phases is unknown.
 */
const PHASE_FRACTION = 0.6;
/**
 * Replaces `PHASE_FRACTION` if little work follows: the phase is the last one, or it is a map phase
 * with a combiner, and no later pass reads an input of the program.
 */
const FINAL_PHASE_FRACTION = 0.85;
/** Replaces both fractions in a run that `isGreedy`. */
export const GREEDY_PHASE_FRACTION = 0.95;
/**
 * The smallest fraction of the remaining budget that a task gets. With less, startup would use most
 * of it.
 */
const TASK_FRACTION_MIN = 1 / 16;

export interface Stage {
  readonly tasks: readonly Task[];
  /**
   * True if the tasks read the output of no earlier task, and so get the rows of a real run
   * whatever was skipped.
   */
  readonly readsOnlyInput: boolean;
}

export interface MapStage extends Stage {
  /** The position among the inputs of the pass. */
  readonly input: number;
}

/** Returns a stage for each input that has any task, in the order of the inputs. */
export function planMapStages(plan: PassPlan, check: Check, head: Head | undefined): MapStage[] {
  const planned = plan.splits.map((split) => slicesOf(split, plan.files));
  const splits = head === undefined ? planned : inFileOrder(planned, plan.files);
  // A side file that the user did not pass is a broadcast table, which comes from an earlier pass.
  const hasBroadcasts = Object.keys(plan.sideFiles).some(
    (name) => !Object.hasOwn(check.request.inputs.sideFiles, name),
  );
  const createTasks = (own: Split[], isProgramInput: boolean): Task[] => {
    if (head !== undefined) return headTasks(head, own, isProgramInput);
    // Several tasks would each spend their budget on building the same broadcast tables.
    return (hasBroadcasts ? inOneTask(own) : own).map((split) => mapTask(split));
  };
  return plan.inputs.flatMap(({ origin }, input) => {
    const isProgramInput = origin?.input !== undefined;
    const own = splits.filter(([{ file }]) => file.input === input);
    // The rows of `fromRows()` have no origin, and count as an input.
    const tasks = createTasks(own, isProgramInput || origin === null);
    const readsOnlyInput = isProgramInput && !hasBroadcasts;
    return tasks.length === 0 ? [] : [{ input, tasks, readsOnlyInput }];
  });
}

/**
 * Returns the fraction of the run's remaining budget that all map stages of a pass, or its reduce
 * stage, may spend.
 */
export function phaseFraction(plan: PassPlan, phase: Task['kind'], { program }: Check): number {
  const later = program.passes.slice(plan.mainIndex + 1);
  const isLast =
    later.length === 0 &&
    plan.destination.kind === 'output' &&
    (phase === 'reduce' || plan.reduces === 0);
  const readsInput = ({ inputs }: PassOutline): boolean =>
    inputs.some((input) => isDefaultInput(input) && input.origin?.input !== undefined);
  const leavesLittle = phase === 'map' && plan.hasCombine && !later.some(readsInput);
  return isLast || leavesLittle ? FINAL_PHASE_FRACTION : PHASE_FRACTION;
}

/**
 * Returns the fraction of its stage's remaining budget that a task may spend. `bytesLeft` includes
 * the task's own bytes. The fraction is up to twice the proportional one, so that a task that is
 * slower than the others can still finish.
 */
export function taskFraction({ bytes }: Task, bytesLeft: number): number {
  return bytesLeft === 0 ? 1 : Math.max((2 * bytes) / (bytesLeft + bytes), TASK_FRACTION_MIN);
}

type Split = TaskSlices<FileRef>;

/**
 * Returns a split for each slice, in the order of the files. The driver puts the largest first,
 * which would undo the order of the parts that a reversed run has written.
 */
function inFileOrder(splits: readonly Split[], files: readonly FileRef[]): Split[] {
  const positions = new Map(files.map(({ location }, at) => [location, at]));
  const positionOf = ({ file }: Split[0]): number => positions.get(file.location) ?? 0;
  return splits
    .flat()
    .sort((a, b) => positionOf(a) - positionOf(b) || a.range.start - b.range.start)
    .map((slice) => [slice]);
}

function inOneTask(splits: readonly Split[]): Split[] {
  const [first, ...rest] = inSpreadOrder(splits).flat();
  return first === undefined ? [] : [[first, ...rest]];
}

export function bytesOf(tasks: readonly Task[]): number {
  return tasks.reduce((sum, { bytes }) => sum + bytes, 0);
}

/**
 * Reorders items so that every prefix is spread evenly over the original list (the van der Corput
 * sequence). Eight items get the order 0, 4, 2, 6, 1, 5, 3, 7, so a run that stops halfway has
 * still sampled the whole input.
 */
export function inSpreadOrder<T>(items: readonly T[]): T[] {
  const rankOf = (index: number): number => {
    let rank = 0;
    for (let bits = index, weight = 0.5; bits > 0; bits >>= 1, weight /= 2)
      rank += (bits & 1) * weight;
    return rank;
  };
  return sortedByRank(items, (_, index) => rankOf(index));
}
