// Walks and rewrites a plan, whatever its operators are.
import { assert } from '@lisping/core';
import type { Node, Plan, WriteNode } from './nodes.ts';

/**
 * Returns a copy of `node` in which each parent is `replace(parent)`. A node without parents is
 * returned as is.
 */
function mapParents(node: Node, replace: (parent: Node) => Node): Node {
  switch (node.kind) {
    case 'read':
    case 'rows':
    case 'variable':
      return node;
    case 'map':
    case 'updateWhere':
    case 'flatMap':
    case 'tryMap':
    case 'outcome':
    case 'filter':
    case 'keyFilter':
    case 'select':
    case 'drop':
    case 'attach':
    case 'findings':
    case 'verdict':
    case 'cache':
    case 'distinct':
    case 'aggregate':
    case 'flatMapGroups':
    case 'sort':
    case 'limit':
    case 'search':
    case 'top':
    case 'totalSort':
    case 'sample':
    case 'copy':
    case 'byteOrder':
      return { ...node, parent: replace(node.parent) };
    case 'expect':
      return {
        ...node,
        parent: replace(node.parent),
        ...(node.verdict && { verdict: replace(node.verdict) }),
      };
    case 'write':
      return {
        ...node,
        parent: replace(node.parent),
        ...(node.search && { search: replace(node.search) }),
      };
    case 'union':
      return { ...node, parents: node.parents.map(replace) };
    case 'join':
    case 'broadcastJoin':
    case 'trial':
    case 'exactTrial':
    case 'joinKeys':
    case 'joinSample':
    case 'runtimeFilter':
      return { ...node, left: replace(node.left), other: replace(node.other) };
    case 'loop':
      return {
        ...node,
        initial: replace(node.initial),
        next: replace(node.next),
        changes: node.changes && replace(node.changes),
      };
  }
}

export function parentsOf(node: Node): Node[] {
  const parents: Node[] = [];
  mapParents(node, (parent) => {
    parents.push(parent);
    return parent;
  });
  return parents;
}

/** The parents of each node. A node comes after its parents. */
type Graph = ReadonlyMap<Node, readonly Node[]>;

/** Every task applies all rules, and most rules return the plan that they were given. */
const graphs = new WeakMap<readonly Node[], Graph>();

function graphOf(roots: readonly Node[]): Graph {
  const known = graphs.get(roots);
  if (known !== undefined) return known;
  const graph = new Map<Node, readonly Node[]>();
  // A node is on the stack twice: first to visit its parents, and then with them, to be added.
  const stack: { node: Node; parents?: Node[] }[] = roots.map((node) => ({ node })).toReversed();
  for (let top = stack.pop(); top !== undefined; top = stack.pop()) {
    const { node } = top;
    if (top.parents !== undefined) {
      graph.set(node, top.parents);
    } else if (!graph.has(node)) {
      const parents = parentsOf(node);
      stack.push({ node, parents });
      for (const parent of parents.toReversed()) stack.push({ node: parent });
    }
  }
  graphs.set(roots, graph);
  return graph;
}

/** Lists each node of a plan once, after its parents. */
export function nodesOf(roots: readonly Node[]): Node[] {
  return [...graphOf(roots).keys()];
}

/** Returns the number of times that each node is used as a parent. */
export function countUses(plan: Plan): ReadonlyMap<Node, number> {
  const uses = new Map<Node, number>();
  for (const parents of graphOf(plan).values())
    for (const parent of parents) uses.set(parent, (uses.get(parent) ?? 0) + 1);
  return uses;
}

/** Returns the nodes that consume the rows of each node, in the order of `nodesOf`. */
export function listConsumers(plan: Plan): ReadonlyMap<Node, readonly Node[]> {
  const consumers = new Map<Node, Node[]>();
  for (const [node, parents] of graphOf(plan)) {
    consumers.set(node, []);
    for (const parent of new Set(parents)) consumers.get(parent)?.push(node);
  }
  return consumers;
}

/**
 * Rewrites each node once, after its parents, like Spark's `transformUp`. A shared node stays
 * shared. `rewrite` receives the node with its rewritten parents, and the original node from
 * `plan`.
 */
export function transformUp(plan: Plan, rewrite: (node: Node, original: Node) => Node): Plan {
  const rewritten = new Map<Node, Node>();
  const resultOf = (node: Node): Node => rewritten.get(node) ?? node;
  for (const [node, parents] of graphOf(plan)) {
    const hasNewParent = parents.some((parent) => rewritten.has(parent));
    const result = rewrite(hasNewParent ? mapParents(node, resultOf) : node, node);
    if (result !== node) rewritten.set(node, result);
  }
  if (rewritten.size === 0) return plan;
  return plan.map((write): WriteNode => {
    const result = resultOf(write);
    assert(result.kind === 'write', 'a rule keeps the outputs of a plan');
    return result;
  });
}
