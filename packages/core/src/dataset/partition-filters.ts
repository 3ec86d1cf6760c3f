// Partition pruning: decides which `column=value` directories a program need not read. The user's
// filters are called with a probe row that has only the directory's partition columns. A filter
// that returns false without accessing anything else would return false for every row in that
// directory. A file of a table is judged in the same way, and also by the ranges of its columns.
//
// For example, `(row) => row.day >= '2026-03-02'` returns false for `day=2026-03-01/`, which is
// skipped. `(row) => row.amount > 0` accesses a column that the probe row lacks, so the directory
// is read.
import {
  assert,
  WHOLE,
  type InputDirectory,
  type PartitionFilter,
  type PartitionVerdict,
  type SkipObstacle,
} from '@lisping/core';
import type { RowFunction } from './logical/expressions.ts';
import { hasName } from './logical/names.ts';
import type { LeadingFilter, LeadingStep, ReadNode } from './logical/nodes.ts';
import { findMissingPartitions } from './missing-partitions.ts';
import { Probe, type Outcome, type ProbeHost, type Unknown } from './operators/probe.ts';
import {
  listRangedColumns,
  narrowKnown,
  probeRanges,
  type KnownValues,
} from './operators/range-probe.ts';
import { branchesOf, type Pass } from './planner/pass.ts';

/**
 * After a filter has done one of these, none of its answers is trusted. It may have cached the time
 * or a random number, or have been aborted while it initialized itself from its context.
 */
const DISQUALIFYING: readonly Unknown['cause'][] = ['clock', 'random', 'context'];

const ALL_NUMBERS = { min: -Infinity, max: Infinity, mayBeNull: true };

/**
 * Returns a partition filter, by input name, for each input whose rows are filtered first in some
 * use. It skips partitions only if that is so in every use.
 */
export function createPartitionFilters(
  passes: readonly Pass[],
  host: ProbeHost,
): Map<string, PartitionFilter> {
  const reads = new Map<string, Set<ReadNode>>();
  for (const { source } of passes.flatMap(branchesOf)) {
    if (source.kind !== 'input' || source.node.kind !== 'read') continue;
    const { name } = source.node;
    reads.set(name, (reads.get(name) ?? new Set<ReadNode>()).add(source.node));
  }
  const judge = new DirectoryJudge(host);
  const filters = new Map<string, PartitionFilter>();
  for (const [name, all] of reads) {
    // A directory is skipped only if every read of the input rejects it. All reads must get the
    // same files, because only one of them reports the warnings. The read of an update's search is
    // ignored, since it has no filters and would prevent all skipping. It need not see a skipped
    // file, which the commit removes whole.
    const ofInput = [...all].filter((read) => read.update !== 'search');
    const uses = ofInput.flatMap((read) => read.uses ?? []);
    const leading = [...new Set(uses.flat())].filter((step) => step.kind === 'filter');
    if (leading.length === 0) continue;
    const unfiltered = ofInput.find((read) => !isAlwaysFiltered(read));
    filters.set(name, {
      judge: (directory) =>
        unfiltered
          ? { cause: 'no-filter', site: unfiltered.call.site }
          : firstObstacle(ofInput, (read) => judge.judge(read, directory)),
      findMissing: (partitions) =>
        ofInput.flatMap((read) => findMissingPartitions(read, partitions, judge)),
      comparedColumns: unfiltered
        ? []
        : listRangedColumns(leading.flatMap((step) => step.compares)),
    });
  }
  return filters;
}

function isAlwaysFiltered({ uses }: ReadNode): boolean {
  return uses?.every((steps) => steps.some(({ kind }) => kind === 'filter')) ?? false;
}

/** Returns the first verdict on an item that prevents skipping, or `skip` if there is none. */
function firstObstacle<T>(
  items: readonly T[],
  verdictOn: (item: T) => PartitionVerdict,
): PartitionVerdict {
  for (const item of items) {
    const verdict = verdictOn(item);
    if (verdict !== 'skip') return verdict;
  }
  return 'skip';
}

class DirectoryJudge {
  readonly #host: ProbeHost;
  readonly #disqualified = new Map<RowFunction, Unknown>();

