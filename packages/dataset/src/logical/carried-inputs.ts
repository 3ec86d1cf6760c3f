// Finds the inputs that a program carries to each of its outputs. The driver knows which input is the table that the
// run writes, and decides from this whether the program may update that table, or append to it (ADR 91).
//
// For example, `orders.filter(isOpen).lookup(shops, …)` carries `orders`, and its `filter` may drop some of them. It
// only consults `shops`.
import type { CarriedInput, DroppingOperator } from '@lisping/core';
import type { JoinNode, Node, Plan } from './nodes.ts';
import {
  dropsRecords,
  isGlobalAggregate,
  isOneToOne,
  isStep,
  streamedParent,
} from './properties.ts';
import { nodesOf, parentsOf } from './traverse.ts';

/** What an operator does with the rows of one parent. */
type Effect =
  /** Each row gives a row of the result, unless the program says to delete it. */
  | 'keeps'
  /** A row may give none, as in `filter`. */
  | 'drops'
  /** The rows only decide about those of another parent, as the argument of `lookup` does. */
  | 'consults';

/** For each input whose rows reach a node: an operator that may drop them, or null if some path has none. */
type Droppers = Map<string, DroppingOperator | null>;

/** `plan` is the plan as the API has built it. */
export function listCarriedInputs(plan: Plan): CarriedInput[] {
  const droppers = new Map<Node, Droppers>();
  for (const node of nodesOf(plan)) {
    const own: Droppers = new Map();
    if (node.kind === 'read') own.set(node.name, dropsRecords(node) ? describe(node) : null);
    for (const [parent, effect] of effectsOn(node)) {
      if (effect === 'consults') continue;
      for (const [input, earlier] of droppers.get(parent) ?? []) {
        const dropper = earlier ?? (effect === 'drops' ? describe(node) : null);
        // One path without a dropper is enough. Otherwise, errors name the dropper on the first path.
        if (dropper === null || !own.has(input)) own.set(input, dropper);
      }
    }
    droppers.set(node, own);
  }
  return plan.flatMap((write) =>
    [...(droppers.get(write) ?? [])].map(([input, droppedBy]) => ({
      input,
      directory: write.directory,
      droppedBy,
    })),
  );
}

function describe(node: Node): DroppingOperator {
  if (node.kind === 'read' || node.kind === 'filter') return { ...node.call, kind: node.kind };
  if (node.kind === 'join' && (node.type === 'semi' || node.type === 'anti'))
    return { ...node.call, kind: `${node.type} join` };
  return { ...node.call, kind: 'other' };
}

/** Returns the parents of a node, each with the node's effect on its rows. If in doubt, choose `drops`. */
function effectsOn(node: Node): [Node, Effect][] {
  const onAll = (effect: Effect): [Node, Effect][] =>
    parentsOf(node).map((parent) => [parent, effect]);
  switch (node.kind) {
    case 'read':
    case 'rows':
    case 'variable':
      return [];
    case 'map':
    case 'updateWhere':
    case 'select':
    case 'drop':
    case 'attach':
    case 'expect':
    case 'cache':
    case 'sort':
    case 'union':
    case 'write':
      return onAll('keeps');
    case 'filter':
      return onAll(node.isDelete ? 'keeps' : 'drops');
    case 'flatMapGroups':
      return onAll(node.body.kind === 'window' ? 'keeps' : 'drops');
    case 'join': {
      const [left, other] = effectsOfJoin(node);
      return [
        [node.left, left],
        [node.other, other],
      ];
    }
    case 'loop':
      // `changes` only decides when the loop ends.
      return [
        [node.initial, 'drops'],
        [node.next, 'drops'],
      ];
    case 'keyFilter':
    case 'distinct':
    case 'limit':
    case 'flatMap':
    case 'tryMap':
    case 'outcome':
    case 'aggregate':
      return onAll('drops');
    // Only rules and the planner create these nodes.
    case 'broadcastJoin':
    case 'findings':
    case 'verdict':
    case 'search':
    case 'top':
    case 'totalSort':
    case 'sample':
    case 'trial':
    case 'exactTrial':
    case 'joinKeys':
    case 'runtimeFilter':
    case 'copy':
    case 'byteOrder':
      return onAll('drops');
  }
}

function effectsOfJoin({ type, keys, other, isDelete }: JoinNode): [left: Effect, other: Effect] {
  switch (type) {
    case 'left':
      return ['keeps', 'consults'];
    case 'full':
      return ['keeps', 'keeps'];
    case 'merge':
      return ['keeps', 'drops'];
    case 'semi':
      return ['drops', 'consults'];
    case 'anti':
      return [isDelete === true ? 'keeps' : 'drops', 'consults'];
    case 'inner':
      return keys === null && isTotal(other) ? ['keeps', 'consults'] : ['drops', 'drops'];
  }
}

/** Returns true for an aggregate without a key, also after steps such as `map`. It always has exactly one row. */
function isTotal(node: Node): boolean {
  if (node.kind === 'cache') return isTotal(node.parent);
  if (isStep(node) && isOneToOne(node)) return isTotal(streamedParent(node));
  return isGlobalAggregate(node);
}
