// Explains why the two runs of `whole-runs.ts` have given different outputs. The second run differs
// from the first in three ways at once, so further runs change only one of them:
//
// 1. If the program has read a source, such as the clock, the first run is repeated with the other
//    sources. If its output changes, they are the cause.
// 2. Otherwise the rows go to the tasks of the second run, but in their usual order. If the output
//    changes, the division into tasks is the cause.
// 3. Otherwise the cause is the order of the rows.
//
// No single call was seen to go wrong, so the function at fault is known only if no other can be.
import { errorAt, plural, type UserFunction } from '@lisping/core';
import { FOLD_HINT, withSortedLists } from '../audit/groups.ts';
import { STATE_HINT } from '../audit/rules.ts';
import { CAUSES, RETRY_HINT } from '../audit/shadow-instances.ts';
import type { Source } from '../instrument/conditions.ts';
import type { Finding } from '../properties/invariance.ts';
import type { PropertyName } from '../result.ts';
import type { DifferingLines } from './output-difference.ts';
import { withSortedProperties } from './property-order.ts';
import { otherSources, type Context, type Variant } from './variants.ts';

/** What the compared runs have left out. Both fields are undefined for runs on everything. */
export interface Scope {
  /** The rows that they have read, such as "the first 100 rows of each input". */
  readonly rowsRead: string | undefined;
  /** The rounds after which they have ended a loop. */
  readonly rounds: number | undefined;
}

/** Runs a variant on the same rows, and compares its output with that of the first run. */
export type CompareWithFirst = (variant: Variant) => Promise<DifferingLines | 'same' | 'unknown'>;

/** The cause is `unknown` if a further run could not finish. */
type Cause = 'sources' | 'division' | 'order' | 'unknown';

/** A failure, and the property that it violates. */
export interface Violation {
  readonly name: PropertyName;
  readonly finding: Finding;
}

const LABELS: Readonly<Record<Cause, readonly [string, string]>> = {
  sources: ['first attempt', 'retry'],
  division: ['in one task', 'in several tasks'],
  order: ['rows in order', 'rows in reverse order'],
  unknown: ['in order, in one task', 'reversed, in several tasks'],
};

const AFTER_FOLD_HINT =
  'The properties of an object that a fold has built are in the order of the rows. So a function that uses Object.keys() or Object.entries() must sort them, and break ties by their names.';
const SMALL_FILE_HINT =
  'To get a small counterexample, check a file that has only the input rows of the keys that differ above.';
/** A variable carries a value from one row to another, which may have any key. */
const NEIGHBORS_HINT =
  'Keep the rows just before and after them too, since a variable may connect them.';

/** Finds the cause of a difference between the two runs, and returns the failure to report. */
export async function explainDifference(
  context: Context,
  reversed: DifferingLines,
  scope: Scope,
  compareWithFirst: CompareWithFirst,
): Promise<Violation> {
  const { cause, difference } = await findCause(context, reversed, compareWithFirst);
  const { unorderedFold } = context.findings;
  // The pending failure of a fold explains lines that differ only as `[1, 2]` and `[2, 1]` do.
  if (
    cause !== 'sources' &&
    unorderedFold !== undefined &&
    countAlike(difference, withSortedLists) > 0
  )
    return { name: 'fold', finding: unorderedFold };

  const candidates = candidatesFor(cause, context);
  const [only] = candidates.length === 1 ? candidates : [];
  const where = only && context.check.locate(errorAt(only.site));
  const hints = [
    ...propertyOrderHints(difference),
    ...(candidates.length > 1 ? [listCandidates(candidates, context)] : []),
    ...adviceFor(cause, candidates),
    cause === 'sources' || areOnlyFolds(candidates)
      ? SMALL_FILE_HINT
      : `${SMALL_FILE_HINT} ${NEIGHBORS_HINT}`,
    ...scopeHints(scope),
  ];
  const [usual, changed] = LABELS[cause];
  const outputs = [
    { label: usual, ...difference[0] },
    { label: changed, ...difference[1] },
  ];
  const finding: Finding = {
    status: 'failed',
    message: `The output depends on ${describeCause(cause, context)}`,
    hint: hints.join('\n'),
    counterexample: { records: [], outputs },
    ...(where && { where }),
  };
  return { name: propertyFor(cause, candidates), finding };
}

/** Says what the runs have left out, since a full run may then write other rows. */
function scopeHints({ rowsRead, rounds }: Scope): string[] {
  const hints: string[] = [];
  if (rowsRead !== undefined)
    hints.push(
      `Both runs read only ${rowsRead}, so a full run may write other rows than those above. Take the rows for your file only from that part, since later rows may hide the bug.`,
    );
  if (rounds !== undefined) hints.push(`Both runs ended a loop after ${plural(rounds, 'round')}.`);
  return hints;
}

