// Finds out what a program does with the two results of each `tryRead` and `tryMap`.
import type { MethodCall } from './call.ts';
import type { Plan } from './nodes.ts';
import { nodesOf } from './traverse.ts';

export interface RejectionUse {
  /** True if the result `rows` reaches an output. */
  usesRows: boolean;
  /** True if the result `rejected` reaches an output. */
  usesRejected: boolean;
  /** The option `maxRejected`. */
  limit: number | undefined;
}

/** `plan` is the plan as the API has built it. */
export function listRejectionUses(plan: Plan): Map<MethodCall, RejectionUse> {
  const uses = new Map<MethodCall, RejectionUse>();
  const useOf = (call: MethodCall): RejectionUse =>
    uses.getOrInsert(call, { usesRows: false, usesRejected: false, limit: undefined });
  for (const node of nodesOf(plan)) {
    const keeps = 'keeps' in node ? node.keeps : undefined;
    if (keeps === 'rows') useOf(node.call).usesRows = true;
    if (keeps === 'rejected') useOf(node.call).usesRejected = true;
    if (node.kind !== 'expect') continue;
    for (const each of node.expectations) {
      if (each.kind === 'accepted') useOf(each.call).limit = each.limit;
    }
  }
  return uses;
}
