// Samples the groups that reach a shuffle, to test two things that no single call of a user's
// function shows:
//
// - A custom fold must be associative and commutative, with a neutral start, since tasks add rows
//   in any order and grouping. For example, a fold that keeps its first row fails, because the
//   reversed group gives another result.
// - Distinct keys should stay distinct in the output. For example, a program that groups by name
//   and only then converts the name to lower case writes two rows for "ann", from the groups "Ann"
//   and "ann".
import {
  assert,
  compareStrings,
  estimateBytes,
  isLispingError,
  parseJson,
  plural,
  recordText,
  type AnyJob,
} from '@lisping/core';
import { suppressSideEffects } from '@lisping/runtime/host/instruments';
import type { Budget } from '../budget.ts';
import { hasCustomFold } from '../engine/engine.ts';
import type { Monitor } from '../engine/monitor.ts';
import { CALL_TIMEOUT_MS, guarded, type Tracker } from '../guard.ts';
import { createSubject, type SubjectOptions } from '../harness/harness.ts';
import { errorFinding, sideEffectFinding } from '../properties/errors.ts';
import { fold, screenFor } from '../properties/fold.ts';
import { loosely, mergedByReduce } from '../properties/key-equality.ts';
import { recordsAt, snapshot, type InputRecord } from '../records.ts';
import { passedOn, type ScopedFinding } from './findings.ts';

const KEYS_MAX = 4096;
const ROWS_PER_KEY_MAX = 1000;
const ROWS_MAX = 50_000;
const BYTES_MAX = 64 * 2 ** 20;
/** Groups are prepared for the quick test in batches, so that it can end within its budget. */
const BATCH_ROWS = 2000;
/** The full test of a fold runs on about this many rows at most. */
const SUSPECT_ROWS_MAX = 5000;
/**
 * Running the pass on a group costs about this many times as much as the quick test in
 * `#findSuspects`.
 */
const TEST_COST_FACTOR = 4;

export const FOLD_HINT =
  'Tasks add rows in any order and grouping. merge(a, b) must return what add() returns for the rows of both, and start() must return a new accumulator that changes nothing. To pick one of equal values, break the tie by the values themselves. Divide in a map() directly after aggregate(), sort a collected list before it is used, and add fractions with a.sum().';

/**
 * The result of testing a fold. `mayBeSortedLater` is set if the outputs differ only in the order
 * of list elements, and the pass is intermediate, so that a later pass may still sort the lists.
 */
type FoldFinding = ScopedFinding & { readonly mayBeSortedLater?: true };

/** The rows of the groups that need the full test, and how much the quick test has covered. */
interface Screened {
  readonly suspects: readonly InputRecord[];
  readonly rows: number;
  readonly keys: number;
  /** The budget that the quick test has spent on the suspects. */
  readonly cost: number;
}

type Group = readonly InputRecord[];

/**
 * The first keys that reach a shuffle, with their rows. It samples whole groups, because a sample
 * of single rows would miss a rare tie within a group.
 */
export class GroupSample {
  readonly #monitor: Monitor;
  readonly #rowsPerKey: number;
  readonly #groups = new Map<string, InputRecord[]>();
  #rows = 0;
  /** The rows that have reached the shuffle, including those that were not kept. */
  #rowsSeen = 0;
  /** True if a key was left out. */
  #lacksKeys = false;
  #bytes = 0;
  #isFull = false;

  constructor(job: AnyJob, monitor: Monitor) {
    this.#monitor = monitor;
    this.#rowsPerKey = hasCustomFold(job) ? ROWS_PER_KEY_MAX : 1;
  }

  get isEmpty(): boolean {
    return this.#rows === 0;
  }

