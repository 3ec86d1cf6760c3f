// Turns nodes into passes: one pass per shuffle, with the steps around it fused into its map and its
// reduce, as in FlumeJava.
import { recordText } from '@lisping/core';
import { rowOf, sortable } from '../operators/keys.ts';
import { nodeOf, parentsOf, type Node, type Shuffle, type Step } from '../operators/node.ts';
import { Operator } from '../operators/operator.ts';
import type { Block, Branch, FusedStep, Loop, Pass } from './pass.ts';

export class Planner {
  readonly program: Block = [];
  /** The number of uses of each node, by other nodes and by outputs. */
  readonly #uses = new Map<Node, number>();
  readonly #stored = new Map<Node, Pass>();
  readonly #storedInOnePart = new Map<Node, Pass>();
  readonly #counted = new Set<Node | Operator>();
  /** The loops whose bodies are being planned, outermost first. */
  readonly #loops: Loop[] = [];

  constructor(roots: readonly Node[]) {
    const visit = (node: Node): void => {
      this.#uses.set(node, (this.#uses.get(node) ?? 0) + 1);
      // A sort is never stored. Each of its users reads its parent, so each counts as a use of that.
      if (this.#uses.get(node) === 1 || node.kind === 'sort') parentsOf(node).forEach(visit);
    };
    roots.forEach(visit);
  }

  /** Adds a pass that computes `node` to the outermost block in which it can run. */
  add<T extends Pass | Loop>(node: Node, pass: T): T {
    (
      this.#loops.findLast((loop) => node.variables.has(loop.node.variable))?.body ?? this.program
    ).push(pass);
    return pass;
  }

  isUsedOnce(node: Node): boolean {
    return this.#uses.get(node) === 1 && (node.kind !== 'sort' || this.isUsedOnce(node.parent));
  }

  /** Whether a node is a shuffle, or a step that can run in the reduce of one. */
  isInReduce(node: Node): boolean {
    if (node.kind === 'sort') return this.isInReduce(node.parent);
    if (node.kind !== 'step') return node.kind === 'shuffle';
    const { parent } = node;
    return (
      this.isUsedOnce(parent) &&
      parent.variables.size === node.variables.size &&
      this.isInReduce(parent)
    );
  }

  /** Returns a new pass whose reduce gives the rows of a node that `isInReduce`. */
  reducePass(node: Node): Pass {
    if (node.kind === 'shuffle') {
      return {
        inputs: node.inputs.map((input) => this.#branchesFor(node, input.node)),
        shuffle: node,
        steps: [],
      };
    }
    const pass = this.reducePass(parentsOf(node)[0]!);
    return node.kind === 'step' ? { ...pass, steps: [...pass.steps, this.fuse(node)] } : pass;
  }

  /** Returns what map tasks must do to get the rows of a node. */
  branches(node: Node): Branch[] {
    if (node.kind === 'loop' || this.isInReduce(node))
      return this.#branchesReading(this.#store(node));
    if (node.kind === 'read' || node.kind === 'rows')
      return [{ source: { kind: 'input', node, isRepeated: this.#markCounted(node) }, steps: [] }];
    if (node.kind === 'variable') {
      const loop = this.#loops.find((each) => each.node.variable === node)!;
      return [{ source: { kind: 'variable', loop }, steps: [] }];
    }
    if (node.kind !== 'step')
      return parentsOf(node).flatMap((parent) => this.#branchesFor(node, parent));
    const branches = this.#branchesFor(node, node.parent);
    const step = this.fuse(node);
    return branches.map(({ source, steps }) => ({ source, steps: [...steps, step] }));
  }

  fuse(node: Node<Step>): FusedStep {
    return {
      node,
      isRepeated: this.#markCounted(node.operator),
      side: node.side ? this.#storeInOnePart(node.side) : null,
    };
  }

  /** What a loop does not change is stored before the loop. */
  #branchesFor(user: Node, node: Node): Branch[] {
    const isInvariant = node.variables.size < user.variables.size && node.kind !== 'variable';
    return isInvariant ? this.#branchesReading(this.#store(node)) : this.branches(node);
  }

  #branchesReading(pass: Pass): Branch[] {
    return [{ source: { kind: 'pass', pass }, steps: [] }];
  }

  /** Returns whether an earlier branch already has the counters of a node or an operator. */
  #markCounted(counting: Node | Operator): boolean {
    const isKnown = this.#counted.has(counting);
    this.#counted.add(counting);
    return isKnown;
  }

  /** Returns the pass whose output is the rows of a node. */
  #store(node: Node): Pass {
    if (node.kind === 'sort') return this.#store(node.parent);
    let pass = this.#stored.get(node);
    if (node.kind === 'loop') pass ??= this.#planLoop(node);
    pass ??= this.add(
      node,
      this.isInReduce(node) ? this.reducePass(node) : mapOnlyPass(this.branches(node)),
    );
    this.#stored.set(node, pass);
    return pass;
  }

  /** Returns a pass that has the rows of a node in one part, in a fixed order. */
  #storeInOnePart(node: Node): Pass {
    let base = node;
    while (this.isInReduce(base) && base.kind !== 'shuffle') base = parentsOf(base)[0]!;
    if (base.kind === 'shuffle' && base.single === 'always') return this.#store(node);
    const pass =
      this.#storedInOnePart.get(node) ??
      this.add(node, this.reducePass(inByteOrder('collect for broadcast', node, 'if-any')));
    this.#storedInOnePart.set(node, pass);
    return pass;
  }

  #planLoop(node: Loop['node']): Pass {
    const loop: Loop = { node, initial: this.#store(node.initial), body: [] };
    this.#loops.push(loop);
    // The driver carries over the output of a pass of this body, and not that of another loop.
    let next = this.#store(node.next);
    if (!loop.body.includes(next))
      loop.body.push((next = mapOnlyPass(this.#branchesReading(next))));
    loop.changes = node.changes === null ? undefined : this.#store(node.changes);
    this.#loops.pop();
    this.add(node, loop);
    return (loop.next = next);
  }
}

export function mapOnlyPass(branches: readonly Branch[]): Pass {
  return { inputs: [branches], shuffle: null, steps: [] };
}

/** A shuffle whose keys are whole rows, after their sort keys. It gives the rows in that order. */
export function sortShuffle(
  operator: Operator,
  node: Node,
  keyOf: (row: unknown) => string,
  detail: string,
  single?: Shuffle['single'],
): Node<Shuffle> {
  const shuffle: Shuffle = {
    kind: 'shuffle',
    inputs: [{ node, open: (emit) => (row) => emit(sortable(keyOf(row), row), '') }],
    ...(single && { single }),
    open: (push) => (key, copies) => {
      const row = rowOf(key);
      for (const _ of copies) push(row);
    },
    showKey: (key) => recordText(rowOf(key)),
  };
  return nodeOf(operator, shuffle, detail);
}

/** Gives rows an order that does not depend on how earlier passes were divided. */
export function inByteOrder(name: string, node: Node, single?: Shuffle['single']): Node<Shuffle> {
  return sortShuffle(new Operator(name, node.operator.site), node, () => '', '', single);
}
