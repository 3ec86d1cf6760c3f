// tryRead or tryMap  →  the same, with a warning for each rejected row
//
// The rule applies if the program neither uses nor limits the rejected rows. A mistake in a schema
// or a function could otherwise drop most rows silently.
//
// The warning would be wrong if the program handled the rejected rows. So the rule needs the whole
// plan, and does not apply to a preview of one output.
import { warningOfRejected } from '../logical/rejected.ts';
import type { Node, Plan } from '../logical/nodes.ts';
import { nodesOf, transformUp } from '../logical/traverse.ts';
import type { RuleContext } from './context.ts';

export function warnOfDroppedRows(plan: Plan, { isPreview }: RuleContext): Plan {
  // A preview may compile only one of the outputs, and another output may use the rejected rows.
  if (isPreview === true) return plan;
  // The expectation of a `maxRejected` has the call of its `tryRead` or `tryMap`.
  const handlers = nodesOf(plan).filter(
    (node) => node.kind === 'expect' || ('keeps' in node && node.keeps === 'rejected'),
  );
  const handledCalls = new Set(handlers.map(({ call }) => call));
  return transformUp(plan, (node): Node => {
    if (handledCalls.has(node.call)) return node;
    if (node.kind === 'tryMap') return { ...node, warns: true };
    const isTryRead = node.kind === 'read' && node.keeps !== undefined;
    return isTryRead ? { ...node, format: warningOfRejected(node.format) } : node;
  });
}
