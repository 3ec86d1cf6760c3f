// Finds the columns of the rows that a program writes, for the header of a CSV output.
//
// For example, `sales.groupBy('shop').aggregate((a) => ({ n: a.count() }))` has the columns `shop`
// and `n`. Every task must find the same columns, also without the optimizer. So they follow from
// the plan alone, and never from the source of a function.
import { callError, type MethodCall } from './call.ts';
import { shapeOf, type Shape } from './missing-columns.ts';
import { hasName } from './names.ts';
import type { Node } from './nodes.ts';
import { usesOf } from './parent-uses.ts';
import { nodesOf } from './traverse.ts';

/** The shape of a node's rows. Unless it is a list of columns, `obstacle` says why. */
interface Found {
  readonly shape: Shape;
  readonly obstacle: string;
}

const UNKNOWN: Shape = { kind: 'unknown' };
/** The columns of a `RejectedRecord` and a `RejectedRow`. */
const OF_REJECTED_RECORD = ['file', 'offset', 'text', 'reason'];
const OF_REJECTED_ROW = ['file', 'offset', 'row', 'reason'];

/**
 * Returns the columns of a node's rows, in order. `write` is the call that needs them.
 *
 * @throws `LISPING_E_FORMAT` if the plan does not decide them.
 */
export function findWrittenColumns(write: MethodCall, rows: Node): readonly string[] {
  const found = new Map<Node, Found>();
  for (const node of nodesOf([rows])) {
    const parents = usesOf(node).flatMap(({ parent }) => found.get(parent) ?? []);
    found.set(node, findShape(node, parents));
  }
  const { shape, obstacle } = found.get(rows) ?? { shape: UNKNOWN, obstacle: '' };
  if (shape.kind === 'columns') return shape.names;
  const message = `write() cannot tell the columns for the CSV header, since ${obstacle}`;
  const hint =
    "Name them, as in `csv({ header: true, columns: ['word', 'count'] })`. If the rows are objects, you can also call select() before write().";
  throw callError(write, 'LISPING_E_FORMAT', message, { hint });
}

function findShape(node: Node, parents: readonly Found[]): Found {
  const own = ownColumnsOf(node);
  if (own !== undefined) return { shape: { kind: 'columns', names: own }, obstacle: '' };
  const shapes = parents.map(({ shape }) => shape);
  const shape = shapeOf(node, shapes);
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
  if (inherited !== undefined && !buildsRows(node)) return { shape, obstacle: inherited.obstacle };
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
