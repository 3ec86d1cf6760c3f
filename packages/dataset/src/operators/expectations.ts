// The operators of an expectation (ADR 87). Each row gets a finding, and one reduce task adds up the findings.
import { formatCount, plural, type RowCodec } from '@lisping/core';
import { callError } from '../logical/call.ts';
import { describeExpectation } from '../logical/describe.ts';
import type { Expectation, RowExpectation } from '../logical/expressions.ts';
import type { FindingsNode, VerdictNode } from '../logical/nodes.ts';
import type { Aggregate } from './aggregate.ts';
import { count, first } from './aggregators.ts';
import { folded } from './folds.ts';
import { ONE_GROUP } from './grouping.ts';
import { hasNull } from './joins/matching.ts';
import { showRow, type Call, type CreateOperator, type Operator, type Push } from './operator.ts';
import { NO_SORT_KEY } from './sort-keys.ts';
import type { Shuffle, Step } from './task.ts';
import { isAccepted } from './try-map.ts';

/**
 * Null for a row that keeps every rule. Otherwise an example, and the indexes of the rules that the row breaks. The example
 * is the row, or for a `unique` rule the pair `[key, row]`, so that the error shows rows with equal keys together.
 */
type Finding = [example: unknown, broken: number[]] | null;

const EXAMPLES_MAX = 5;
/** The maximum length of all examples in an error, in characters. A cluster truncates a message at 8,000. */
const EXAMPLES_LENGTH_MAX = 4000;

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
        // The run will fail. Skip the later tests, which may throw for a row that breaks this rule.
        if (limit === 0) break;
      }
      push(finding);
    };
}

function testOf(operator: Operator, expectation: RowExpectation): Call {
  return expectation.kind === 'test' ? operator.bind(expectation.f) : isAccepted;
}

/** A `unique` rule is the only rule of its verdict. */
const UNIQUE_RULE = 0;

/** Pushes a finding for each of the rows that share `key`. As in SQL, a key that is or contains null equals no other. */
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

/** The result of a rule. `examples` are the first of the rows that break it, in the order of their bytes. */
interface Tally {
  readonly total: number;
  readonly failed: number;
  readonly examples: readonly unknown[];
}

export function verdict(
  operator: Operator,
  codec: RowCodec,
  { expectations }: VerdictNode,
): Shuffle {
  const ofRules = expectations.flatMap((_, index) => {
    const breaks = (finding: unknown): boolean =>
      (finding as Finding)?.[1].includes(index) ?? false;
    return [count(breaks), examplesOf(codec, breaks)];
  });
  const shuffle = folded(operator, {
    grouping: ONE_GROUP,
    aggregates: [count(null), ...ofRules],
    finish(_, [total, ...results]) {
      for (const [index, expectation] of expectations.entries()) {
        const [failed, examples] = results.slice(2 * index);
        assertWithinLimit(expectation, { total, failed, examples } as Tally);
      }
    },
  });
  // A test on a part of the input gives no verdict.
  return {
    ...shuffle,
    openReduce: (push, task) =>
      task.instructions.lacksRows === true ? () => {} : shuffle.openReduce(push, task),
  };
}

function examplesOf(codec: RowCodec, breaks: (finding: unknown) => boolean): Aggregate {
  const rows: Aggregate = first(codec, EXAMPLES_MAX, NO_SORT_KEY);
  return {
    ...rows,
    select: (finding) => (breaks(finding) ? finding : null),
    add: (total, finding: Finding) => (finding === null ? total : rows.add(total, finding[0])),
  };
}

const HINTS: Readonly<Record<Expectation['kind'], string>> = {
  test: 'Correct the input. To drop such rows, filter() them first. To keep a share of them, pass or raise `maxFailed`.',
  unique:
    'Correct the input. To keep one row for each key, and drop the others, write `groupBy(…).sortBy(…).limit(1)` first.',
  accepted:
    'Correct the input, or the schema or the function that rejects it. To go on without these rows, raise `maxRejected`.',
};

/** @throws `LISPING_E_EXPECTATION` if too many rows break the rule. */
function assertWithinLimit(expectation: Expectation, { total, failed, examples }: Tally): void {
  const { kind, call, limit } = expectation;
  if (failed / total <= limit) return;
  const allowed =
    limit === 0 ? '' : `, which is more than ${Number((limit * 100).toPrecision(12))}%`;
  const counted = `${formatCount(failed)} of ${plural(total, 'row')}${allowed}`;
  const rows =
    kind === 'unique' ? examples.map((pair) => (pair as [unknown, unknown])[1]) : examples;
  const lines = showExamples(rows);
  const shown = [failed > lines.length ? ', such as:' : ':', ...lines].join('\n');
  const message = `The expectation ${describeExpectation(expectation)} failed for ${counted}${shown}`;
  throw callError(call, 'LISPING_E_EXPECTATION', message, { hint: HINTS[kind] });
}

/** Formats as many rows as fit. Rows are dropped rather than truncated, since any column may be the one that breaks the rule. */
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
