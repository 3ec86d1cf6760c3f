// What each operator of a program does with the rows of its parents. `--update` and the warnings
// rely on this table.
//
// For example, `sales.filter(f)` may drop a row of `sales`, leaves all columns as they are, and
// gives each row to `f`.
import type { Expectation, Order, RowFunction, Selector } from './expressions.ts';
import type { Aggregation } from './aggregations.ts';
import type { WindowColumn } from './window-columns.ts';
import type { AttachNode, FlatMapGroupsNode, JoinNode, Node } from './nodes.ts';
import { hasName } from './names.ts';
import { isGlobalAggregate, isOneToOne, isStep, streamedParent } from './properties.ts';

interface ParentUse {
  readonly parent: Node;
  readonly effect: Effect;
  readonly trace: Trace;
  readonly functions: readonly PassedFunction[];
}

/** What happens to the rows of a parent. If in doubt, choose `drops`. */
type Effect =
  /** Each row gives a row of the result, unless the program says to delete it. */
  | 'keeps'
  /** A row may give none, as in `filter`. */
  | 'drops'
  /** The rows only decide about those of another parent, as the argument of `lookup` does. */
  | 'consults';

/**
 * Given a path in the node's rows, such as `['at']`, returns the place in the parent's rows from
 * which that value gets its type, if any.
 */
type Trace = (path: readonly string[]) => Place | null;

/** A path in a row, or in what the function `f` returns for the row. */
export type Place = readonly string[] | { readonly f: object; readonly path: readonly string[] };

/** A function that the user has passed to an operator. */
interface PassedFunction {
  readonly f: object;
  /** The index of the argument that is a row of the parent, if one is. */
  readonly rowAt?: number;
}

/**
 * An argument of an operator that may hold functions. A bare function gets a row as its first
 * argument.
 */
type Argument = RowFunction | PassedFunction | string | null | undefined | readonly Argument[];

const ALL_COLUMNS: Trace = (path) => path;
const NO_COLUMNS: Trace = () => null;

/** The aggregations and window columns whose result has the type of their values. */
const KEEP_TYPE: readonly string[] = ['min', 'max', 'minBy', 'maxBy', 'sum', 'lag', 'lead', 'fill'];

type NodeByKind = { [Each in Node as Each['kind']]: Each };

export const PARENT_USES: { readonly [K in Node['kind']]: (node: NodeByKind[K]) => ParentUse[] } = {
  read: () => [],
  rows: () => [],
  variable: () => [],
  map: ({ parent, f }) => [use(parent, 'keeps', (path) => placeIn(f, path), f)],
  updateWhere: ({ parent, test, change }) => [use(parent, 'keeps', ALL_COLUMNS, test, change)],
  flatMap: ({ parent, f }) => [use(parent, 'drops', NO_COLUMNS, f)],
  tryMap: ({ parent, f }) => [use(parent, 'drops', NO_COLUMNS, f)],
  outcome: (node) => [use(node.parent, 'drops', node.keeps === 'rows' ? ALL_COLUMNS : NO_COLUMNS)],
  filter: ({ parent, f, isDelete }) => [use(parent, isDelete ? 'keeps' : 'drops', ALL_COLUMNS, f)],
  keyFilter: ({ parent, key }) => [use(parent, 'drops', ALL_COLUMNS, key)],
  select: ({ parent, columns }) => [use(parent, 'keeps', only(columns))],
  drop: ({ parent, columns }) => [use(parent, 'keeps', allExcept(columns))],
  attach: (node) => [use(node.parent, 'keeps', intoPair(node))],
  expect: (node) => [use(node.parent, 'keeps', ALL_COLUMNS, node.expectations.map(inExpectation))],
  union: ({ parents }) => parents.map((parent) => use(parent, 'keeps', ALL_COLUMNS)),
  cache: ({ parent }) => [use(parent, 'keeps', ALL_COLUMNS)],
  distinct: ({ parent }) => [use(parent, 'drops', ALL_COLUMNS)],
  aggregate: ({ parent, key, columns }) => {
    const trace = withComputedColumns(
      columns,
      typeof key?.by === 'object' ? only(key.by) : NO_COLUMNS,
    );
    return [use(parent, 'drops', trace, key?.by, Object.values(columns).map(inAggregation))];
  },
  flatMapGroups: (node) => [useOfGroups(node)],
  join: usesOfJoin,
  sort: ({ parent, order }) => [use(parent, 'keeps', ALL_COLUMNS, inOrder(order))],
  limit: ({ parent }) => [use(parent, 'drops', ALL_COLUMNS)],
  // `changes` only decides when the loop ends.
  loop: ({ initial, next }) => [use(initial, 'drops', NO_COLUMNS), use(next, 'drops', NO_COLUMNS)],
  write: ({ parent }) => [use(parent, 'keeps', ALL_COLUMNS)],
  // Only rules and the planner create these nodes, so they are not operators of a program.
  broadcastJoin: () => [],
  findings: () => [],
  verdict: () => [],
  search: () => [],
  top: () => [],
  totalSort: () => [],
  sample: () => [],
  trial: () => [],
  exactTrial: () => [],
  joinKeys: () => [],
  joinSample: () => [],
  runtimeFilter: () => [],
  copy: () => [],
  byteOrder: () => [],
};

export function usesOf<K extends Node['kind']>(node: NodeByKind[K] & { kind: K }): ParentUse[] {
  return PARENT_USES[node.kind](node);
}

export function functionsOf(node: Node): PassedFunction[] {
  return usesOf(node).flatMap(({ functions }) => functions);
}

