// States what the faults of some runs have cost, for both the headline and the tab of losses.
import { plural } from '@lisping/core/strings';
import type { EncodedRun, ReportedLoss } from './report.ts';

/** Returns a clause such as `5 crashes cost 8 attempts and 3 map outputs`. */
export function describeFaultCost(runs: readonly Pick<EncodedRun, 'faults' | 'losses'>[]): string {
  const faults = runs.flatMap((run) => run.faults);
  const losses = runs.flatMap((run) => run.losses).filter(({ fault }) => fault !== null);
  const areCrashes = faults.length > 0 && faults.every(({ kind }) => kind === 'crash');
  const cause = areCrashes
    ? plural(faults.length, 'crash', 'crashes')
    : plural(faults.length, 'fault');
  return `${cause} cost ${describeLosses(losses)}`;
}

/** Returns text such as `8 attempts and 3 map outputs`. */
export function describeLosses(losses: readonly ReportedLoss[]): string {
  const outputs = losses.filter(({ what }) => what === 'output').length;
  const attempts = plural(losses.length - outputs, 'attempt');
  return outputs === 0 ? attempts : `${attempts} and ${plural(outputs, 'map output')}`;
}
