// The parts of a failure of the two whole runs that are the same for a dataset and for a job.
import { plural } from '@lisping/core';
import type { Monitor } from '../engine/monitor.ts';
import type { Finding } from '../properties/invariance.ts';
import { CAUSES } from '../properties/retry.ts';
import type { DifferingLines } from './output-difference.ts';
import { withSortedProperties } from './property-order.ts';
import type { Divergence } from './whole-runs.ts';

/** What the user calls the items of the input, and those of the output. */
export interface Terms {
  readonly input: 'row' | 'record';
  readonly output: 'row' | 'line';
}

/** What only the kind of program can say about a divergence. */
interface Diagnosis {
  readonly message: string;
  /** How to fix the program. */
  readonly advice: readonly string[];
  /**
   * True if the cause may be a variable that the program keeps between rows. A counterexample then
   * also needs the neighboring rows, whatever their keys.
   */
  readonly mayKeepState: boolean;
}

/** Returns the failure for a divergence, with the lines that differ and how to narrow it down. */
export function describeDivergence(
  divergence: Divergence,
  { message, advice, mayKeepState }: Diagnosis,
  terms: Terms,
): Finding {
  const { lines, scope } = divergence;
  const [usual, changed] = labelsOf(divergence, terms);
  const outputs = [
    { label: usual, ...lines[0] },
    { label: changed, ...lines[1] },
  ];
  const hints = [
    ...propertyOrderHints(lines, terms),
    ...advice,
    smallFileHint(mayKeepState, terms),
    ...scopeHints(scope, terms),
  ];
  return {
    status: 'failed',
    message,
    hint: hints.join('\n'),
    counterexample: { records: [], outputs },
  };
}

/** Completes "depends on" with the sources that the program has read. */
export function describeSources(monitor: Monitor): string {
  const sources = monitor.sourcesRead().map((source) => CAUSES[source]);
  return sources.join(', or on ') || 'the clock, on random numbers or on the default locale';
}

function labelsOf({ cause, layout }: Divergence, { input }: Terms): readonly [string, string] {
  const isReversed = layout === 'reversed';
  switch (cause) {
    case 'sources':
      return ['first attempt', 'retry'];
    case 'division':
      return ['in one task', 'in several tasks'];
    case 'order':
      if (isReversed) return [`${input}s in order`, `${input}s in reverse order`];
      return input === 'row'
        ? ['rows in order', 'rows shuffled']
        : ['values in order', 'values shuffled'];
    case 'unknown':
      return ['in order, in one task', `${isReversed ? 'reversed' : 'shuffled'}, in several tasks`];
  }
}

function smallFileHint(mayKeepState: boolean, { input }: Terms): string {
  const hint = `To get a small counterexample, check a file that has only the input ${input}s of the keys that differ above.`;
  if (!mayKeepState) return hint;
  return `${hint} Keep the ${input}s just before and after them too, since a variable may connect them.`;
}

/** Says what the runs have left out, since a full run may then write other rows. */
function scopeHints(
  { describeRead, rounds }: Divergence['scope'],
  { input, output }: Terms,
): string[] {
  const hints: string[] = [];
  if (describeRead !== undefined)
    hints.push(
      `Both runs read only ${describeRead(input)}, so a full run may write other ${output}s than those above. Take the ${input}s for your file only from that part, since later ${input}s may hide the bug.`,
    );
  if (rounds !== undefined) hints.push(`Both runs ended a loop after ${plural(rounds, 'round')}.`);
  return hints;
}

/** Returns a hint if lines differ only as `{"a":1,"b":2}` and `{"b":2,"a":1}` do. */
export function propertyOrderHints(
  difference: DifferingLines,
  { output }: Pick<Terms, 'output'>,
): string[] {
  const alike = countAlike(difference, withSortedProperties);
  if (alike === 0) return [];
  const isOnlyCause = difference.every(({ lines }) => lines.length === alike);
  return [
    `${isOnlyCause ? 'The' : 'Some of the'} ${output}s shown differ only in the order of an object's properties, which is the order in which they were added. Sort them before you write the object, as in \`Object.fromEntries(Object.entries(counts).sort())\`.`,
  ];
}

/** Counts the lines of the first run that equal one of the other run once both are normalized. */
export function countAlike(
  [left, right]: DifferingLines,
  normalize: (line: string) => string,
): number {
  const others = new Set(right.lines.map(normalize));
  return left.lines.filter((line) => others.has(normalize(line))).length;
}