  add(key: string, row: unknown): void {
    this.#rowsSeen++;
    if (this.#isFull && this.#lacksKeys) return;
    const hasRoom = !this.#isFull && this.#groups.size < KEYS_MAX;
    const group = this.#groups.get(key) ?? (hasRoom ? [] : undefined);
    this.#lacksKeys ||= group === undefined;
    if (group === undefined || this.#isFull || group.length >= this.#rowsPerKey) return;
    const { input: file = '', offset = 0 } = this.#monitor.where() ?? {};
    const bytes = estimateBytes(row);
    group.push({ file, offset, value: snapshot(row), bytes });
    this.#groups.set(key, group);
    this.#bytes += bytes;
    this.#rows++;
    this.#isFull =
      this.#rows >= Math.min(ROWS_MAX, KEYS_MAX * this.#rowsPerKey) || this.#bytes >= BYTES_MAX;
  }

  /**
   * Tests the laws of a custom fold. The test compares the output of the pass, and not the
   * accumulators, since the pass may sort a list that the fold has collected in any order. Running
   * the pass is slow, so only the groups from `#findSuspects` are tested.
   */
  testFold(options: Omit<SubjectOptions, 'records'>, budget: Budget): FoldFinding {
    let screened: Screened;
    try {
      screened = this.#findSuspects(options, budget);
    } catch (error) {
      if (!isLispingError(error)) throw error;
      return errorFinding(error, recordsAt(error.record), { mayBeIncomplete: false });
    }
    const { suspects, rows, keys } = screened;
    const holds = passedOn(
      'The fold is associative, commutative and starts neutral',
      rows < this.#rowsSeen ? `on ${plural(rows, 'row')} of ${plural(keys, 'key')}` : null,
    );
    if (suspects.length === 0) return holds;
    const subject = createSubject({ ...options, records: suspects });
    const { counterexample, ...finding } = fold(subject);
    const { blocked } = subject.history;
    if (blocked !== undefined) return sideEffectFinding(blocked.effect, options.locate);
    // The test is skipped if even two identical runs give different outputs.
    if (finding.status === 'skipped')
      return {
        status: 'failed',
        message: 'The fold gives another result each time',
        hint: FOLD_HINT,
      };
    // If only the order of the rows differs, an intermediate pass is still correct: later passes do
    // not rely on it.
    const isIntermediate = options.job.links?.destination.kind === 'intermediate';
    if (counterexample === undefined || (finding.isLineOrder && isIntermediate)) return holds;
    const [one, other] = counterexample.outputs.map(({ lines }) =>
      lines.map(withSortedLists).join('\n'),
    );
    const mayBeSortedLater = isIntermediate && one === other;
    return {
      ...finding,
      hint: FOLD_HINT,
      counterexample,
      ...(mayBeSortedLater && { mayBeSortedLater }),
    };
  }

  /**
   * Returns the rows of the groups whose accumulator changes with the order or the grouping of
   * their rows.
   */
  #findSuspects(options: Omit<SubjectOptions, 'records'>, budget: Budget): Screened {
    let screened: Screened = { suspects: [], rows: 0, keys: 0, cost: 0 };
    for (const batch of inBatches([...this.#groups.values()])) {
      screened = screenGroups(options, batch, screened, budget);
      if (hasScreenedEnough(screened, budget)) break;
    }
    return screened;
  }

  /** Warns if two keys that differ only in case or whitespace are written identically. */
  testKeys(options: Omit<SubjectOptions, 'records'>): ScopedFinding {
    const { showKey = String } = options.job;
    const alike = new Map<string, InputRecord[]>();
    for (const [key, group] of this.#groups)
      alike.getOrInsert(loosely(showKey(key)), []).push(...group.slice(0, 1));
    const records = [...alike.values()]
      .filter(({ length }) => length > 1)
      .slice(0, ALIKE_KEYS_MAX)
      .flat();
    const warning =
      records.length === 0 ? null : mergedByReduce(createSubject({ ...options, records }));
    const scope = this.#lacksKeys ? `among the first ${plural(this.#groups.size, 'key')}` : null;
    return warning ?? passedOn('No two groups are written with the same key', scope);
  }
}

/** Divides groups into batches of about `BATCH_ROWS` rows. */
function* inBatches(groups: readonly Group[]): Generator<Group[]> {
  let batch: Group[] = [];
  let rows = 0;
  for (const group of groups) {
    batch.push(group);
    rows += group.length;
    if (rows < BATCH_ROWS) continue;
    yield batch;
    batch = [];
    rows = 0;
  }
  if (batch.length > 0) yield batch;
}

/** Gives groups the quick test until it `hasScreenedEnough`, and adds the result to `before`. */
function screenGroups(
  options: Omit<SubjectOptions, 'records'>,
  batch: readonly Group[],
  before: Screened,
  budget: Budget,
): Screened {
  const { combine } = options.job;
  assert(combine.kind === 'fold', 'the pass has a fold');
  const subject = createSubject({ ...options, records: batch.flat() });
  const groups = batch.map((records) => ({
    records,
    values: records.flatMap((record) => subject.pairsOf(record).map(({ value }) => value)),
  }));
  const search = (tracker: Tracker): Screened => {
    const add = (total: unknown, value: unknown): unknown => {
      tracker.step();
      return combine.fold.add(total, value);
    };
    const isSuspect = screenFor(subject, { ...combine.fold, add });
    const screened = { ...before, suspects: [...before.suspects] };
    for (const { records, values } of groups) {
      const [first] = records;
      tracker.where = () =>
        first && {
          kind: 'record',
          input: first.file,
          offset: first.offset,
          text: recordText(first.value),
        };
      screened.rows += records.length;
      screened.keys++;
      const began = budget.meter.read();
      if (isSuspect(values)) {
        screened.suspects.push(...records);
        screened.cost += budget.meter.read() - began;
      }
      if (hasScreenedEnough(screened, budget)) break;
    }
    return screened;
  };
  // A blocked call throws, which makes its group a suspect.
  return suppressSideEffects(() => guarded(search, options.taskTimeoutMs ?? CALL_TIMEOUT_MS));
}

/**
 * Returns true if the full test of the suspects needs the rest of the budget, or has enough rows.
 */
function hasScreenedEnough({ suspects, cost }: Screened, budget: Budget): boolean {
  const isOutOfTime = budget.meter.read() + TEST_COST_FACTOR * cost >= budget.end;
  return isOutOfTime || suspects.length >= SUSPECT_ROWS_MAX;
}

/** The most sets of similar keys that `testKeys` tests. */
const ALIKE_KEYS_MAX = 16;

/**
 * Returns text that is equal for a counterexample's rows that differ only in the order of their
 * lists.
 */
export function withSortedLists(line: string): string {
  const sortList = (_name: string, value: unknown): unknown =>
    Array.isArray(value) ? value.map((item) => JSON.stringify(item)).sort(compareStrings) : value;
  return JSON.stringify(parseJson(line) ?? line, sortList);
}
