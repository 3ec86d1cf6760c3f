// Pushes filters and joins down into the file reader before them, as tests on single columns.
//
// After `read(…).filter((row) => row.shop === 'a')`, the reader gets a test for `shop`. It can then
// drop a row by that column, without decoding the others. The test calls the user's filter with a
// row that has only `shop`. A join "offers" its own tests, which reject the keys that its other
// side lacks. The filters and joins still run on the remaining rows, so a test that cannot decide
// keeps the row.
//
// Other engines push a predicate into the reader, but our filters are JavaScript functions, with
// closures and helpers that no analyzer can translate. A filter is thus called more or less often
// than once per row, and must be pure. A bad value or an exception in a dropped row may go
// unreported.
import {
  adaptParsers,
  copyRow,
  counterOf,
  oppositeOf,
  WHOLE,
  type ColumnTest,
  type ColumnVerdict,
  type InputFormat,
  type ProgramHost,
  type RangeTest,
  type Statistic,
} from '@lisping/core';
import { callError } from '../logical/call.ts';
import type { BroadcastJoinNode, FilterNode, Node, RuntimeFilterNode } from '../logical/nodes.ts';
import { isSemiOrAntiJoin } from '../logical/properties.ts';
import type { FusedStep } from '../planner/pass.ts';
import { resolveCapturedConstants } from './captured-constants.ts';
import { keyColumnsOf, buildSideOf } from './joins/matching.ts';
import { Probe, type ProbeHost } from './probe.ts';
import { listRangedColumns, type KnownValues } from './range-probe.ts';
import { dropsAllRows, type DroppingStep, type TestableFilter } from './range-test.ts';
import type { Task } from './task.ts';

/**
 * The number of values of each column that are judged twice, to catch a filter that keeps state.
 */
const REPEATED_VALUES = 16;

/** A step that drops rows by the values that the reader gave them. */
type TestableStep = TestableFilter | BroadcastJoinNode | RuntimeFilterNode;

/**
 * The tests for the reader of one branch: an input of a pass, with its steps. It serves one task at
 * a time.
 */
export class ReaderTests {
  /** The steps that a dropped row would have met, up to the last one that can drop it. */
  readonly skippedSteps: readonly FusedStep[];
  readonly #steps: readonly TestableStep[];
  readonly #testable: ReadonlySet<Node>;
  readonly #host: ProbeHost;
  readonly #readCaptured: ProgramHost['readCaptured'];
  /** The tests that each join has offered in the current task. */
  readonly #offered = new Map<Node, readonly ColumnTest[]>();
  /**
   * The tests of the current task, or null until its reader asks. A reader outside a task gets
   * none.
   */
  #tests: readonly ColumnTest[] | null = [];
  /** The steps that judge ranges in the current task, or null until its reader asks. */
  #droppingSteps: readonly DroppingStep[] | null = [];

