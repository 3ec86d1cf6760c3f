// A compiled program: the passes of a job, a pipeline or a dataset, and the facts about the whole
// program.
import type { ProgramOperator } from '../exchange/row-counts.ts';
import { assert } from '../errors/assert.ts';
import type { Warning } from '../errors/warnings.ts';
import type { InputDirectory } from '../input/format.ts';
import { isJob, type AnyJob } from '../job/any-job.ts';
import type { RecompileOptions, UserFunction } from './audit.ts';
import type { ColumnSet } from '../exchange/instructions.ts';
import { asOnlyPass, isPipeline, type CompiledPass, type Pipeline } from './graph.ts';
import type { ImpureSource, ProgramHost } from './program-host.ts';
import { markWaitingFolds } from './waiting-folds.ts';

/** What evaluating a job file returns. `ProgramOutline` describes it as plain data. */
export type CompiledProgram = JobProgram | DatasetProgram;

interface BaseProgram {
  /** The main passes in the order in which they run, and then the auxiliary passes. */
  readonly passes: readonly CompiledPass[];
  readonly facts: ProgramFacts;
  /**
   * The filters that skip partitions, by input name. Empty in a task, since only the planning of a
   * run uses them.
   */
  readonly partitionFilters: ReadonlyMap<string, PartitionFilter>;
  /**
   * Evaluates the job file again, and returns an instance of the program with fresh module state.
   * Absent if the file cannot be evaluated synchronously.
   */
  readonly instantiate?: () => CompiledProgram;
}

/** A `job()` or a `pipeline()`. */
export interface JobProgram extends BaseProgram {
  readonly kind: 'job';
}

/** A dataset, or the output of one. */
export interface DatasetProgram extends BaseProgram {
  readonly kind: 'dataset';
  /**
   * Compiles this instance of the program again, so that `lisping check` can observe each call of a
   * user's function.
   */
  readonly recompile: (options: RecompileOptions) => AuditedProgram;
}

/** A dataset program whose operators report to an auditor. */
export interface AuditedProgram extends DatasetProgram {
  /** The functions that any of the passes may call. */
  readonly functions: readonly UserFunction[];
  /**
   * Returns the job of a pass that groups rows, without the steps before its shuffle. The job's
   * input records are the rows that `Auditor.onGrouped` receives.
   */
  readonly groupingOf: (pass: number) => AnyJob;
}

/**
 * An input whose rows can reach an output. An input that is only consulted, as by `lookup`, is not
 * carried.
 */
export interface CarriedInput {
  readonly input: string;
  /** The directory of the output, within that of the run. */
  readonly directory: string;
  /**
   * An operator that may drop rows which the program does not delete by name. Null if some path to
   * the output has none.
   */
  readonly droppedBy: DroppingOperator | null;
}

export interface DroppingOperator {
  /** Chooses the hint. A `read` drops the records that it cannot parse. */
  readonly kind: 'read' | 'filter' | 'semi join' | 'anti join' | 'other';
  readonly method: string;
  /** The stack trace of the call. */
  readonly site: string;
}

/** What is known about a whole program, as plain data. */
export interface ProgramFacts {
  /** The name of the program in summaries and reports. */
  readonly name: string;
  readonly warnings: readonly Warning[];
  /**
   * The names of the parameters that the program has read outside a task, that is, while defining
   * its passes.
   */
  readonly parametersRead: readonly string[];
  /** The names of all inputs that the job file has declared, including unused ones. */
  readonly declaredInputs: readonly string[];
  /** The names of the side files that the job file has declared. */
  readonly declaredSideFiles: readonly string[];
  /**
   * The serialized analysis of the user's functions, or null if the tasks need none. The driver
   * sends it to the tasks, so that all of them prune the same columns and write the same headers.
   */
  readonly analysis: string | null;
  /** Present for a dataset program for which the optimizer is on. */
  readonly isOptimized?: true;
  /**
   * Present for a long dataset program that uses no state. A thread may then run all its tasks with
   * one instance of the program, instead of evaluating the job file for each.
   */
  readonly mayShareInstance?: true;
  /**
   * True if the program has an expectation or a lookup, which only a run on the whole input can
   * fail.
   */
  readonly hasExpectations: boolean;
  /**
   * For each limit that chooses the changes of a merge: the columns that can reach the table.
   * Tied changes may differ in any other.
   */
  readonly changeColumns?: readonly ColumnSet[];
  /** For a dataset with one output: what `--update` can do with each input. */
  readonly updates: readonly UpdateFacts[];
  readonly carried: readonly CarriedInput[];
  /** The inputs whose rows only add to others or change them, so that they may well be empty. */
  readonly optionalInputs: readonly string[];
  readonly joins: readonly JoinRef[];
  /**
   * The operators of a dataset. Those whose rows a run counts come first, each after those that it
   * reads.
   */
  readonly operators: readonly ProgramOperator[];
  /** True if the job file has read the clock or drawn a random number while it was evaluated. */
  readonly usesEvaluationConditions?: boolean;
  /** The files of the modules that have done so, if they are known. */
  readonly conditionReaders?: readonly string[];
}

/** What `--update` can do if an input of the program is the table that it writes. */
export interface UpdateFacts {
  readonly input: string;
  /** Why every file must be rewritten, or null if a search can find the changed ones. */
  readonly obstacle: string | null;
  /** True if the program adds a feed's rows by key, after an `antiJoin` or a `deleteMatching`. */
  readonly insertsByKey?: boolean;
}

/** A join of a program. */
export interface JoinRef {
  /** The display name, such as `join sales with shops on shop`. */
  readonly name: string;
  /** The index of the first pass that runs the join, unless the driver chooses another strategy. */
  readonly pass: number;
  /** `auto` leaves the choice to the driver. */
  readonly strategy: 'auto' | 'broadcast' | 'shuffle';
}

