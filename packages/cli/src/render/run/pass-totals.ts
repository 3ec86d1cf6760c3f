// Sums the rounds of one pass, for the summary of a run and for its report.
import {
  doesMainWork,
  formatCount,
  plural,
  recordsWritten,
  statisticsOf,
  sumCounters,
  type Counters,
} from '@lisping/core';
import type { PassSummary } from '@lisping/runtime/driver';
import { formatDuration } from '../terminal/numbers.ts';

/**
 * Totals all the times that a pass has run. `rounds` and `records` hold at most one phrase each,
 * such as "3 rounds" and "90 → 12 records". `rounds` is empty outside a loop, and `records` is
 * empty if they were not counted.
 */
export function passTotals(steps: readonly PassSummary[]): {
  rounds: string[];
  records: string[];
  duration: string;
  counters: Counters;
} {
  const counters = sumCounters(steps.map((step) => step.counters));
  const main = steps.filter(doesMainWork);
  const read = statisticsOf(sumCounters(main.map((step) => step.counters))).mapInputRecords;
  const written = main.reduce((sum, step) => sum + recordsWritten(step.counters), 0);
  const rounds = new Set(steps.flatMap(({ round }) => round ?? [])).size;
  return {
    rounds: rounds === 0 ? [] : [plural(rounds, 'round')],
    records: read === undefined ? [] : [`${formatCount(read)} → ${plural(written, 'record')}`],
    duration: formatDuration(steps.reduce((sum, step) => sum + step.wallMilliseconds, 0)),
    counters,
  };
}
