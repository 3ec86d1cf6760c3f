// Notes a large join, window or `flatMapGroups` in which one reduce task receives most of the rows.
//
// Counters are sums, so they cannot carry the largest load of a task. But the sum of the loads'
// cubes, divided by that of their squares, is never above it, and is close to it if one task
// dominates. For the loads 60, 5 and 5, that gives 59.
import { createWarning, LOAD_UNIT, statisticsOf, type Counters, type Warning } from '@lisping/core';
import type { PassPlan } from '../engine.ts';
import { SPREAD_REDUCES_MIN } from '../planning/joins/hot-keys.ts';

const LARGE_PASS = { rows: 500_000, reduces: 4 } as const;

const FEW_TASKS_HINT = `A join spreads its hot keys only over ${SPREAD_REDUCES_MIN} or more reduce tasks, so raise --reduces to at least that.`;
const JOIN_HINT =
  "If the key is a placeholder, such as a guest's id, filter it out or turn it into null. If its rows are identical, keep a column that tells them apart, or call distinct() on the second dataset of a semiJoin() or antiJoin().";

export function skewWarnings(plan: PassPlan, counters: Counters): Warning[] {
  const { reduceInputRecords: rows = 0, loadSquares = 1, loadCubes = 0 } = statisticsOf(counters);
  const isJoin = plan.sample?.role === 'join-sample';
  const streamsGroups = plan.operators?.groupsByKey === true && !plan.hasCombine;
  const isLarge = rows >= LARGE_PASS.rows && plan.reduces >= LARGE_PASS.reduces;
  const share = (LOAD_UNIT * loadCubes) / loadSquares / rows;
  if (!(isJoin || streamsGroups) || !isLarge || share <= 0.5) return [];
  const message = `One of the ${plan.reduces} reduce tasks of ${plan.name} got at least ${Math.floor(100 * share)}% of the rows`;
  const joinHint = plan.reduces < SPREAD_REDUCES_MIN ? FEW_TASKS_HINT : JOIN_HINT;
  return [createWarning('LISPING_W_SKEW', message, isJoin ? joinHint : undefined)];
}
