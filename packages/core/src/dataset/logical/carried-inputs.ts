// Finds the inputs that a program carries to each of its outputs. The driver knows which input is
// the table that the run writes, and decides from this whether the program may update that table,
// or append to it.
//
// For example, `orders.filter(isOpen).lookup(shops, …)` carries `orders`, and its `filter` may drop
// some of them. It only consults `shops`.
import type { CarriedInput, DroppingOperator } from '@lisping/core';
import type { Node, Plan } from './nodes.ts';
import { usesOf } from './parent-uses.ts';
import { dropsRecords } from './properties.ts';
import { nodesOf } from './traverse.ts';

/**
 * For each input whose rows reach a node: an operator that may drop them, or null if some path has
 * none.
 */
type Droppers = Map<string, DroppingOperator | null>;

/** `plan` is the plan as the API has built it. */
export function listCarriedInputs(plan: Plan): CarriedInput[] {
  const droppers = new Map<Node, Droppers>();
  for (const node of nodesOf(plan)) {
    const own: Droppers = new Map();
    if (node.kind === 'read') own.set(node.name, dropsRecords(node) ? describe(node) : null);
    for (const { parent, effect } of usesOf(node)) {
      if (effect === 'consults') continue;
      for (const [input, earlier] of droppers.get(parent) ?? []) {
        const dropper = earlier ?? (effect === 'drops' ? describe(node) : null);
        // One path without a dropper is enough. Otherwise, errors name the dropper on the first
        // path.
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
  // The advice for such a join is `deleteMatching`, which takes keys and no condition.
  const isByKeys = node.kind === 'join' && node.keys !== null && node.where === undefined;
  if (isByKeys && (node.type === 'semi' || node.type === 'anti'))
    return { ...node.call, kind: `${node.type} join` };
  return { ...node.call, kind: 'other' };
}