  /** `steps` are all steps of the branch. */
  constructor(steps: readonly FusedStep[], { takeImpureSource, readCaptured }: ProgramHost) {
    this.#readCaptured = readCaptured;
    this.#host = { takeImpureSource };
    this.#steps = testableSteps(steps);
    this.#testable = new Set(this.#steps);
    const end = steps.findIndex(({ node }) => node === this.#steps.at(-1)) + 1;
    this.skippedSteps = steps.slice(0, end);
  }

  /** Must be called before the steps of a task are opened. */
  beginTask(): void {
    this.#tests = null;
    this.#droppingSteps = null;
  }

  /** Forgets the tests, since the broadcast tables of the next task may hold other keys. */
  endTask(): void {
    this.#offered.clear();
    this.#tests = [];
    this.#droppingSteps = [];
  }

  /** Returns `Task.offerTests` for one of the steps. */
  receiverFor(step: Node): Task['offerTests'] {
    if (!this.#testable.has(step)) return undefined;
    return (tests) => {
      this.#offered.set(step, tests);
    };
  }

  /**
   * Returns a format whose reader gets the tests.
   *
   * @param counted - The statistics to which each row of the format adds one.
   * @param countDropped - Also gets the number of rows that the reader has dropped.
   */
  passTo(
    format: InputFormat<unknown>,
    counted: readonly Statistic[],
    countDropped: (rows: number) => void,
  ): InputFormat<unknown> {
    if (this.#steps.length === 0) return format;
    const list = (): readonly ColumnTest[] => (this.#tests ??= this.#createTests());
    const columns = listRangedColumns(
      this.#steps.flatMap((step) => (step.kind === 'filter' ? step.compares : [])),
    );
    return adaptParsers(format, ({ emit, context }, path) => {
      const onDropped = (rows: number): void => {
        for (const statistic of counted) context.count(counterOf(statistic), rows);
        countDropped(rows);
      };
      const rangeTest: RangeTest = {
        columns,
        rejectsAll: (ranges) => {
          const constants = format.table?.constantsBelow({ path, base: context.base }) ?? new Map();
          return this.#dropsAllRows({ constants, ranges });
        },
        onSkipped(rows) {
          onDropped(rows);
          if (counted.includes('inputRecords')) context.count(counterOf('skippedRecords'), rows);
        },
      };
      return { emit, context: { ...context, columnTests: { emit, list, onDropped, rangeTest } } };
    });
  }

  #dropsAllRows(known: KnownValues): boolean {
    this.#droppingSteps ??= this.#steps.map((step): DroppingStep =>
      step.kind === 'filter'
        ? resolveCapturedConstants(step, this.#readCaptured)
        : { kind: 'join', tests: this.#offered.get(step) ?? [] },
    );
    return dropsAllRows(this.#droppingSteps, known, this.#host);
  }

  /** Creates one test for each column by which some step can decide alone. */
  #createTests(): ColumnTest[] {
    const columns = this.#steps.flatMap((step) =>
      step.kind === 'filter'
        ? (firstColumnOf(step) ?? [])
        : (this.#offered.get(step) ?? []).map(({ column }) => column),
    );
    return [...new Set(columns)].map((column) => ({ column, judge: this.#createJudge(column) }));
  }

  /**
   * Combines the tests of all steps for one column. It asks them in the order of the steps, and
   * stops at one that cannot decide: such a filter might change the value that the later steps see.
   */
  #createJudge(column: string): ColumnTest['judge'] {
    const judges = this.#steps.flatMap((step) => {
      if (step.kind === 'filter')
        return step.observedColumns.includes(column)
          ? [createFilterJudge(step, column, this.#host)]
          : [];
      const offered = this.#offered.get(step) ?? [];
      return offered.filter((test) => test.column === column).map(({ judge }) => judge);
    });
    if (judges.length === 1) return judges[0]!;
    return (value) => {
      for (const judge of judges) {
        const verdict = judge(value);
        if (verdict !== 'accepts') return verdict;
      }
      return 'accepts';
    };
  }
}

/**
 * Returns the leading filters and joins whose work the reader may do early. The list ends at any
 * step that could count or replace a row, such as a `map`, since dropping rows before that step
 * could change its effect.
 */
function testableSteps(steps: readonly FusedStep[]): TestableStep[] {
  const testable: TestableStep[] = [];
  /** The columns of the last `select`, or null if there has been none. */
  let selected: readonly string[] | null = null;
  const areSelected = (columns: readonly string[] | null | undefined): boolean =>
    columns?.every((column) => selected?.includes(column) ?? true) ?? false;
  for (const { node } of steps) {
    if (node.kind === 'select' && areSelected(node.columns)) {
      selected = node.columns;
    } else if (isTestableFilter(node) && areSelected(node.observedColumns)) {
      testable.push(node);
    } else if (node.kind === 'runtimeFilter' && areSelected(keyColumnsOf(node, node.side))) {
      testable.push(node);
    } else if (node.kind === 'broadcastJoin' && areSelected(streamedColumnsOf(node))) {
      if (node.type === 'inner' || node.type === 'semi') testable.push(node);
      // Any other join replaces each row with a pair.
      if (!isSemiOrAntiJoin(node)) break;
    } else if (node.kind !== 'copy') {
      break;
    }
  }
  return testable;
}

/**
 * Returns the key columns of the side that is not broadcast, or null if a function computes the
 * key.
 */
function streamedColumnsOf(join: BroadcastJoinNode): readonly string[] | null {
  return keyColumnsOf(join, oppositeOf(buildSideOf(join)));
}

function isTestableFilter(node: Node): node is TestableFilter {
  return node.kind === 'filter' && node.observedColumns !== undefined;
}

/**
 * Returns the column that a filter reads first, which is the only one by which it can decide alone.
 */
function firstColumnOf(filter: TestableFilter): string | undefined {
  const probe = new Probe({});
  probe.call(filter, probe.rowOfColumn(null, filter.observedColumns));
  return probe.unknown?.column;
}

/** Returns a function that calls a filter with a row of which only `column` is known. */
function createFilterJudge(
  filter: TestableFilter,
  column: string,
  host: ProbeHost,
): ColumnTest['judge'] {
  const probe = new Probe(host);
  const row = probe.rowOfColumn(column, filter.observedColumns);
  const judge = (value: unknown): ColumnVerdict => {
    row[column] = value;
    const outcome = probe.call(filter, row);
    // If the filter throws, keep the row, so that the step reports the error with it. If the filter
    // assigns the column, keep the row too, because later steps must see the new value.
    const isDecided =
      outcome === 'rejects' || (outcome === 'accepts' && Object.is(row[column], value));
    return isDecided ? outcome : 'unknown';
  };
  let judged = 0;
  return (value) => {
    if (judged++ >= REPEATED_VALUES) return judge(value);
    // The filter may modify a Date or bytes, so the first call gets a copy.
    const first = judge(typeof value === 'object' ? copyRow(value, WHOLE) : value);
    const second = judge(value);
    if (first !== second) throw statefulFilterError(filter, column);
    return second;
  };
}

function statefulFilterError({ call }: FilterNode, column: string): Error {
  const message = `${call.method}() gave two different answers for the same value of "${column}"`;
  const hint =
    'The function must not keep state or draw random numbers. Use distinct() to drop repeated rows, sample() for a random share, and no flag g or y in a regular expression.';
  return callError(call, 'LISPING_E_JOB_SHAPE', message, { hint });
}
