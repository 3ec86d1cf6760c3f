// limit(sort(rows))  →  sort(top(rows))
//
// Each map task of a `top` drops rows that cannot be among the first n. The new sort records that
// the result is ordered. In most plans, a later rule removes that sort.
//
// The rule would be wrong if a step such as a filter stood between the sort and the limit, because
// a dropped row might then belong to the result. So the API accepts a limit only directly after a
// sort or another limit.
import { assert } from '@lisping/core';
import type { Plan } from '../logical/nodes.ts';
import { transformUp } from '../logical/traverse.ts';

export function limitToTop(plan: Plan): Plan {
  return transformUp(plan, (node) => {
    if (node.kind !== 'limit') return node;
    const { call, parent: sort, n } = node;
    assert(sort.kind === 'sort', 'a limit follows a sort, or a limit that has become one');
    return { ...sort, parent: { kind: 'top', call, parent: sort.parent, order: sort.order, n } };
  });
}
