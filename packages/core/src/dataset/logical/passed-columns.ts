// Follows a column through the steps that copy it.
import type { PassedColumns } from '@lisping/core';
import type { Node } from './nodes.ts';

/** Returns the columns that a step passes on unchanged, or undefined if they are not known. */
export function findPassedColumns(node: Node): PassedColumns | undefined {
  if (node.kind === 'map') return node.passed;
  if (node.kind === 'select')
    return { named: node.columns.map((name) => [name, name]), hasOthers: false };
  if (node.kind === 'drop')
    return { named: node.columns.map((name) => [name, null]), hasOthers: true };
  return node.kind === 'expect' ? { named: [], hasOthers: true } : undefined;
}

/** A `select` may have tens of thousands of columns. */
const sourcesByName = new WeakMap<PassedColumns, ReadonlyMap<string, string | null>>();

/** Returns the column that a step copies to `column`, or null if there is none. */
export function findSource(passed: PassedColumns, column: string): string | null {
  const sources = sourcesByName.getOrInsertComputed(passed, () => new Map(passed.named));
  return sources.get(column) ?? (passed.hasOthers && !sources.has(column) ? column : null);
}

const renamedColumns = new WeakMap<PassedColumns, readonly string[]>();

/** Returns the columns that a step copies from a column with another name. */
export function listRenamed(passed: PassedColumns): readonly string[] {
  return renamedColumns.getOrInsertComputed(passed, () =>
    passed.named.flatMap(([name, source]) => (source === null || source === name ? [] : name)),
  );
}
