// Finds the part of each node's rows that a program can observe, from its outputs back to its
// inputs.
//
// Such a part is called a projection: `WHOLE`, `NOTHING`, or a map from column names to their own
// projections. In `sales.filter((s) => s.amount > 0).select('shop')`, the output observes `shop` of
// the filter's rows, and so the filter observes `shop` and `amount` of `sales`. No other column has
// to be read.
import {
  NOTHING,
  projectionAt,
  projectionOnto,
  unionOf,
  WHOLE,
  type FunctionAnalyzer,
  type Projection,
} from '@lisping/core';
import type { JoinKey } from './expressions.ts';
import type { Aggregation } from './aggregations.ts';
import { hasName } from './names.ts';
import type {
  AttachNode,
  BroadcastJoinNode,
  JoinNode,
  Node,
  Plan,
  SearchNode,
  TotalSortNode,
} from './nodes.ts';
import { isAdaptiveJoin, isStep, streamedParent, isSemiOrAntiJoin } from './properties.ts';
import { descend, evaluate, type Recursion } from './recursion.ts';
import { readBeneathFilters, sampledPartOf } from './sampled-part.ts';
import { listConsumers, nodesOf, parentsOf } from './traverse.ts';

/**
 * The position of a row inside nested join pairs. For example, `[0, 1]` is `b` in `[[a, b], c]`.
 */
type Path = readonly number[];

/**
 * The projection of every node of a plan: the part of the node's rows that later nodes can observe.
 */
export class Projections {
  readonly #projectionOf: FunctionAnalyzer['projectionOf'];
  /**
   * The nodes whose rows reach an output without another shuffle, so that the output shows their
   * order.
   */
  readonly #orderedByWrite: ReadonlySet<Node>;
  /** For each node, what all its consumers together observe of its rows. */
  readonly #ofRows = new Map<Node, Projection>();
  /** For each node, what it observes of the rows of each of its parents. */
  readonly #ofParents = new Map<Node, readonly Projection[]>();
  readonly #plan: Plan;
  #consumers: ReadonlyMap<Node, readonly Node[]> | undefined;
  /** The results of `#causeOfWhole` for each node, by path. Many reads may lead to one node. */
  readonly #causes = new Map<Node, Map<string, Node | undefined>>();

  constructor(plan: Plan, projectionOf: FunctionAnalyzer['projectionOf']) {
    this.#plan = plan;
    this.#projectionOf = projectionOf;
    this.#orderedByWrite = findOrderedNodes(plan);
    const nodes = nodesOf(plan);
    const ofConsumers = new Map(nodes.map((node): [Node, Projection[]] => [node, []]));
    for (const node of nodes.toReversed()) {
      this.#ofRows.set(node, unionOfAll(ofConsumers.get(node) ?? []));
      const needed = this.#neededOfParents(node, this.of(node));
      this.#ofParents.set(node, needed);
      for (const [at, parent] of parentsOf(node).entries())
        ofConsumers.get(parent)?.push(needed[at] ?? WHOLE);
    }
  }

  /** Returns what all consumers of a node together observe of its rows. */
  of(node: Node): Projection {
    const projection = this.#ofRows.get(node);
    return projection === undefined ? NOTHING : projection;
  }

  /** Returns what `node` observes of the rows of its parent at index `at`. */
  ofParent(node: Node, at: number): Projection {
    return this.#ofParents.get(node)?.[at] ?? WHOLE;
  }

