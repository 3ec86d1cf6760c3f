// The result of checking a job. It is plain data, because it crosses threads and is the `--json`.
import type {
  ErrorCode,
  ErrorReport,
  PassRef,
  ProgramKind,
  SourceRef,
  Warning,
  WarningCode,
} from '@lisping/core';

/** A property that a correct job has. */
export type PropertyName =
  | 'types'
  | 'columns'
  | 'program'
  | 'runs'
  | 'purity'
  | 'value-order'
  | 'splits'
  | 'combiner'
  | 'fold'
  | 'combiner-types'
  | 'retry'
  | 'environment'
  | 'state'
  | 'partition'
  | 'key-equality'
  | 'string-order'
  | 'unusual-records'
  | 'group-memory'
  | 'side-effects'
  | 'optimizer';

/** The smallest input that was found to violate a property. */
export interface Counterexample {
  /** The input records, each with its file and its byte offset there. */
  readonly records: readonly {
    readonly file: string;
    readonly offset: number;
    readonly text: string;
  }[];
  /** The number of further records that it takes, if the input could not be shrunk to a few. */
  readonly omitted?: number;
  /**
   * If records are omitted: one key whose output differs. `records` and `outputs` then cover only
   * this key.
   */
  readonly group?: {
    readonly key: string;
    /** The first few of the `count` values that `map` emitted for it. */
    readonly values: readonly string[];
    readonly count: number;
  };
  /** None, or the two outputs that differ, with labels such as "as one split". */
  readonly outputs: readonly {
    readonly label: string;
    readonly lines: readonly string[];
    /** Present if `lines` are only the first few. At least this many more were left out. */
    readonly omitted?: number;
  }[];
}

/** The outcome of testing one property on one pass. */
export interface PropertyResult {
  /** The property that was tested. */
  readonly name: PropertyName;
  /** The index of the job in its pipeline, or 0. */
  readonly pass: number;
  /** `skipped` means that the property does not apply to this job. */
  readonly status: 'passed' | 'warning' | 'failed' | 'skipped';
  /** What holds, what went wrong, or why the property does not apply. */
  readonly message: string;
  /** The code of a failure. [default: `LISPING_E_NONDETERMINISTIC`] */
  readonly code?: ErrorCode;
  /** The code of a warning. [default: `LISPING_W_PROPERTY`] */
  readonly warningCode?: WarningCode;
  /**
   * Set for a warning that proves a fault. Unless it is allowed, it becomes a failure with this
   * code.
   */
  readonly failsAs?: ErrorCode;
  /** Set for a warning about outputs that have the same lines in another order. */
  readonly isLineOrder?: true;
  /** How to fix a failure or a warning. */
  readonly hint?: string;
  /** The location in the job's source, if it is known. */
  readonly where?: SourceRef;
  /** The smallest input that shows the problem, if it has one. */
  readonly counterexample?: Counterexample;
}

/** The distribution of one pass's map output, on the sample. */
export interface Skew {
  /** The index of the job in its pipeline, or 0. */
  readonly pass: number;
  /** The number of input records that were measured. */
  readonly records: number;
  /** The number of pairs that `map` emitted. */
  readonly pairs: number;
  /** The number of distinct keys among them. */
  readonly keys: number;
  /** The keys with the most pairs before combining, heaviest first. */
  readonly heaviest: readonly { readonly key: string; readonly pairs: number }[];
  /** The number of pairs left by the combiner, with one map task per file. Null without one. */
  readonly combined: number | null;
  /** The pairs that reach the reduce tasks. Null if the job must have a single reduce task. */
  readonly partitions: {
    readonly count: number;
    readonly largest: number;
    readonly mean: number;
  } | null;
}

/**
 * A pass that a check has run. In a loop, the numbers are those of its first round with records.
 */
export interface CheckedPass extends Pick<PassRef, 'index' | 'name'> {
  /** In a dataset program, the place of the operator that it is named after. */
  readonly where?: SourceRef;
  /** The number of records that it ran on.  */
  readonly recordsIn: number;
  /** The number of records that it wrote. */
  readonly recordsOut: number;
  /**
   * For a broadcast join: the rows of its broadcast table. If the pass has read no other rows, a
   * later pass does the join.
   */
  readonly broadcastRows?: number;
  /** Present if it has left out some of its records or groups to save time. */
  readonly isCutShort?: true;
}

