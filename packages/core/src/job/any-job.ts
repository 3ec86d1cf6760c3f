// The engine's form of a job: validated, with defaults filled in and type parameters erased.
import type { Codec } from '../codec/codec.ts';
import type { Packing } from '../codec/packed.ts';
import type { FoldDefinition } from '../fold/fold.ts';
import type { InputFormat } from '../input/format.ts';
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
      /** The fold keeps no value, and its accumulators hardly grow. */
      readonly isBounded?: boolean;
      /** Present if the accumulators of a bounded fold usually consist of numbers. */
      readonly packing?: Packing | undefined;
    }
  | { readonly kind: 'function'; readonly combine: CombineFunction<unknown, unknown> };

/** One output pair, as passed to `final`. */
export type Result = readonly [key: unknown, value: unknown];

/** Where a pass gets one of its inputs: from the run's input with this name, or from an earlier pass. */
export type Origin =
  | { readonly input: string; readonly pass?: undefined }
  | {
      readonly pass: number;
      /** The `next` of a loop. From its second round on, that pass's previous output replaces `pass`. */
      readonly carried?: number;
      readonly input?: undefined;
    };

/** Repeats the passes from `first` to the one that holds it. */
export interface PassLoop {
  readonly first: number;
  /** The pass whose output the next round receives. */
  readonly next: number;
  /** The loop ends once this pass has no output. Null runs all `rounds`. */
  readonly changes: number | null;
  readonly rounds: number;
  /** The stack trace of its definition. */
  readonly site: string;
}

/** An operator of a dataset, and the stack trace of its definition. */
export interface OperatorRef {
  readonly text: string;
  readonly site: string;
  /** The pass whose output it loads into memory. */
  readonly side?: number | undefined;
}

/** A pass of a dataset program. Its output does not depend on how its work is divided. */
interface DatasetPass {
  /** The operators in the map tasks of each input. */
  readonly inputs: readonly (readonly OperatorRef[])[];
  readonly shuffle: OperatorRef | null;
  /** The operators in the reduce tasks. */
  readonly steps: readonly OperatorRef[];
  /** The name of the output format, or null if the pass is intermediate. */
  readonly format: string | null;
  /** A message for each sortBy() of the program that has no effect. */
  readonly ignoredSorts: readonly string[];
  /** The pass is needed only if the output has several parts. */
  readonly isSample: boolean;
  /** The parameters that the program has read to describe its passes. */
  readonly parameters: readonly string[];
  /** The names of all inputs that the job file has declared, including unused ones. */
  readonly declared: readonly string[];
}

export interface PartitionColumn {
  readonly name: string;
  /** Its type, such as `int?`, if the schema of the output has the column. */
  readonly type?: string | undefined;
}

/** The place of a job in a graph of passes. */
export interface PassLinks {
  readonly index: number;
  /** One for each input. */
  readonly origins: readonly Origin[];
  /** The passes whose output is a side file, by the file's name. Each must have one reduce task. */
  readonly sideFiles: Readonly<Record<string, number>>;
  /** Where the parts go within the run's output: '' is the top. Null for an intermediate pass. */
  readonly directory: string | null;
  /** The columns whose `column=value` directories divide `directory`, outermost first. */
  readonly partitionBy?: readonly PartitionColumn[] | undefined;
  /** The loops that end with this pass, innermost first. */
  readonly loops?: readonly PassLoop[] | undefined;
  readonly dataset?: DatasetPass | undefined;
}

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
  /** Present if the definition had no `map`: the error to throw unless `pipeline()` supplies one. */
  readonly missingMap?: Error | undefined;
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
  /** In-memory records that replace input files. */
  readonly source: Iterable<unknown> | (() => Iterable<unknown>) | null;
  readonly final: ((results: Iterable<Result>) => void) | null;
  readonly sortValues: boolean;
  /** Absent for a job that runs on its own. */
  readonly links?: PassLinks;
  /** Present if the pass has several inputs. A map task selects one with `withInput`. */
  readonly mappers?: readonly Mapper[] | undefined;
  /** Present in a pass of a dataset program. */
  readonly operators?: {
    /** Converts a key to the form in which the user knows it. */
    readonly showKey: (key: string) => string;
    /** During `action`, a function that is impure or modifies its row is an error. */
    readonly audit: <T>(action: () => T) => T;
  };
  /** Evaluates the job's module again. The simulator calls it, if present, for each task. */
  readonly instantiate?: () => AnyJob;
}

/** Brands and freezes a job. */
export function asJob(parts: Omit<AnyJob, typeof JOB>): AnyJob {
  return Object.freeze({ ...parts, [JOB]: true } as const);
}

/**
 * Returns whether `value` was created by `job()`, even by another copy of Lisping.
 *
 * @example
 * if (!isJob(module.default)) throw new LispingError('LISPING_E_NOT_A_JOB', file);
 */
export function isJob(value: unknown): value is AnyJob {
  return typeof value === 'object' && value !== null && JOB in value;
}
