// Adds the steps that copy rows. A copy drops unused columns before a row is encoded. It also takes the
// place of an encoding that a broadcast saves, so that an invalid row fails however its join runs.
import { WHOLE, type Projection } from '@lisping/core';
import type { Node } from '../logical/nodes.ts';
import { withSteps, type Branch, type FusedStep } from './pass.ts';

/** Returns the steps that drop the unused parts of a node's rows. */
export function pruning(
  node: Node,
  projection: Projection = node.projection ?? WHOLE,
): FusedStep[] {
  return projection === WHOLE ? [] : [copying(node, projection)];
}

/** For a branch with the rows of `node`, which a join encodes unless the driver chooses otherwise. */
export function readyToEncode(branch: Branch, node: Node, projection: Projection): Branch {
  if (projection !== WHOLE) return withSteps(branch, [copying(node, projection)]);
  return readyToSkipEncoding(branch, node, projection); // a join does not encode every row
}

/** For a branch with the rows of `node`, which another alternative would encode. */
export function readyToSkipEncoding(branch: Branch, node: Node, projection: Projection): Branch {
  return hasUsersRows(branch) ? withSteps(branch, [copying(node, projection)]) : branch;
}

function copying(parent: Node, projection: Projection): FusedStep {
  const node = { kind: 'copy', call: parent.call, parent, projection } as const;
  return { node, isRepeated: false, side: null };
}

/** Whether the user's code may have created the rows. Any others survive an encoding unchanged. */
function hasUsersRows({ source, steps }: Branch): boolean {
  const creator = steps.findLast(({ node }) => ['map', 'flatMap', 'copy'].includes(node.kind));
  if (creator !== undefined) return creator.node.kind !== 'copy';
  if (source.kind !== 'input') return false;
  return source.node.kind === 'rows' || !source.node.format.table?.select;
}
