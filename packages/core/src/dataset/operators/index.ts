// Creates the code that runs each node of a plan. A "step" handles one row at a time within a task,
// as `filter` does. A "shuffle" has a map side and a reduce side, as `aggregate` does.
import type { RowCodec } from '@lisping/core';
import type { GroupKey, Order } from '../logical/expressions.ts';
import type { ShuffleNode, StepNode } from '../logical/nodes.ts';
import { sampledPartOf } from '../logical/sampled-part.ts';
import { distinct, setOperation } from './distinct.ts';
import { findings, verdict } from './expectations.ts';
import { aggregate } from './folds.ts';
import { createGrouping, ONE_GROUP } from './grouping.ts';
import { broadcastJoin } from './joins/broadcast.ts';
import { sampleJoinKeys } from './joins/hot-keys.ts';
import { joinKeys, runtimeFilter } from './joins/runtime-filter.ts';
import { shuffleJoin } from './joins/shuffle.ts';
import { exactTrial, trial } from './joins/trial.ts';
import { createSortKey, NO_SORT_KEY } from './sort-keys.ts';
import { aggregateInBlocks } from './key-blocks.ts';
import type { CreateOperator } from './operator.ts';
import { search } from './search.ts';
import { sampleKeys, sortRows } from './sort.ts';
import { sortedGroups } from './sorted-groups.ts';
import { attach, drop, select } from './columns.ts';
import { copy, filter, flatMap, keyFilter, map, updateWhere } from './steps.ts';
import { top } from './top.ts';
import type { Shuffle, Step } from './task.ts';
import { outcome, tryMap } from './try-map.ts';

export function createStep(node: StepNode, createOperator: CreateOperator): Step {
  const operator = createOperator(node.call);
  switch (node.kind) {
    case 'map':
      return map(operator, node.f);
    case 'updateWhere':
      return updateWhere(operator, node);
    case 'flatMap':
      return flatMap(operator, node.f);
    case 'tryMap':
      return tryMap(operator, node);
    case 'outcome':
      return outcome(node);
    case 'filter':
      return filter(operator, node);
    case 'keyFilter':
      return keyFilter(operator, node);
    case 'select':
      return select(operator, node.columns);
    case 'drop':
      return drop(operator, node.columns);
    case 'attach':
      return attach(operator, node);
    case 'expect':
      // A separate pass has already tested the rows, with the nodes `findings` and `verdict`.
      return (push) => push;
    case 'findings':
      return findings(createOperator, node);
    case 'search':
      return search(operator, node.action);
    case 'copy':
      return copy(node.projection);
    case 'broadcastJoin':
      return broadcastJoin(operator, node);
    case 'runtimeFilter':
      return runtimeFilter(operator, node);
    case 'trial':
      return trial(operator, node);
  }
}

/** What a shuffle must know of its pass. */
interface ShuffleOptions {
  /** The shuffle may produce its rows in any order, and in any reduce task. */
  readonly mayReorder: boolean;
}

export function createShuffle(
  node: ShuffleNode,
  createOperator: CreateOperator,
  codec: RowCodec,
  { mayReorder }: ShuffleOptions,
): Shuffle {
  const operator = createOperator(node.call);
  // An error in a key is attributed to the groupBy() or sortBy() that defined the key.
  const grouping = ({ call, by }: GroupKey) => createGrouping(createOperator(call), by);
  const sortKey = ({ call, columns }: Order) => createSortKey(createOperator(call), columns);
  switch (node.kind) {
    case 'aggregate': {
      const groups = node.key ? grouping(node.key) : ONE_GROUP;
      const inBlocks = mayReorder
        ? aggregateInBlocks(operator, codec, groups, node.columns)
        : undefined;
      return inBlocks ?? aggregate(operator, codec, groups, node.columns);
    }
    case 'distinct':
      return distinct(operator, codec);
    case 'flatMapGroups': {
      const order = node.groupOrders.at(-1);
      return sortedGroups(
        operator,
        codec,
        grouping(node.key),
        order ? sortKey(order) : NO_SORT_KEY,
        node.body,
      );
    }
    case 'join':
      if (node.isSetOperation) return setOperation(operator, codec, node);
      return shuffleJoin(operator, node, mayReorder);
    case 'joinSample':
      return sampleJoinKeys(operator, node);
    case 'exactTrial':
      return exactTrial(operator, node);
    case 'joinKeys':
      return joinKeys(operator, node);
    case 'verdict':
      return verdict(operator, codec, node);
    case 'top':
      return top(codec, sortKey(node.order), node.n);
    case 'totalSort':
      return sortRows(codec, sortKey(node.order));
    case 'sample':
      return sampleKeys(sortKey(node.order), sampledPartOf(node.parent));
    case 'byteOrder':
      return sortRows(codec, NO_SORT_KEY);
  }
}
