// The interface between operators and the map or reduce tasks in which they run. An operator is a
// `Step`, which handles one row at a time, or a `Shuffle`. A "pass" is one MapReduce job of a
// program, and has at most one shuffle.
import type {
  Block,
  AnyCombine,
  ByteWriter,
  ColumnTest,
  Context,
  Encoded,
  Packing,
  Projection,
  RowCodec,
  RowCounts,
  SpillFile,
  Statistic,
  TaskInstructions,
  TotalsSink,
} from '@lisping/core';
import type { MethodCall } from '../logical/call.ts';
import type { RejectedRow } from '../logical/rejected.ts';
import type { RowContext } from '../api/context-types.ts';
import type { Push } from './operator.ts';

/** The services that a task provides to one operator. */
export interface Task {
  /** The task's number among the map or the reduce tasks. */
  readonly index: number;
  /** The `context` argument of the user's functions. */
  readonly context: RowContext;
  /**
   * Returns the file and offset of the current row, or nulls if the row does not come straight from
   * a file.
   */
  readonly place: () => Pick<RejectedRow<unknown>, 'file' | 'offset'>;
  /** The budget for the rows that the operator holds. */
  readonly memoryBytes: number;
  readonly warn: Context['warn'];
  readonly codec: RowCodec;
  /**
   * Visits, in order, the rows that an earlier pass has stored for this step, such as a join's
   * broadcast side. A shuffle gets its sample, which has no rows if that pass has not run.
   */
  readonly readSide: (visit: VisitRow) => void;
  /**
   * Gives the task's file reader tests with which to drop rows early. They must reject only rows
   * that the step would drop. Undefined if the reader cannot use tests of this step.
   */
  readonly offerTests: ((tests: readonly ColumnTest[]) => void) | undefined;
  /**
   * Returns a sink that shuffles accumulators which the operator has added up itself, bypassing the
   * engine's combiner. Undefined if each row must be emitted, as for `lisping check` and the
   * sequential run that tests compare with.
   */
  readonly totalsSink: () => TotalsSink | undefined;
  readonly createSpillFile: () => SpillFile;
  /** The driver's settings for the tasks of this pass. */
  readonly instructions: TaskInstructions;
  /** Registers `action` to run after the last row of a map task. The action may still emit. */
  readonly atEnd: (action: () => void) => void;
  /**
   * The operator's row counts. The task counts the rows in and out, and the operator the rest, such
   * as matches.
   */
  readonly rows: RowCounts;
  /** Adds to a statistic of the pass. */
  readonly report: (statistic: Statistic, n: number) => void;
  /** Reports how many rows have broken an `expect()` whose `maxFailed` has let the run go on. */
  readonly reportFailed: (rule: MethodCall, rows: number) => void;
  /** Reports whether the task's rows have had a type of key that a join's broadcast side has. */
  readonly reportKeyType: (type: string, isFound: boolean) => void;
  /** Returns about how many bytes of its split a map task has read. */
  readonly bytesRead: () => number;
  /** Asks the map task to skip the rest of its split. The operator may still receive some rows. */
  readonly skipRest: () => void;
}

/**
 * Takes a decoded row, and the block and the offset of its encoded bytes. The visitor may keep the
 * block.
 */
export type VisitRow = (row: unknown, block: Block, start: number) => void;

/**
 * Opens a step in a task, and returns the function that takes its input rows. The step sends its
 * output to `push`.
 */
export type Step = (push: Push, task: Task) => Push;

export type Emit = (key: Encoded, value: unknown) => void;

/** Takes a key with its values. */
export type Reduce = (key: never, values: Iterable<never>) => void;

/** The map side of a shuffle, for the rows of one input dataset. */
export interface MapSide {
  /** Opens the map side in a task, and returns the function that takes the rows. */
  readonly open: (emit: Emit, task: Task, projection: Projection) => Push;
  /**
   * Present if the map side encodes, and so validates, every row. A `copy` step before it is then
   * redundant. With `projected`, the map side encodes only the `projection` that the copy would
   * have kept.
   */
  readonly encodes?: 'whole' | 'projected';
}

/**
 * An operator that consists of one map phase and one reduce phase. The map side emits `Encoded`
 * keys. Its values are `Encoded` too, unless the shuffle has a `fold`. The reduce side receives
 * each key as a string, and each encoded value as a `Span`. The key '' goes to the first reduce
 * task.
 *
 * The output must not depend on the splits or on the order in which values arrive, and
 * `lisping check` does not test that. So a shuffle must fold its values, sort them, or have only
 * equal values for each key.
 */
export interface Shuffle {
  /** One for each input dataset: two for a join, and otherwise one. */
  readonly mapSides: readonly MapSide[];
  /** Combines the values of a key. */
  readonly fold?: Omit<AnyCombine & { readonly kind: 'fold' }, 'kind'>;
  /** Present if the accumulators of `fold` usually consist of numbers. */
  readonly packing?: Packing | undefined;
  /** The accumulators of `fold` are `Encoded`, like the values of a shuffle without a fold. */
  readonly foldsEncodedValues?: true;
  /** The values of each key reach the reduce side sorted by their bytes. */
  readonly sortsValues?: true;
  /**
   * The keys contain whole rows, so the reduce side receives each key as a `Span` instead of a
   * string.
   */
  readonly hasRowsInKeys?: true;
  /** The reduce side pushes rows that are still encoded, so no step may follow the shuffle. */
  readonly givesEncodedRows?: true;
  /** Returns the reduce task of a key, or undefined to leave that to the key's hash. */
  readonly partOf?: (key: ByteWriter, parts: number) => number | undefined;
  /** Opens the reduce side in a task. */
  readonly openReduce: (push: Push, task: Task) => Reduce;
  /** Formats an encoded key for messages to the user. */
  readonly showKey: (key: string) => string;
}
