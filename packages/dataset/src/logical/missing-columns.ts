// Finds the places where a function reads a column that its row certainly lacks. The value is then undefined, so
// `(order) => order.staus !== 'canceled'` keeps every row. The warning fails a test, so any doubtful case is omitted.
import {
  createWarning,
  errorAt,
  suggestName,
  type ProgramHost,
  type SourceAnalyzer,
  type Warning,
} from '@lisping/core';
import type { MethodCall } from './call.ts';
import type { Node, Plan } from './nodes.ts';
import { usesOf } from './parent-uses.ts';
import { nodesOf } from './traverse.ts';

/** What the plan knows of a node's rows. A row may lack some of `names`, but certainly has no other column. */
type Shape =
  | { readonly kind: 'unknown' }
  | { readonly kind: 'columns'; readonly names: readonly string[] }
  | { readonly kind: 'pair'; readonly sides: readonly [Shape, Shape] };

const UNKNOWN: Shape = { kind: 'unknown' };

/** A column that a function reads. `owner` is the shape of the row, or of the side of a pair, that should have it. */
interface ColumnRead {
  readonly f: object;
  readonly call: MethodCall;
  readonly path: readonly string[];
  readonly name: string;
  readonly owner: Shape;
}

/** Returns at most one warning, for a plan as the API has built it. */
export function columnWarningsOf(plan: Plan, { analyzer, locate }: ProgramHost): Warning[] {
  if (analyzer === undefined) return [];
  const reads = listReads(plan, analyzer);
  const placeOf = ({ call }: ColumnRead) => locate?.(errorAt(call.site));
  const codeOf = (read: ColumnRead): string =>
    JSON.stringify([Function.prototype.toString.call(read.f), placeOf(read)]);
  // Code that several datasets share may read the columns of any of them.
  const isValidElsewhere = (read: ColumnRead): boolean =>
    reads
      .filter((other) => !isMissing(other) && other.path.join() === read.path.join())
      .some((other) => other.f === read.f || codeOf(other) === codeOf(read));
  const missing = reads.filter((read) => isMissing(read) && !isValidElsewhere(read));
  const [first] = missing;
  if (first?.owner.kind !== 'columns') return [];
  const where = placeOf(first);
  const place = where === undefined ? '' : ` at ${where.file}:${where.line}`;
  const message = `${first.call.method}()${place} reads the column "${first.name}", which its rows lack. ${suggestName(first.name, first.owner.names)}`;
  const count = new Set(missing.map(({ name }) => name)).size;
  return [{ ...createWarning('LISPING_W_MISSING_COLUMN.row', message), count, isCertain: true }];
}

function isMissing({ owner, name }: ColumnRead): boolean {
  return owner.kind === 'columns' && !owner.names.includes(name) && !(name in Object.prototype);
}

/** Derives the shape of each node from those of its parents, and returns the reads of all functions on the way. */
function listReads(plan: Plan, analyzer: SourceAnalyzer): ColumnRead[] {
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
      for (const { f, paths } of found) {
        for (const path of paths) {
          const name = path.at(-1);
          const owner = path.slice(0, -1).reduce(sideOf, shape);
          if (name !== undefined) reads.push({ f, call: callOf(node, f), path, name, owner });
        }
      }
    }
    shapes.set(node, shapeOf(node, ofParents));
  }
  return reads;
}

/** Returns the call that got `f`. A `groupBy` and the `sortBy` of its groups have no nodes of their own. */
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

function shapeOf(node: Node, parents: readonly Shape[]): Shape {
  const [parent = UNKNOWN, other = UNKNOWN] = parents;
  if (node.kind === 'read') return columns(node.format.table?.columnNames);
  if (node.kind === 'select') return columns(node.columns);
  if (node.kind === 'union') return parents.reduce(eitherOf);
  if (node.kind === 'outcome' && node.keeps === 'rows') return parent;
  if (node.kind === 'drop' && parent.kind === 'columns')
    return columns(parent.names.filter((name) => !node.columns.includes(name)));
  if (node.kind === 'attach')
    return eitherOf(sideOf(parent, '0'), columns(node.columns.map(({ name }) => name)));
  if (node.kind === 'aggregate' && typeof node.key?.by !== 'function')
    return columns([...(node.key?.by ?? []), ...Object.keys(node.columns)]);
  if (node.kind === 'flatMapGroups' && node.body.kind === 'limit') return parent;
  if (node.kind === 'flatMapGroups' && node.body.kind === 'window')
    return eitherOf(parent, columns(Object.keys(node.body.columns)));
  if (node.kind === 'join' && node.resolve === undefined) {
    if (node.type === 'semi' || node.type === 'anti') return parent;
    return node.type === 'merge'
      ? eitherOf(parent, other)
      : { kind: 'pair', sides: [parent, other] };
  }
  return KEEPS_SHAPE.includes(node.kind) ? parent : UNKNOWN;
}

function columns(names: readonly string[] | undefined): Shape {
  return names === undefined ? UNKNOWN : { kind: 'columns', names };
}

/** Returns the shape of rows that may have the columns of both shapes. */
function eitherOf(a: Shape, b: Shape): Shape {
  if (a.kind !== 'columns' || b.kind !== 'columns') return UNKNOWN;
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
