// Leaves a plan as it is, or refuses it if a pass would exceed a limit of logical/task-sizes.ts.
//
// Running this after a rule that follows every path of a plan would be wrong, because the number of
// paths may double with each union.
import type { Plan } from '../logical/nodes.ts';
import { findOversizedPass } from '../logical/task-sizes.ts';

/** @throws `LISPING_E_JOB_SHAPE` if a pass would have too many branches or steps. */
export function refuseOversizedPasses(plan: Plan): Plan {
  const error = findOversizedPass(plan);
  if (error !== null) throw error;
  return plan;
}