/** Returns the place of `path` within the value that a selector picks from a row. */
export function placeIn(selector: Selector, path: readonly string[]): Place {
  return typeof selector === 'string' ? [selector, ...path] : { f: selector, path };
}

function use(parent: Node, effect: Effect, trace: Trace, ...args: Argument[]): ParentUse {
  return { parent, effect, trace, functions: functionsIn(args) };
}

function functionsIn(argument: Argument): PassedFunction[] {
  if (typeof argument === 'function') return [{ f: argument, rowAt: 0 }];
  if (typeof argument !== 'object' || argument === null) return [];
  return 'f' in argument ? [argument] : argument.flatMap(functionsIn);
}

function only(columns: readonly string[]): Trace {
  return (path) => (hasName(columns, path[0]) ? path : null);
}

function allExcept(columns: readonly string[]): Trace {
  return (path) => (hasName(columns, path[0]) ? null : path);
}

/**
 * Traces new columns, of which some, such as `a.max('at')` and `a.sum('price')`, have the type of a
 * value of the parent.
 */
function withComputedColumns(
  columns: Record<string, Aggregation | WindowColumn>,
  others: Trace,
): Trace {
  return ([name = '', ...rest]) => {
    const added = columns[name];
    if (added === undefined) return others([name, ...rest]);
    return traceColumn(added.kind === 'aggregate' ? added.aggregation : added, rest);
  };
}

function traceColumn(column: Aggregation | WindowColumn, path: readonly string[]): Place | null {
  // The path into a pivot starts with a key.
  if (column.kind === 'pivot')
    return path.length === 0 ? null : traceColumn(column.inner, path.slice(1));
  const keepsType = 'value' in column && KEEP_TYPE.includes(column.kind);
  return keepsType && column.value !== undefined ? placeIn(column.value, path) : null;
}

/**
 * The rows of a join are pairs, so a path starts with '0' for the left row or '1' for the other.
 */
function sideOfPair(side: '0' | '1'): Trace {
  return ([first, ...rest]) => (first === side ? rest : null);
}

function intoPair({ columns }: AttachNode): Trace {
  return (path) => {
    const added = columns.find(({ name }) => name === path[0]);
    return added ? ['1', added.source, ...path.slice(1)] : ['0', ...path];
  };
}

function inOrder({ columns }: Order): Argument {
  return columns.map(({ selector }) => selector);
}

function inExpectation(expectation: Expectation): Argument {
  if (expectation.kind === 'accepted' || expectation.kind === 'count') return null;
  return expectation.kind === 'unique' ? expectation.key.by : expectation.f;
}

function inAggregation(aggregation: Aggregation): Argument {
  if (aggregation.kind === 'count') return aggregation.where;
  if (aggregation.kind === 'first') return inOrder(aggregation.order);
  if (aggregation.kind === 'collect')
    return [aggregation.value, aggregation.order && inOrder(aggregation.order)];
  if (aggregation.kind === 'pivot') return [aggregation.key, inAggregation(aggregation.inner)];
  if ('by' in aggregation) return [aggregation.value, aggregation.by];
  if (aggregation.kind !== 'fold') return aggregation.value;
  const { start, add, merge } = aggregation.unbound;
  return [{ f: start }, { f: add, rowAt: 1 }, { f: merge }];
}

function useOfGroups({ parent, key, groupOrders, body }: FlatMapGroupsNode): ParentUse {
  const keys = [key.by, groupOrders.map(inOrder)];
  switch (body.kind) {
    case 'function':
      return use(parent, 'drops', NO_COLUMNS, keys, { f: body.f });
    case 'duplicates':
      return use(parent, 'drops', NO_COLUMNS, keys);
    case 'limit':
      return use(parent, 'drops', ALL_COLUMNS, keys);
    case 'window': {
      const values = Object.values(body.columns).map((column) =>
        column.kind === 'aggregate' ? inAggregation(column.aggregation) : column.value,
      );
      return use(parent, 'keeps', withComputedColumns(body.columns, ALL_COLUMNS), keys, values);
    }
  }
}

function usesOfJoin(join: JoinNode): ParentUse[] {
  const { type, left, other, keys, isDelete, resolve } = join;
  const ofPair = resolve ?? join.where;
  const ofLeft = (effect: Effect, trace = sideOfPair('0')): ParentUse =>
    use(left, effect, trace, keys?.left, ofPair);
  const ofOther = (effect: Effect, trace = sideOfPair('1')): ParentUse =>
    use(other, effect, trace, keys?.other, ofPair && { f: ofPair, rowAt: 1 });
  switch (type) {
    case 'left':
      return [ofLeft('keeps'), ofOther('consults')];
    case 'full':
      return [ofLeft('keeps'), ofOther('keeps')];
    case 'merge': {
      const trace = resolve ? NO_COLUMNS : ALL_COLUMNS;
      return [ofLeft('keeps', trace), ofOther('drops', trace)];
    }
    case 'semi':
    case 'anti':
      return [ofLeft(isDelete ? 'keeps' : 'drops', ALL_COLUMNS), ofOther('consults', NO_COLUMNS)];
    case 'inner':
      if (keys === null && isTotal(other)) return [ofLeft('keeps'), ofOther('consults')];
      return [ofLeft('drops'), ofOther('drops')];
  }
}

/**
 * Returns true for an aggregate without a key, also after steps such as `map`. It always has
 * exactly one row.
 */
function isTotal(node: Node): boolean {
  let source = node;
  while (source.kind === 'cache' || (isStep(source) && isOneToOne(source)))
    source = source.kind === 'cache' ? source.parent : streamedParent(source);
  return isGlobalAggregate(source);
}
