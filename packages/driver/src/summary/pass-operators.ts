// Lists the operators that each pass has run, with their rows (ADR 88).
//
// Tasks count only the rows of reads, filters, joins and groupings. The rows of another operator follow from its neighbors.
// In `filter → flatMap → map → aggregate`, suppose that 5 rows leave the filter and 15 enter the aggregate. A map gives one
// row for each row, so the map has 15 → 15 rows, and the flatMap has 5 → 15.
import {
  doesMainWork,
  recordsWritten,
  statisticsOf,
  type ChainStep,
  type PassOutline,
  type ProgramOperator,
  type ProgramOutline,
} from '@lisping/core';
import { summarizeOperator, type CountedPass, type OperatorSummary } from './operator-rows.ts';

/** An operator in one pass of a run. In a loop, its rows are the sums over all rounds. */
export interface PassOperator extends Omit<OperatorSummary, 'rowsIn' | 'rowsOut'> {
  /** The index of the pass whose tasks have run the operator. */
  readonly pass: number;
  /** Null if the pass has not counted these rows, and they do not follow from its other counts. */
  readonly rowsIn: number | null;
  /** Null in the same case as `rowsIn`. */
  readonly rowsOut: number | null;
  /** For a join: the `pass` of its entry in `joins`, if the driver has moved it from there by choosing a broadcast. */
  readonly plannedPass?: number;
  /** If several passes repeat the operator and this one has no figures for it: the index of a pass that has them. */
  readonly countingPass?: number;
}

type Rows = number | null;

/** One place at which an operator has run. An operator after a `union` has one in each branch. */
interface Occurrence {
  /** The index in `ProgramFacts.operators`. */
  readonly index: number;
  readonly name: string;
  readonly isCounted: boolean;
  readonly rowsIn: Rows;
  readonly rowsOut: Rows;
}

/** The occurrences of one operator in one pass. */
interface Group extends Pick<Occurrence, 'index' | 'name'> {
  readonly occurrences: Occurrence[];
}

/** Consecutive steps, with the rows that enter the first and leave the last. */
interface Chain {
  readonly steps: readonly ChainStep[];
  readonly rowsIn: Rows;
  readonly rowsOut: Rows;
}

/** Returns the operators of all passes. Within a pass, each comes after those that it reads. */
export function listPassOperators(
  { facts, passes: outlines }: ProgramOutline,
  finished: readonly CountedPass[],
): PassOperator[] {
  const indexes = [...new Set(finished.map(({ plan }) => plan.mainIndex))].sort((a, b) => a - b);
  const listed = indexes.flatMap((pass) => {
    const own = finished.filter(({ plan }) => plan.mainIndex === pass);
    const occurrences = own.flatMap((each) => findOccurrences(facts.operators, each));
    return groupByOperator(occurrences).flatMap((group) => {
      const operator = facts.operators[group.index];
      if (operator === undefined) return [];
      return { pass, index: group.index, summary: summarizeGroup(operator, group, own) };
    });
  });
  const withRows = listed.filter(({ summary }) => hasRows(summary));
  return listed.map(({ pass, index, summary }) => {
    const planned = outlines.find((outline) => isPassOfJoin(outline, index));
    const counting = withRows.find((other) => other.index === index);
    return {
      pass,
      ...summary,
      ...(planned && planned.index !== pass && { plannedPass: planned.index }),
      ...(counting && !hasRows(summary) && { countingPass: counting.pass }),
    };
  });
}

/** Returns an operator's own counts if `passes` have them, and otherwise the rows that follow from its neighbors. */
function summarizeGroup(
  operator: ProgramOperator,
  { index, name, occurrences }: Group,
  passes: readonly CountedPass[],
): Omit<PassOperator, 'pass'> {
  const isCounted = occurrences.some((each) => each.isCounted);
  const counted = isCounted ? summarizeOperator(operator, index, passes) : null;
  if (counted !== null) return counted;
  const { kind, where } = operator;
  return {
    kind,
    name,
    ...(where && { where }),
    rowsIn: sumIfKnown(occurrences.map(({ rowsIn }) => rowsIn)),
    rowsOut: sumIfKnown(occurrences.map(({ rowsOut }) => rowsOut)),
  };
}

function hasRows({ rowsIn, rowsOut }: Pick<PassOperator, 'rowsIn' | 'rowsOut'>): boolean {
  return rowsIn !== null || rowsOut !== null;
}

function isPassOfJoin({ join, operators }: PassOutline, index: number): boolean {
  return join !== undefined && operators?.chains.reduce[0]?.operator?.index === index;
}

