// Tests the rules that a program states about its rows, with methods such as `expect()` and
// `expectCount()`.
//
// Each row is turned into a "finding", which lists the rules that the row breaks. The "verdict" is
// a shuffle that adds up all findings in one reduce task, and fails the run if a rule is broken too
// often. For example, if 3 of 100 rows break a rule with `maxFailed: 0.02`, the run fails, and its
// error shows those rows.
//
// The verdict is a pass of its own, which repeats the steps since the last shuffle. Counters could
// not carry it: a Hadoop cluster may report none, and they hold no example rows. Counting within
// the main pass would be faster, but later functions would then get the very rows that a rule
// should keep from them, and could throw before the rule reports those rows.
import { formatCount, plural, type RowCodec } from '@lisping/core';
import { callError } from '../logical/call.ts';
import { toleratesFailures } from '../logical/program-operators.ts';
import { describeExpectation } from '../logical/describe.ts';
import type {
  CountExpectation,
  FractionExpectation,
  RowExpectation,
} from '../logical/expressions.ts';
import type { FindingsNode, VerdictNode } from '../logical/nodes.ts';
import { countExtraLines, type RejectedRecord } from '../logical/rejected.ts';
import type { Aggregate } from './aggregate.ts';
import { count, first } from './aggregators.ts';
import { folded } from './folds.ts';
import { ONE_GROUP } from './grouping.ts';
import { hasNull } from './joins/matching.ts';
import { showRow, type Call, type CreateOperator, type Operator, type Push } from './operator.ts';
import { NO_SORT_KEY } from './sort-keys.ts';
import type { Shuffle, Step, Task } from './task.ts';
import { isAccepted } from './try-map.ts';

/**
 * Null for a row that keeps every rule. Otherwise an example, and the indexes of the rules that the
 * row breaks. The example is the row, or for a `unique` rule the pair `[key, row]`, so that the
 * error shows rows with equal keys together.
 */
type Finding = [example: unknown, broken: number[]] | null;

const EXAMPLES_MAX = 5;
/**
 * The maximum length of all examples in an error, in characters. A cluster truncates a message at
 * 8,000.
 */
const EXAMPLES_LENGTH_MAX = 4000;

/** Returns the step that replaces each row by its `Finding`. */
export function findings(createOperator: CreateOperator, { expectations }: FindingsNode): Step {
  const rules = expectations.map((each, index) => ({
    index,
    limit: each.limit,
    test: testOf(createOperator(each.call), each),
  }));
  return (push, { context }) =>
    (row) => {
      let finding: Finding = null;
      for (const { index, limit, test } of rules) {
        if (test(row, context)) continue;
        finding ??= [row, []];
        finding[1].push(index);
        // This rule tolerates no failure, so the run will fail. Skip the later tests, which may
        // rely on this rule and throw for a row that breaks it.
        if (limit === 0) break;
      }
      push(finding);
    };
}

function testOf(operator: Operator, expectation: RowExpectation): Call {
  return expectation.kind === 'test' ? operator.bind(expectation.f) : isAccepted;
}

/**
 * The index of a uniqueness rule in a finding. Such a rule never shares its verdict with another.
 */
const UNIQUE_RULE = 0;

/**
 * Pushes a finding for each of the rows that share `key`. As in SQL, a key that is or contains null
 * equals no other.
 */
export function findDuplicates(key: unknown, rows: Iterable<unknown>, push: Push): void {
  const findingOf = (row: unknown): Finding => (hasNull(key) ? null : [[key, row], [UNIQUE_RULE]]);
  let head: unknown;
  let size = 0;
  for (const row of rows) {
    if (size++ === 0) head = row;
    else push(findingOf(row));
  }
  push(size > 1 ? findingOf(head) : null);
}

/**
 * The result of a rule. `examples` are the first of the rows that break it, in the order of their
 * bytes.
 */
interface Tally {
  readonly rule: FractionExpectation;
  readonly failed: number;
  /** The sum of `countExtraLines` over the rejected CSV records. */
  readonly extraLines: number;
  readonly examples: readonly unknown[];
}

/** The sum of all findings. */
interface Totals {
  readonly rows: number;
  readonly tallies: readonly Tally[];
}

/** The aggregates for `failed`, `extraLines` and `examples`. */
const AGGREGATES_PER_RULE = 3;

/**
 * Returns the shuffle that adds up the findings, and throws if a rule has failed. It produces no
 * rows.
 */
