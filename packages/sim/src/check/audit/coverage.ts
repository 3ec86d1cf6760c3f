// Reports how much `lisping check` has tested, since it skips rows to stay within its time limit:
// the fraction of the input that it has read, and the rows that have reached each pass and each of
// the user's functions.
import {
  compareStrings,
  doesMainWork,
  errorAt,
  passAt,
  recordsWritten,
  shorten,
  statisticsOf,
  type UserFunction,
} from '@lisping/core';
import type { PassSummary, RunSummary } from '@lisping/runtime/driver';
import type { Coverage } from '../engine/tasks.ts';
import { locatePass } from '../error-origin.ts';
import { totalBytes, type Check } from '../request.ts';
import type { CheckedFunction, CheckedPass, CheckResult } from '../result.ts';

const SOURCE_LENGTH_MAX = 60;

/**
 * Returns how much of the input the audit has read. `read` has the coverage of each input, by name.
 */
export function shareOfInput(
  { request: { inputs } }: Check,
  read: ReadonlyMap<string, Coverage>,
): Omit<CheckResult['sample'], 'isWhole'> & { readonly share: number } {
  const inputBytes = totalBytes(inputs);
  let records = 0;
  let bytes = 0;
  const shares = [...read]
    .filter(([name]) => inputs.files.has(name))
    .map(([name, { share }]) => [name, share] as const);
  for (const [name, { rows, share }] of read) {
    records += rows;
    for (const { size } of inputs.files.get(name) ?? []) bytes += share * size;
  }
  return {
    records,
    bytes: Math.round(bytes),
    inputBytes,
    inputs: Object.fromEntries(shares),
    share: inputBytes === 0 ? 1 : bytes / inputBytes,
  };
}

/**
 * The number of rows that have reached a function, and their estimated share of the rows that a
 * full run gives it.
 */
export type Reach = Pick<CheckedFunction, 'rows' | 'share'>;

const UNREACHED: Reach = { rows: 0, share: 1 };

/**
 * Returns the rows and the share of the least covered input or function. Those that got all of
 * their rows count as Infinity.
 *
 * A function after a selective filter or an aggregate gets few rows, however many are read. So a
 * function counts the input rows that its share stands for, if those are more. For example, one
 * that has got 2 of the 20 groups of 30,000 rows has covered 3,000.
 */
export function countCoveredRows(inputs: readonly Reach[], functions: readonly Reach[]): Reach {
  const inputRows = Math.max(
    0,
    ...inputs.map(({ rows, share }) => (share > 0 ? rows / share : rows)),
  );
  const ofFunctions = functions.map(({ rows, share }) => ({
    rows: Math.max(rows, Math.floor(share * inputRows)),
    share,
  }));
  return [...inputs, ...ofFunctions]
    .filter(({ share }) => share < 1)
    .reduce((least, each) => (each.rows < least.rows ? each : least), { rows: Infinity, share: 1 });
}

/** Counts the rows that have reached each function. */
export class RowCounts {
  /** The counts, by the index of the pass and then by the id of the function. */
  readonly #counts = new Map<number, Reach[]>();

  /** Adds to the count of a function in a pass. The count is the sum over all inputs and rounds. */
  add(pass: number, id: number, { rows, share }: Reach): void {
    const counts = this.#counts.getOrInsert(pass, []);
    const known = counts[id] ?? UNREACHED;
    counts[id] = { rows: known.rows + rows, share: Math.min(known.share, share) };
  }

  /**
   * Records the rows that a function got while a broadcast table was built. Every task builds its
   * table from the same rows, so the count is the maximum, and not the sum.
   */
  addRepeated(id: number, reach: Reach): void {
    const counts = this.#counts.getOrInsert(BROADCASTS, []);
    counts[id] = larger(counts[id] ?? UNREACHED, reach);
  }

  /**
   * Returns the count of a function. It is the maximum over the passes, since several passes may
   * run a function on the same rows. For example, one pass may measure a side of a join, and the
   * join may then read that side again.
   */
  of(id: number): Reach {
    const counts = Array.from(this.#counts.values(), (ofPass) => ofPass[id] ?? UNREACHED);
    return counts.reduce(larger, UNREACHED);
  }
}

function larger(a: Reach, b: Reach): Reach {
  return b.rows > a.rows ? b : a;
}

/** The pseudo pass index under which `addRepeated` keeps its counts. */
const BROADCASTS = -1;

/** Lists the functions with their row counts, sorted by source position. */
export function checkedFunctions(
  { locate }: Check,
  functions: readonly UserFunction[],
  counts: RowCounts,
): CheckedFunction[] {
  const checked = functions.map(({ method, site, source, unit }, id): CheckedFunction => {
    const where = locate(errorAt(site));
    const text = shorten(source.replaceAll(/\s+/g, ' '), SOURCE_LENGTH_MAX);
    return { name: method, source: text, ...(where && { where }), ...counts.of(id), unit };
  });
  return checked.toSorted(({ where: a }, { where: b }) =>
    a && b ? compareStrings(a.file, b.file) || a.line - b.line || a.column - b.column : 0,
  );
}

/**
 * Lists each main pass once, without the auxiliary passes that the driver adds, such as the sample
 * for a sort. `cutShort` has the indexes of the passes that have skipped rows or keys to stay
 * within the budget.
 */
export function checkedPasses(
  { compiled, program, locate }: Check,
  { passes: steps, joins }: Pick<RunSummary, 'passes' | 'joins'>,
  cutShort: ReadonlySet<number>,
): CheckedPass[] {
  const main = steps.filter(doesMainWork);
  return program.passes.flatMap(({ index, name }): CheckedPass[] => {
    const rounds = main.filter((step) => step.index === index).map(recordsOf);
    const records = rounds.find(({ recordsIn }) => recordsIn > 0) ?? rounds[0];
    const join = joins.find(({ pass, loaded }) => pass === index && loaded !== undefined);
    const table = join?.loaded;
    if (records === undefined && table === undefined) return [];
    const where = locatePass(passAt(compiled, index), locate);
    return [
      {
        index,
        name,
        ...(where && { where }),
        ...(records ?? { recordsIn: 0, recordsOut: 0 }),
        ...(table && { broadcastRows: table.rows }),
        ...(cutShort.has(index) && { isCutShort: true }),
      },
    ];
  });
}

function recordsOf({ counters }: PassSummary): Pick<CheckedPass, 'recordsIn' | 'recordsOut'> {
  return {
    recordsIn: statisticsOf(counters).mapInputRecords ?? 0,
    recordsOut: recordsWritten(counters),
  };
}
