// Partition pruning: decides which `column=value` directories a program need not read. The user's
// filters are called with a probe row that has only the directory's partition columns. A filter
// that returns false without accessing anything else would return false for every row in that
// directory. If it accesses another column first, each of its conditions is judged alone. A file of
// a table is judged in the same way, and also by the ranges of its columns.
//
// For example, `(row) => row.day >= '2026-03-02'` returns false for `day=2026-03-01/`, which is
// skipped. `(row) => row.amount > 0` needs a column of which a directory says nothing, so the
// directory is read.
import {
  assert,
  WHOLE,
  type ConditionTest,
  type InputDirectory,
  type PartitionFilter,
  type PartitionVerdict,
  type ProgramHost,
  type SkipObstacle,
} from '@lisping/core';
import type { RowFunction } from './logical/expressions.ts';
import type { LeadingFilter, LeadingStep, PassingStep, ReadNode } from './logical/nodes.ts';
import { findSource, listRenamed } from './logical/passed-columns.ts';
import { isColumnar } from './logical/properties.ts';
import { findMissingPartitions } from './missing-partitions.ts';
import { Probe, type Outcome, type ProbeHost, type Unknown } from './operators/probe.ts';
import {
  listComparedColumns,
  rejectsKnown,
  renameKnown,
  type KnownValues,
} from './operators/range-probe.ts';
import { branchesOf, type Pass } from './planner/pass.ts';

/**
 * After a filter has done one of these, none of its answers is trusted. It may have cached the time
 * or a random number, or have been aborted while it initialized itself from its context.
 */
const DISQUALIFYING: readonly Unknown['cause'][] = ['clock', 'random', 'context'];

/**
 * Returns a partition filter, by input name, for each input whose rows are filtered first in some
 * use. It skips partitions only if that is so in every use.
 */
export function createPartitionFilters(
  passes: readonly Pass[],
  host: ProgramHost,
): Map<string, PartitionFilter> {
  const reads = new Map<string, Set<ReadNode>>();
  for (const { source } of passes.flatMap(branchesOf)) {
    if (source.kind !== 'input' || source.node.kind !== 'read') continue;
    reads.getOrInsert(source.node.name, new Set()).add(source.node);
  }
  const judge = new DirectoryJudge(host, host.optimize !== false);
  const filters = new Map<string, PartitionFilter>();
  for (const [name, all] of reads) {
    // A directory is skipped only if every read of the input rejects it. All reads must get the
    // same files, because only one of them reports the warnings. The read of an update's search is
    // ignored, since it has no filters and would prevent all skipping. It need not see a skipped
    // file, which the commit removes whole.
    const ofInput = [...all].filter((read) => read.update !== 'search');
    const uses = ofInput.flatMap((read) => read.uses ?? []);
    const first = uses.flat().find(isFilter);
    if (first === undefined) continue;
    const unfiltered = ofInput.find((read) => !isAlwaysFiltered(read));
    const judgeInput = (directory: InputDirectory): PartitionVerdict =>
      unfiltered
        ? { cause: 'no-filter', site: unfiltered.call.site }
        : firstObstacle(ofInput, (read) => judge.judge(read, directory));
    const compared = !unfiltered && ofInput.every(isColumnar) ? uses.flatMap(listCompared) : [];
    const mayNeedAllRows =
      host.optimize === false || uses.flat().some((step) => !isFilter(step) && step.needsAllRows);
    filters.set(name, {
      judge: judgeInput,
      findMissing: (partitions) =>
        mayNeedAllRows && areRejectedButRead(partitions, judgeInput)
          ? [{ column: null, site: first.call.site }]
          : ofInput.flatMap((read) => findMissingPartitions(read, partitions, judge)),
      comparedColumns: [...new Set(compared.map(({ column }) => column))],
      usesComputedConstants: compared.some(({ isComputed }) => isComputed),
    });
  }
  return filters;
}

function isFilter(step: LeadingStep): step is LeadingFilter {
  return step.kind === 'filter';
}

function isVerdict(step: LeadingStep): boolean {
  return step.kind === 'expect' && step.isVerdict === true;
}

function isAlwaysFiltered({ uses }: ReadNode): boolean {
  return uses?.every((steps) => steps.some((step) => isFilter(step) || isVerdict(step))) ?? false;
}

/** Lists the columns of the input whose ranges can decide one of the filters among `steps`. */
function listCompared(steps: readonly LeadingStep[]): { column: string; isComputed: boolean }[] {
  let compared: { column: string; isComputed: boolean }[] = [];
  for (const step of steps.toReversed()) {
    if (isFilter(step)) {
      const { condition, captured } = step.analyze() ?? {};
      if (!condition || !captured) continue;
      const isComputed = captured.length > 0;
      compared.push(...listComparedColumns(condition).map((column) => ({ column, isComputed })));
    } else if (compared.length > 0) {
      const passed = step.analyze();
      compared = compared.flatMap(({ column, isComputed }) => {
        const source = passed === undefined ? null : findSource(passed, column);
        return source === null ? [] : { column: source, isComputed };
      });
    }
  }
  return compared;
}

