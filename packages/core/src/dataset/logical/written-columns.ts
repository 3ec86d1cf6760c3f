// Finds the columns of the rows that a program writes, for the header of a CSV output and for the
// schema of a Parquet output.
//
// For example, `sales.groupBy('shop').aggregate((a) => ({ n: a.count() }))` has the columns `shop`
// and `n`. After a `map`, the columns come from the source of its function. Only the client can
// read that, so the tasks get its result. A wrong result cannot lose data, because the writer
// refuses a row with other columns, and a value of another type.
import { assert, type DeclaredColumns, type SourceAnalyzer } from '@lisping/core';
import { isWithoutColumns, type Declaration } from '@lisping/core/formats';
import { callError } from './call.ts';
import { DeclaredTypes } from './declared-types.ts';
import { shapeOf, shapeOfResult, type Shape } from './shapes.ts';
import { hasName } from './names.ts';
import type { Node, Plan, WriteNode } from './nodes.ts';
import { usesOf } from './parent-uses.ts';
import { nodesOf } from './traverse.ts';

/** The columns of each output that names none, in the order of the outputs. CSV has no types. */
export type WrittenColumns = readonly DeclaredColumns[];

/** The shape of a node's rows. Unless it is a list of columns, `obstacle` says why. */
interface Found {
  readonly shape: Shape;
  readonly obstacle: string;
}

/** The columns of a node's rows, in order, each with its type if that is known. */
type Types = ReadonlyMap<string, Declaration | undefined>;

const UNKNOWN: Shape = { kind: 'unknown' };
/** The columns of a `RejectedRecord` and a `RejectedRow`. */
const OF_REJECTED_RECORD: Types = new Map([
  ['file', 'string'],
  ['offset', 'int'],
  ['text', 'string'],
  ['reason', 'string'],
]);
const OF_REJECTED_ROW: Types = new Map([
  ['file', 'string?'],
  ['offset', 'int?'],
  ['row', undefined],
  ['reason', 'string'],
]);

/** @throws `LISPING_E_FORMAT` if the program does not decide the columns of such an output. */
export function findWrittenColumns(
  plan: Plan,
  analyzer: SourceAnalyzer | undefined,
): WrittenColumns {
  const writes = plan.filter(({ format }) => isWithoutColumns(format));
  const found = new Map<Node, Found>();
  for (const node of nodesOf(writes.map(({ parent }) => parent))) {
    const parents = usesOf(node).flatMap(({ parent }) => found.get(parent) ?? []);
    found.set(node, findShape(node, parents, analyzer));
  }
  const types = new DeclaredTypes(analyzer);
  for (const node of nodesOf(writes.filter(isParquet).map(({ parent }) => parent)))
    types.add(node, found.get(node)?.shape ?? UNKNOWN, rejectedColumnsOf(node));
  return writes.map((write) => {
    const names = requireNames(write, found.get(write.parent));
    if (isParquet(write)) return requireSchema(write, names, types);
    return names.filter((name) => !write.partitionBy.includes(name)).map((name) => [name, null]);
  });
}

/** Gives the outputs the columns that `findWrittenColumns` has returned for this plan. */
export function withWrittenColumns(plan: Plan, written: WrittenColumns): Plan {
  const remaining = written.values();
  return plan.map((write) => {
    if (!isWithoutColumns(write.format)) return write;
    const columns = remaining.next();
    assert(columns.done !== true, 'the client has found the columns of each output');
    return { ...write, format: write.format.withColumns(columns.value) };
  });
}

function isParquet({ format }: WriteNode): boolean {
  return format.builtIn === 'parquet';
}

function requireNames(write: WriteNode, rows: Found | undefined): readonly string[] {
  assert(rows !== undefined, 'the parents of the outputs have been visited');
  const { shape, obstacle } = rows;
  if (shape.kind === 'columns') return shape.names;
  const purpose = isParquet(write) ? 'the Parquet schema' : 'the CSV header';
  const message = `write() cannot tell the columns for ${purpose}, since ${obstacle}`;
  const hint = isParquet(write)
    ? "Name them and their types, as in `parquet({ schema: { word: 'string', count: 'int' } })`."
    : "Name them, as in `csv({ header: true, columns: ['word', 'count'] })`. If the rows are objects, you can also call select() before write().";
  throw callError(write.call, 'LISPING_E_FORMAT', message, { hint });
}

function requireSchema(
  { call, parent, partitionBy }: WriteNode,
  names: readonly string[],
  types: DeclaredTypes,
): DeclaredColumns {
  const typeOf = (name: string): Declaration | undefined => types.get(parent, [name]);
  // As in a schema that the user writes, the name of a directory needs no type.
  const needed = names.filter((name) => typeOf(name) !== undefined || !partitionBy.includes(name));
  const unknown = needed.filter((name) => typeOf(name) === undefined);
  if (unknown.length === 0) return needed.map((name) => [name, typeOf(name)]);
  const entries = needed.map((name) => {
    const key = /^[a-z_$][\w$]*$/i.test(name) ? name : JSON.stringify(name);
    const type = typeOf(name) ?? 'TYPE';
    return `${key}: ${typeof type === 'string' ? `'${type}'` : JSON.stringify(type)}`;
  });
  const message = `write() cannot tell the type of "${unknown.join('", "')}" for the Parquet schema`;
  const hint = `Write \`parquet({ schema: { ${entries.join(', ')} } })\`, and replace each TYPE with a type such as string, int, number? or decimal(15,2).`;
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

function rejectedColumnsOf(node: Node): Types | undefined {
  if (!('keeps' in node) || node.keeps !== 'rejected') return undefined;
  return node.call.method === 'tryRead' ? OF_REJECTED_RECORD : OF_REJECTED_ROW;
}

/** Returns the columns of rejected rows, and those of `fromRows()` if all rows have the same. */
function ownColumnsOf(node: Node): readonly string[] | undefined {
  if (node.kind !== 'rows') return rejectedColumnsOf(node)?.keys().toArray();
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