/** Orders the groups by their last occurrences, so that an operator after a `union` follows all the branches. */
function groupByOperator(occurrences: readonly Occurrence[]): Group[] {
  const groups = new Map<number, Group>();
  for (const occurrence of occurrences) {
    const { index, name } = occurrence;
    const entry = groups.get(index) ?? { index, name, occurrences: [] };
    entry.occurrences.push(occurrence);
    groups.delete(index);
    groups.set(index, entry);
  }
  return [...groups.values()];
}

function findOccurrences(operators: readonly ProgramOperator[], pass: CountedPass): Occurrence[] {
  const chains = activeChains(pass);
  const countedSteps = chains.flatMap(({ steps }) => steps).filter(isCountedStep);
  const countsOf = (step: ChainStep): OperatorSummary | null => {
    if (step.operator === null || !isCountedStep(step)) return null;
    const { index } = step.operator;
    const operator = operators[index];
    // The counts of an operator in several chains are totals, which do not give the rows of one chain.
    const isShared = countedSteps.some(
      (other) => other !== step && other.operator?.index === index,
    );
    return operator === undefined || isShared ? null : summarizeOperator(operator, index, [pass]);
  };
  const inChains = chains.flatMap((chain) => {
    const rows = rowsBetweenSteps(chain, countsOf);
    return chain.steps.flatMap((step, at) => {
      if (step.operator === null) return [];
      const isCounted = isCountedStep(step);
      return {
        ...step.operator,
        isCounted,
        rowsIn: rows[at] ?? null,
        rowsOut: rows[at + 1] ?? null,
      };
    });
  });
  // One verdict tests several expectations, so they are not steps of a chain.
  const expectations = (pass.plan.operators?.counted ?? []).flatMap((index) => {
    const operator = operators[index];
    if (operator?.kind !== 'expect') return [];
    return { index, name: operator.name, isCounted: true, rowsIn: null, rowsOut: null };
  });
  return [...inChains, ...expectations];
}

/** Returns the chains of the join strategies that the driver has chosen. A single input forms one chain with the reduce side. */
function activeChains({ plan, result }: CountedPass): Chain[] {
  if (plan.operators === undefined) return [];
  const { inputs, reduce } = plan.operators.chains;
  const inMap = inputs.filter((_, at) => plan.inputs[at]?.isActive);
  const hasCounters = result.isPartial !== true;
  // The records of an input file need not be rows, but those that an earlier pass has stored are.
  const readsStoredRows = plan.inputs.every(
    ({ isActive, origin }) => !isActive || origin?.pass !== undefined,
  );
  const rowsIn =
    hasCounters && readsStoredRows ? (statisticsOf(result.counters).mapInputRecords ?? 0) : null;
  const rowsOut = hasCounters && doesMainWork(plan) ? recordsWritten(result.counters) : null;
  if (inMap.length === 1) return [{ steps: [...inMap.flat(), ...reduce], rowsIn, rowsOut }];
  return [
    ...inMap.map((steps) => ({ steps, rowsIn: null, rowsOut: null })),
    { steps: reduce, rowsIn: null, rowsOut },
  ];
}

/** Returns the rows that enter each step of a chain, followed by the rows that leave the last step. */
function rowsBetweenSteps(
  { steps, rowsIn, rowsOut }: Chain,
  countsOf: (step: ChainStep) => OperatorSummary | null,
): Rows[] {
  const rows: Rows[] = [rowsIn, ...steps.map(() => null)];
  const learn = (at: number, count: Rows = null): void => {
    rows[at] ??= count;
  };
  for (const [at, step] of steps.entries()) {
    const counts = countsOf(step);
    if (step.rows !== 'output-counted') learn(at, counts?.rowsIn);
    if (step.rows !== 'input-counted') learn(at + 1, counts?.rowsOut);
    if (step.rows === 'one-to-one') learn(at + 1, rows[at]);
  }
  learn(steps.length, rowsOut);
  for (let at = steps.length - 1; at >= 0; at--) {
    if (steps[at]?.rows === 'one-to-one') learn(at, rows[at + 1]);
  }
  return rows;
}

function isCountedStep({ rows }: ChainStep): boolean {
  return rows !== 'one-to-one' && rows !== 'unknown';
}

function sumIfKnown(counts: readonly Rows[]): Rows {
  return counts.every((count) => count !== null)
    ? counts.reduce((sum, count) => sum + count, 0)
    : null;
}