/** Returns true if the filters reject all partitions, and the run reads some nevertheless. */
function areRejectedButRead(
  partitions: readonly InputDirectory[],
  judge: PartitionFilter['judge'],
): boolean {
  const verdict = firstObstacle(partitions, judge);
  return verdict !== 'skip' && verdict.isRejected === true;
}

/**
 * Returns `skip` if that is the verdict on every item. Otherwise it returns the first obstacle, and
 * prefers one whose rows the filters do not reject.
 */
function firstObstacle<T>(
  items: readonly T[],
  verdictOn: (item: T) => PartitionVerdict,
): PartitionVerdict {
  let first: PartitionVerdict = 'skip';
  for (const item of items) {
    const verdict = verdictOn(item);
    if (verdict !== 'skip' && verdict.isRejected !== true) return verdict;
    if (first === 'skip') first = verdict;
  }
  return first;
}

class DirectoryJudge {
  readonly #host: ProbeHost;
  readonly #isOptimized: boolean;
  readonly #disqualified = new Map<RowFunction, Unknown>();

  constructor(host: ProbeHost, isOptimized: boolean) {
    this.#host = host;
    this.#isOptimized = isOptimized;
  }

  /** Returns `skip` if every use of a `read` drops all records below `directory`. */
  judge({ format: { table }, uses, call }: ReadNode, directory: InputDirectory): PartitionVerdict {
    assert(
      table !== undefined && uses !== undefined,
      'only the read of a table has leading filters',
    );
    const constants = table.constantsBelow(directory);
    const ranges = table.rangesBelow?.(directory) ?? new Map();
    return firstObstacle(uses, (steps) => {
      const verdict = this.#judgeRows(steps, { constants, ranges });
      const mayKeepNonRows =
        isRejection(verdict) &&
        table.mayHaveNonRows === true &&
        !this.#rejectsNonRows(steps, constants);
      const { site } = steps.find(isFilter)?.call ?? call;
      return mayKeepNonRows ? { cause: 'non-rows', site } : verdict;
    });
  }

