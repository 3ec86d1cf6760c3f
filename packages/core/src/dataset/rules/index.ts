// The rules that rewrite a logical plan before it is cut into passes. The model is Scalding's
// OptimizationRules. A rule never changes the rows of an output.
import type { Plan } from '../logical/nodes.ts';
import { addVerdicts } from './add-verdicts.ts';
import { broadcastJoins } from './broadcast-joins.ts';
import type { RuleContext } from './context.ts';
import { cutJoinChains } from './cut-join-chains.ts';
import { limitToTop } from './limit-to-top.ts';
import { markTestableFilters } from './mark-testable-filters.ts';
import { pruneColumns } from './prune-columns.ts';
import { pushFiltersIntoRead } from './push-filters-into-read.ts';
import { pushSelectIntoRead } from './push-select-into-read.ts';
import { refuseNullKeys } from './refuse-null-keys.ts';
import { refuseOversizedPasses } from './refuse-oversized-passes.ts';
import { removeEmptyLoops } from './remove-empty-loops.ts';
import { removeUnusedSorts } from './remove-unused-sorts.ts';
import { searchChangedFiles } from './search-changed-files.ts';
import { skipCaches } from './skip-caches.ts';
import { skipSortAfterTop } from './skip-sort-after-top.ts';
import { sortOutputs } from './sort-outputs.ts';
import { warnOfDroppedRows } from './warn-of-dropped-rows.ts';
import { warnOfTiedChanges } from './warn-of-tied-changes.ts';

type Rule = (plan: Plan, context: RuleContext) => Plan;

/** Each rule runs once, in this order. */
const RULES: readonly Rule[] = [
  // This numbers the limits as `ProgramFacts.changeColumns` does, so it needs the API's own plan.
  warnOfTiedChanges,
  refuseNullKeys,
  removeEmptyLoops,
  warnOfDroppedRows,
  addVerdicts,
  // This must follow `addVerdicts`, so that the verdicts keep the reads of all files.
  searchChangedFiles,
  // This must follow `searchChangedFiles`, because a cache ends the path of an update.
  cutJoinChains,
  refuseOversizedPasses,
  pushSelectIntoRead,
  pushFiltersIntoRead,
  markTestableFilters,
  broadcastJoins,
  // These four replace every `limit` and `sort`, which the planner does not accept.
  limitToTop,
  sortOutputs,
  removeUnusedSorts,
  skipSortAfterTop,
  // Pruning must follow `removeUnusedSorts`, because even an unused sort needs whole rows.
  pruneColumns,
  skipCaches,
];

export function applyRules(plan: Plan, context: RuleContext): Plan {
  return RULES.reduce((rewritten, rule) => rule(rewritten, context), plan);
}
