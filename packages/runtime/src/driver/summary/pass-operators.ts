// Lists the operators that each pass has run, with their rows.
import type { ChainStep, PassOutline, ProgramOperator, ProgramOutline } from '@lisping/core';
import {
  summarizeOperator,
  tallyOperators,
  type CountedPass,
  type OperatorSummary,
  type Tallies,
} from './operator-rows.ts';

/** An operator in one pass of a run. In a loop, its rows are the sums over all rounds. */
export interface PassOperator extends Omit<OperatorSummary, 'rowsIn' | 'rowsOut'> {
  /** The index of the pass whose tasks have run the operator. */
  readonly pass: number;
  /** Null if the pass has not counted the operator's rows, or has lost its counts. */
  readonly rowsIn: number | null;
  /** Null in the same case as `rowsIn`. */
  readonly rowsOut: number | null;
  /**
   * For a join: the `pass` of its entry in `joins`, if the driver has moved it from there by
   * choosing a broadcast.
   */
  readonly plannedPass?: number;
  /**
   * If several passes repeat the operator and this one has no figures for it: the index of a pass
   * that has them.
   */
  readonly countingPass?: number;
}

/** Returns the operators of all passes. Within a pass, each comes after those that it reads. */
export function listPassOperators(
  { facts, passes: outlines }: ProgramOutline,
  finished: readonly CountedPass[],
): PassOperator[] {
  const byMainPass = Map.groupBy(finished, ({ plan }) => plan.mainIndex);
  const listed = [...byMainPass]
    .toSorted(([a], [b]) => a - b)
    .flatMap(([pass, own]) => {
      const tallies = tallyOperators(own);
      return mergeSteps(own.flatMap(listActiveSteps)).flatMap((step) => {
        const operator = facts.operators[step.index];
        if (operator === undefined) return [];
        return { pass, index: step.index, summary: summarizeStep(operator, step, tallies) };
      });
    });
  const withRows = listed.filter(({ summary }) => summary.rowsIn !== null);
  // The entries are reversed, so that each map keeps the first one for an operator.
  const countingPasses = new Map(withRows.toReversed().map((each) => [each.index, each]));
  const joinPasses = new Map(outlines.toReversed().map((outline) => [joinOf(outline), outline]));
  return listed.map(({ pass, index, summary }) => {
    const planned = joinPasses.get(index);
    const counting = countingPasses.get(index);
    return {
      pass,
      ...summary,
      ...(planned && planned.index !== pass && { plannedPass: planned.index }),
      ...(counting && summary.rowsIn === null && { countingPass: counting.pass }),
    };
  });
}

function summarizeStep(
  operator: ProgramOperator,
  step: ChainStep,
  tallies: Tallies,
): Omit<PassOperator, 'pass'> {
  const { kind, where } = operator;
  const { name } = kind === 'other' ? step : operator;
  const counted = step.isCounted ? summarizeOperator(operator, step.index, tallies) : null;
  if (counted !== null) return { ...counted, name };
  return { kind, name, ...(where && { where }), rowsIn: null, rowsOut: null };
}

/** Returns the index of the operator, if a pass is the shuffle of an adaptive join. */
function joinOf({ join, operators }: PassOutline): number | undefined {
  return join && operators?.chains.reduce[0]?.index;
}

/** Returns the steps of the join strategies that the driver has chosen. */
function listActiveSteps({ plan }: CountedPass): ChainStep[] {
  if (plan.operators === undefined) return [];
  const { inputs, reduce } = plan.operators.chains;
  return [...inputs.filter((_, at) => plan.inputs[at]?.isActive).flat(), ...reduce];
}

/**
 * Keeps the last step of each operator, so that an operator after a `union` follows all the
 * branches.
 */
function mergeSteps(steps: readonly ChainStep[]): ChainStep[] {
  const merged = new Map<number, ChainStep>();
  for (const step of steps) {
    const isCounted = step.isCounted || merged.get(step.index)?.isCounted === true;
    merged.delete(step.index);
    merged.set(step.index, { ...step, isCounted });
  }
  return [...merged.values()];
}
