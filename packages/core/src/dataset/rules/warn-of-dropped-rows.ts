// tryRead or tryMap  →  the same, with the stops that keep rejected rows from vanishing
//
// If the program neither uses nor limits the rejected rows, the first of them stops the run. A
// mistake in a schema or a function could otherwise drop most rows silently. If the program uses
// the accepted rows, each file must also have one, unless `maxRejected` is 1.
//
// The first stop would be wrong if the program handled the rejected rows. So the rule needs the
// whole plan, and does not apply to a preview of one output.
import type { Node, Plan, ReadNode } from '../logical/nodes.ts';
import { needingValidRecords, warningOfRejected } from '../logical/rejected.ts';
import { listRejectionUses, type RejectionUse } from '../logical/rejection-uses.ts';
import { transformUp } from '../logical/traverse.ts';
import type { RuleContext } from './context.ts';

export function warnOfDroppedRows(plan: Plan, { isPreview }: RuleContext): Plan {
  // A preview may compile only one of the outputs, and another output may use the rejected rows.
  if (isPreview === true) return plan;
  const uses = listRejectionUses(plan);
  return transformUp(plan, (node): Node => {
    const use = uses.get(node.call);
    if (use === undefined) return node;
    if (node.kind === 'read') return guardRead(node, use);
    if (node.kind !== 'tryMap') return node;
    if (isDropped(use)) return { ...node, warns: true };
    return needsValidRows(use) ? { ...node, needsValidRows: true } : node;
  });
}

function isDropped({ usesRejected, limit }: RejectionUse): boolean {
  return !usesRejected && limit === undefined;
}

function needsValidRows({ usesRows, limit }: RejectionUse): boolean {
  return usesRows && limit !== 1;
}

function guardRead(node: ReadNode, use: RejectionUse): ReadNode {
  if (isDropped(use)) return { ...node, format: warningOfRejected(node.format) };
  if (node.keeps === 'rejected' || !needsValidRows(use)) return node;
  return { ...node, format: needingValidRecords(node.format, node.keeps === 'outcomes') };
}
