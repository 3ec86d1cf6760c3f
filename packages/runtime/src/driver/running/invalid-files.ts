// Stops a run that has dropped every record of a file, with `tryRead`, `tryMap` or
// `malformed: 'skip'`. For example, one of 30 daily files spells its dates differently. That is 3%
// of the rows, which a `maxRejected` may accept, but it is all rows of one day.
//
// The driver reads the files itself, so that the verdict depends neither on the splits nor on
// Hadoop's counters. The counters only save that reading if no task has dropped much (ADR 128).
import { createWarning, isAllowed, plural, type Warning } from '@lisping/core';
import { pathsOf } from '../inputs/inputs.ts';
import type { PlanRequest } from '../planning/plan.ts';
import type { InvalidFile, Program } from '../program.ts';
import { mayHaveCounted, type FinishedPass } from '../summary/summary.ts';

const CODE = 'LISPING_W_ALL_REJECTED';
const HINT =
  'Correct the file, or the schema, the format or the function that rejects it. If such a file may be dropped, pass `{ maxRejected: 1 }` to tryRead() or tryMap().';

/** Returns nothing, and reads nothing, unless the warning would stop the run. */
export async function invalidInputWarnings(
  program: Program,
  { publishes, settings }: PlanRequest,
  finished: readonly FinishedPass[],
): Promise<Warning[]> {
  if (publishes !== true) return [];
  for (const { plan } of finished.filter((pass) => mayHaveCounted(pass, 'suspectSlices'))) {
    const sideFiles = pathsOf(plan.sideFiles);
    for (const [at, { origin, needsValidRecords }] of plan.inputs.entries()) {
      const input = origin?.input;
      if (needsValidRecords !== true || isAllowed({ code: CODE, input }, settings.allow)) continue;
      const files = plan.files.filter((file) => file.input === at);
      const invalid = await program.findInvalidFiles({ pass: plan.index, files, sideFiles });
      const lost = selectLost(invalid, files.length);
      if (lost[0] !== undefined) return [{ ...warnOf(lost[0]), count: lost.length, input }];
    }
  }
  return [];
}

/**
 * A file with a single record, which is malformed, is an ordinary bad record. It counts only if no
 * other file of the input has a valid one.
 */
function selectLost(invalid: readonly InvalidFile[], fileCount: number): InvalidFile[] {
  const recordsMin = invalid.length === fileCount ? 1 : 2;
  return invalid.filter(({ records }) => records >= recordsMin);
}

function warnOf({ file, records, problem }: InvalidFile): Warning {
  const message = `Every record of ${file.path} is malformed or rejected, ${plural(records, 'record')} in all. The first: ${problem}`;
  return createWarning(CODE, message, HINT);
}
