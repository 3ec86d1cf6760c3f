// Counts the rows into and out of the operators of one pass, and reports them at the end of each
// task.
//
// Each operator counts the rows that it emits. When the task ends, it passes that number to the
// next operator, as the number of its input. In `read → filter → flatMap`, the read reports 100
// rows to the filter, and the filter 5 to the flatMap.
//
// The counts travel as counters, so a retried attempt counts once on every engine. Counting changes
// no plan: where an optimization hides a figure, the summary says so, and does not guess. Time is
// measured only for a whole pass, since a task pushes each row through all its operators.
import {
  adaptParsers,
  counterOf,
  encodeUtf8,
  failedRowsCounterOf,
  hashKey,
  keyTypeCounterOf,
  rowCountersOf,
  RowCounts,
  type Context,
  type InputFormat,
  type PassChains,
} from '@lisping/core';
import { specialize } from '@lisping/core/formats';
import type { MethodCall } from '../logical/call.ts';
import type { Node, ShuffleNode, StepNode } from '../logical/nodes.ts';
import { isListed, isOneToOne } from '../logical/properties.ts';
import { countExtraLines } from '../logical/rejected.ts';
import type { FusedStep } from '../planner/pass.ts';
import { buildSideOf } from './joins/matching.ts';
import type { Push } from './operator.ts';

/** An operator that a task has opened, with the operators after it. */
export interface Consumer {
  readonly push: Push;
  /** Takes the number of input rows, when the task ends. */
  readonly end: (rows: number) => void;
}

interface Counted {
  /** The index of the operator in `RowCounter.calls`. */
  readonly position: number;
  readonly counts: RowCounts;
}

/**
 * The row counts of a pass's operators. A job runs one task at a time, so each task resets and
 * reuses them.
 */
export class RowCounter {
  /** The calls of the counted operators. A counter names an operator by its index in this list. */
  readonly calls: readonly MethodCall[];
  readonly #counts: ReadonlyMap<MethodCall, Counted>;
  /** The counts that the current task has asked for. It may run one of thousands of branches. */
  readonly #used = new Set<Counted>();

  constructor({ inputs, reduce }: PassChains, operatorCalls: readonly MethodCall[]) {
    const counted = [...inputs.flat(), ...reduce].filter(({ isCounted }) => isCounted);
    const indexes = [...new Set(counted.map(({ index }) => index))].toSorted((a, b) => a - b);
    this.calls = indexes.flatMap((index) => operatorCalls[index] ?? []);
    this.#counts = new Map(
      this.calls.map((call, position) => [call, { position, counts: new RowCounts() }]),
    );
  }

  beginTask(): void {
    for (const { counts } of this.#used) Object.assign(counts, new RowCounts());
    this.#used.clear();
  }

  endTask(context: Context): void {
    for (const { position, counts } of [...this.#used].toSorted((a, b) => a.position - b.position))
      for (const [name, n] of rowCountersOf(position, counts)) context.count?.(name, n);
  }

  /** Implements `Task.reportFailed`. */
  reportFailed(context: Context, rule: MethodCall, rows: number): void {
    if (rows > 0) context.count?.(failedRowsCounterOf(this.calls.indexOf(rule)), rows);
  }

  /**
   * Returns a format of `tryRead` that also reports the extra lines of the records that it rejects.
   * The driver needs them to compare the counts with a `maxRejected`.
   */
  countingExtraLines(format: InputFormat<unknown>, read: MethodCall): InputFormat<unknown> {
    const counter = failedRowsCounterOf(this.calls.indexOf(read));
    return adaptParsers(format, ({ emit, context }) => {
      const reject: typeof context.reject = (record) => {
        const lines = countExtraLines(record.text);
        if (lines > 0) context.count(counter, lines);
        context.reject?.(record);
      };
      return { emit, context: { ...context, reject } };
    });
  }

  /** Implements `Task.reportKeyType`. */
  reportKeyType(context: Context, join: MethodCall, type: string, isFound: boolean): void {
    const id = encodeUtf8(`${this.calls.indexOf(join)} ${type}`);
    context.count?.(keyTypeCounterOf(hashKey(id, 0, id.length), isFound), 1);
  }

  /**
   * Returns the counts of a node's operator. Nothing reports them if the node is not listed, or if
   * it repeats a step that another branch counts. A runtime filter shares the counts of its join.
   */
  countsOf(node: Node, isRepeated = false): RowCounts {
    const isCounted = !isRepeated && (isListed(node) || node.kind === 'runtimeFilter');
    const counted = isCounted ? this.#counts.get(node.call) : undefined;
    if (counted === undefined) return new RowCounts();
    this.#used.add(counted);
    return counted.counts;
  }

  /** Opens a step in front of `next`. */
  aroundStep(
    { node, isRepeated }: FusedStep,
    open: (push: Push) => Push,
    next: Consumer,
  ): Consumer {
    const counts = this.countsOf(node, isRepeated);
    const input = takesSecond(node) ? 'secondIn' : 'in';
    // A step such as `map` emits as many rows as it takes, and so needs no call for each row.
    const emitted = isOneToOne(node) ? null : { out: 0 };
    return {
      push: open(emitted === null ? next.push : countingOut(node, emitted, next.push)),
      end(rowsIn) {
        const rowsOut = emitted?.out ?? rowsIn;
        counts[input] += rowsIn;
        // The rows that pass a runtime filter go on to the shuffle of its join, which counts them
        // as its input.
        if (node.kind === 'runtimeFilter') counts[input] -= rowsOut;
        else counts.out += rowsOut;
        next.end(rowsOut);
      },
    };
  }

  /** Wraps the map side of a shuffle for its parent at index `at`. */
  beforeShuffle(node: ShuffleNode, at: number, push: Push): Consumer {
    const end = (rows: number): void => {
      this.countsOf(node)[at === 0 ? 'in' : 'secondIn'] += rows;
    };
    return { push, end };
  }

  /**
   * Accounts for rows that the file reader has dropped on behalf of the `skipped` steps, and
   * returns how many of them count as input of the first step. If only one of the steps can drop
   * rows, all do. With several, it is unknown how far a row would have come, so the rows count as
   * `droppedEarly` instead.
   */
  addDropped(skipped: readonly FusedStep[], rows: number): number {
    if (skipped.filter(({ node }) => !isOneToOne(node)).length <= 1) return rows;
    for (const { node, isRepeated } of skipped)
      this.countsOf(node, isRepeated).droppedEarly += rows;
    return 0;
  }
}

/**
 * Returns a format of `tryRead` that also counts the records that it does not emit, and those that
 * it rejects.
 */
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

/**
 * Returns true if a step's input is the `b` of `a.join(b)`, as when `a` is broadcast and `b` is
 * streamed past it.
 */
function takesSecond(node: StepNode): boolean {
  if (node.kind === 'broadcastJoin') return buildSideOf(node) === 'left';
  return node.kind === 'runtimeFilter' && node.side === 'other';
}

type Emitted = Pick<RowCounts, 'out'>;

/**
 * Counts the rows that a node emits. Each node gets its own copy of the code, so that V8 can inline
 * `push`.
 */
export function countingOut({ kind, call }: Node, emitted: Emitted, push: Push): Push {
  const wrap = specialize(kind + call.site, (counts: Emitted, next: Push): Push => (row) => {
    counts.out++;
    next(row);
  });
  return wrap(emitted, push);
}
