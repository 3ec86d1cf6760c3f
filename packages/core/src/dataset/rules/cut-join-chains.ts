// join(many joins)  →  join(cache(many joins))
//
// The driver may broadcast an adaptive join, which then runs in the map tasks of the next one. So
// each join of a chain has branches for the strategies of all joins before it, and the plan grows
// with the cube of the chain's length. Stored rows start a new chain.
//
// A cache would be wrong before a step such as `map`, whose rows need not be storable and may have
// a `context.input`. A join checks its rows as if they were stored, whatever its strategy.
import type { Node, Plan } from '../logical/nodes.ts';
import { isAdaptiveJoin } from '../logical/properties.ts';
import { TaskSizes } from '../logical/task-sizes.ts';
import { countUses, nodesOf, transformUp } from '../logical/traverse.ts';

/** A program may chain this many joins. Storing rows takes time, so this is generous. */
const USUAL_JOINS_MAX = 32;
/** A program with more joins than that has many chains, so each must be quick to plan. */
const SHORT_CHAIN_JOINS = 8;
/** Each join of a chain repeats its branches about ten times, so a large union ends a chain. */
const CHAIN_BRANCHES_MAX = 500;

export function cutJoinChains(plan: Plan): Plan {
  const joins = nodesOf(plan).filter(isAdaptiveJoin).length;
  if (joins < 2) return plan;
  const chainJoinsMax = joins > USUAL_JOINS_MAX ? SHORT_CHAIN_JOINS : USUAL_JOINS_MAX;
  const uses = countUses(plan);
  const sizes = new TaskSizes();
  const cut = (parent: Node, { call }: Node): Node => {
    const { adaptiveJoins, branches } = sizes.of(parent);
    const isLarge = adaptiveJoins >= chainJoinsMax || branches > CHAIN_BRANCHES_MAX;
    return adaptiveJoins > 0 && isLarge ? { kind: 'cache', call, parent } : parent;
  };
  return transformUp(plan, (node, original) => {
    const result = isAdaptiveJoin(node)
      ? { ...node, left: cut(node.left, node), other: cut(node.other, node) }
      : node;
    sizes.add(result, uses.get(original));
    return result;
  });
}
