// Decides whether the tasks of a long program may share one evaluation of its file.
//
// Each task normally evaluates the file afresh, so that it gets its own module-level variables. A
// union of 500 filters has 500 tasks, and each would build all 500 filters again. If no function of
// the program uses state, no task can tell that an earlier task has used its instance.
import { isBuiltInOutput, type SourceAnalyzer } from '@lisping/core';
import type { Node, Plan } from './nodes.ts';
import { functionsOf } from './parent-uses.ts';
import { isStep } from './properties.ts';
import { nodesOf } from './traverse.ts';

/**
 * The fewest sources, unions, shuffles and outputs of a long program. They add tasks, unlike steps.
 * For a shorter program, the analysis would take longer than the evaluations that it saves.
 */
const LONG_PROGRAM_NODES = 20;

/** Returns true if a plan, as the API has built it, is long and certainly uses no state. */
export function mayShareInstance(plan: Plan, analyzer: SourceAnalyzer): boolean {
  const nodes = nodesOf(plan);
  if (nodes.filter((node) => !isStep(node)).length < LONG_PROGRAM_NODES) return false;
  if (nodes.some(mayHideState)) return false;
  const functions = new Set(nodes.flatMap(functionsOf).map(({ f }) => f));
  return ![...functions].some((f) => analyzer.mayShareState(f));
}

/** Returns true for a format that may be the user's own, and for rows that a task could modify. */
function mayHideState(node: Node): boolean {
  if (node.kind === 'read') return node.format.table?.prunable === undefined;
  if (node.kind === 'write') return !isBuiltInOutput(node.format);
  return node.kind === 'rows';
}