  constructor(host: ProbeHost) {
    this.#host = host;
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
        verdict === 'skip' && table.mayHaveNonRows === true && !rejectsNonRows(steps, this.#host);
      const { site } = steps.find((step) => step.kind === 'filter')?.call ?? call;
      return mayKeepNonRows ? { cause: 'non-rows', site } : verdict;
    });
  }

  /** Returns true if a filter drops every row that has these values. */
  rejects(filter: LeadingFilter, constants: KnownValues['constants']): boolean {
    // With a range of all numbers, `row.id > 0 && row.day === today` gets as far as the day.
    const ordered = filter.compares.filter((each) => each.constants.length === 0);
    const ranges = new Map(ordered.map(({ column }) => [column, ALL_NUMBERS]));
    return this.#judgeRows([filter], { constants, ranges }) === 'skip';
  }

  /**
   * Returns `skip` if the steps drop every row that has the `given` values, before any step could
   * increment a counter for that row.
   */
  #judgeRows(steps: readonly LeadingStep[], given: KnownValues): PartitionVerdict {
    let known = given;
    const obstacles: SkipObstacle[] = [];
    for (const step of steps) {
      if (step.kind === 'select') {
        known = narrowKnown(known, (column) => hasName(step.columns, column));
        continue;
      }
      const probe = new Probe(this.#host);
      const found = this.#disqualified.get(step.f) ?? this.#ask(step, probe, known.constants);
      const inRanges = found && this.#askForRanges(step, known, found);
      if (found === null || inRanges === null) return 'skip';
      obstacles.push({ ...inRanges, site: step.call.site });
      // Later filters cannot justify skipping if this one has modified the row, or might count rows
      // in its context.
      if (probe.hasModifiedRow || (found.cause !== 'accepts' && step.mayUseContext)) break;
    }
    const obstacle = obstacles.find(({ cause }) => cause !== 'accepts') ?? obstacles[0];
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

  /**
   * Asks a filter again after it has accessed a column without a known value, as `found` says. This
   * time, such columns get stand-ins. The result is null only if the filter rejects every row.
   */
  #askForRanges(filter: LeadingFilter, known: KnownValues, found: Unknown): Unknown | null {
    const { f, compares } = filter;
    if (found.cause !== 'column' || compares.length === 0) return found;
    const probe = new Probe(this.#host);
    const outcome = probeRanges(probe, filter, known);
    if (outcome === 'rejects') return null;
    const obstacle = this.#explain(f, probe, outcome);
    // Without a range, the obstacle is still the column that the filter has needed.
    return compares.some(({ column }) => known.ranges.has(column)) ? obstacle : found;
  }

  /** Says why a call does not allow skipping, and disqualifies the filter if necessary. */
  #explain(f: RowFunction, probe: Probe, outcome: Outcome): Unknown {
    const found = probe.unknown ?? { cause: outcome === 'throws' ? 'throws' : 'accepts' };
    if (DISQUALIFYING.includes(found.cause)) this.#disqualified.set(f, found);
    return found;
  }
}

/**
 * Examples of records that are not objects: a truthy and a falsy value, where possible, of each
 * other JSON type.
 */
const NON_ROWS: readonly unknown[] = [null, false, true, 0, 1, '', 'text', Object.freeze([])];

/** Whether the steps drop, or fail on, every record that is not an object. */
function rejectsNonRows(steps: readonly LeadingStep[], host: ProbeHost): boolean {
  const filters = steps.filter((step) => step.kind === 'filter');
  return NON_ROWS.every((record) => {
    for (const filter of filters) {
      const outcome = seesOnlyType(filter) ? new Probe(host).call(filter, record) : 'unknown';
      if (outcome === 'rejects' || outcome === 'throws') return true;
      if (outcome === 'unknown' && filter.mayUseContext) return false;
    }
    return false;
  });
}

/**
 * Returns true if a filter reads only properties that are undefined on every non-object record. Its
 * result for such records can then be tested with `NON_ROWS`.
 */
function seesOnlyType({ observes }: LeadingFilter): boolean {
  const isOfNonRow = (name: string): boolean =>
    /^\d+$/.test(name) || ['', 0, []].some((record) => name in Object(record));
  return observes !== WHOLE && ![...observes.keys()].some(isOfNonRow);
}
