// Counts the rows into and out of the operators of one pass, and reports them at the end of each task (ADR 88).
import {
  adaptParsers,
  counterOf,
  failedRowsCounterOf,
  rowCountersOf,
  RowCounts,
  type Context,
  type InputFormat,
} from '@lisping/core';
import type { MethodCall } from '../logical/call.ts';
import { isGrouping, toleratesFailures } from '../logical/program-operators.ts';
import type { Node, ShuffleNode, StepNode } from '../logical/nodes.ts';
import { branchesOf, type FusedStep, type Pass, type Source } from '../planner/pass.ts';
import { buildSideOf } from './joins/matching.ts';
import type { Push } from './operator.ts';

const COUNTED_STEPS: readonly StepNode['kind'][] = [
  'filter',
  'tryMap',
  'broadcastJoin',
  'runtimeFilter',
];

/** The row counts of a pass's operators. A job runs one task at a time, so each task resets and reuses them. */
export class RowCounter {
  /** The calls of the counted operators. A counter names an operator by its index in this list. */
  readonly calls: readonly MethodCall[];
  readonly #counts: ReadonlyMap<MethodCall, RowCounts>;

  constructor(pass: Pass, isCounted: (source: Source) => boolean) {
    const ofSteps = (steps: readonly FusedStep[]): Node[] =>
      steps.filter(isCountedStep).map(({ node }) => node);
    const inMap = branchesOf(pass).flatMap(({ source, steps }) => [
      ...(source.kind === 'input' && source.node.kind === 'read' && isCounted(source)
        ? [source.node]
        : []),
      ...ofSteps(steps),
    ]);
    const inReduce =
      pass.kind === 'map-only'
        ? []
        : [...[pass.shuffle].filter(isCountedShuffle), ...ofSteps(pass.steps)];
    const rules =
      pass.kind === 'shuffle' && pass.shuffle.kind === 'verdict'
        ? pass.shuffle.expectations.filter(toleratesFailures)
        : [];
    this.calls = [...new Set([...inMap, ...inReduce, ...rules].map(({ call }) => call))];
    this.#counts = new Map(this.calls.map((call) => [call, new RowCounts()]));
  }

  beginTask(): void {
    for (const counts of this.#counts.values()) Object.assign(counts, new RowCounts());
  }

  endTask(context: Context): void {
    for (const [position, counts] of [...this.#counts.values()].entries())
      for (const [name, n] of rowCountersOf(position, counts)) context.count?.(name, n);
  }

  /** Implements `Task.reportFailed`. */
  reportFailed(context: Context, rule: MethodCall, rows: number): void {
    if (rows > 0) context.count?.(failedRowsCounterOf(this.calls.indexOf(rule)), rows);
  }

  /** Returns the counts of an operator. If the pass does not count it, nothing reports them. */
  of({ call }: Node): RowCounts {
    return this.#counts.get(call) ?? new RowCounts();
  }

  ofStep(step: FusedStep): RowCounts {
    return isCountedStep(step) ? this.of(step.node) : new RowCounts();
  }

  /** Opens a step between the counters of its input and its output. */
  aroundStep(step: FusedStep, open: (push: Push) => Push, push: Push): Push {
    if (!isCountedStep(step)) return open(push);
    const { node } = step;
    const counts = this.of(node);
    // A runtime filter drops rows without a match before the shuffle of a join, and shares that join's counts. The
    // shuffle counts the rows that pass, so the filter must add only those that it drops. It adds 1 to the join's input
    // for each row, and subtracts 1 again if the row passes.
    const toNext =
      node.kind === 'runtimeFilter'
        ? countingIn(counts, node, -1, push)
        : countingOut(counts, push);
    return countingIn(counts, node, 1, open(toNext));
  }

  /** Wraps the map side of a shuffle for its parent at index `at`. */
  beforeShuffle(node: ShuffleNode, at: number, push: Push): Push {
    if (!isCountedShuffle(node)) return push;
    return at === 0
      ? countingFirst(this.of(node), 1, push)
      : countingSecond(this.of(node), 1, push);
  }

  afterShuffle(node: ShuffleNode, push: Push): Push {
    return isCountedShuffle(node) ? countingOut(this.of(node), push) : push;
  }

  /**
   * Counts rows that the file reader has dropped on behalf of the `skipped` filters and joins. With one such step, they
   * count as its input. With several, it is unknown how far a row would have come, so they count as `droppedEarly`.
   */
  addDropped(skipped: readonly FusedStep[], rows: number): void {
    for (const step of skipped) {
      const counts = this.ofStep(step);
      if (skipped.length > 1) counts.droppedEarly += rows;
      else if (takesSecond(step.node)) counts.secondIn += rows;
      else counts.in += rows;
    }
  }
}

/** Returns a format of `tryRead` that also counts the records that it does not emit, and those that it rejects. */
export function countingRejected(
  format: InputFormat<unknown>,
  counts: RowCounts,
): InputFormat<unknown> {
  return adaptParsers(format, ({ emit, context }) => {
    const count: typeof context.count = (name, n) => {
      if (name === counterOf('inputRecords')) counts.in += n;
      if (name === counterOf('rejectedRecords')) counts.rejected += n;
      context.count(name, n);
    };
    return { emit, context: { ...context, count } };
  });
}

/** A step that several branches repeat is counted in only one of them. */
export function isCountedStep({ node, isRepeated }: FusedStep): boolean {
  return !isRepeated && COUNTED_STEPS.includes(node.kind);
}

export function isCountedShuffle(node: ShuffleNode): boolean {
  return node.kind === 'join' || isGrouping(node);
}

/** Returns true if a step's input is the `b` of `a.join(b)`, as when `a` is broadcast and `b` is streamed past it. */
export function takesSecond(node: StepNode): boolean {
  if (node.kind === 'broadcastJoin') return buildSideOf(node) === 'left';
  return node.kind === 'runtimeFilter' && node.side === 'other';
}

function countingIn(counts: RowCounts, node: StepNode, n: number, push: Push): Push {
  return takesSecond(node) ? countingSecond(counts, n, push) : countingFirst(counts, n, push);
}

// Each count has a function of its own, since a computed property name would be slow.

function countingFirst(counts: RowCounts, n: number, push: Push): Push {
  return (row) => {
    counts.in += n;
    push(row);
  };
}

function countingSecond(counts: RowCounts, n: number, push: Push): Push {
  return (row) => {
    counts.secondIn += n;
    push(row);
  };
}

function countingOut(counts: RowCounts, push: Push): Push {
  return (row) => {
    counts.out++;
    push(row);
  };
}