export function verdict(
  operator: Operator,
  codec: RowCodec,
  { expectations }: VerdictNode,
): Shuffle {
  const bounds = expectations.filter((each) => each.kind === 'count');
  // No single row breaks an `expectCount()`, so the indexes in a finding refer only to the other
  // rules.
  const rules = expectations.filter((each) => each.kind !== 'count');
  const ofRules = rules.flatMap((rule, index) => {
    const breaks = (finding: unknown): boolean =>
      (finding as Finding)?.[1].includes(index) ?? false;
    return [count(breaks), extraLinesOf(rule), examplesOf(codec, breaks)];
  });
  const shuffle = folded(operator, {
    grouping: ONE_GROUP,
    aggregates: [count(null), ...ofRules],
    finish(_, [rows, ...results], push) {
      const tallies = rules.map((rule, index) => {
        const [failed, extraLines, examples] = results.slice(AGGREGATES_PER_RULE * index);
        return { rule, failed, extraLines, examples };
      });
      push({ rows, tallies });
    },
  });
  return {
    ...shuffle,
    openReduce(_, task) {
      // `check` and `sim` may run on a sample of the input, which can break a rule that the whole
      // input keeps.
      if (task.instructions.lacksRows === true) return () => {};
      return shuffle.openReduce((pushed) => {
        const totals = pushed as Totals; // from `finish`
        for (const each of bounds) assertWithinBounds(each, totals.rows);
        for (const tally of totals.tallies) assertWithinLimit(tally, totals.rows);
        reportTolerated(totals, task);
      }, task);
    },
  };
}

/** Reports how many rows have broken the rules that allow a share of failures. */
function reportTolerated({ rows, tallies }: Totals, task: Task): void {
  const tolerant = tallies.filter(({ rule }) => toleratesFailures(rule));
  if (tolerant.length > 0) task.report('testedRows', rows);
  for (const { rule, failed } of tolerant) task.reportFailed(rule.call, failed);
}

/** Returns the aggregate for `Tally.extraLines`. */
function extraLinesOf(rule: FractionExpectation): Aggregate {
  const countsLines = rule.kind === 'accepted' && rule.countsLines;
  const add = (left: number, right: number): number => left + right;
  return {
    select(finding) {
      if (!countsLines || finding === null) return 0;
      // A `maxRejected` is the only rule of its verdict.
      const [{ text }] = finding as [RejectedRecord];
      return countExtraLines(text);
    },
    start: () => 0,
    add,
    merge: add,
    result: (lines) => lines,
  };
}

/**
 * Returns the aggregate for `Tally.examples`. `breaks` says whether a finding concerns the rule.
 */
function examplesOf(codec: RowCodec, breaks: (finding: unknown) => boolean): Aggregate {
  const rows: Aggregate = first(codec, EXAMPLES_MAX, NO_SORT_KEY);
  return {
    ...rows,
    select: (finding) => (breaks(finding) ? finding : null),
    add: (total, finding: Finding) => (finding === null ? total : rows.add(total, finding[0])),
  };
}

const HINTS: Readonly<Record<FractionExpectation['kind'], string>> = {
  test: 'Correct the input. To drop such rows, filter() them first. To keep a share of them, pass or raise `maxFailed`.',
  unique:
    'Correct the input. To keep one row for each key, and drop the others, write `groupBy(…).sortBy(…).limit(1)` first.',
  accepted:
    'Correct the input, or the schema or the function that rejects it. To go on without these rows, raise `maxRejected`.',
};

const EXTRA_LINES_HINT =
  'Each line of a rejected record counts as a row, since stray quotes merge the rows between them. If quotes are part of the data, set `quote: false`. If no field contains a line break, set `quotedNewlines: false`.';

/** @throws `LISPING_E_EXPECTATION` if there are too few or too many rows. */
function assertWithinBounds(rule: CountExpectation, rows: number): void {
  if (rows >= rule.min && rows <= rule.max) return;
  const message = `The expectation ${describeExpectation(rule)} failed: the dataset has ${plural(rows, 'row')}`;
  const hint =
    rows < rule.min
      ? 'Check that the input is complete, and the filters and joins before this call. To accept so few rows, lower `min`.'
      : 'Check that neither the input nor a join before this call repeats rows. To accept so many rows, raise `max`.';
  throw callError(rule.call, 'LISPING_E_EXPECTATION', message, { hint });
}

/** @throws `LISPING_E_EXPECTATION` if too many of the `tested` rows break the rule. */
function assertWithinLimit({ rule, failed, extraLines, examples }: Tally, tested: number): void {
  const { kind, call, limit } = rule;
  const lost = failed + extraLines;
  const total = tested + extraLines;
  if (lost === 0 || lost / total <= limit) return;
  const allowed =
    limit === 0 ? '' : `, which is more than ${Number((limit * 100).toPrecision(12))}%`;
  const counted = `${formatCount(lost)} of ${plural(total, 'row')}${allowed}`;
  const rows =
    kind === 'unique' ? examples.map((pair) => (pair as [unknown, unknown])[1]) : examples;
  const lines = showExamples(rows);
  const shown = [failed > lines.length ? ', such as:' : ':', ...lines].join('\n');
  const message = `The expectation ${describeExpectation(rule)} failed for ${counted}${shown}`;
  const hint = extraLines > 0 ? `${EXTRA_LINES_HINT} ${HINTS[kind]}` : HINTS[kind];
  throw callError(call, 'LISPING_E_EXPECTATION', message, { hint });
}

/**
 * Formats as many rows as fit. Rows are dropped rather than truncated, since any column may be the
 * one that breaks the rule.
 */
function showExamples(rows: readonly unknown[]): string[] {
  const lines: string[] = [];
  let length = 0;
  for (const row of rows) {
    const line = showRow(row, EXAMPLES_LENGTH_MAX);
    length += line.length;
    if (length > EXAMPLES_LENGTH_MAX) break;
    lines.push(line);
  }
  return lines;
}
