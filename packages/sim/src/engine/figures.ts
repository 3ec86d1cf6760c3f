// Sums the figures of several passes, for the result of a simulation and for its progress.
import type { Figures, TaskTotals } from '@lisping/sim';

/** Sums the faults of several passes, what they did, and the tasks. */
export function sumFaultsAndTasks(
  passes: readonly Figures[],
): Pick<Figures, 'faults' | 'ineffectiveFaults' | 'endedAttempts' | 'tasks'> {
  return {
    faults: sumCounts(passes.map(({ faults }) => faults)),
    ineffectiveFaults: sum(passes, 'ineffectiveFaults'),
    endedAttempts: sum(passes, 'endedAttempts'),
    tasks: {
      map: sumTasks(passes.map(({ tasks }) => tasks.map)),
      reduce: sumTasks(passes.map(({ tasks }) => tasks.reduce)),
    },
  };
}

function sumTasks(all: readonly TaskTotals[]): TaskTotals {
  return { total: sum(all, 'total'), attempts: sum(all, 'attempts'), lost: sum(all, 'lost') };
}

function sumCounts(all: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const totals: Record<string, number> = {};
  for (const counts of all) {
    for (const [kind, count] of Object.entries(counts)) totals[kind] = (totals[kind] ?? 0) + count;
  }
  return totals;
}

export function sum<Name extends string>(
  items: readonly Record<NoInfer<Name>, number>[],
  name: Name,
): number {
  return items.reduce((total, item) => total + item[name], 0);
}
