// Finds out whether `--update` can keep files of its table.
//
// In `orders.deleteWhere(isVoid).write(format)`, an old row either reaches the output unchanged, or
// is deleted. So a file without a void order would be written again as it is. The operators that
// lead from the read to the write in this way are the *path*. A `map` ends it, since that may
// change any row.
import { isOutputFormat, type DeclaredColumns, type UpdateFacts } from '@lisping/core';
import type { Selector } from './expressions.ts';
import type { Node, Plan, ReadNode, WriteNode } from './nodes.ts';
import { dropsRecords } from './properties.ts';
import { descend, evaluate, type Recursion } from './recursion.ts';
import { listConsumers, nodesOf } from './traverse.ts';

export interface UpdatePath {
  readonly read: ReadNode;
  /** The operators after `read`, in the order in which rows pass them. */
  readonly steps: readonly Node[];
}

/** Returns the first path from a read of `input` to `node`, or null if there is none. */
export function findPath(node: Node, input: string): UpdatePath | null {
  const visited = new Set<Node>();
  const steps: Node[] = [];
  function* findRead(last: Node): Recursion<ReadNode | null> {
    if (last.kind === 'read') return last.name === input && !dropsRecords(last) ? last : null;
    visited.add(last);
    for (const parent of passedParents(last)) {
      const read = visited.has(parent) ? null : yield* descend(findRead(parent));
      if (read === null) continue;
      steps.push(last);
      return read;
    }
    return null;
  }
  const read = evaluate(findRead(node));
  return read && { read, steps };
}

/**
 * Returns the parents of which a node passes each row on unchanged, unless it deletes the row or
 * has a change for it.
 */
function passedParents(node: Node): readonly Node[] {
  if (node.kind === 'updateWhere' || node.kind === 'expect') return [node.parent];
  if (node.kind === 'filter' && node.isDelete) return [node.parent];
  if (node.kind === 'join' && (node.isDelete === true || node.type === 'merge')) return [node.left];
  return node.kind === 'union' ? node.parents : [];
}

/**
 * Returns the joins that keep an update from adding a row of a feed twice: an `antiJoin` with the
 * table before a union, or a `deleteMatching` before a union with the same feed.
 */
export function listInsertingJoins(node: Node, input: string): Node[] {
  const path = findPath(node, input);
  if (path === null) return [];
  const onPath = new Set([path.read, ...path.steps]);
  const added = path.steps
    .flatMap((step) => (step.kind === 'union' ? step.parents : []))
    .filter((parent) => !onPath.has(parent));
  const readsTable = (rows: Node): boolean =>
    nodesOf([rows]).some((each) => each.kind === 'read' && each.name === input);
  return nodesOf([node]).filter((join) => {
    if (join.kind !== 'join' || join.type !== 'anti' || join.keys === null) return false;
    const key = [join.keys.left, join.keys.other].flat();
    const sources = added.flatMap((rows) => listRowSources(rows, key));
    if (join.isDelete !== true) return sources.includes(join) && readsTable(join.other);
    // The program may delete the rows with a null itself.
    if (!onPath.has(join) || path.steps.some((step) => mayTestKey(step, key))) return false;
    return listRowSources(join.other, key).some((feed) => sources.includes(feed));
  });
}

/** Goes back through the operators that would pass on a row whose `key` is null. */
function listRowSources(node: Node, key: readonly Selector[]): Node[] {
  if (node.kind === 'union') return node.parents.flatMap((each) => listRowSources(each, key));
  const isDeduplication = node.kind === 'flatMapGroups' && node.body.kind === 'limit';
  const passesNulls = isDeduplication || PASSING_KINDS.includes(node.kind);
  const isEnd = !passesNulls || mayTestKey(node, key) || !('parent' in node);
  return isEnd ? [node] : listRowSources(node.parent, key);
}

const PASSING_KINDS = ['map', 'filter', 'select', 'drop', 'distinct', 'cache', 'expect'];

/** Returns true for a filter that names a column of the key, and so may drop its nulls. */
function mayTestKey(node: Node, key: readonly Selector[]): boolean {
  if (node.kind !== 'filter') return false;
  const source = Function.prototype.toString.call(node.f);
  return key.some((column) => typeof column !== 'string' || source.includes(column));
}

/**
 * Says for each input of a program with one output what `--update` could do, if that input were its
 * table.
 */
export function updateFactsOf(plan: Plan): UpdateFacts[] {
  const [write, other] = plan;
  if (write === undefined || other !== undefined) return [];
  const consumers = listConsumers(plan);
  const reads = nodesOf(plan).filter((node) => node.kind === 'read');
  return [...new Set(reads.map(({ name }) => name))].map((input) => {
    const path = findPath(write.parent, input);
    if (path !== null) {
      const insertsByKey = listInsertingJoins(write.parent, input).length > 0;
      return {
        input,
        obstacle: findSchemaObstacle(path.read, write),
        ...(insertsByKey && { insertsByKey }),
      };
    }
    const derived = new Set<Node>(reads.filter(({ name }) => name === input));
    for (const node of derived) for (const each of consumers.get(node) ?? []) derived.add(each);
    return { input, obstacle: describeEnd(write.parent, derived) };
  });
}

/**
 * Names the operator at which the way back from `node` to an input ends. `derived` holds the nodes
 * that depend on that input.
 */
function describeEnd(node: Node, derived: ReadonlySet<Node>): string {
  let end = node;
  for (;;) {
    const next = passedParents(end).find((parent) => derived.has(parent));
    if (next === undefined) return `the table's rows pass through ${end.call.method}()`;
    end = next;
  }
}

/** Says why reading and writing a row might change it, or returns null. */
function findSchemaObstacle({ format }: ReadNode, write: WriteNode): string | null {
  // A format is not prunable if it is the user's own.
  if (format.table?.prunable === undefined) return "the table's read may change rows";
  const read = isOutputFormat(format) ? format.fileSchema : undefined;
  const written = write.format.fileSchema;
  if (
    read?.format !== 'parquet' ||
    written?.format !== 'parquet' ||
    read.dialect !== written.dialect ||
    !haveSameColumns(read.columns, written.columns)
  )
    return 'the read and the written schema differ';
  return read.columns.some(([, type]) => hasDate(type))
    ? 'the schema has the type date, which rounds'
    : null;
}

function haveSameColumns(a: DeclaredColumns, b: DeclaredColumns): boolean {
  const declared = new Set(a.map((column) => JSON.stringify(column)));
  return a.length === b.length && b.every((column) => declared.has(JSON.stringify(column)));
}

function hasDate(declaration: unknown): boolean {
  if (typeof declaration === 'object' && declaration !== null)
    return Object.values(declaration).some(hasDate);
  return declaration === 'date' || declaration === 'date?';
}
