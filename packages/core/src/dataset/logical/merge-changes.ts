// Finds the limits that choose the changes of a merge, and the columns of their rows that can reach
// the table.
//
// For example, a feed delivers one change twice, and the copies differ only in `delivery`. If the
// merge's function is `(old, { delivery, ...change }) => change`, it does not matter which copy the
// limit keeps. Wherever that is not certain, a column counts as reaching the table.
import { NOTHING, WHOLE, type ColumnSet, type SourceAnalyzer } from '@lisping/core';
import type { JoinKey } from './expressions.ts';
import { hasName } from './names.ts';
import type { FlatMapGroupsNode, JoinNode, Node, Plan } from './nodes.ts';
import { isSemiOrAntiJoin } from './properties.ts';
import { nodesOf, parentsOf } from './traverse.ts';

const ALL: ColumnSet = { names: [], isComplement: true };
const NONE: ColumnSet = { names: [], isComplement: false };

/** Lists each `groupBy(…).limit(n)` whose rows become the changes of a merge. */
export function listChangeLimits(plan: Plan): FlatMapGroupsNode[] {
  const changes = findChanges(plan);
  return nodesOf(plan)
    .filter((node) => node.kind === 'flatMapGroups')
    .filter((node) => node.body.kind === 'limit' && changes.has(node));
}

/** Returns the nodes whose rows become changes, as they are or transformed. */
function findChanges(plan: Plan): Set<Node> {
  const changes = new Set<Node>();
  // In this order, each node comes before its parents.
  for (const node of nodesOf(plan).toReversed()) {
    if (isMerge(node)) changes.add(node.other);
    if (changes.has(node)) for (const source of rowSourcesOf(node)) changes.add(source);
  }
  return changes;
}

function isMerge(node: Node): node is JoinNode & { readonly type: 'merge' } {
  return node.kind === 'join' && node.type === 'merge';
}

/**
 * Returns the parents whose rows a node passes on or transforms, without those that it only
 * consults or summarizes.
 */
function rowSourcesOf(node: Node): readonly Node[] {
  if (node.kind === 'aggregate') return [];
  if (node.kind !== 'join') return parentsOf(node);
  const isLookup = node.matches !== undefined;
  return isLookup || isSemiOrAntiJoin(node) ? [node.left] : [node.left, node.other];
}

/** Returns the columns that can reach a table, for each node of `listChangeLimits`. */
export function listChangeColumns(plan: Plan, analyzer: SourceAnalyzer | undefined): ColumnSet[] {
  const limits = listChangeLimits(plan);
  if (limits.length === 0) return [];
  const changes = findChanges(plan);
  const merged = new Set<Node>();
  for (const node of nodesOf(plan)) {
    if (isMerge(node) || parentsOf(node).some((parent) => merged.has(parent))) merged.add(node);
  }
  // Another use of the changes, such as an output that logs them, is no table.
  const leadToTable = nodesOf(plan).filter((node) => changes.has(node) || merged.has(node));
  const needs = new Needs(analyzer);
  const reaching = new Map<Node, ColumnSet>();
  for (const node of leadToTable.toReversed()) {
    const result = reaching.get(node) ?? NONE;
    for (const parent of parentsOf(node))
      reaching.set(parent, unite(reaching.get(parent) ?? NONE, needs.of(node, parent, result)));
  }
  return limits.map((limit) => reaching.get(limit) ?? ALL);
}

/** Says which columns of a parent can affect the `result` columns of a node. */
class Needs {
  readonly #analyzer: SourceAnalyzer | undefined;

  constructor(analyzer: SourceAnalyzer | undefined) {
    this.#analyzer = analyzer;
  }

  of(node: Node, parent: Node, result: ColumnSet): ColumnSet {
    if (node.kind === 'join') return this.#ofJoin(node, parent, result);
    if (node.kind === 'select') return only(node.columns);
    if (node.kind === 'drop') return without(result, node.columns);
    if (node.kind === 'map') return this.#ofFunction(node.f, 0, result);
    if (node.kind === 'flatMap') return this.#ofFunction(node.f, 0, ALL);
    if (node.kind === 'filter') return unite(result, this.#ofFunction(node.f, 0, NONE));
    const passesRowsOn = ['attach', 'cache', 'expect', 'union'].includes(node.kind);
    return passesRowsOn ? result : ALL;
  }

  #ofJoin(join: JoinNode, parent: Node, result: ColumnSet): ColumnSet {
    const { keys, left, other, resolve, asOf } = join;
    if (keys === null || left === other || join.where !== undefined) return ALL;
    if (join.type === 'merge' && parent === other) {
      const ofChange = resolve === undefined ? result : this.#ofFunction(resolve, 1, result);
      return unite(ofChange, this.#ofKey(keys.other));
    }
    const passesRowsOn = parent === left && (isSemiOrAntiJoin(join) || join.matches !== undefined);
    return passesRowsOn ? unite(result, this.#ofKey([keys.left, asOf?.at ?? []].flat())) : ALL;
  }

  #ofKey(key: JoinKey): ColumnSet {
    return [key]
      .flat()
      .map((each) => (typeof each === 'string' ? only([each]) : this.#ofFunction(each, 0, ALL)))
      .reduce(unite, NONE);
  }

  /** `at` is the index of the function's argument that is the row. */
  #ofFunction(f: object, at: number, { names, isComplement }: ColumnSet): ColumnSet {
    if (this.#analyzer === undefined) return ALL;
    const named = names.length === 0 ? NOTHING : new Map(names.map((name) => [name, WHOLE]));
    const read = this.#analyzer.projectionOf(f, isComplement ? WHOLE : named, at);
    if (read !== WHOLE) return only([...read.keys()]);
    return without(ALL, this.#analyzer.discardedColumnsOf(f, at));
  }
}

function only(names: readonly string[]): ColumnSet {
  return { names, isComplement: false };
}

function without({ names, isComplement }: ColumnSet, removed: readonly string[]): ColumnSet {
  if (isComplement) return { names: [...names, ...removed], isComplement };
  return only(names.filter((name) => !hasName(removed, name)));
}

function unite(a: ColumnSet, b: ColumnSet): ColumnSet {
  if (!a.isComplement && !b.isComplement) return only([...new Set([...a.names, ...b.names])]);
  const isInNeither = (name: string): boolean => !hasColumn(a, name) && !hasColumn(b, name);
  return { names: [...new Set([...a.names, ...b.names])].filter(isInNeither), isComplement: true };
}

export function hasColumn({ names, isComplement }: ColumnSet, name: string): boolean {
  return hasName(names, name) !== isComplement;
}
