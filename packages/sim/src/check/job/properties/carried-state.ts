// Finds the records at which a split boundary is likely to matter. A bug may show at only one of
// thousands of boundaries, and evaluating the job file anew for each of them would be too slow.
//
// For example, a `map` that skips a line equal to the previous one goes wrong only if a split
// separates two equal lines. Mapping the input in reverse finds those lines, since the other one of
// the two is then skipped.
import { deepEqual } from '@lisping/core';
import { collectPairs, type Pair, type Subject } from '../../harness/harness.ts';
import { spread } from '../../harness/read.ts';
import { oncePerSubject } from '../../properties/invariance.ts';
import type { InputRecord } from '../../records.ts';

const SUSPECTS_MAX = 24;

/**
 * Returns some of the records for which `map` emits other pairs when the input is reversed, which
 * gives every record other predecessors. Only a run that changes the output proves a bug.
 */
export const dependOnPredecessors: (subject: Subject) => ReadonlySet<InputRecord> = oncePerSubject(
  (subject) => {
    const reversed = new WeakMap<InputRecord, Pair[]>();
    collectPairs(subject, subject.records.toReversed(), reversed);
    const suspects = subject.records.filter(
      (record) => reversed.has(record) && !deepEqual(reversed.get(record), subject.pairsOf(record)),
    );
    return new Set(spread(suspects, SUSPECTS_MAX));
  },
);
