// select(read)  →  read, of only those columns
//
// A format with a schema then skips the other columns. A `drop` of columns of the schema is a
// `select` of the others. Other consumers of the `read` still get all columns.
//
// The rule would be wrong if a step stood between the two nodes, since that step may need other
// columns. It also leaves a `drop` of an unknown column alone, because removing that step would
// hide its error.
import { isLispingError, withSite, type InputFormat } from '@lisping/core';
import type { Plan, ReadNode, SelectNode } from '../logical/nodes.ts';
import { transformUp } from '../logical/traverse.ts';

/** @throws `LISPING_E_FORMAT` if the schema lacks a column. */
export function pushSelectIntoRead(plan: Plan): Plan {
  return transformUp(plan, (node) => {
    if ((node.kind !== 'select' && node.kind !== 'drop') || node.parent.kind !== 'read')
      return node;
    const columns =
      node.kind === 'select' ? node.columns : remainingColumns(node.parent, node.columns);
    const format = columns && narrow(node.parent.format, { call: node.call, columns });
    return format ? { ...node.parent, format, columns } : node;
  });
}

/**
 * Returns the columns of a `read` that are not dropped, or null if there are none or the schema
 * does not tell.
 */
function remainingColumns(
  { format }: ReadNode,
  dropped: readonly string[],
): readonly string[] | null {
  const remaining = new Set(format.table?.prunable);
  if (!dropped.every((name) => remaining.delete(name))) return null;
  return remaining.size > 0 ? [...remaining] : null;
}

function narrow(
  format: InputFormat<unknown>,
  { call, columns }: Pick<SelectNode, 'call' | 'columns'>,
): InputFormat<unknown> | undefined {
  try {
    return format.table?.select?.(columns);
  } catch (error) {
    throw isLispingError(error) ? withSite(error, call.site) : error;
  }
}
