// Follows the output of a job to the end of its pipeline. A difference that a later job removes, as
// when it merges the top three of each reduce task, is no bug.
import { isLispingError, partName } from '@lisping/core';
import { MemoryFileSystem } from '@lisping/storage/io';
import { compare, type Difference } from './difference.ts';
import { createSubject, type Outcome, type Subject } from './harness.ts';
import { readRecords } from './read.ts';

const UNLIMITED = { files: Infinity, records: Infinity, bytes: Infinity };

/**
 * Returns how two runs of the job under test differ at the end of the pipeline, or null if they
 * agree there.
 */
export function compareFinalOutputs(
  subject: Subject,
  { outcomes: [one, other] }: Difference,
): Difference['kind'] | null {
  return compare(finalOutcome(subject, one), finalOutcome(subject, other));
}

/**
 * Returns true if two runs of the job under test give the whole pipeline other lines, and not just
 * another order.
 */
export function changesFinalLines(subject: Subject, difference: Difference): boolean {
  const kind = compareFinalOutputs(subject, difference);
  return kind !== null && kind !== 'order';
}

/**
 * Passes the output of the job under test through the later jobs of its pipeline, and returns the
 * last job's outcome.
 */
export function finalOutcome(subject: Subject, outcome: Outcome): Outcome {
  const [job, ...later] = subject.later ?? [];
  if (job === undefined || outcome.error !== null) return outcome;
  const memory = new MemoryFileSystem();
  const files = outcome.parts.map((bytes, task) => memory.add(partName(task), bytes));
  try {
    const reader = { job, open: memory.open, parameters: subject.parameters };
    const { records } = readRecords(reader, files, UNLIMITED, () => {});
    const reduces = job.reduces ?? 1;
    const history = { firstPairs: new Map() };
    const next = createSubject({ ...subject, job, later, records, reduces, history });
    return finalOutcome(next, next.run({ splits: [records] }));
  } catch (error) {
    if (!isLispingError(error)) throw error;
    return { ...outcome, lines: [], parts: [], error };
  }
}
