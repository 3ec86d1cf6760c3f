// read  →  read, of only the columns that the program can observe
//
// The rule also sets the `projection` of every node, so that passes shuffle and store only the
// observed part of each row.
//
// Dropping a column would be wrong if anything could notice. That includes uses that name no
// column: `distinct` compares whole rows, a sort breaks ties by them, and `JSON.stringify(row)`
// reads everything. In such cases, and wherever the analyzer is unsure, logical/projections.ts asks
// for the whole row.
import { WHOLE, type Projection } from '@lisping/core';
import type { Node, Plan, ReadNode } from '../logical/nodes.ts';
import { Projections } from '../logical/projections.ts';
import { isColumnar } from '../logical/properties.ts';
import { readBeneathFilters } from '../logical/sampled-part.ts';
import { transformUp } from '../logical/traverse.ts';
import type { RuleContext } from './context.ts';

export function pruneColumns(plan: Plan, { analysis }: RuleContext): Plan {
  if (analysis === undefined) return plan;
  const observed = new Projections(plan, (...question) => analysis.projectionOf(...question));
  return transformUp(plan, (node, original): Node => {
    // A loop refers to its variable, which must stay the same object.
    if (node.kind === 'variable') return node;
    const projection = observed.of(original);
    if (node.kind === 'read') return { ...narrow(node, observed), projection };
    if (node.kind === 'totalSort') {
      const read = readBeneathFilters(node.parent);
      const sampledRead = read && onlyColumns(read, observed.ofSample(node));
      return { ...node, projection, sampledRead };
    }
    if (node.kind !== 'join' && node.kind !== 'broadcastJoin') return { ...node, projection };
    const left = observed.ofParent(original, 0);
    const other = observed.ofParent(original, 1);
    return { ...node, projection, projections: { left, other } };
  });
}

/**
 * Narrows a `read` to the columns that any of its consumers observes, or records which operator
 * needs whole rows. All consumers get the same columns, because only one of them reports the read's
 * warnings.
 */
function narrow(read: ReadNode, observed: Projections): ReadNode {
  const projection = observed.of(read);
  if (projection !== WHOLE) return onlyColumns(read, projection);
  const { prunable, select } = read.format.table ?? {};
  const isSelected = read.columns !== null;
  if (prunable === undefined || !select || isSelected) return read;
  return { ...read, needsAllColumns: observed.findCauseOfWhole(read) };
}

/**
 * Returns a `read` of only the columns in `projection`, or the same `read` if it cannot be
 * narrowed.
 */
function onlyColumns(read: ReadNode, projection: Projection): ReadNode {
  const { prunable, columnNames, select } = read.format.table ?? {};
  if (columnNames === undefined || !select || projection === WHOLE) return read;
  const usesAll = columnNames.every((name) => projection.get(name) === WHOLE);
  if (usesAll) return read;
  // Even if all columns must be read, a file may lack those that the program does not use.
  if (prunable === undefined) return { ...read, format: select(columnNames, WHOLE, projection) };
  const used = prunable.filter((name) => projection.has(name));
  // If the program names only columns that do not exist, keep all columns so that the error can
  // list them.
  if (used.length === 0 && projection.size > 0) return read;
  // Read at least one column, even for a count, so that a file with the wrong schema is still an
  // error.
  const columns = used.length > 0 ? used : prunable.slice(0, 1);
  const fields = hasUnusedFields(read, projection) ? projection : WHOLE;
  const format = select(columns, fields, projection);
  return columns.length < prunable.length ? { ...read, format, columns } : { ...read, format };
}

/**
 * Returns true if the program uses a struct only in part, and the format can leave out its other
 * fields.
 */
function hasUnusedFields(read: ReadNode, projection: NonNullable<Projection>): boolean {
  // The other formats must parse past an unused field anyway.
  if (!isColumnar(read)) return false;
  const { format } = read;
  return [...projection].some(
    ([name, inner]) => inner !== WHOLE && format.table?.typeNameOf?.(name) === 'struct',
  );
}
