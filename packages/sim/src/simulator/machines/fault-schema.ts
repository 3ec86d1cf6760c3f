/** Validates fault schedules against the nodes of a user's system. */
import { nodeId, type NodeId } from '@lisping/core/protocol';
import { isLinkKind, type BaseFault } from '../faults/fault.ts';
import { BASE_RULES, type FaultSchema } from '../faults/parse.ts';
import { checkFixedTarget, checkLink, suggest } from '../faults/target.ts';

/** The schema of the faults that can be injected into a system with these nodes. */
export function faultSchemaFor(nodes: readonly string[]): FaultSchema<BaseFault> {
  const nodeOf = (name: string): NodeId | null =>
    nodes.includes(name) ? nodeId(nodes.indexOf(name)) : null;
  return {
    rules: BASE_RULES,
    checkTarget(kind, target) {
      if (isLinkKind(kind)) return checkLink(target, nodeOf, nodes.join(', '));
      if (kind === 'tie') return checkFixedTarget(kind, target, '*');
      if (nodes.includes(target)) return null;
      return `unknown node ${JSON.stringify(target)}. ${suggest(target, nodes, 'nodes')}`;
    },
  };
}
