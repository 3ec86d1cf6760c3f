// The broadcast join, which needs no shuffle. If `shops` is small in
// `sales.join(shops, 'shop', 'id')`, each task builds a hash table of all shops, the "broadcast
// table". It then streams its share of the sales, and looks up each. The two sides are called
// `left`, here the sales, and `other`. An inner join may broadcast either side.
//
// See Blanas et al., "A Comparison of Join Algorithms for Log Processing in MapReduce" (SIGMOD
// 2010).
import { estimateBytes, formatCount, oppositeOf } from '@lisping/core';
import type { BroadcastJoinNode, Join, Node } from '../../logical/nodes.ts';
import { needsOnlyKeys, isStep, streamedParent } from '../../logical/properties.ts';
import { BloomFilter } from '../hashing/bloom-filter.ts';
import { IntList } from '../hashing/int-list.ts';
import type { Getter } from '../keys.ts';
import type { Operator } from '../operator.ts';
import type { Step, Task } from '../task.ts';
import { createCodeCollector, createKeyTests } from './key-tests.ts';
import type { JoinKeyTypes } from './key-types.ts';
import {
  createKeyTyper,
  keyGetter,
  keyTypesOf,
  buildSideOf,
  matcherOf,
  checkKeyTypes,
} from './matching.ts';
import { createKeyMeasure, tableBytesOf } from './broadcast-table-size.ts';
import { BroadcastTable } from './broadcast-table.ts';

export function broadcastJoin(operator: Operator, join: BroadcastJoinNode): Step {
  const streamed = oppositeOf(buildSideOf(join));
  const keyOf = keyGetter(operator, join, streamed);
  const keyOfBuildSide = keyGetter(operator, join, buildSideOf(join));
  const typeKey = createKeyTyper(operator);
  const openMatch = matcherOf(operator, join);
  const test = join.where && operator.bindPair(join.where);
  return (push, task) => {
    const match = openMatch(push, task);
    const types = keyTypesOf(join);
    const table = buildBroadcastTable(operator, join, { keyOf: keyOfBuildSide, types }, task);
    const { rows } = task;
    const countFirstMatch = (n: number): void => {
      if (streamed === 'left') rows.secondMatched += n;
      else rows.matched += n;
    };
    const lookUp = (key: unknown): readonly unknown[] | null => {
      const typed = typeKey(key);
      if (typed.hasNull) return null;
      if (types.add(streamed, key)) checkKeyTypes(operator, types, task, streamed);
      return table.matchesOf(typed, countFirstMatch);
    };
    // Cache the last lookup, because consecutive rows often have the same key.
    let lastKey: unknown = null;
    let lastMatches: readonly unknown[] | null = null;
    return (row) => {
      const key = keyOf(row);
      if (key !== lastKey || typeof key === 'object') lastMatches = lookUp(key);
      lastKey = key;
      if (streamed === 'left') match(row, lastMatches);
      else if (lastMatches !== null) {
        rows.secondMatched++;
        for (const left of lastMatches) {
          const pair = [left, row] as const;
          if (test === undefined || test(pair)) push(pair);
        }
      }
    };
  };
}

/**
 * Builds the broadcast table, and records the types of its keys in `types`. If possible, it also
 * gives the task's file reader a Bloom filter of the keys, with which the reader drops streamed
 * rows that can have no match.
 */
function buildBroadcastTable(
  operator: Operator,
  join: BroadcastJoinNode,
  { keyOf, types }: { readonly keyOf: Getter; readonly types: JoinKeyTypes },
  { readSide, codec, memoryBytes, offerTests, rows }: Task,
): BroadcastTable {
  const side = buildSideOf(join);
  const holdsRows = !needsOnlyKeys(join);
  const typeKey = createKeyTyper(operator);
  const table = new BroadcastTable(codec);
  const codes = new IntList();
  const collectCodes = offerTests && createCodeCollector(join, side, codes);
  // If the driver has chosen to broadcast, it has measured that the side fits in memory. If the
  // program has asked for it, as with `broadcast: true`, the size is unknown, and must be checked
  // while the table grows.
  const measureKey = join.measured === undefined ? createKeyMeasure(operator) : undefined;
  let count = 0;
  let bytes = 0;
  readSide((row, block, start) => {
    const key = keyOf(row);
    const typed = typeKey(key);
    count++;
    if (typed.hasNull) return;
    types.add(side, key);
    const isNew = holdsRows ? table.addRow(typed, block, start) : table.addKey(typed);
    if (isNew) collectCodes?.(key);
    if (measureKey === undefined) return;
    if (isNew) bytes += tableBytesOf(holdsRows ? row : null, measureKey(key));
    else if (holdsRows) bytes += estimateBytes(row);
    if (bytes > memoryBytes) throw tooLargeError(operator, join, count, memoryBytes);
  });
  rows[side === 'left' ? 'in' : 'secondIn'] += count;
  rows[side === 'left' ? 'tablesBuilt' : 'secondTablesBuilt']++;
  offerTests?.(createKeyTests(join, oppositeOf(side), BloomFilter.of(codes.view()), types));
  return table;
}

function tooLargeError(
  operator: Operator,
  { keys, other }: Join,
  rows: number,
  memoryBytes: number,
): Error {
  const problem = `the first ${formatCount(rows)} rows exceed the task's ${formatCount(memoryBytes / 2 ** 20)} MiB`;
  const message = `${operator.name}() cannot broadcast ${describeOrigin(other)}: ${problem}`;
  const hint =
    keys === null
      ? 'Swap the two datasets.'
      : 'Remove `broadcast: true`, or swap the two datasets.';
  return operator.error('LISPING_E_JOIN_MEMORY', message, hint);
}

function describeOrigin(node: Node): string {
  if (isStep(node)) return describeOrigin(streamedParent(node));
  return node.kind === 'read' ? `the input "${node.name}"` : `the result of ${node.call.method}()`;
}
