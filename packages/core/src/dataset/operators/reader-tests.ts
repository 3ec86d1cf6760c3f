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
  instructionsOf,
  LispingError,
  oppositeOf,
  WHOLE,
  type ColumnTest,
  type ColumnVerdict,
  type Context,
  type InputFormat,
  type RangeTest,
  type Statistic,
} from '@lisping/core';
import { callError } from '../logical/call.ts';
import type { BroadcastJoinNode, FilterNode, Node, RuntimeFilterNode } from '../logical/nodes.ts';
import { findPassedColumns, findSource } from '../logical/passed-columns.ts';
import { isSemiOrAntiJoin } from '../logical/properties.ts';
import type { FusedStep } from '../planner/pass.ts';
import { keyColumnsOf, buildSideOf } from './joins/matching.ts';
import { Probe, type ProbeHost } from './probe.ts';
import { listComparedColumns, type KnownValues } from './range-probe.ts';
import {
  dropsAllRows,
  type DroppingStep,
  type SourceOf,
  type TestableFilter,
} from './range-test.ts';
import type { Task } from './task.ts';

/**
 * The number of values of each column that are judged twice, to catch a filter that keeps state.
 */
const REPEATED_VALUES = 16;

/** A step that drops rows by the values that the reader gave them. */
interface TestableStep {
  readonly node: TestableFilter | BroadcastJoinNode | RuntimeFilterNode;
  readonly sourceOf: SourceOf;
}

/**
 * The tests for the reader of one branch: an input of a pass, with its steps. It serves one task at
 * a time.
 */
export class ReaderTests {
  /** The steps that a dropped row would have met, up to the last one that can drop it. */
  readonly skippedSteps: readonly FusedStep[];
  readonly #steps: readonly TestableStep[];
  readonly #sources: ReadonlyMap<Node, SourceOf>;
  readonly #host: ProbeHost;
  /** The tests that each join has offered in the current task, by the columns of the file. */
  readonly #offered = new Map<Node, readonly ColumnTest[]>();
  /**
   * The tests of the current task, or null until its reader asks. A reader outside a task gets
   * none.
   */
  #tests: readonly ColumnTest[] | null = [];
  /** The steps that judge ranges in the current task, or null until its reader asks. */
  #droppingSteps: readonly DroppingStep[] | null = [];

  /** `steps` are all steps of the branch. */
  constructor(steps: readonly FusedStep[], host: ProbeHost) {
    this.#host = host;
    this.#steps = testableSteps(steps);
    this.#sources = new Map(this.#steps.map(({ node, sourceOf }) => [node, sourceOf]));
    const end = steps.findIndex(({ node }) => node === this.#steps.at(-1)?.node) + 1;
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
    const sourceOf = this.#sources.get(step);
    if (sourceOf === undefined) return undefined;
    return (tests) => {
      const ofFile = tests.flatMap(({ column, judge }) => {
        const source = sourceOf(column);
        return source === null ? [] : { column: source, judge };
      });
      this.#offered.set(step, ofFile);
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
    const columns = this.#steps.flatMap(({ node, sourceOf }) => {
      const condition = node.kind === 'filter' ? node.analysis?.condition : undefined;
      const compared = condition === undefined ? [] : listComparedColumns(condition);
      return compared.flatMap((column) => sourceOf(column) ?? []);
    });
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
    this.#droppingSteps ??= this.#steps.map(({ node, sourceOf }): DroppingStep =>
      node.kind === 'filter'
        ? { filter: node, sourceOf }
        : { tests: this.#offered.get(node) ?? [] },
    );
    return dropsAllRows(this.#droppingSteps, known, this.#host);
  }

  /** Creates one test for each column by which some step can decide alone. */
  #createTests(): ColumnTest[] {
    const columns = this.#steps.flatMap(({ node, sourceOf }) => {
      if (node.kind !== 'filter')
        return (this.#offered.get(node) ?? []).map(({ column }) => column);
      const first = firstColumnOf(node, this.#host);
      return (first === undefined ? null : sourceOf(first)) ?? [];
    });
    return [...new Set(columns)].map((column) => ({ column, judge: this.#createJudge(column) }));
  }

  /**
   * Combines the tests of all steps for one column. It asks them in the order of the steps, and
   * stops at one that cannot decide: such a filter might change the value that the later steps see.
   */
  #createJudge(column: string): ColumnTest['judge'] {
    const judges = this.#steps.flatMap(({ node, sourceOf }) => {
      if (node.kind === 'filter') {
        const name = node.observedColumns.find((each) => sourceOf(each) === column);
        return name === undefined ? [] : [createFilterJudge(node, name, this.#host)];
      }
      const offered = this.#offered.get(node) ?? [];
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
 * step that could count or replace a row, such as a `flatMap`, since dropping rows before that step
 * could change its effect.
 */
function testableSteps(steps: readonly FusedStep[]): TestableStep[] {
  const testable: TestableStep[] = [];
  let sourceOf: SourceOf = (column) => column;
  for (const { node } of steps) {
    const passed = findPassedColumns(node);
    if (passed !== undefined && node.kind !== 'expect') {
      const before = sourceOf;
      sourceOf = (column) => {
        const source = findSource(passed, column);
        return source === null ? null : before(source);
      };
    } else if (isTestableFilter(node)) {
      testable.push({ node, sourceOf });
    } else if (node.kind === 'runtimeFilter' && keyColumnsOf(node, node.side) !== null) {
      testable.push({ node, sourceOf });
    } else if (node.kind === 'broadcastJoin' && streamedColumnsOf(node) !== null) {
      if (node.type === 'inner' || node.type === 'semi') testable.push({ node, sourceOf });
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
function firstColumnOf(filter: TestableFilter, { parameter }: ProbeHost): string | undefined {
  const probe = new Probe(parameter ? { parameter } : {});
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

/** Fails a task whose filter may want the rows of files that the driver has skipped. */
export function assertSameConstants(
  find: (() => string | undefined) | undefined,
  context: Context,
): void {
  const otherConstant = instructionsOf(context).needsSameConstants ? find?.() : undefined;
  if (otherConstant === undefined) return;
  const message = `The client has skipped files for a filter that uses "${otherConstant}", which has another value in a task`;
  const hint = 'Compute the value in the same way on every machine, or pass it with --param.';
  throw new LispingError('LISPING_E_JOB_SHAPE', message, { hint });
}