/** A function that a dataset program has passed to a method such as `filter`. */
export interface CheckedFunction {
  /** The method. */
  readonly name: string;
  /** The start of its code. */
  readonly source: string;
  /** The place of the method's call. */
  readonly where?: SourceRef;
  /**
   * The number of rows or groups that reached it, in all rounds of a loop. If it is 0, it was not
   * tested.
   */
  readonly rows: number;
  /** About what fraction `rows` is of the rows that a full run gives the function, from 0 to 1. */
  readonly share: number;
  readonly unit: 'row' | 'group';
}

/**
 * The rows on which two runs of a program have given the same output, although the second
 * had them in reverse order and in other tasks.
 */
export interface ComparedRows {
  /** The rows of all inputs together. Unless `isWhole`, they are the first rows of each input. */
  readonly records: number;
  /** True if those were all the rows, and every loop ran to its end. */
  readonly isWhole: boolean;
  /** Present if a loop was ended early: the number of its rounds that ran. */
  readonly rounds?: number;
  /**
   * Present if something other than the time limit has prevented a comparison of all rows. If a
   * job's records cannot be reversed, it says why, and the second run has shuffled the values.
   */
  readonly obstacle?: string;
}

/** The outcome of `lisping check`. */
export interface CheckResult {
  /**
   * The job's name. For a pipeline, the names joined by ` + `. For a dataset, the name of its file.
   */
  readonly job: string;
  /**
   * The passes of a `dataset` take and give rows, and those of a `job` pairs. Absent if a type
   * error has prevented evaluation.
   */
  readonly kind?: ProgramKind;
  /** Pass it as `seed` to repeat the check. */
  readonly seed: string;
  /**
   * `failed` if any property failed. Otherwise `inconclusive` if the check has read only a part of
   * the input, and has stopped at an error that this may have caused, has left a function or a
   * property untested, or has had time for fewer than 1,000 rows. Also `inconclusive` if the
   * compiler is installed and cannot finish.
   */
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  /** The part of the input that was tested. `inputBytes` is the size of the input files. */
  readonly sample: {
    readonly records: number;
    readonly bytes: number;
    readonly inputBytes: number;
    /**
     * About how much of the input that is, from 0 to 1. For a dataset, at most the `share` of its
     * least covered function. Null if it is unknown, as for a job that has read a part of a
     * compressed file.
     */
    readonly share: number | null;
    /** For a dataset: that share of each input, by its name. */
    readonly inputs?: Readonly<Record<string, number>>;
    /** Whether every pass was tested on its whole input. */
    readonly isWhole: boolean;
    /** Present if a loop was ended early: the number of its rounds that ran. */
    readonly rounds?: number;
    /**
     * Present for a dataset program that has functions, and for a job whose first sample is not its
     * whole input, unless the check has failed or stopped at an error.
     */
    readonly compared?: ComparedRows;
  };
  /** The passes that have run. */
  readonly passes: readonly CheckedPass[];
  /** The functions of a dataset program. Empty for a job. */
  readonly functions: readonly CheckedFunction[];
  /** One result for each property of a dataset program, or of each job that was tested. */
  readonly properties: readonly PropertyResult[];
  /**
   * One for each pass that shuffles pairs. In a dataset, only for those that hold groups of rows.
   */
  readonly skew: readonly Skew[];
  /** The warnings of the job, and one for each property whose status is `warning`. */
  readonly warnings: readonly Warning[];
  /** The first failed property as an error, or `LISPING_E_INCONCLUSIVE`. */
  readonly error?: ErrorReport;
}

/** What a check is doing. `share` goes from 0 to 1. */
export type CheckProgress =
  /** A message for the user, such as the progress of a long listing. */
  | { readonly kind: 'notice'; readonly message: string }
  | { readonly kind: 'sampling'; readonly share: number }
  | { readonly kind: 'auditing'; readonly pass: PassRef | undefined; readonly share: number }
  | { readonly kind: 'testing'; readonly pass: number; readonly name: PropertyName }
  /** Two whole runs are compared. `share` is that of the time limit. */
  | { readonly kind: 'comparing'; readonly share: number }
  /** `records` is the size of the smallest counterexample so far. */
  | { readonly kind: 'shrinking'; readonly records: number }
  | { readonly kind: 'tested'; readonly result: PropertyResult };
