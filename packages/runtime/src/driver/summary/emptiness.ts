// Finds the inputs without records in the counters of a run, for `output/input-state.ts`.
import { recordsWritten, statisticsOf, type ProgramOutline } from '@lisping/core';
import type { Emptiness } from '../output/input-state.ts';
import { summarizeOperator, tallyOperators, type CountedPass } from './operator-rows.ts';

/** Returns what is empty. If Hadoop has returned no counters, no input counts as empty. */
export function findEmptiness(
  program: ProgramOutline,
  inputs: Iterable<string>,
  passes: readonly CountedPass[],
): Emptiness {
  return {
    withoutRecords: [...inputs].filter((name) => hasNoRecord(program, name, passes)),
    isResultEmpty: passes.every(
      ({ plan, result }) =>
        plan.destination.kind !== 'output' || recordsWritten(result.counters) === 0,
    ),
  };
}

function hasNoRecord(
  { kind, facts }: ProgramOutline,
  name: string,
  passes: readonly CountedPass[],
): boolean {
  const readers = passes
    .filter(({ plan }) => plan.inputs.some(({ origin }) => origin?.input === name))
    .map(({ result }) => statisticsOf(result.counters));
  if (readers.every(({ mapInputRecords }) => mapInputRecords === undefined)) return false;
  if (readers.some(({ malformedRecords = 0 }) => malformedRecords > 0)) return false;
  if (kind === 'job') return readers[0]?.mapInputRecords === 0;
  // Of several reads of one input, only one has a count.
  const tallies = tallyOperators(passes);
  const counts = facts.operators.flatMap((operator, index) =>
    operator.kind === 'read' && operator.input === name
      ? (summarizeOperator(operator, index, tallies)?.rowsIn ?? [])
      : [],
  );
  return counts.length > 0 && counts.every((count) => count === 0);
}
