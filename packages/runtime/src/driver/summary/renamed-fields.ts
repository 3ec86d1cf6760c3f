// Stops a run if a JSON file seems to have a column under a new name. For example, no record of a
// file has `temp`, which allows null, and its records have an undeclared `temperature` instead.
//
// No task can decide that, since the field may be rare, and occur only in another split. So a task
// only counts its suspicion, and the driver then reads the files itself.
import { createWarning, isAllowed, type SimilarField, type Warning } from '@lisping/core';
import type { FileRef } from '@lisping/storage/io';
import type { PlanRequest } from '../planning/plan.ts';
import type { Program } from '../program.ts';
import { mayHaveCounted, type FinishedPass } from './summary.ts';

/** Returns nothing, and reads nothing, unless the warning would stop the run. */
export async function renamedFieldWarnings(
  program: Program,
  { publishes, settings }: PlanRequest,
  finished: readonly FinishedPass[],
): Promise<Warning[]> {
  if (publishes !== true) return [];
  const warnings = new Map<string, Warning>();
  for (const { plan } of finished.filter((pass) => mayHaveCounted(pass, 'similarFields'))) {
    for (const [at, { origin }] of plan.inputs.entries()) {
      const input = origin?.input;
      if (input === undefined || warnings.has(input)) continue;
      if (
        isAllowed({ code: 'LISPING_W_MISSING_COLUMN', variant: 'renamed', input }, settings.allow)
      )
        continue;
      const files = plan.files.filter((file) => file.input === at);
      const warning = judge(files, await program.findSimilarFields({ pass: plan.index, files }));
      if (warning !== undefined) warnings.set(input, { ...warning, input });
    }
  }
  return [...warnings.values()];
}

/** `found` has the similar fields of each of the `files` of one input. */
function judge(
  files: readonly FileRef[],
  found: readonly (readonly SimilarField[])[],
): Warning | undefined {
  const toId = ({ path, key }: SimilarField): string => JSON.stringify([path, key]);
  // A file with both names shows that they are two fields, of which the declared one is rare.
  const distinct = new Set(
    found
      .flat()
      .filter(({ isPresent }) => isPresent)
      .map(toId),
  );
  for (const [at, file] of files.entries()) {
    const renamed = found[at]?.find((field) => !distinct.has(toId(field)));
    if (renamed === undefined) continue;
    const { path, key } = renamed;
    const message = `No record of ${file.path} has "${path}", so it is null there, but some have ${JSON.stringify(key)}, which the schema lacks`;
    const hint = `If the field was renamed, correct the schema. If the input has both names, declare both as optional, and combine them in map(). If these are different fields, add \`optional: ['${path}']\` to the format.`;
    return createWarning('LISPING_W_MISSING_COLUMN.renamed', message, hint);
  }
  return undefined;
}