/** Returns a hint if lines differ only as `{"a":1,"b":2}` and `{"b":2,"a":1}` do. */
function propertyOrderHints(difference: DifferingLines): string[] {
  const alike = countAlike(difference, withSortedProperties);
  if (alike === 0) return [];
  const isOnlyCause = difference.every(({ lines }) => lines.length === alike);
  return [
    `${isOnlyCause ? 'The rows shown' : 'Some of the rows shown'} differ only in the order of an object's properties, which is the order in which they were added. Sort them before you write the object, as in \`Object.fromEntries(Object.entries(counts).sort())\`.`,
  ];
}

function propertyFor(cause: Cause, candidates: readonly UserFunction[]): PropertyName {
  if (cause === 'sources') return 'retry';
  return candidates.some(({ isFold }) => isFold) ? 'fold' : 'state';
}

/** Returns the cause, with the difference that this cause alone makes. */
async function findCause(
  context: Context,
  reversed: DifferingLines,
  compareWithFirst: CompareWithFirst,
): Promise<{ cause: Cause; difference: DifferingLines }> {
  const tests: [Cause, Variant][] = [['division', { layout: 'many-tasks' }]];
  if (context.monitor.hasReadSource || sourcesRead(context).length > 0)
    tests.unshift(['sources', { layout: 'one-task', change: otherSources(context.monitor) }]);
  for (const [cause, variant] of tests) {
    const difference = await compareWithFirst(variant);
    if (difference === 'unknown') return { cause: 'unknown', difference: reversed };
    if (difference !== 'same') return { cause, difference };
  }
  return { cause: 'order', difference: reversed };
}

/** Counts the lines of the first run that equal one of the other run once both are normalized. */
function countAlike([left, right]: DifferingLines, normalize: (line: string) => string): number {
  const others = new Set(right.lines.map(normalize));
  return left.lines.filter((line) => others.has(normalize(line))).length;
}

/** Returns the sources that the functions or the top level of the job file have read. */
function sourcesRead({ monitor, functions }: Context): Source[] {
  const byFunctions = functions.flatMap((each, id) => monitor.sourcesReadBy(id, each) ?? []);
  return [...new Set([...byFunctions, ...monitor.usesOfEvaluation.first.keys()])];
}

function describeCause(cause: Cause, context: Context): string {
  const sources = sourcesRead(context).map((source) => CAUSES[source]);
  switch (cause) {
    case 'sources':
      return sources.join(', or on ') || 'the clock, on random numbers or on the default locale';
    case 'division':
      return 'how the rows are divided into tasks';
    case 'order':
      return 'the order of the rows';
    case 'unknown':
      return ['the order of the rows', 'how they are divided into tasks', ...sources].join(
        ', or on ',
      );
  }
}

/** Returns the functions that may be at fault. */
function candidatesFor(cause: Cause, { monitor, functions }: Context): UserFunction[] {
  // What the top level of the job file has read, any function may use.
  const needsOwnRead = cause === 'sources' && monitor.usesOfEvaluation.first.size === 0;
  return functions.filter((each, id) => {
    const sources = monitor.sourcesReadBy(id, each);
    const wasCalled = sources !== undefined;
    return wasCalled && (!needsOwnRead || sources.length > 0);
  });
}

function listCandidates(candidates: readonly UserFunction[], { check }: Context): string {
  const located = candidates.map((each) => ({ each, where: check.locate(errorAt(each.site)) }));
  const names = located
    .toSorted((a, b) => (a.where?.line ?? 0) - (b.where?.line ?? 0))
    .map(({ each, where }) => {
      const name = each.isFold ? 'a.fold()' : `${each.method}()`;
      return where ? `${name} at ${where.file}:${where.line}` : name;
    });
  return `The fault is in one of these functions: ${[...new Set(names)].join(', ')}.`;
}

function adviceFor(cause: Cause, candidates: readonly UserFunction[]): string[] {
  if (cause === 'sources') return [RETRY_HINT];
  if (areOnlyFolds(candidates)) return [FOLD_HINT];
  const hasFold = candidates.some(({ isFold }) => isFold);
  return hasFold ? [FOLD_HINT, AFTER_FOLD_HINT, STATE_HINT] : [STATE_HINT];
}

function areOnlyFolds(candidates: readonly UserFunction[]): boolean {
  return candidates.length > 0 && candidates.every(({ isFold }) => isFold);
}