  /**
   * Returns what a sort's sample pass observes of its source's rows. Only filters may lie between
   * source and sort.
   */
  ofSample({ order, parent }: TotalSortNode): Projection {
    const selectors = order.columns.map(({ selector }) => selector);
    let observed = unionOf(sampledPartOf(parent), this.#ofKey(selectors, parent));
    for (let node = parent; isStep(node); node = streamedParent(node))
      observed = this.#neededOfParents(node, observed)[0] ?? WHOLE;
    return observed;
  }

  /**
   * Returns the downstream operator that needs whole rows of `node`, and so prevents column
   * pruning.
   */
  findCauseOfWhole(node: Node): Node | undefined {
    return evaluate(this.#causeOfWhole(node, []));
  }

  *#causeOfWhole(node: Node, path: Path): Recursion<Node | undefined> {
    const causes = this.#causes.getOrInsertComputed(
      node,
      () => new Map<string, Node | undefined>(),
    );
    const key = path.join();
    if (causes.has(key)) return causes.get(key);
    this.#consumers ??= listConsumers(this.#plan);
    let cause: Node | undefined;
    for (const user of this.#consumers.get(node)?.toReversed() ?? []) {
      const at = parentsOf(user).findIndex(
        (parent, each) => parent === node && isWholeAt(this.ofParent(user, each), path),
      );
      if (at < 0) continue;
      if (!isWholeAt(this.#neededOfParents(user, NOTHING)[at] ?? WHOLE, path))
        cause = yield* descend(this.#causeOfWhole(user, pathInResult(user, at, path)));
      cause ??= user;
      break;
    }
    causes.set(key, cause);
    return cause;
  }

  /**
   * Returns what a node observes of each parent's rows, given that its consumers observe `result`
   * of its rows.
   */
  #neededOfParents(node: Node, result: Projection): Projection[] {
    switch (node.kind) {
      case 'read':
      case 'rows':
      case 'variable':
        return [];
      case 'map':
        return [this.#projectionOf(node.f, result)];
      case 'updateWhere': {
        const ofTest = this.#projectionOf(node.test, NOTHING);
        return [unionOf(unionOf(result, ofTest), this.#projectionOf(node.change, result))];
      }
      case 'flatMap':
        return [this.#projectionOf(node.f, WHOLE)];
      case 'filter':
        return [unionOf(result, this.#projectionOf(node.f, NOTHING))];
      case 'keyFilter':
        return [unionOf(result, this.#ofKey(node.key, node.parent))];
      case 'cache':
        return [result];
      case 'select':
        return [new Map(node.columns.map((name) => [name, projectionAt(result, name)]))];
      case 'drop':
        // The step needs the dropped columns, so that a misspelled name is an error with and
        // without pruning.
        return [unionOf(result, presenceOf(node.columns))];
      case 'attach':
        return [this.#ofPair(node, result)];
      case 'search':
        return [this.#ofSearched(node, result)];
      case 'expect':
        return [result, NOTHING];
      case 'findings':
        // An error shows whole rows, but an `expectCount()` alone only counts them.
        return [node.expectations.length === 0 ? NOTHING : WHOLE];
      case 'union':
        return node.parents.map(() => result);
      case 'aggregate': {
        const ofColumns = Object.values(node.columns).map((each) =>
          this.#ofAggregation(each, node.parent),
        );
        return [unionOfAll([this.#ofKey(node.key?.by ?? [], node.parent), ...ofColumns])];
      }
      case 'join':
      case 'broadcastJoin':
        return this.#ofSides(node, result);
      case 'loop':
        // A loop only counts the rows of `changes`, so it needs none of their columns.
        return node.changes === null ? [WHOLE, WHOLE] : [WHOLE, WHOLE, NOTHING];
      // These operators need whole rows: they write them, show them, compare them, or break ties by
      // their bytes.
      case 'write':
      case 'verdict':
      case 'tryMap':
      case 'outcome':
      case 'distinct':
      case 'flatMapGroups':
      case 'sort':
      case 'limit':
      case 'top':
      case 'totalSort':
      case 'sample':
      case 'trial':
      case 'exactTrial':
      case 'joinKeys':
      case 'joinSample':
      case 'runtimeFilter':
      case 'copy':
      case 'byteOrder':
        return parentsOf(node).map(() => WHOLE);
    }
  }

  /**
   * Returns what a lookup observes of each `[row, match]` pair. The row keeps any column that has
   * one of the new names, so that the name clash is an error with and without pruning.
   */
  #ofPair({ columns }: AttachNode, result: Projection): Projection {
    const ofRow = unionOf(result, presenceOf(columns.map(({ name }) => name)));
    const ofMatch = unionOfAll(
      columns.map(({ name, source }) => projectionOnto(source, projectionAt(result, name))),
    );
    return unionOf(projectionOnto(0, ofRow), projectionOnto(1, ofMatch));
  }

  #ofSearched({ action, parent }: SearchNode, result: Projection): Projection {
    switch (action.kind) {
      case 'locate':
        return projectionAt(result, 'row');
      case 'test':
        return unionOf(result, projectionOnto('row', this.#projectionOf(action.f, NOTHING)));
      case 'key':
        return unionOf(result, projectionOnto('row', this.#ofKey(action.key, parent)));
      case 'report':
        return projectionOnto('file');
    }
  }

  #ofSides(join: JoinNode | BroadcastJoinNode, result: Projection): Projection[] {
    if (join.type === 'merge' || join.isSetOperation) return [WHOLE, WHOLE];
    const { keys, asOf, where } = join;
    const comparedOf = (key: JoinKey, parent: Node, rowAt: number): Projection =>
      unionOf(
        this.#ofKey(key, parent),
        where ? this.#projectionOf(where, NOTHING, rowAt) : NOTHING,
      );
    const leftKey = comparedOf([keys?.left ?? [], asOf?.at ?? []].flat(), join.left, 0);
    const otherColumns = [keys?.other ?? [], asOf?.from ?? [], asOf?.until ?? []].flat();
    const otherKey = comparedOf(otherColumns, join.other, 1);
    // A join sorts each shuffled or broadcast side by the bytes of its rows. If an output shows
    // that order, the side must stay whole, because pruning would change the order.
    const isOrdered = this.#orderedByWrite.has(join) && !isAdaptiveJoin(join);
    const sortsLeft = isOrdered && join.kind === 'join';
    if (isSemiOrAntiJoin(join)) return [sortsLeft ? WHOLE : unionOf(result, leftKey), otherKey];
    return [
      sortsLeft ? WHOLE : unionOf(projectionAt(result, 0), leftKey),
      isOrdered ? WHOLE : unionOf(projectionAt(result, 1), otherKey),
    ];
  }

  #ofAggregation(aggregation: Aggregation, parent: Node): Projection {
    switch (aggregation.kind) {
      case 'count':
        return typeof aggregation.where === 'function'
          ? this.#projectionOf(aggregation.where, NOTHING)
          : this.#ofKey(aggregation.where ?? [], parent);
      case 'collect':
        // The bytes of the whole row break the ties of an order.
        return aggregation.order === null ? this.#ofKey(aggregation.value, parent) : WHOLE;
      case 'sum':
      case 'mean':
      case 'min':
      case 'max':
      case 'stddev':
      case 'countDistinct':
      case 'approxCountDistinct':
      case 'quantile':
      case 'approxQuantile':
        return this.#ofKey(aggregation.value, parent);
      case 'fold':
        // All of the accumulator counts as observed, so a row that `add` returns stays whole.
        return this.#projectionOf(aggregation.unbound.add, WHOLE, 1);
      case 'pivot':
        return unionOf(
          this.#ofKey(aggregation.key, parent),
          this.#ofAggregation(aggregation.inner, parent),
        );
      // The bytes of the whole row break the ties of `minBy` and `maxBy`, as they do for `first`.
      case 'minBy':
      case 'maxBy':
      case 'first':
        return WHOLE;
    }
  }

  /** Returns what the selectors of a key observe of the rows of `parent`. */
  #ofKey(key: JoinKey, parent: Node): Projection {
    const projections = [key].flat().map((selector) => {
      if (typeof selector === 'function') return this.#projectionOf(selector, WHOLE);
      // Do not prune if the column is misspelled, so that the error can list all columns of the
      // row.
      return lacksColumn(parent, selector) ? WHOLE : projectionOnto(selector);
    });
    return unionOfAll(projections);
  }
}

/** Returns the projection that shows whether a row has these columns. */
function presenceOf(columns: readonly string[]): Projection {
  return new Map(columns.map((name) => [name, NOTHING]));
}

/** Unites by halves. Adding thousands of projections one by one would copy the result for each. */
function unionOfAll(projections: readonly Projection[]): Projection {
  const [only = NOTHING] = projections;
  if (projections.length <= 1) return only;
  const half = projections.length >> 1;
  return unionOf(unionOfAll(projections.slice(0, half)), unionOfAll(projections.slice(half)));
}

/** Returns the nodes whose rows reach an output without a shuffle in between. */
function findOrderedNodes(plan: Plan): Set<Node> {
  const nodes = new Set(plan.map(({ parent }) => parent));
  for (const node of nodes) {
    if (node.kind === 'union') for (const parent of node.parents) nodes.add(parent);
    else if (isStep(node)) nodes.add(streamedParent(node));
  }
  return nodes;
}

/**
 * Returns true if the node's rows come from a `read`, through filters only, whose schema has no
 * such column.
 */
function lacksColumn(node: Node, column: string): boolean {
  const columns = readBeneathFilters(node)?.format.table?.prunable;
  return columns !== undefined && !hasName(columns, column);
}

function isWholeAt(projection: Projection, path: Path): boolean {
  return path.reduce(projectionAt, projection) === WHOLE;
}

/**
 * Given a row's `path` in the parent at index `at`, returns its path in the rows of `node`. A `map`
 * may put the row anywhere, so the path is then empty.
 */
function pathInResult(node: Node, at: number, path: Path): Path {
  if (node.kind === 'map' || node.kind === 'attach') return [];
  const makesPairs =
    (node.kind === 'join' || node.kind === 'broadcastJoin') && !isSemiOrAntiJoin(node);
  return makesPairs ? [at, ...path] : path;
}
