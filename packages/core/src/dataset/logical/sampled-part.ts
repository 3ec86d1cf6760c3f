// Decides which columns the sample pass of a total sort keeps. Besides the sort key, the sample
// needs only the first columns of each row: they break ties, so that rows with equal keys can be
// divided among parts.
import { WHOLE, type Projection } from '@lisping/core';
import type { Node, ReadNode } from './nodes.ts';

/**
 * The number of columns that a sample keeps. A table's identifying columns usually come first. Rows
 * that tie in both the sort key and these columns go to the same part.
 */
const LEADING_COLUMNS = 4;

/**
 * Returns the projection that a sample keeps of the rows of `node`. It does not depend on the
 * analyzer.
 */
export function sampledPartOf(node: Node): Projection {
  const columns = readBeneathFilters(node)?.format.table?.prunable;
  if (columns === undefined) return WHOLE;
  return new Map(columns.slice(0, LEADING_COLUMNS).map((name) => [name, WHOLE]));
}

/** Returns the `read` whose rows reach `node` through filters only, if there is one. */
export function readBeneathFilters(node: Node): ReadNode | undefined {
  let source = node;
  while (source.kind === 'filter' || source.kind === 'keyFilter') source = source.parent;
  return source.kind === 'read' ? source : undefined;
}
