// select(read)  →  read, of only those columns
//
// A format with a schema then skips the other columns. Other consumers of the `read` still get all columns.
import { isLispingError, withSite, type InputFormat } from '@lisping/core';
import type { Plan, SelectNode } from '../logical/nodes.ts';
import { transformUp } from '../logical/traverse.ts';

/** @throws `LISPING_E_FORMAT` if the schema lacks a column. */
export function pushSelectIntoRead(plan: Plan): Plan {
  return transformUp(plan, (node) => {
    if (node.kind !== 'select' || node.parent.kind !== 'read') return node;
    const format = narrow(node.parent.format, node);
    return format === undefined ? node : { ...node.parent, format, columns: node.columns };
  });
}

function narrow(
  format: InputFormat<unknown>,
  { call, columns }: SelectNode,
): InputFormat<unknown> | undefined {
  try {
    return format.table?.select?.(columns);
  } catch (error) {
    throw isLispingError(error) ? withSite(error, call.site) : error;
  }
}
