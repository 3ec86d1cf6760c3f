// The engine's form of a job: validated, with defaults filled in and type parameters erased.
import type { Codec } from '../codec/codec.ts';
import type { FoldDefinition } from '../fold/fold.ts';
import type { InputFormat } from '../input/format.ts';
import type { PassLinks } from '../plan/pass.ts';
import type { Context, MapContext } from './context.ts';
import type {
  CleanupFunction,
  CombineFunction,
  MapFunction,
  PartitionFunction,
  ReduceFunction,
  SetupFunction,
} from './functions.ts';
import type { OutputFormat } from './output-format.ts';

const JOB: unique symbol = Symbol.for('lisping.job') as never; // cast to unique

/** A job's combiner. */
export type AnyCombine =
  | { readonly kind: 'none' }
  | {
      readonly kind: 'fold';
      readonly fold: FoldDefinition<unknown, unknown>;
      /**
       * True if the fold has no code of the user's, so that it is known to be associative and
       * commutative.
       */
      readonly isBuiltIn?: boolean;
      /** The user's functions that `start` and `add` call, if those two are Lisping's own. */
      readonly userFunctions?: readonly object[] | undefined;
      /**
       * Present if `add` copies what it keeps of a value, so that the engine need not. Returns the
       * memory of an accumulator in constant time.
       */
      readonly bytesOf?: ((accumulator: unknown) => number) | undefined;
    }
  | { readonly kind: 'function'; readonly combine: CombineFunction<unknown, unknown> };

/** One output pair, as passed to `final`. */
export type Result = readonly [key: unknown, value: unknown];

/**
 * How a program was written. A `job` is a `job()` or a `pipeline()`, about whose functions nothing
 * is known. The functions of a `dataset` keep no state and start no work that outlasts them. Its
 * passes take and write rows, and their keys and values are an encoding of the rows that the user
 * never sees.
 */
export type ProgramKind = 'job' | 'dataset';

/** The parts of a job that read and map one input. */
export type Mapper = Pick<
  AnyJob,
  'input' | 'readsRows' | 'source' | 'map' | 'mapSetup' | 'mapCleanup'
>;

/** A job of any record, key and value types, as `job()` returns it. */
export interface AnyJob {
  readonly [JOB]: true;
  readonly name: string;
  readonly map: MapFunction<unknown, unknown, unknown>;
  /**
   * Present if the definition had no `map`: the error to throw unless `pipeline()` supplies one.
   */
  readonly missingMap?: Error | undefined;
  /**
   * The stack trace of the call of `job()`. Absent for a pass of a dataset, whose operators have
   * their own.
   */
  readonly site?: string | undefined;
  readonly mapSetup: SetupFunction<MapContext> | null;
  readonly mapCleanup: CleanupFunction<MapContext> | null;
  readonly combine: AnyCombine;
  /** Null for a map-only job. */
  readonly reduce: ReduceFunction<unknown, unknown> | null;
  readonly reduceSetup: SetupFunction<Context> | null;
  readonly reduceCleanup: CleanupFunction<Context> | null;
  /** Null means Hadoop's hash partitioner. */
  readonly partition: PartitionFunction<unknown> | null;
  readonly key: Codec<unknown>;
  /** With `sortValues`, its bytes have the order in which `reduce` receives the values. */
  readonly value: Codec<unknown>;
  /** Null means the default human-readable format. */
  readonly output: Codec<unknown> | OutputFormat | null;
  /** Makes the default format reversible. Set by `pipeline()` if the next pass unescapes it. */
  readonly escapesBackslash?: true;
  /** The number of reduce tasks: 0 for a map-only job, or null to use the host's default. */
  readonly reduces: number | null;
  /** Null means `lines()`, which core cannot import. */
  readonly input: InputFormat<unknown> | null;
  /** Replaces the default input format by `rows()`. */
  readonly readsRows?: boolean | undefined;
  /** The column names of the `RowCodec` with which the passes of a dataset exchange rows. */
  readonly rowColumns?: readonly string[];
  /** In-memory records that replace input files. */
  readonly source: Iterable<unknown> | (() => Iterable<unknown>) | null;
  readonly final: ((results: Iterable<Result>) => void) | null;
  readonly sortValues: boolean;
  /**
   * The job's role in its program, and its links to the other passes. Absent until the job is
   * compiled.
   */
  readonly links?: PassLinks;
  /** Present if the pass has several inputs. A map task selects one with `withInput`. */
  readonly mappers?: readonly Mapper[] | undefined;
  /** The position of the input that `withInput` has selected. [default: 0] */
  readonly selectedInput?: number;
  /** The kind of its program. */
  readonly kind: ProgramKind;
  /**
   * Its records do not depend on the splits, the number of reduce tasks or the order of values. So
   * the driver may choose these, and no check needs to vary them.
   */
  readonly independentOfSplits: boolean;
  /** Present if the keys are an encoding: converts one to the form in which the user knows it. */
  readonly showKey?: (key: string) => string;
  /** Present if the output is encoded for a later pass: converts one of its lines for a message. */
  readonly showLine?: (line: string) => string;
  /** Evaluates the job's module again. The simulator calls it, if present, for each task. */
  readonly instantiate?: () => AnyJob;
}

/** Returns the job as a map task of one of its inputs runs it. */
export function withInput(job: AnyJob, input = 0): AnyJob {
  return job.mappers === undefined
    ? job
    : { ...job, ...job.mappers[input], mappers: undefined, selectedInput: input };
}

/** Returns the name of the run's input that a job reads after `withInput`, if it reads one. */
export function inputNameOf({ links, selectedInput = 0 }: AnyJob): string | undefined {
  return links?.origins[selectedInput]?.input;
}

/** Brands and freezes a job. */
export function asJob(parts: Omit<AnyJob, typeof JOB>): AnyJob {
  return Object.freeze({ ...parts, [JOB]: true } as const);
}

/**
 * Returns whether `value` was created by `job()`, even by another copy of Lisping.
 *
 * @example
 * if (!isJob(module.default)) throw new LispingError('LISPING_E_JOB_SHAPE', file);
 */
export function isJob(value: unknown): value is AnyJob {
  return typeof value === 'object' && value !== null && JOB in value;
}
