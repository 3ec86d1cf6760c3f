// cache  →  copy, in a preview of a program without a shuffle
//
// A preview can stop early only in the pass that writes the output. A cache would add an earlier
// pass, which would read the whole input.
//
// The rule would be wrong in a real run, where `cache` and `tryMap` promise to compute each row
// only once. Removing the node without a copy would be wrong too, since storing a row checks its
// values, and gives each consumer its own object. A program that needs its caches to keep a pass
// within the limits keeps them all.
import { WHOLE } from '@lisping/core';
import type { Node, Plan } from '../logical/nodes.ts';
import { isShuffle } from '../logical/properties.ts';
import { findOversizedPass } from '../logical/task-sizes.ts';
import { nodesOf, transformUp } from '../logical/traverse.ts';
import type { RuleContext } from './context.ts';

export function skipCaches(plan: Plan, { isPreview }: RuleContext): Plan {
  if (isPreview !== true || nodesOf(plan).some(isShuffle)) return plan;
  const uncached = transformUp(plan, (node): Node => {
    if (node.kind !== 'cache') return node;
    const { projection = WHOLE } = node;
    return { ...node, kind: 'copy', projection, replacesCache: true };
  });
  return findOversizedPass(uncached) === null ? uncached : plan;
}
