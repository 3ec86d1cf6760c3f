// Finds the joins whose keys can never be equal, by the types that their schemas give them. For
// example, the `int` 7 is not the `string` '7', and no `day` is a `timestamp`. The tasks find the
// same for keys without a schema, but only once they have seen both sides.
import { createWarning, type SourceAnalyzer, type Warning } from '@lisping/core';
import { ColumnTypes, isTimeType, type ComparedType } from './column-types.ts';
import { describeNode } from '../logical/describe.ts';
import type { JoinKey } from '../logical/expressions.ts';
import { traceColumns, type Shape } from '../logical/shapes.ts';
import type { JoinNode, Node, Plan } from '../logical/nodes.ts';
import { placeIn } from '../logical/parent-uses.ts';
import { nodesOf } from '../logical/traverse.ts';

const NUMERIC: readonly ComparedType[] = ['int', 'int32', 'bigint', 'number', 'float32', 'decimal'];

const TIME_HINT =
  'Give both keys one type, with a key function such as `(row) => day(row.at)` or `(row) => timestamp(row.at)`.';

/** Returns the warnings for a plan as the API has built it. */
export function keyWarningsOf(plan: Plan, analyzer: SourceAnalyzer | undefined): Warning[] {
  const types = new ColumnTypes(analyzer);
  const joins = nodesOf(plan).filter((node) => node.kind === 'join');
  const shapes =
    analyzer && joins.some((join) => join.isSetOperation)
      ? traceColumns(plan, analyzer).shapes
      : null;
  return joins.flatMap((join) =>
    join.isSetOperation
      ? checkSetOperation(join, types, shapes?.get(join.left), shapes?.get(join.other))
      : checkJoin(join, types),
  );
}

/** The key of `intersect` and `except` is the whole row, so the columns must agree too. */
function checkSetOperation(
  join: JoinNode,
  types: ColumnTypes,
  left?: Shape,
  other?: Shape,
): Warning[] {
  if (left?.kind !== 'columns' || other?.kind !== 'columns') return [];
  const unshared = new Set(left.names).symmetricDifference(new Set(other.names));
  const typeIn = (rows: Node, name: string): ComparedType => types.find(rows, [name]);
  const differs = (each: string): boolean =>
    !mayBeEqual(typeIn(join.left, each), typeIn(join.other, each));
  const name = [...unshared][0] ?? left.names.find(differs);
  if (name === undefined) return [];
  const problem = unshared.has(name)
    ? `only one of them has the column "${name}"`
    : `"${name}" has the type ${typeIn(join.left, name)} in one, and ${typeIn(join.other, name)} in the other`;
  const message = `${describeNode(join)} compares whole rows, but ${problem}`;
  return [createWarning('LISPING_W_JOIN_KEY_TYPES.rows', message)];
}

function checkJoin(join: JoinNode, types: ColumnTypes): Warning[] {
  if (join.keys === null) return [];
  const typesOf = (rows: Node, key: JoinKey): ComparedType[] =>
    [key].flat().map((each) => types.find(rows, placeIn(each, [])));
  const others = typesOf(join.other, join.keys.other);
  return typesOf(join.left, join.keys.left).flatMap((left, at) => {
    const other = others[at] ?? 'other';
    if (mayBeEqual(left, other)) return [];
    const message = `${describeNode(join)} compares a key of type ${left} with one of type ${other}, which never match`;
    const hint = [left, other].every(isTime) ? TIME_HINT : undefined;
    return [createWarning('LISPING_W_JOIN_KEY_TYPES.schema', message, hint)];
  });
}

function isTime(type: ComparedType): boolean {
  return isTimeType(type) || type === 'date';
}

function mayBeEqual(a: ComparedType, b: ComparedType): boolean {
  const both = [a, b];
  if (a === b || both.includes('other')) return true;
  // A day, a datetime and a timestamp are text, which a string may spell alike.
  if (both.includes('string')) return both.some(isTimeType);
  return both.every((type) => NUMERIC.includes(type));
}
