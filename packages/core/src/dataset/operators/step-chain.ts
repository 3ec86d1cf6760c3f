// Chains the steps of a task. Each step normally calls the next, which lets V8 inline them, but
// thousands of such calls would overflow the stack. So in a long chain, a loop calls the steps that
// give at most one row for each row. The planner limits the others (logical/task-sizes.ts).
import type { StepNode } from '../logical/nodes.ts';
import { isOneToOne } from '../logical/properties.ts';
import type { Consumer } from './row-counter.ts';

export interface ChainedStep {
  readonly node: StepNode;
  /** Opens the step in front of `next`. */
  readonly open: (next: Consumer) => Consumer;
}

const SHORT_CHAIN_STEPS = 200;

/** Opens the steps in front of `last`, from the last to the first. */
export function openChain(steps: readonly ChainedStep[], last: Consumer): Consumer {
  let next = last;
  let loop: StepLoop | null = null;
  for (const { node, open } of steps.toReversed()) {
    if (steps.length > SHORT_CHAIN_STEPS && givesAtMostOneRow(node)) {
      loop ??= new StepLoop(next);
      loop.prepend(open);
      next = loop;
    } else {
      loop = null;
      next = open(next);
    }
  }
  return next;
}

function givesAtMostOneRow(node: StepNode): boolean {
  return isOneToOne(node) || ['filter', 'keyFilter', 'outcome', 'search'].includes(node.kind);
}

const NO_ROW = Symbol('no row');

/** Passes each row through consecutive steps, each of which returns before the next is called. */
class StepLoop implements Consumer {
  readonly #next: Consumer;
  /** From the last to the first. */
  readonly #steps: Consumer[] = [];
  /** What the latest step has given. */
  #row: unknown = NO_ROW;
  #rows = 0;

  constructor(next: Consumer) {
    this.#next = next;
  }

  prepend(open: ChainedStep['open']): void {
    const step = open({
      push: (row) => {
        this.#row = row;
      },
      end: (rows) => {
        this.#rows = rows;
      },
    });
    this.#steps.push(step);
  }

  readonly push = (first: unknown): void => {
    let row = first;
    for (let at = this.#steps.length - 1; at >= 0; at--) {
      this.#row = NO_ROW;
      this.#steps[at]?.push(row);
      if (this.#row === NO_ROW) return;
      row = this.#row;
    }
    this.#next.push(row);
  };

  readonly end = (rows: number): void => {
    this.#rows = rows;
    for (const step of this.#steps.toReversed()) step.end(this.#rows);
    this.#next.end(this.#rows);
  };
}
