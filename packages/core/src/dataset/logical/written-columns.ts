// Finds the columns of the rows that a program writes, for the header of a CSV output.
//
// For example, `sales.groupBy('shop').aggregate((a) => ({ n: a.count() }))` has the columns `shop`
// and `n`. After a `map`, the columns come from the source of its function. Only the client can
// read that, so the tasks get its headers. A wrong header cannot lose data, because the writer
// refuses a row with other columns.
import { assert, type SourceAnalyzer } from '@lisping/core';
import { isCsvWithoutColumns } from '@lisping/core/formats';
import { callError } from './call.ts';
import { shapeOf, shapeOfResult, type Shape } from './missing-columns.ts';
import { hasName } from './names.ts';
import type { Node, Plan, WriteNode } from './nodes.ts';
import { usesOf } from './parent-uses.ts';
import { nodesOf } from './traverse.ts';

/** The columns of each `csv({ header: true })` that names none, in the order of the outputs. */
export type Headers = readonly (readonly string[])[];

/** The shape of a node's rows. Unless it is a list of columns, `obstacle` says why. */
interface Found {
  readonly shape: Shape;
  readonly obstacle: string;
}

const UNKNOWN: Shape = { kind: 'unknown' };
/** The columns of a `RejectedRecord` and a `RejectedRow`. */
const OF_REJECTED_RECORD = ['file', 'offset', 'text', 'reason'];
const OF_REJECTED_ROW = ['file', 'offset', 'row', 'reason'];

/** @throws `LISPING_E_FORMAT` if the program does not decide the columns of such an output. */
export function findHeaders(plan: Plan, analyzer: SourceAnalyzer | undefined): Headers {
  const writes = plan.filter(({ format }) => isCsvWithoutColumns(format));
  const found = new Map<Node, Found>();
  for (const node of nodesOf(writes.map(({ parent }) => parent))) {
    const parents = usesOf(node).flatMap(({ parent }) => found.get(parent) ?? []);
    found.set(node, findShape(node, parents, analyzer));
  }
  return writes.map((write) => listStoredColumns(write, found.get(write.parent)));
}

/** Gives the outputs the columns that `findHeaders` has returned for this plan. */
export function withHeaders(plan: Plan, headers: Headers): Plan {
  const remaining = headers.values();
  return plan.map((write) => {
    if (!isCsvWithoutColumns(write.format)) return write;
    const header = remaining.next();
    assert(header.done !== true, 'the client has found a header for each output');
    return { ...write, format: write.format.withColumns(header.value) };
  });
}

function listStoredColumns({ call, partitionBy }: WriteNode, rows: Found | undefined): string[] {
  assert(rows !== undefined, 'the parents of the outputs have been visited');
  const { shape, obstacle } = rows;
  if (shape.kind === 'columns') return shape.names.filter((name) => !partitionBy.includes(name));
  const message = `write() cannot tell the columns for the CSV header, since ${obstacle}`;
  const hint =
    "Name them, as in `csv({ header: true, columns: ['word', 'count'] })`. If the rows are objects, you can also call select() before write().";
  throw callError(call, 'LISPING_E_FORMAT', message, { hint });
}

function findShape(
  node: Node,
  parents: readonly Found[],
  analyzer: SourceAnalyzer | undefined,
): Found {
  const own = ownColumnsOf(node);
  if (own !== undefined) return { shape: { kind: 'columns', names: own }, obstacle: '' };
  const shapes = parents.map(({ shape }) => shape);
  const built = node.kind === 'map' ? analyzer?.resultColumnsOf(node.f) : undefined;
  const shape = built ? shapeOfResult(built, shapes[0] ?? UNKNOWN) : shapeOf(node, shapes);
  const method = `${node.call.method}()`;
  const mixesRows = node.kind === 'union' || (node.kind === 'join' && node.type === 'merge');
  if (shape.kind === 'columns') {
    // The shape of a union lists the columns of all its parents, which a row may then lack.
    const lacksSome = (each: Shape): boolean =>
      each.kind === 'columns' && each.names.length < shape.names.length;
    if (!mixesRows || !shapes.some(lacksSome)) return { shape, obstacle: '' };
    return { shape: UNKNOWN, obstacle: `the datasets of ${method} have different columns` };
  }
  if (node.kind === 'read') return { shape, obstacle: `${method} of "${node.name}" has no schema` };
  if (node.kind === 'rows')
    return { shape, obstacle: `the rows of ${method} are not objects with the same columns` };
  // A `lookup` is a join whose pairs the next node flattens, so its left side decides.
  const isPlainJoin = node.kind === 'join' && node.matches === undefined;
  if (isPlainJoin && !['semi', 'anti', 'merge'].includes(node.type))
    return { shape, obstacle: `the rows of ${method} are pairs` };
  const inherited = parents.find((parent) => parent.shape.kind !== 'columns');
  if (inherited !== undefined && (built !== undefined || !buildsRows(node)))
    return { shape, obstacle: inherited.obstacle };
  return { shape, obstacle: `a function of ${method} decides them while it runs` };
}

/** Returns the columns of rejected rows, and those of `fromRows()` if all rows have the same. */
function ownColumnsOf(node: Node): readonly string[] | undefined {
  if ('keeps' in node && node.keeps === 'rejected')
    return node.call.method === 'tryRead' ? OF_REJECTED_RECORD : OF_REJECTED_ROW;
  if (node.kind !== 'rows') return undefined;
  const names = keysOf(node.rows[0]);
  const hasSame = (row: unknown): boolean => {
    const keys = keysOf(row);
    return keys.length === names.length && keys.every((key) => hasName(names, key));
  };
  return names.length > 0 && node.rows.every(hasSame) ? names : undefined;
}

function keysOf(row: unknown): string[] {
  if (typeof row !== 'object' || row === null) return [];
  return Object.getPrototypeOf(row) === Object.prototype ? Object.keys(row) : [];
}

/** Returns true if a node's columns are unknown even if those of its parents are known. */
function buildsRows(node: Node): boolean {
  const known: Shape = { kind: 'columns', names: [] };
  const parent: Shape = node.kind === 'attach' ? { kind: 'pair', sides: [known, known] } : known;
  return shapeOf(node, [parent, known]).kind === 'unknown';
}
