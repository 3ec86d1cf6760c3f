// Cuts a logical plan into passes: one pass per shuffle, with the steps around it fused into its map and
// its reduce, as in FlumeJava (Chambers et al., PLDI 2010).
import { assert } from '@lisping/core';
import { LoopVariables } from '../logical/loop-variables.ts';
import type {
  ByteOrderNode,
  LoopNode,
  Node,
  Plan,
  ShuffleNode,
  SourceNode,
  StepNode,
  VariableNode,
  WriteNode,
} from '../logical/nodes.ts';
import { isGlobalAggregate, isShuffle, isStep, streamedParent } from '../logical/properties.ts';
import { countUses, parentsOf } from '../logical/traverse.ts';
import type { Block, Branch, FusedStep, Loop, MapOnlyPass, Pass, ShufflePass } from './pass.ts';

/** Takes a plan to which the rules have been applied. */
export function planPasses(plan: Plan): Block {
  const planner = new Planner(plan);
  for (const write of plan) planner.addOutput(write);
  return planner.program;
}

/** A shuffle, and the steps that run in its reduce. */
interface ReduceChain {
  readonly shuffle: ShuffleNode;
  readonly steps: readonly StepNode[];
}

class Planner {
  readonly program: (Pass | Loop)[] = [];
  readonly #uses: ReadonlyMap<Node, number>;
  readonly #variables: LoopVariables;
  readonly #stored = new Map<Node, Pass>();
  readonly #storedInOnePart = new Map<Node, Pass>();
  /** The sources and the steps for which a branch already has the counters. */
  readonly #counted: (SourceNode | StepNode)[] = [];
  /** The loops whose bodies are being planned, outermost first. */
  readonly #openLoops: { readonly variable: VariableNode; readonly body: (Pass | Loop)[] }[] = [];

  constructor(plan: Plan) {
    this.#uses = countUses(plan);
    this.#variables = new LoopVariables(plan);
  }