  /** Returns true if a filter drops every row that has these values. */
  rejects(filter: LeadingFilter, constants: KnownValues['constants']): boolean {
    return isRejection(this.#judgeRows([filter], { constants, ranges: new Map() }));
  }

  /** Returns the values that a step passes on. */
  pass(step: PassingStep, known: KnownValues): KnownValues {
    const columns = [...known.constants.keys(), ...known.ranges.keys()];
    const passed = columns.length === 0 ? undefined : step.analyze();
    if (passed === undefined) return { constants: new Map(), ranges: new Map() };
    const sourceOf = (column: string): string | null => findSource(passed, column);
    return renameKnown(known, [...columns, ...listRenamed(passed)], sourceOf);
  }

  /**
   * Returns `skip` if the steps drop every row that has the `given` values, before any step could
   * increment a counter for that row.
   */
  #judgeRows(steps: readonly LeadingStep[], given: KnownValues): PartitionVerdict {
    let known = given;
    /** Why the rows must be read, even if a filter rejects them. */
    let blocker: SkipObstacle | undefined;
    if (!this.#isOptimized) blocker = { cause: 'not-optimized', site: steps[0]!.call.site };
    const obstacles: SkipObstacle[] = [];
    const last = steps.findLastIndex((step) => isFilter(step) || isVerdict(step));
    for (const step of steps.slice(0, last + 1)) {
      const { site } = step.call;
      if (!isFilter(step)) {
        const cause = step.kind === 'map' ? 'map' : 'expectation';
        if (step.needsAllRows) blocker ??= { cause, site };
        if (isVerdict(step)) return { ...blocker!, isRejected: true };
        const hadValues = !isEmpty(known);
        known = this.pass(step, known);
        if (hadValues && step.analyze() === undefined) return blocker ?? { cause, site };
        continue;
      }
      // A call would change the state of a filter that a task in this process then uses.
      if (blocker !== undefined && step.assignsOutside) return blocker;
      const probe = new Probe(this.#host);
      const found = this.#disqualified.get(step.f) ?? this.#ask(step, probe, known.constants);
      if (found === null || (found.cause === 'column' && this.#askConditions(step, known)))
        return blocker === undefined ? 'skip' : { ...blocker, isRejected: true };
      obstacles.push({ ...found, site });
      // Later filters cannot justify skipping if this one has modified the row, or might count rows
      // in its context.
      if (probe.hasModifiedRow || (found.cause !== 'accepts' && step.mayUseContext)) break;
      // The call may have been aborted before it reached an assignment.
      const isFollowed = step !== steps[last] && !isEmpty(known);
      if (isFollowed && found.cause !== 'accepts' && step.analyze()?.assignsProperty) break;
    }
    const obstacle = blocker ?? obstacles.find(({ cause }) => cause !== 'accepts') ?? obstacles[0];
    assert(obstacle !== undefined, 'every use of the rows has a filter');
    return obstacle;
  }

  /**
   * Returns null if a filter rejects all rows with the `known` values, and otherwise what it has
   * done.
   */
  #ask(filter: LeadingFilter, probe: Probe, known: ReadonlyMap<string, unknown>): Unknown | null {
    let outcome = probe.call(filter, probe.rowWith(known));
    if (outcome === 'rejects' && probe.hasReadColumn) {
      // Native code, such as `structuredClone`, sees the proxy as an empty object. So confirm with
      // a plain object.
      outcome = probe.call(filter, probe.plainRowWith(known));
      if (outcome === 'rejects') return null;
      if (outcome === 'accepts') return { cause: 'row' }; // native code has looked into the row
    }
    return this.#explain(filter.f, probe, outcome);
  }

  /** Returns true if the conditions of a filter, judged one by one, reject every row. */
  #askConditions(filter: LeadingFilter, { constants, ranges }: KnownValues): boolean {
    const analysis = isEmpty({ constants, ranges }) ? undefined : filter.analyze();
    if (analysis === undefined) return false;
    const runTest = ({ run, comparison }: ConditionTest): boolean | undefined => {
      if (run === undefined || (comparison && !constants.has(comparison.column))) return undefined;
      const probe = new Probe(this.#host);
      const test = { f: run, isDelete: false };
      const outcome = probe.call(test, probe.rowWith(constants));
      if (outcome !== 'accepts' && outcome !== 'rejects') return undefined;
      const isConfirmed = probe.call(test, probe.plainRowWith(constants)) === outcome;
      return isConfirmed ? outcome === 'accepts' : undefined;
    };
    const known = { constants, ranges: analysis.captured === null ? new Map() : ranges };
    return rejectsKnown(analysis, filter.isDelete, known, constants.size > 0 ? runTest : undefined);
  }

  /** Says why a call does not allow skipping, and disqualifies the filter if necessary. */
  #explain(f: RowFunction, probe: Probe, outcome: Outcome): Unknown {
    const found = probe.unknown ?? { cause: outcome === 'throws' ? 'throws' : 'accepts' };
    if (DISQUALIFYING.includes(found.cause)) this.#disqualified.set(f, found);
    return found;
  }

  /** Whether the steps drop, or fail on, every record that is not an object. */
  #rejectsNonRows(steps: readonly LeadingStep[], constants: KnownValues['constants']): boolean {
    if (steps.some(isVerdict)) return true;
    const firstMap = steps.findIndex(({ kind }) => kind === 'map');
    const before = firstMap < 0 ? steps : steps.slice(0, firstMap);
    const rejectsRecord = (record: unknown): boolean => {
      for (const filter of before.filter(isFilter)) {
        const probe = new Probe(this.#host);
        const outcome = seesOnlyType(filter) ? probe.call(filter, record) : 'unknown';
        if (outcome === 'rejects' || outcome === 'throws') return true;
        if (outcome === 'unknown' && filter.mayUseContext) return false;
      }
      return false;
    };
    if (NON_ROWS.every(rejectsRecord)) return true;
    if (firstMap < 0 || before.some((step) => isFilter(step) && step.mayUseContext)) return false;
    // A map makes an object of such a record, in which the columns of the partition are undefined.
    const absent = constants.keys().filter((name) => !isOfNonRow(name));
    const known = {
      constants: new Map(absent.map((name) => [name, undefined])),
      ranges: new Map(),
    };
    return (
      steps.slice(firstMap).some(isFilter) &&
      isRejection(this.#judgeRows(steps.slice(firstMap), known))
    );
  }
}

function isEmpty({ constants, ranges }: KnownValues): boolean {
  return constants.size + ranges.size === 0;
}

function isRejection(verdict: PartitionVerdict): boolean {
  return verdict === 'skip' || verdict.isRejected === true;
}

/**
 * Examples of records that are not objects: a truthy and a falsy value, where possible, of each
 * other JSON type.
 */
const NON_ROWS: readonly unknown[] = [null, false, true, 0, 1, '', 'text', Object.freeze([])];

function isOfNonRow(name: string): boolean {
  return /^\d+$/.test(name) || ['', 0, []].some((record) => name in Object(record));
}

/**
 * Returns true if a filter reads only properties that are undefined on every non-object record. Its
 * result for such records can then be tested with `NON_ROWS`.
 */
function seesOnlyType({ observes }: LeadingFilter): boolean {
  return observes !== WHOLE && ![...observes.keys()].some(isOfNonRow);
}
