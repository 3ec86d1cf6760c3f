// Measures how much of a plan the map tasks of one pass would run, before the planner builds it.
//
// A branch is one input of a pass: a source, and the steps that follow it. A dataset that is used
// twice is computed twice, so `rows.filter(f).union(rows.filter(g))` has twice the branches of
// `rows`. After 20 such unions, a pass would have a million branches.
import { formatCount, type LispingError } from '@lisping/core';
import { callError } from './call.ts';
import type { Node, Plan } from './nodes.ts';
import { isAdaptiveJoin, isStep, streamedParent } from './properties.ts';
import { countUses, nodesOf } from './traverse.ts';

const BRANCHES_MAX = 10_000;
const STEPS_MAX = 500_000;
/**
 * A step that may give several rows for one calls the next step for each of them, and so stays on
 * the stack. Node's main thread has room for about 1,500 such steps.
 */
const NESTED_STEPS_MAX = 1000;

/** The work that gives the rows of a node, from the nearest sources and stored rows. */
export interface TaskSize {
  /** The branches, for all strategies of the joins. */
  readonly branches: number;
  /** The steps of all branches together. */
  readonly steps: number;
  /** The most calls of `flatMap` and joins in one branch. */
  readonly nestedSteps: number;
  /** The joins among the steps whose strategy the driver chooses. */
  readonly adaptiveJoins: number;
}

const ONE_SOURCE: TaskSize = { branches: 1, steps: 0, nestedSteps: 0, adaptiveJoins: 0 };

/** Measures nodes. Each node must be added after its parents. */
export class TaskSizes {
  readonly #sizes = new Map<Node, TaskSize>();
  /** The nodes that can run in the reduce tasks of a join. The planner stores a shared one. */
  readonly #inReduce = new Set<Node>();

  /** A node that has not been added counts as stored. */
  of(node: Node): TaskSize {
    return this.#sizes.get(node) ?? ONE_SOURCE;
  }

  /** Returns the size of a node, which has `uses` consumers. */
  add(node: Node, uses: number | undefined): TaskSize {
    const size = this.#measure(node);
    const isInReduce = isStep(node)
      ? this.#inReduce.has(streamedParent(node))
      : isAdaptiveJoin(node);
    if (isInReduce && uses !== 1) return size;
    if (isInReduce) this.#inReduce.add(node);
    this.#sizes.set(node, size);
    return size;
  }

  #measure(node: Node): TaskSize {
    if (node.kind === 'union') return node.parents.map((each) => this.of(each)).reduce(sumOf);
    // Most sorts are removed later, and the steps around them then run in one task.
    if (node.kind === 'sort') return this.of(node.parent);
    if (isStep(node)) {
      const isNested = node.kind === 'flatMap' || node.kind === 'broadcastJoin';
      return withStep(this.of(streamedParent(node)), { isNested });
    }
    if (node.kind !== 'join' || node.strategy === 'shuffle') return ONE_SOURCE;
    const left = this.of(node.left);
    if (!isAdaptiveJoin(node)) return withStep(left, { isNested: true });
    // One branch reads the result of the shuffle. The others stream a side past a broadcast.
    const streamed = node.type === 'inner' ? sumOf(left, this.of(node.other)) : left;
    return sumOf(withStep(streamed, { isNested: true }), { ...ONE_SOURCE, adaptiveJoins: 1 });
  }
}

function sumOf(a: TaskSize, b: TaskSize): TaskSize {
  return {
    branches: a.branches + b.branches,
    steps: a.steps + b.steps,
    nestedSteps: Math.max(a.nestedSteps, b.nestedSteps),
    adaptiveJoins: a.adaptiveJoins + b.adaptiveJoins,
  };
}

function withStep(size: TaskSize, { isNested }: { readonly isNested: boolean }): TaskSize {
  const nestedSteps = size.nestedSteps + (isNested ? 1 : 0);
  return { ...size, steps: size.steps + size.branches, nestedSteps };
}

/** Returns the error for the first node that makes a pass too large, or null if there is none. */
export function findOversizedPass(plan: Plan): LispingError | null {
  const uses = countUses(plan);
  const sizes = new TaskSizes();
  for (const node of nodesOf(plan)) {
    const excess = describeExcess(sizes.add(node, uses.get(node)));
    if (excess === null) continue;
    const message = `${node.call.method}() gives one pass more than ${excess.limit}`;
    return callError(node.call, 'LISPING_E_JOB_SHAPE', message, { hint: excess.hint });
  }
  return null;
}

function describeExcess(size: TaskSize): { limit: string; hint: string } | null {
  if (size.branches > BRANCHES_MAX) {
    return {
      limit: `${formatCount(BRANCHES_MAX)} branches`,
      hint: 'Each use of a dataset repeats its steps in a branch of its own. Store a result that is used again, as in `a.union(b).cache()`. Stored rows are one branch.',
    };
  }
  if (size.steps > STEPS_MAX) {
    return {
      limit: `${formatCount(STEPS_MAX)} steps in all its branches`,
      hint: 'Each branch of a union repeats the steps that follow the union. Store its rows first, as in `a.union(b).cache()`.',
    };
  }
  if (size.nestedSteps > NESTED_STEPS_MAX) {
    return {
      limit: `${formatCount(NESTED_STEPS_MAX)} consecutive flatMap() calls and joins`,
      hint: 'Call cache() after every few hundred of them, which starts a new pass.',
    };
  }
  return null;
}
