// The sample of a sort needs the sort key of every row. To divide rows with equal keys among parts, it also
// needs the start of each row, which breaks their ties. It does not need the rest.
import { WHOLE, type Projection } from '@lisping/core';
import type { Node, ReadNode } from './nodes.ts';

/** A table's identifying columns usually come first. Rows that also tie in these stay in one part. */
const LEADING_COLUMNS = 4;

/** Returns the part of the rows of `node` that their sample keeps. It is the same with and without the analyzer. */
export function sampledPartOf(node: Node): Projection {
  const columns = readBeneathFilters(node)?.format.table?.prunable;
  if (columns === undefined) return WHOLE;
  return new Map(columns.slice(0, LEADING_COLUMNS).map((name) => [name, WHOLE]));
}

/** Returns the `read` whose rows a node passes on unchanged, if there is one. */
export function readBeneathFilters(node: Node): ReadNode | undefined {
  if (node.kind === 'filter' || node.kind === 'keyFilter') return readBeneathFilters(node.parent);
  return node.kind === 'read' ? node : undefined;
}
