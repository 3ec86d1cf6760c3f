// Creates the code that runs each node. This is the first stage that makes closures.
import type { GroupKey, Order } from '../logical/expressions.ts';
import type { ShuffleNode, StepNode } from '../logical/nodes.ts';
import { aggregate, distinct, top } from './folds.ts';
import { createGrouping, ONE_GROUP } from './grouping.ts';
import { broadcastJoin, trial } from './joins/broadcast.ts';
import { shuffleJoin } from './joins/shuffle.ts';
import { createSortKey } from './keys.ts';
import type { CreateOperator } from './operator.ts';
import { sampleKeys, sortRows } from './sort.ts';
import { sortedGroups } from './sorted-groups.ts';
import { copy, filter, flatMap, keyFilter, map, select } from './steps.ts';
import type { Shuffle, Step } from './task.ts';
import { outcome, tryMap } from './try-map.ts';

export function createStep(node: StepNode, createOperator: CreateOperator): Step {
  const operator = createOperator(node.call);
  switch (node.kind) {
    case 'map':
      return map(operator, node.f);
    case 'flatMap':
      return flatMap(operator, node.f);
    case 'tryMap':
      return tryMap(operator, node);
    case 'outcome':
      return outcome(node);
    case 'filter':
      return filter(operator, node.f);
    case 'keyFilter':
      return keyFilter(operator, node);
    case 'select':
      return select(operator, node.columns);
    case 'copy':
      return copy(node.projection);
    case 'broadcastJoin':
      return broadcastJoin(operator, node);
  }
}

export function createShuffle(node: ShuffleNode, createOperator: CreateOperator): Shuffle {
  const operator = createOperator(node.call);
  // An error in a key belongs to the groupBy() or sortBy() that has defined it.
  const grouping = ({ call, by }: GroupKey) => createGrouping(createOperator(call), by);
  const sortKey = ({ call, columns }: Order) => createSortKey(createOperator(call), columns);
  switch (node.kind) {
    case 'aggregate':
      return aggregate(operator, node.key ? grouping(node.key) : ONE_GROUP, node.columns);
    case 'distinct':
      return distinct(operator);
    case 'flatMapGroups': {
      const order = node.groupOrders.at(-1);
      return sortedGroups(
        operator,
        grouping(node.key),
        order ? sortKey(order) : () => '',
        node.body,
      );
    }
    case 'join':
      return shuffleJoin(operator, node);
    case 'trial':
      return trial(operator, node);
    case 'top':
      return top(operator, sortKey(node.order), node.n);
    case 'totalSort':
      return sortRows(sortKey(node.order));
    case 'sample':
      return sampleKeys(sortKey(node.order));
    case 'byteOrder':
      return sortRows(() => '');
  }
}