  addOutput(output: WriteNode): void {
    this.program.push({ ...this.#passInFixedOrder(output.parent), output });
  }

  /** Returns a new pass that gives the rows of a node in the same order on every engine. */
  #passInFixedOrder(node: Node): Pass {
    const chain = this.#reduceChainOf(node);
    if (chain !== null && this.#isUsedOnce(node)) return this.#shufflePass(chain);
    const branches = this.#branches(node);
    if (branches.every(({ source }) => source.kind === 'input')) return mapOnlyPass(branches);
    const shuffle = inByteOrder('write', node, { isInOnePart: false });
    return { kind: 'shuffle', shuffle, inputs: [branches], steps: [], sample: null, output: null };
  }

  /** Returns null unless a node is a shuffle, or a step that can run in the reduce of one. */
  #reduceChainOf(node: Node): ReduceChain | null {
    if (isShuffle(node)) return { shuffle: node, steps: [] };
    if (!isStep(node)) return null;
    const parent = streamedParent(node);
    if (!this.#isUsedOnce(parent) || this.#isInOuterBlock(parent, node)) return null;
    const chain = this.#reduceChainOf(parent);
    return chain && { ...chain, steps: [...chain.steps, node] };
  }

  #shufflePass({ shuffle, steps }: ReduceChain): ShufflePass {
    const inputs = parentsOf(shuffle).map((parent) => this.#branchesFor(shuffle, parent));
    const sample =
      shuffle.kind === 'totalSort' ? this.#store({ ...shuffle, kind: 'sample' }) : null;
    const fused = steps.map((step) => this.#fuse(step));
    return { kind: 'shuffle', shuffle, inputs, steps: fused, sample, output: null };
  }

  /** Returns what map tasks must do to get the rows of a node. */
  #branches(node: Node): Branch[] {
    if (node.kind === 'loop' || this.#reduceChainOf(node) !== null)
      return [branchReading(this.#store(node))];
    if (node.kind === 'read' || node.kind === 'rows')
      return [{ source: { kind: 'input', node, isRepeated: this.#markCounted(node) }, steps: [] }];
    if (node.kind === 'variable')
      return [{ source: { kind: 'variable', variable: node }, steps: [] }];
    if (node.kind === 'union')
      return node.parents.flatMap((parent) => this.#branchesFor(node, parent));
    assert(isStep(node), 'the rules have replaced every other node');
    const branches = this.#branchesFor(node, streamedParent(node));
    const step = this.#fuse(node);
    return branches.map(({ source, steps }) => ({ source, steps: [...steps, step] }));
  }

  /** Rows that a loop does not change are computed once, and stored before the loop. */
  #branchesFor(user: Node, node: Node): Branch[] {
    const isInvariant = node.kind !== 'variable' && this.#isInOuterBlock(node, user);
    return isInvariant ? [branchReading(this.#store(node))] : this.#branches(node);
  }

  #fuse(node: StepNode): FusedStep {
    return {
      node,
      isRepeated: this.#markCounted(node),
      side: node.kind === 'broadcastJoin' ? this.#storeInOnePart(node.other) : null,
    };
  }

  /** Returns the pass whose output is the rows of a node. It is planned only once. */
  #store(node: Node): Pass {
    const pass = this.#stored.get(node) ?? this.#planStorage(node);
    this.#stored.set(node, pass);
    return pass;
  }

  #planStorage(node: Node): Pass {
    if (node.kind === 'loop') return this.#planLoop(node).next;
    const chain = this.#reduceChainOf(node);
    const pass = chain === null ? mapOnlyPass(this.#branches(node)) : this.#shufflePass(chain);
    this.#blockOf(node).push(pass);
    return pass;
  }

  /** Returns a pass that has the rows of a node in one part, in a fixed order. */
  #storeInOnePart(node: Node): Pass {
    const chain = this.#reduceChainOf(node);
    if (chain !== null && isGlobalAggregate(chain.shuffle)) return this.#store(node);
    const pass =
      this.#storedInOnePart.get(node) ??
      this.#store(inByteOrder('collect for broadcast', node, { isInOnePart: true }));
    this.#storedInOnePart.set(node, pass);
    return pass;
  }

  #planLoop(node: LoopNode): Loop {
    const initial = this.#store(node.initial);
    const body: (Pass | Loop)[] = [];
    this.#openLoops.push({ variable: node.variable, body });
    let next = this.#store(node.next);
    // The driver carries over the output of a pass of this body, and not that of another loop.
    if (!body.includes(next)) {
      next = mapOnlyPass([branchReading(next)]);
      body.push(next);
    }
    const changes = node.changes && this.#store(node.changes);
    this.#openLoops.pop();
    const loop: Loop = { kind: 'loop', node, body, initial, next, changes };
    this.#blockOf(node).push(loop);
    return loop;
  }

  /** Returns the outermost block in which a node can be computed. */
  #blockOf(node: Node): (Pass | Loop)[] {
    const variables = this.#variables.of(node);
    return (
      this.#openLoops.findLast(({ variable }) => variables.has(variable))?.body ?? this.program
    );
  }

  /** Whether `user` depends on a loop that its parent `node` does not depend on. */
  #isInOuterBlock(node: Node, user: Node): boolean {
    return this.#variables.of(node).size < this.#variables.of(user).size;
  }

  #isUsedOnce(node: Node): boolean {
    return this.#uses.get(node) === 1;
  }

  /** Returns whether an earlier branch already has the counters. */
  #markCounted(node: SourceNode | StepNode): boolean {
    const isKnown = this.#counted.some((counted) => countsAlike(counted, node));
    if (!isKnown) this.#counted.push(node);
    return isKnown;
  }
}

/** A rule may copy a step. The copy has the same call, and the same function, which does the counting. */
function countsAlike(a: Node, b: Node): boolean {
  return a === b || ('f' in a && 'f' in b && a.call === b.call && a.f === b.f);
}

function mapOnlyPass(branches: readonly Branch[]): MapOnlyPass {
  return { kind: 'map-only', branches, output: null };
}

function branchReading(pass: Pass): Branch {
  return { source: { kind: 'pass', pass }, steps: [] };
}

/** `purpose` is shown in place of a method. */
function inByteOrder(
  purpose: string,
  parent: Node,
  { isInOnePart }: Pick<ByteOrderNode, 'isInOnePart'>,
): ByteOrderNode {
  const call = { method: purpose, site: parent.call.site };
  return { kind: 'byteOrder', call, parent, isInOnePart };
}