/**
 * Decides which `column=value` directories of an input, or which files of a table, a program need
 * not read.
 */
export interface PartitionFilter {
  /** Says `skip` only if no row below the directory can affect the output or the counters. */
  readonly judge: (directory: InputDirectory) => PartitionVerdict;
  /** Takes all partitions of the input, and lists the days and times that a filter misses. */
  readonly findMissing: (partitions: readonly InputDirectory[]) => MissingPartition[];
  /** The columns whose minimum and maximum in a file can help `judge` to skip that file. */
  readonly comparedColumns: readonly string[];
  /** True if `judge` compares them with computed constants, which a task must verify. */
  readonly usesComputedConstants: boolean;
}

/** A day or a time that a filter asks for by equality, and that no partition has. */
export interface MissingPartition {
  /** Null if the filters reject every partition, however they ask. */
  readonly column: string | null;
  /** The stack trace of the call that defined the filter. */
  readonly site: string;
}

export type PartitionVerdict = 'skip' | SkipObstacle;

/** Why a filter has not rejected a directory. */
export interface SkipObstacle {
  /**
   * What the filter has done: it `accepts` the directory or `throws` for it, it has read a `column`
   * that the path does not give, the whole `row`, its `context` or an `ImpureSource`, or it might
   * accept `non-rows`. With `no-filter`, some use of the input has none. A `map` or an
   * `expectation` before the filter may need all rows, and so does a plan that is `not-optimized`.
   */
  readonly cause:
    | 'no-filter'
    | 'accepts'
    | 'throws'
    | 'column'
    | 'row'
    | 'context'
    | 'non-rows'
    | ImpureSource
    | 'map'
    | 'expectation'
    | 'not-optimized';
  /** True if the filters do reject the directory, and only the `cause` makes the run read it. */
  readonly isRejected?: boolean;
  readonly column?: string | undefined;
  /** The stack trace of the call that defined the filter. */
  readonly site: string;
}

/** Returns true for a dataset program for which the optimizer is on. */
export function isOptimized({ facts }: { readonly facts: ProgramFacts }): boolean {
  return facts.isOptimized === true;
}

/** The key of the method that compiles a dataset. */
export const PROGRAM: unique symbol = Symbol.for('lisping.program') as never; // cast to unique

/** The key of the method that compiles one pass of a dataset. */
export const PASS: unique symbol = Symbol.for('lisping.pass') as never; // cast to unique

/** A dataset, or the output of one. */
interface DatasetSource {
  [PROGRAM](host: ProgramHost): DatasetProgram;
  [PASS](host: ProgramHost, index: number): CompiledPass;
}

/** What a job file may export. */
type ProgramSource = AnyJob | Pipeline | DatasetSource;

/** Returns whether `value` is a job, a pipeline, a dataset or the output of one. */
export function isProgram(value: unknown): value is ProgramSource {
  return (
    isJob(value) ||
    isPipeline(value) ||
    (typeof value === 'object' && value !== null && PROGRAM in value)
  );
}

/**
 * Compiles a value for which `isProgram` returns true.
 *
 * @throws `LISPING_E_JOB_SHAPE` if the first job has no `map`, and the errors of a dataset's
 * planner.
 */
export function compileProgram(source: unknown, host: ProgramHost): CompiledProgram {
  assert(isProgram(source), 'only a program is compiled');
  const program =
    PROGRAM in source ? source[PROGRAM](host) : compileJobs(source, host.parametersRead);
  return { ...program, passes: markWaitingFolds(program.passes, host.analyzer) };
}

/**
 * Compiles only the pass with this index, which is all that a task needs. For a dataset with many
 * passes, that is much faster than `compileProgram`.
 */
export function compilePass(source: unknown, host: ProgramHost, index: number): CompiledPass {
  assert(isProgram(source), 'only a program is compiled');
  return PROGRAM in source ? source[PASS](host, index) : passAt(compileJobs(source), index);
}

/**
 * Compiles a job or a pipeline, which needs no host.
 *
 * @throws `LISPING_E_JOB_SHAPE` if the first job has no `map`.
 */
export function compileJobs(
  source: AnyJob | Pipeline,
  parametersRead: readonly string[] = [],
): JobProgram {
  if (isJob(source) && source.missingMap) throw source.missingMap;
  const passes = isJob(source) ? [asOnlyPass(source)] : source.jobs;
  const facts = { ...factsOfJobs(passes), parametersRead };
  return { kind: 'job', passes, facts, partitionFilters: new Map() };
}

/** Returns the facts of a program whose passes were written by hand. Only their names are known. */
export function factsOfJobs(jobs: readonly AnyJob[]): ProgramFacts {
  return {
    name: jobs.map(({ name }) => name).join(' + '),
    warnings: [],
    parametersRead: [],
    declaredInputs: [],
    declaredSideFiles: [],
    analysis: null,
    hasExpectations: false,
    updates: [],
    // Nothing is known about what a job does with the records of its only input.
    carried: [{ input: '', directory: '', droppedBy: { kind: 'other', method: 'job', site: '' } }],
    optionalInputs: [],
    joins: [],
    operators: [],
  };
}

/** Returns the main passes, without the auxiliary ones. */
export function mainPassesOf({ passes }: CompiledProgram): CompiledPass[] {
  return passes.filter(({ links }) => links.role === 'main');
}

/** Returns the pass with this index. Every instance of a program has the same passes. */
export function passAt({ passes }: CompiledProgram, index: number): CompiledPass {
  const pass = passes[index];
  assert(pass !== undefined, 'every instance of a program has the same passes');
  return pass;
}
