// Finds the columns that the rows of each node can have, and those that its functions read.
import type { ResultColumns, SourceAnalyzer } from '@lisping/core';
import type { MethodCall } from './call.ts';
import type { GroupBody } from './group-bodies.ts';
import { hasName } from './names.ts';
import type { JoinNode, Node, Plan } from './nodes.ts';
import { usesOf } from './parent-uses.ts';
import { nodesOf } from './traverse.ts';

/**
 * What the plan knows of a node's rows. A row may lack some of `names`, but certainly has no other
 * column.
 */
export type Shape =
  | { readonly kind: 'unknown' }
  | { readonly kind: 'columns'; readonly names: readonly string[] }
  | { readonly kind: 'pair'; readonly sides: readonly [Shape, Shape] };

const UNKNOWN: Shape = { kind: 'unknown' };

/**
 * A column that a function reads. `owner` is the shape of the row, or of the side of a pair, that
 * should have it.
 */
export interface ColumnRead {
  readonly f: object;
  readonly call: MethodCall;
  readonly path: readonly string[];
  readonly name: string;
  readonly owner: Shape;
  readonly hasFallback: boolean;
}

const ownShapes = new WeakMap<Node, Shape>();

/**
 * Returns true if the node itself, whatever its parents are, certainly gives no column of this
 * name.
 */
export function lacksColumn(node: Node, name: string): boolean {
  const owner = ownShapes.getOrInsertComputed(node, () => shapeOf(node, [UNKNOWN]));
  return isMissing({ owner, name });
}

/** Returns true if rows of the shape `owner` certainly lack the column. */
export function isMissing({ owner, name }: Pick<ColumnRead, 'owner' | 'name'>): boolean {
  return owner.kind === 'columns' && !hasName(owner.names, name) && !(name in Object.prototype);
}

/**
 * Derives the shape of each node from those of its parents, and lists the reads of all functions on
 * the way.
 */
export function traceColumns(
  plan: Plan,
  analyzer: SourceAnalyzer,
): { readonly shapes: ReadonlyMap<Node, Shape>; readonly reads: readonly ColumnRead[] } {
  const shapes = new Map<Node, Shape>();
  const reads: ColumnRead[] = [];
  for (const node of nodesOf(plan)) {
    const ofParents: Shape[] = [];
    for (const { parent, functions } of usesOf(node)) {
      const found = functions.flatMap(({ f, rowAt }) =>
        rowAt === undefined ? [] : { f, ...analyzer.readsIn(f, rowAt) },
      );
      const shape = found
        .flatMap(({ uncertain }) => uncertain)
        .reduce(forgetPart, shapes.get(parent) ?? UNKNOWN);
      ofParents.push(shape);
      for (const { f, paths, withFallback } of found) {
        const optional = new Set(withFallback.map((path) => path.join()));
        for (const path of paths) {
          const name = path.at(-1);
          const owner = path.slice(0, -1).reduce(sideOf, shape);
          const hasFallback = optional.has(path.join());
          if (name !== undefined)
            reads.push({ f, call: callOf(node, f), path, name, owner, hasFallback });
        }
      }
    }
    const built = node.kind === 'map' ? analyzer.resultColumnsOf(node.f) : undefined;
    shapes.set(
      node,
      built ? shapeOfResult(built, ofParents[0] ?? UNKNOWN) : shapeOf(node, ofParents),
    );
  }
  return { shapes, reads };
}

/**
 * Returns the shape of the rows that the function of a `map` builds from rows of the shape `given`.
 */
export function shapeOfResult(result: ResultColumns, given: Shape): Shape {
  const parts = result.map((each) =>
    typeof each === 'string' ? columns([each]) : each.reduce(sideOf, given),
  );
  const [first = columns([])] = parts;
  if (parts.some(({ kind }) => kind !== 'columns')) return UNKNOWN;
  const added = parts.slice(1).flatMap((part) => (part.kind === 'columns' ? part.names : []));
  return eitherOf(first, columns([...new Set(added)]));
}

/**
 * Returns the call that got `f`. A `groupBy` and the `sortBy` of its groups have no nodes of their
 * own.
 */
function callOf(node: Node, f: object): MethodCall {
  if (!('groupOrders' in node)) return node.call;
  if (node.key?.by === f) return node.key.call;
  const order = node.groupOrders.find(({ columns }) => columns.some((each) => each.selector === f));
  return (order ?? node).call;
}

