// Cuts a logical plan into passes: one pass per shuffle, with the steps around it fused into its
// map and its reduce, as in FlumeJava (Chambers et al., PLDI 2010).
//
// For example, `read(…).filter(f).distinct().map(g)` is one pass: `f` runs in its map tasks, and
// `g` in its reduce tasks. A step is an operator that takes one row at a time. A branch is one
// input of a pass: a source and its map steps. An adaptive join is one that the driver may turn
// into a broadcast at run time, so both ways are planned.
//
// The methods that follow the plan to its sources are generators, so that a long program cannot
// overflow the stack (logical/recursion.ts).
import { type FinalShuffle, assert, WHOLE } from '@lisping/core';
import type { MethodCall } from '../logical/call.ts';
import { LoopVariables } from '../logical/loop-variables.ts';
import type {
  ByteOrderNode,
  JoinNode,
  LoopNode,
  Node,
  Plan,
  ShuffleNode,
  SourceNode,
  StepNode,
  TotalSortNode,
  VariableNode,
  WriteNode,
} from '../logical/nodes.ts';
import { functionsOf } from '../logical/parent-uses.ts';
import {
  groupsOf,
  hasOneReduce,
  isAdaptiveJoin,
  isGlobalAggregate,
  isShuffle,
  isStep,
  streamedParent,
} from '../logical/properties.ts';
import { descend, evaluate, type Recursion } from '../logical/recursion.ts';
import { countUses, nodesOf, parentsOf } from '../logical/traverse.ts';
import { planAlternatives } from './adaptive-join.ts';
import { joinInput, pruning, validated } from './copies.ts';
import {
  branchFrom,
  branchReading,
  mapOnlyPass,
  repeated,
  shufflePass,
  withSteps,
  type JoinPasses,
  type Block,
  type Branch,
  type FusedStep,
  type Loop,
  type Pass,
  type ShufflePass,
} from './pass.ts';

/** Cuts a plan into passes and loops. The rules must already have been applied to the plan. */
export function planPasses(plan: Plan): Block {
  const planner = new Planner(plan);
  for (const write of plan) evaluate(planner.addOutput(write));
  evaluate(planner.addDeferredVerdicts());
  return planner.program;
}

/** A shuffle, and the steps that run in its reduce. */
interface ReduceChain {
  readonly shuffle: ShuffleNode;
  readonly steps: readonly StepNode[];
}

/**
 * The shuffle pass of an adaptive join, and the branches that produce the same rows after a
 * broadcast.
 */
interface AdaptivePlan {
  readonly pass: ShufflePass & { readonly join: JoinPasses };
  readonly broadcast: readonly Branch[];
}

/** A branch to which the planner still appends steps. */
interface OpenBranch extends Branch {
  readonly steps: FusedStep[];
}

class Planner {
  readonly program: (Pass | Loop)[] = [];
  readonly #uses: ReadonlyMap<Node, number>;
  readonly #variables: LoopVariables;
  /** The steps that can run in the reduce tasks of the shuffle before them. */
  readonly #reduceSteps = new Set<Node>();
  /** The pass that stores the rows of each node. */
  readonly #stored = new Map<Node, Pass>();
  /** The pass that collects the rows of each node in one part, for a broadcast. */
  readonly #storedInOnePart = new Map<Node, Pass>();
  /** Caches the results of `#branchesOfAdaptive`, so that each join is planned only once. */
  readonly #fused = new Map<Node, readonly Branch[]>();
  /**
   * For each adaptive join that leads to an output: its fraction of the memory limit for broadcast
   * tables. That limit is the same on every host, since the strategy of such a join decides the
   * order of the output.
   */
  readonly #fixedShares = new Map<JoinNode, number>();
  /**
   * The nodes that an earlier branch runs, by their calls. A repeated node must not increment its
   * counters again.
   */
  readonly #counted = new Map<MethodCall, readonly Node[]>();
  /** The verdicts that follow all outputs, with their limits. See `#defersVerdict`. */
  readonly #deferred = new Map<Node, NonNullable<Pass['rejectionLimit']>>();
  /** The loops whose bodies are being planned, outermost first. */
  readonly #openLoops: { readonly variable: VariableNode; readonly body: (Pass | Loop)[] }[] = [];

