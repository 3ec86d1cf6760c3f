// Describes nodes in human-readable text, for `lisping explain`, progress and errors. No code
// parses this text.
import { formatCount, plural } from '@lisping/core';
import {
  isEmptyKey,
  type CountExpectation,
  type Expectation,
  type GroupKey,
  type JoinKey,
  type Order,
} from './expressions.ts';
import type { Join, Node, VerdictNode } from './nodes.ts';
import { descend, evaluate, type Recursion } from './recursion.ts';
import { parentsOf } from './traverse.ts';

/** Returns the method and its main arguments, such as `sortBy day`. */
export function describeNode(node: Node): string {
  if (node.kind === 'sample') return `sample for sortBy ${describeOrder(node.order)}`;
  if (node.kind === 'joinSample') return `sample for ${nameOfJoin(node)}`;
  if (node.kind === 'findings') return 'test rows';
  if (node.kind === 'verdict') return `verdict on ${describeSubject(node)}`;
  return `${node.call.method} ${describeArguments(node)}`.trimEnd();
}

/** A `maxRejected` has no name of its own, so its input tells it from others. */
function describeSubject(node: VerdictNode): string {
  const [rule] = node.expectations;
  if (rule?.kind !== 'accepted') return node.expectations.map(describeExpectation).join(', ');
  return `the rejected rows of ${rule.call.method} ${nameOfRows(node)}`;
}

/** Like `describeNode`, but does not say how the join runs. */
export function nameOfJoin(join: Join): string {
  return `${join.call.method} ${describeJoin(join, { isBroadcast: false })}`.trimEnd();
}

/** Returns the name of a pass that ends in this node. A join has the same name however it runs. */
export function nameOfPass(node: Node): string {
  if (node.kind === 'attach') return nameOfPass(node.parent);
  return node.kind === 'broadcastJoin' ? nameOfJoin(node) : describeNode(node);
}

function describeArguments(node: Node): string {
  switch (node.kind) {
    case 'read':
      return node.columns === null ? node.name : `${node.name} (${node.columns.join(', ')})`;
    case 'select':
    case 'drop':
      return node.columns.join(', ');
    case 'attach':
      return `(${node.columns.map(({ name }) => name).join(', ')})`;
    case 'expect':
      return '(verified)';
    case 'aggregate':
      return node.key === null ? '' : describeGroupKey(node.key);
    case 'flatMapGroups': {
      const order = node.groupOrders.at(-1);
      const sorted = order?.columns.length ? `, sorted by ${describeOrder(order)}` : '';
      const count = node.body.kind === 'limit' ? `${node.body.n} ` : '';
      return count + describeGroupKey(node.key) + sorted;
    }
    case 'join':
      return describeJoin(node, { isBroadcast: node.strategy === 'broadcast' });
    case 'trial':
    case 'exactTrial':
    case 'joinKeys':
    case 'joinSample':
    case 'runtimeFilter':
      return describeJoin(node, { isBroadcast: false });
    case 'broadcastJoin':
      return describeJoin(node, { isBroadcast: true });
    case 'sort':
    case 'totalSort':
    case 'sample':
      return describeOrder(node.order);
    case 'keyFilter':
      return `${node.fraction} by ${describeKey(node.key)}`;
    case 'search':
      return '(search)';
    case 'outcome':
      return `(${node.keeps})`;
    case 'limit':
      return String(node.n);
    case 'top':
      return `${node.n} by ${describeOrder(node.order)}`;
    case 'rows':
    case 'map':
    case 'updateWhere':
    case 'flatMap':
    case 'tryMap':
    case 'filter':
    case 'findings':
    case 'verdict':
    case 'copy':
    case 'cache':
    case 'union':
    case 'distinct':
    case 'loop':
    case 'variable':
    case 'write':
    case 'byteOrder':
      return '';
  }
}

/** Returns the quoted name of an expectation, such as `"at least 10 rows"`. */
export function describeExpectation(expectation: Expectation): string {
  switch (expectation.kind) {
    case 'test':
      return `"${expectation.name}"`;
    case 'unique':
      return `"unique ${describeGroupKey(expectation.key)}"`;
    case 'accepted':
      return `"maxRejected of ${expectation.call.method}()"`;
    case 'count':
      return `"${describeBounds(expectation)}"`;
  }
}

function describeBounds({ min, max }: CountExpectation): string {
  if (max === Infinity) return `at least ${plural(min, 'row')}`;
  if (min === max) return `exactly ${plural(max, 'row')}`;
  if (min === 0) return `at most ${plural(max, 'row')}`;
  return `${formatCount(min)} to ${plural(max, 'row')}`;
}

export function describeOrder({ columns }: Order): string {
  return columns
    .map(({ selector, isDescending, isNullsLast }) => {
      const nulls = isNullsLast === true ? ' nulls last' : '';
      return describeKey(selector) + (isDescending ? ' desc' : nulls);
    })
    .join(', ');
}

/** A join is named by its two datasets, and by its key if that consists of columns. */
function describeJoin(
  { left, other, keys, asOf, where }: Join,
  { isBroadcast }: { readonly isBroadcast: boolean },
): string {
  const datasets = `${nameOfRows(left)} with ${nameOfRows(other)}`;
  if (keys === null) return datasets;
  const hasColumns = [keys.left].flat().every((selector) => typeof selector === 'string');
  const key = hasColumns ? ` on ${describeKey(keys.left)}` : '';
  const time = asOf === undefined ? '' : ` as of ${asOf.at}`;
  const test = where === undefined ? '' : ' with a condition';
  return `${datasets}${key}${time}${test}${isBroadcast ? ' (broadcast)' : ''}`;
}

const namesOfRows = new WeakMap<Node, string>();

/** Returns the name of the first input from which the rows of a node derive. No rule changes it. */
export function nameOfRows(node: Node): string {
  return namesOfRows.get(node) ?? evaluate(findNameOfRows(node));
}

function* findNameOfRows(node: Node): Recursion<string> {
  if (node.kind === 'read') return node.name;
  const [parent] = parentsOf(node);
  if (parent === undefined) return node.kind === 'variable' ? 'current' : 'rows';
  const name = namesOfRows.get(parent) ?? (yield* descend(findNameOfRows(parent)));
  namesOfRows.set(node, name);
  return name;
}

function describeGroupKey(key: GroupKey): string {
  return isEmptyKey(key) ? 'of all rows' : `by ${describeKey(key.by)}`;
}

function describeKey(key: JoinKey): string {
  return [key]
    .flat()
    .map((selector) => (typeof selector === 'string' ? selector : 'a function'))
    .join(', ');
}