/** The operators whose rows are rows of their first parent. */
const KEEPS_SHAPE: readonly Node['kind'][] = [
  'filter',
  'keyFilter',
  'expect',
  'cache',
  'distinct',
  'sort',
  'limit',
];

/**
 * Returns the shape of a node's rows, given those of its parents.
 *
 * A shape that omits a column would stop a correct program, whereas `UNKNOWN` only misses a typo.
 * So a case lists columns only if the plan alone decides them. Where a function of the user builds
 * the row, the shape is unknown, unless `shapeOfResult` finds it. A new kind of node is unknown
 * too, until it gets a case here.
 */
export function shapeOf(node: Node, parents: readonly Shape[]): Shape {
  const [parent = UNKNOWN, other = UNKNOWN] = parents;
  // A format with a schema gives only the schema's columns. Without one, each file decides.
  if (node.kind === 'read') return columns(node.format.table?.columnNames);
  // `select` builds new rows, so its shape is known even if that of its parent is not.
  if (node.kind === 'select') return columns(node.columns);
  // A row of a union may come from any parent, so a column is missing only if all of them lack it.
  if (node.kind === 'union') return parents.reduce(eitherOf);
  // The accepted rows of a `tryRead` or `tryMap` are passed on as they are. The rejected ones have
  // other columns.
  if (node.kind === 'outcome' && node.keeps === 'rows') return parent;
  // A shape cannot say "anything but these", so `drop` needs a parent whose columns are known.
  if (node.kind === 'drop' && parent.kind === 'columns')
    return columns(parent.names.filter((name) => !hasName(node.columns, name)));
  // `attach` ends a `lookup`. It gets `[row, match]`, and gives the row with the added columns.
  if (node.kind === 'attach')
    return eitherOf(sideOf(parent, '0'), columns(node.columns.map(({ name }) => name)));
  // An aggregate gives its key columns and its results. A key function may return any columns.
  if (node.kind === 'aggregate' && typeof node.key?.by !== 'function')
    return columns([...(node.key?.by ?? []), ...Object.keys(node.columns)]);
  if (node.kind === 'flatMapGroups') return shapeOfGroups(node.body, parent);
  if (node.kind === 'join') return shapeOfJoin(node, parent, other);
  return KEEPS_SHAPE.includes(node.kind) ? parent : UNKNOWN;
}

function shapeOfGroups(body: GroupBody, parent: Shape): Shape {
  switch (body.kind) {
    case 'limit':
      return parent; // it only chooses among the rows
    case 'window':
      return eitherOf(parent, columns(Object.keys(body.columns))); // it adds columns to each row
    case 'function':
    case 'duplicates':
      return UNKNOWN; // they build rows of their own
  }
}

function shapeOfJoin({ type, resolve }: JoinNode, left: Shape, other: Shape): Shape {
  switch (type) {
    case 'semi':
    case 'anti':
      return left; // the other side only decides which rows stay
    case 'merge':
      // A row is either an old row or a change, unless the user's function builds it.
      return resolve === undefined ? eitherOf(left, other) : UNKNOWN;
    case 'inner':
    case 'left':
    case 'full':
      return { kind: 'pair', sides: [left, other] };
  }
}

function columns(names: readonly string[] | undefined): Shape {
  return names === undefined ? UNKNOWN : { kind: 'columns', names };
}

/** Returns the shape of rows that may have the columns of both shapes, with those of `a` first. */
function eitherOf(a: Shape, b: Shape): Shape {
  if (a.kind !== 'columns' || b.kind !== 'columns') return UNKNOWN;
  // Most steps keep the columns of their parent. Sharing its list spares a copy for each step.
  if (a === b || b.names.every((name) => hasName(a.names, name))) return a;
  return columns([...new Set([...a.names, ...b.names])]);
}

function sideOf(shape: Shape, index: string): Shape {
  return shape.kind === 'pair' && (index === '0' || index === '1') ? shape.sides[index] : UNKNOWN;
}

/** Returns a shape in which the part at `path` is unknown. */
function forgetPart(shape: Shape, [index, ...rest]: readonly string[]): Shape {
  if (index === undefined) return UNKNOWN;
  if (shape.kind !== 'pair') return shape;
  const [left, other] = shape.sides;
  return {
    kind: 'pair',
    sides: index === '0' ? [forgetPart(left, rest), other] : [left, forgetPart(other, rest)],
  };
}
