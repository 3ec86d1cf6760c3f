/**
 * The table of all scenarios. A scenario is a template for faults that matter only together. The
 * order and the weights decide which faults a seed produces, so changing them changes the trace
 * hashes that the golden tests expect.
 */
import { COMMIT_SCENARIOS } from './commit.ts';
import { generalScenarios } from './general.ts';
import { JOURNAL_SCENARIOS } from './journal.ts';
import { MEMBERSHIP_SCENARIOS } from './membership.ts';
import type { Scenario } from './scenario.ts';
import { SHUFFLE_SCENARIOS } from './shuffle.ts';
import { SPECULATION_SCENARIOS } from './speculation.ts';

const SPECIFIC = [
  ...JOURNAL_SCENARIOS,
  ...MEMBERSHIP_SCENARIOS,
  ...SHUFFLE_SCENARIOS,
  ...SPECULATION_SCENARIOS,
  ...COMMIT_SCENARIOS,
];

export const SCENARIOS: readonly Scenario[] = [...generalScenarios(SPECIFIC), ...SPECIFIC];