  constructor(plan: Plan) {
    this.#uses = countUses(plan);
    this.#variables = new LoopVariables(plan);
    for (const step of nodesOf(plan).filter(isStep)) {
      const parent = streamedParent(step);
      const isInReduce = isShuffle(parent) || this.#reduceSteps.has(parent);
      if (isInReduce && this.#isUsedOnce(parent) && !this.#isInOuterBlock(parent, step))
        this.#reduceSteps.add(step);
    }
  }

  *addOutput(output: WriteNode): Recursion<void> {
    if (output.search !== undefined)
      this.program.push({ ...(yield* this.#storingPass(output.search)), isSearch: true });
    const joins = this.#joinsLeadingTo(output.parent);
    // One task may hold the broadcast tables of all these joins, so they share the memory limit
    // equally.
    for (const { join } of joins) this.#fixedShares.set(join, 1 / joins.length);
    const [last] = joins;
    if (last === undefined) {
      const pass = yield* this.#passInFixedOrder(output.parent);
      this.program.push({ ...pass, output, finalShuffle: finalShuffleFor(pass, output) });
    } else {
      this.program.push(yield* this.#writingJoin(output, last.join, last.steps));
    }
  }

  *addDeferredVerdicts(): Recursion<void> {
    for (const [verdict, rejectionLimit] of this.#deferred)
      this.program.push({ ...(yield* this.#storingPass(verdict)), rejectionLimit });
  }

  /**
   * Returns true if `node` is the limit on rejected rows, and records its verdict for the end of
   * the program. No step relies on that limit, so the rows need not wait for it. The first pass
   * that uses them counts them, which usually makes the verdict needless. A limit in a loop applies
   * to each round, and so cannot wait for the end.
   */
  #defersVerdict(node: StepNode): boolean {
    if (node.kind !== 'expect' || node.verdict === undefined) return false;
    const [rule] = node.expectations;
    if (rule?.kind !== 'accepted' || this.#variables.of(node).size > 0) return false;
    this.#deferred.set(node.verdict, { call: rule.call, fraction: rule.limit });
    return true;
  }

  /**
   * Lists the adaptive joins of a chain such as `a.join(b).map(f).join(c)` that ends in `node`,
   * last join first, each with the steps that follow it. The chain stops at a node that has more
   * than one consumer.
   */
  #joinsLeadingTo(node: Node): { join: JoinNode; steps: readonly StepNode[] }[] {
    const chain = this.#reduceChainOf(node);
    if (chain === null || !isAdaptiveJoin(chain.shuffle) || !this.#isUsedOnce(node)) return [];
    const { shuffle: join, steps } = chain;
    return [{ join, steps }, ...this.#joinsLeadingTo(join.left)];
  }

  /** Returns a new pass that gives the rows of a node in the same order on every engine. */
  *#passInFixedOrder(node: Node): Recursion<Pass> {
    const chain = this.#reduceChainOf(node);
    if (chain !== null && this.#isUsedOnce(node)) return yield* this.#shufflePass(chain);
    const branches = yield* this.#branches(node);
    if (branches.every(({ source }) => source.kind === 'input')) return mapOnlyPass(branches);
    return shufflePass(inByteOrder('write', node, { isInOnePart: false }), [branches]);
  }

  /**
   * Returns the shuffle in whose reduce tasks `node` can run, with the steps up to `node`, or null
   * if there is none.
   */
  #reduceChainOf(node: Node): ReduceChain | null {
    if (!isShuffle(node) && !this.#reduceSteps.has(node)) return null;
    const steps: StepNode[] = [];
    let shuffle: Node = node;
    for (; isStep(shuffle); shuffle = streamedParent(shuffle)) steps.push(shuffle);
    assert(isShuffle(shuffle), 'the steps of a reduce follow a shuffle');
    return { shuffle, steps: steps.toReversed() };
  }

  *#shufflePass({ shuffle, steps }: ReduceChain): Recursion<ShufflePass> {
    const inputs: Branch[][] = [];
    for (const [at, parent] of parentsOf(shuffle).entries()) {
      const branches = yield* this.#branches(parent, shuffle);
      inputs.push(branches.map((branch) => asInputOf(shuffle, at, branch)));
    }
    const sample =
      shuffle.kind === 'totalSort' ? yield* this.#samplePass(shuffle) : joinSample(shuffle, inputs);
    const fused = yield* this.#fuseAll(steps);
    return { ...shufflePass(shuffle, inputs), steps: fused, sample };
  }

  /**
   * Returns the pass that samples the keys of a total sort, from the sort's `sampledRead` if it has
   * one.
   */
  *#samplePass(sort: TotalSortNode): Recursion<Pass> {
    const pass = yield* this.#storingPass({ ...sort, kind: 'sample' });
    const { sampledRead: node } = sort;
    if (node === undefined || pass.kind !== 'shuffle') return pass;
    const narrow = (branch: Branch): Branch =>
      branch.source.kind === 'input' ? { ...branch, source: { ...branch.source, node } } : branch;
    return { ...pass, inputs: pass.inputs.map((branches) => branches.map(narrow)) };
  }

  /**
   * Returns the pass that shuffles a join and runs the steps after it, and the branches that give
   * the same rows if the driver skips that pass.
   */
  *#planAdaptive(join: JoinNode, steps: readonly StepNode[]): Recursion<AdaptivePlan> {
    const left = yield* this.#branches(join.left, join);
    const other = yield* this.#branches(join.other, join);
    const fixedShare = this.#fixedShares.get(join);
    const { passes, shuffled, broadcast } = planAlternatives(join, { left, other }, fixedShare);
    // The sample sees the rows before any Bloom filter, since only some hosts may use one.
    const unfiltered = [left, other].map((branches, at) =>
      branches.map((branch) => asInputOf(join, at, branch)),
    );
    const sample = joinSample(join, unfiltered);
    const fused = yield* this.#fuseAll(steps);
    return {
      pass: { ...shufflePass(join, shuffled), steps: fused, sample, join: passes },
      broadcast: broadcast.map((branch) => withSteps(branch, fused)),
    };
  }

  /**
   * Returns a pass that stores the rows of `node`, which is an adaptive `join` followed by `steps`.
   */
  *#storingJoin(node: Node, join: JoinNode, steps: readonly StepNode[]): Recursion<ShufflePass> {
    const { pass, broadcast } = yield* this.#planAdaptive(join, steps);
    const standIn = mapOnlyPass(broadcast.map((branch) => withSteps(branch, pruning(node))));
    return { ...withPruning(pass, node), join: { ...pass.join, standIn } };
  }

  /**
   * Returns a pass that runs an adaptive `join` and `steps`, and writes `output` with no extra
   * shuffle if possible.
   */
  *#writingJoin(
    output: WriteNode,
    join: JoinNode,
    steps: readonly StepNode[],
  ): Recursion<ShufflePass> {
    const { pass, broadcast } = yield* this.#planAdaptive(join, steps);
    const standIn = { ...mapOnlyPass(broadcast), output };
    const orderingStandIn = orderingPass(output, broadcast);
    return { ...pass, output, join: { ...pass.join, standIn, orderingStandIn } };
  }

  /**
   * Returns the branches that produce the rows of `node`, which is an adaptive `join` followed by
   * `steps`. One branch reads the output of the shuffle pass. The others run the broadcast join in
   * the consumer's own map tasks.
   */
  *#branchesOfAdaptive(
    node: Node,
    join: JoinNode,
    steps: readonly StepNode[],
  ): Recursion<Branch[]> {
    const known = this.#fused.get(node);
    if (known !== undefined) return known.map(repeated);
    const { pass: joining, broadcast } = yield* this.#planAdaptive(join, steps);
    const pass = withPruning(joining, node);
    this.#blockOf(node).push(pass);
    const branches = [
      branchReading(pass),
      ...broadcast.map((branch) => validated(branch, node, node.projection ?? WHOLE)),
    ];
    this.#fused.set(node, branches);
    return branches;
  }

  /**
   * Returns the branches that produce the rows of a node in map tasks, and plans any passes that
   * they read. Pass the `consumer` of the rows if that may lie in a loop that the node does not.
   */
  *#branches(node: Node, consumer = node): Recursion<Branch[]> {
    const branches: OpenBranch[] = [];
    yield* descend(this.#addBranches(consumer, node, branches));
    return branches;
  }

  /**
   * Adds to `branches` those that give `consumer` the rows of `node`. Loop-invariant rows are
   * computed once, and stored before the loop.
   */
  *#addBranches(consumer: Node, node: Node, branches: OpenBranch[]): Recursion<void> {
    const add = (branch: Branch) => branches.push({ ...branch, steps: [...branch.steps] });
    const isInvariant = node.kind !== 'variable' && this.#isInOuterBlock(node, consumer);
    const chain = this.#reduceChainOf(node);
    if (!isInvariant && chain !== null && isAdaptiveJoin(chain.shuffle) && this.#isUsedOnce(node)) {
      (yield* this.#branchesOfAdaptive(node, chain.shuffle, chain.steps)).forEach(add);
    } else if (isInvariant || node.kind === 'loop' || node.kind === 'cache' || chain !== null) {
      add(branchReading(yield* this.#store(node)));
    } else if (node.kind === 'read' || node.kind === 'rows') {
      add(branchFrom({ kind: 'input', node, isRepeated: this.#markCounted(node) }));
    } else if (node.kind === 'variable') {
      add(branchFrom({ kind: 'variable', variable: node }));
    } else if (node.kind === 'union') {
      for (const parent of node.parents) yield* descend(this.#addBranches(node, parent, branches));
    } else {
      assert(isStep(node), 'the rules have replaced every other node');
      const first = branches.length;
      yield* descend(this.#addBranches(node, streamedParent(node), branches));
      if (this.#defersVerdict(node)) return;
      const step = yield* this.#fuse(node);
      for (const { steps } of branches.slice(first)) steps.push(step);
    }
  }

  *#fuseAll(nodes: readonly StepNode[]): Recursion<FusedStep[]> {
    const steps: FusedStep[] = [];
    for (const node of nodes) steps.push(yield* this.#fuse(node));
    return steps;
  }

  /** Returns a step, and plans the passes that must run before it. */
  *#fuse(node: StepNode): Recursion<FusedStep> {
    if (node.kind === 'expect' && node.verdict !== undefined) yield* this.#store(node.verdict);
    return {
      node,
      isRepeated: this.#markCounted(node),
      side: node.kind === 'broadcastJoin' ? yield* this.#storeInOnePart(node.other) : null,
    };
  }

  /** Returns the pass that stores the rows of a node, and plans that pass on first use. */
  *#store(node: Node): Recursion<Pass> {
    const pass = this.#stored.get(node) ?? (yield* descend(this.#planStorage(node)));
    this.#stored.set(node, pass);
    return pass;
  }

  *#planStorage(node: Node): Recursion<Pass> {
    if (node.kind === 'loop') return (yield* this.#planLoop(node)).next;
    if (node.kind === 'cache') return yield* this.#store(node.parent);
    const pass = yield* this.#storingPass(node);
    this.#blockOf(node).push(pass);
    return pass;
  }

  /** Returns a new pass that stores the rows of a node, without adding the pass to a block. */
  *#storingPass(node: Node): Recursion<Pass> {
    const chain = this.#reduceChainOf(node);
    if (chain === null)
      return mapOnlyPass(
        (yield* this.#branches(node)).map((branch) => withSteps(branch, pruning(node))),
      );
    if (isAdaptiveJoin(chain.shuffle))
      return yield* this.#storingJoin(node, chain.shuffle, chain.steps);
    return withPruning(yield* this.#shufflePass(chain), node);
  }

  /**
   * Returns a pass that stores the rows of a node in one part and in a deterministic order, for a
   * broadcast.
   */
  *#storeInOnePart(node: Node): Recursion<Pass> {
    const chain = this.#reduceChainOf(node);
    if (chain !== null && isGlobalAggregate(chain.shuffle)) return yield* this.#store(node);
    const pass =
      this.#storedInOnePart.get(node) ??
      (yield* this.#store(inByteOrder('collect for broadcast', node, { isInOnePart: true })));
    this.#storedInOnePart.set(node, pass);
    return pass;
  }

  *#planLoop(node: LoopNode): Recursion<Loop> {
    const initial = yield* this.#store(node.initial);
    const body: (Pass | Loop)[] = [];
    this.#openLoops.push({ variable: node.variable, body });
    let next = yield* this.#store(node.next);
    // The driver can carry only the output of a pass directly in this body to the next round. If
    // `next` is stored elsewhere, such as in another loop, add a pass that copies it.
    if (!body.includes(next)) {
      next = mapOnlyPass([branchReading(next)]);
      body.push(next);
    }
    const changes = node.changes && (yield* this.#store(node.changes));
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

  /**
   * Returns true if `node` is loop-invariant: `consumer` depends on a loop variable that `node`
   * does not.
   */
  #isInOuterBlock(node: Node, consumer: Node): boolean {
    return this.#variables.of(node).size < this.#variables.of(consumer).size;
  }

  #isUsedOnce(node: Node): boolean {
    return this.#uses.get(node) === 1;
  }

  /**
   * Records that a branch runs `node`. Returns true if an earlier branch already runs it and
   * reports its counters.
   */
  #markCounted(node: SourceNode | StepNode): boolean {
    if (node.kind === 'read' && node.update === 'search') return true; // a search counts nothing
    const counted = this.#counted.get(node.call) ?? [];
    const isKnown = counted.some((each) => countsAlike(each, node));
    if (!isKnown) this.#counted.set(node.call, [...counted, node]);
    return isKnown;
  }
}

/**
 * Returns the pass that finds the hot keys among the `inputs` of a join, or null for any other
 * shuffle. A merge needs all changes of a key in one task, and a set operation has no hot keys,
 * since its map tasks combine equal rows.
 */
function joinSample(shuffle: ShuffleNode, inputs: ShufflePass['inputs']): Pass | null {
  if (shuffle.kind !== 'join' || shuffle.type === 'merge' || shuffle.isSetOperation) return null;
  const branches = inputs.map((ofSide) => ofSide.map(repeated));
  return shufflePass({ ...shuffle, kind: 'joinSample' }, branches);
}

/** Returns true if running both nodes of one call would increment the same counters twice. */
function countsAlike(a: Node, b: Node): boolean {
  if (a.kind !== b.kind) return false;
  // The two results of `tryRead` parse the same records.
  if (a.kind === 'read' && b.kind === 'read') return a.columns === b.columns;
  // A rule may copy a step. The copy has the same functions, which do the counting.
  return a === b || functionsOf(a).some(({ f }, at) => f === functionsOf(b)[at]?.f);
}

/**
 * Adds to a branch the copy, if any, that prunes or validates the rows of the shuffle's parent at
 * index `at`.
 */
function asInputOf(shuffle: ShuffleNode, at: number, branch: Branch): Branch {
  if (shuffle.kind === 'join') return joinInput(branch, shuffle, at === 0 ? 'left' : 'other');
  // The other shuffles need no pruning: they either encode whole rows, or encode no rows at all.
  return shuffle.kind === 'byteOrder' ? withSteps(branch, pruning(shuffle.parent)) : branch;
}

/**
 * Returns the auxiliary passes with which the driver can repartition the output of `pass` into the
 * right number of parts. Returns undefined if the driver can do that by setting the number of
 * reduce tasks of `pass` itself.
 */
function finalShuffleFor(pass: Pass, output: WriteNode): FinalShuffle<Pass> | undefined {
  if (pass.kind === 'map-only') return { store: null, write: orderingPass(output, pass.branches) };
  // The input size of an aggregate or a `distinct` does not predict its number of groups, and so
  // its output size.
  return groupsOf(pass.shuffle) === 'combined' && !hasOneReduce(pass.shuffle)
    ? { store: pass, write: orderingPass(output, [branchReading(pass)]) }
    : undefined;
}

/** Returns a pass that writes the rows of some branches in byte order, in any number of parts. */
function orderingPass(output: WriteNode, branches: readonly Branch[]): ShufflePass {
  const shuffle = inByteOrder('write', output.parent, { isInOnePart: false });
  return { ...shufflePass(shuffle, [branches]), output };
}

/** Adds to a pass that stores the rows of `node` a last step that drops their unused parts. */
function withPruning(pass: ShufflePass, node: Node): ShufflePass {
  return { ...pass, steps: [...pass.steps, ...pruning(node)] };
}

/**
 * Returns a node that sorts the rows of `parent` by their bytes. Users see `purpose` in place of a
 * method name.
 */
function inByteOrder(
  purpose: string,
  parent: Node,
  { isInOnePart }: Pick<ByteOrderNode, 'isInOnePart'>,
): ByteOrderNode {
  const call = { method: purpose, site: parent.call.site };
  return { kind: 'byteOrder', call, parent, isInOnePart };
}
