// Adds the `copy` steps. A copy drops unused columns before a row is encoded. A copy also validates
// rows that only some join strategies would encode, so that an invalid row fails with every
// strategy.
import { WHOLE, type JoinSide, type Projection } from '@lisping/core';
import type { Join, Node } from '../logical/nodes.ts';
import { emitsUsersValues } from '../logical/properties.ts';
import { withSteps, type Branch, type FusedStep } from './pass.ts';

/** Returns the steps that drop the unused parts of a node's rows. */
export function pruning(node: Node): FusedStep[] {
  const { projection = WHOLE } = node;
  return projection === WHOLE ? [] : [copying(node, projection)];
}

/**
 * Appends a copy to a branch that produces the rows of `node`, if the user's code may have created
 * those rows. The rows are then validated and normalized as if they had been stored.
 */
export function validated(branch: Branch, node: Node, projection: Projection): Branch {
  return hasUsersRows(branch) ? withSteps(branch, [copying(node, projection)]) : branch;
}

/** Prepares a branch with one side of a join for a shuffle, by pruning and validating its rows. */
export function joinInput(branch: Branch, join: Join, side: JoinSide): Branch {
  const projection = projectionOfSide(join, side);
  if (projection === WHOLE) return validated(branch, join[side], projection);
  return withSteps(branch, [copying(join[side], projection)]);
}

export function projectionOfSide({ projections }: Join, side: JoinSide): Projection {
  return projections === undefined ? WHOLE : projections[side];
}

function copying(parent: Node, projection: Projection): FusedStep {
  const node = { kind: 'copy', call: parent.call, parent, projection } as const;
  return { node, isRepeated: false, side: null };
}

/**
 * Returns true if the user's code may have created a branch's rows. Other rows are unchanged by
 * encoding.
 */
function hasUsersRows({ source, steps }: Branch): boolean {
  const creator = steps.findLast(({ node }) => node.kind === 'copy' || emitsUsersValues(node));
  if (creator !== undefined) return creator.node.kind !== 'copy';
  if (source.kind !== 'input') return false;
  const hasSchema = source.node.kind === 'read' && Boolean(source.node.format.table?.select);
  return !hasSchema;
}
