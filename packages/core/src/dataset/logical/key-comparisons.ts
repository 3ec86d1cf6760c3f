// Finds the joins whose keys can never be equal, by the types that their schemas give them. For
// example, the `int` 7 is not the `string` '7', and no `day` is a `timestamp`. The tasks find the
// same for keys without a schema, but only once they have seen both sides.
import { createWarning, type SourceAnalyzer, type Warning } from '@lisping/core';
import { ColumnTypes, isTimeType, type ComparedType } from './column-types.ts';
import { describeNode } from './describe.ts';
import type { JoinKey } from './expressions.ts';
import type { JoinNode, Node, Plan } from './nodes.ts';
import { placeIn } from './parent-uses.ts';
import { nodesOf } from './traverse.ts';

const NUMERIC: readonly ComparedType[] = ['int', 'int32', 'bigint', 'number', 'float32', 'decimal'];

const TIME_HINT =
  'Give both keys one type, with a key function such as `(row) => day(row.at)` or `(row) => timestamp(row.at)`.';

/** Returns the warnings for a plan as the API has built it. */
export function keyWarningsOf(plan: Plan, analyzer: SourceAnalyzer | undefined): Warning[] {
  const types = new ColumnTypes(analyzer);
  return nodesOf(plan).flatMap((node) => (node.kind === 'join' ? checkJoin(node, types) : []));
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
