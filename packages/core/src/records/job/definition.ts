// The types of the argument of `job()`. Each kind of job has its own type, selected by `combine`
// and `reduce`, so that TypeScript infers the key and value types from the right property.
// Functions are declared as methods, which lets users annotate their parameters with narrower
// types.
import type { Codec } from '../codec/codec.ts';
import type { FoldDefinition } from '../fold/fold.ts';
import type { InputFormat } from '../input/format.ts';
import type { Result } from './any-job.ts';
import type { Context, MapContext } from './context.ts';
import type { Emit } from './functions.ts';
import type { OutputFormat } from './output-format.ts';

/** The properties of every job. */
interface JobProperties<R, K> {
  /** The name shown in output, which also seeds `context.random()`. [default: `job`] */
  readonly name?: string;
  /** How input files are parsed into records. [default: `lines()`] */
  readonly input?: InputFormat<R>;
  /**
   * In-memory records to use instead of input files; one map task reads them all. They may be read
   * more than once, so pass a collection or a function, not an iterator.
   */
  readonly source?: Iterable<R> | (() => Iterable<R>);
  /**
   * Called after the last task with every `[key, value]` of the output, in part order. A resumed
   * `submit` may repeat the call.
   */
  readonly final?: (results: Iterable<Result>) => void;
  /** The codec for keys. Keys are grouped and sorted by their encoded bytes. [default: `text()`] */
  readonly key?: Codec<K>;
  /**
   * The codec for both halves of each `key TAB value` output line. By default, strings and bytes
   * are printed as they are and other values as JSON. Use `json()` for lossless output, or
   * `csv()` for a table.
   */
  readonly output?: Codec<unknown> | OutputFormat<never>;
  /** Called once per map task before its first record, even if the split has none. */
  mapSetup?(context: MapContext): void;
}

/** The properties of a job with a reduce phase. */
interface ReduceProperties<K, V, OK, OV> {
  /**
   * The codec for the values passed to `reduce`. [default: `json()`; `text()` with `sortValues`]
   */
  readonly value?: Codec<V>;
  /**
   * The number of reduce tasks and output parts, up to 100,000. It takes precedence over
   * `--reduces`. [default: `--reduces`, or 1]
   */
  readonly reduces?: number;
  /**
   * Passes each key's values to `reduce` in sorted order (a secondary sort). Numbers sort by value,
   * and text by its UTF-8 bytes.
   */
  readonly sortValues?: boolean;
  /** Returns the reduce task for a key, from 0 to `partitions - 1`. [default: Hadoop's hash] */
  partition?(key: K, partitions: number): number;
  /**
   * Called once per key, in key order within a task. `values` can be iterated only once, and their
   * order is unspecified unless `sortValues` is set.
   */
  reduce(key: K, values: Iterable<V>, emit: Emit<OK, OV>, context: Context): void;
  /** Called once per reduce task before its first key. A task without input skips it. */
  reduceSetup?(context: Context): void;
  /** Called once per reduce task after its last key. A task without input skips it. */
  reduceCleanup?(emit: Emit<OK, OV>, context: Context): void;
}

/** A job whose combiner folds values `V` into accumulators `A`, which `reduce` then receives. */
export interface FoldJob<R, K, V, A, OK = unknown, OV = unknown>
  extends JobProperties<R, K>, ReduceProperties<K, A, OK, OV> {
  /** Called once per input record. It must be synchronous and deterministic. */
  map(record: R, emit: Emit<K, V>, context: MapContext): void;
  /** Called once per map task after its last record, even if the split has none. */
  mapCleanup?(emit: Emit<K, V>, context: MapContext): void;
  /** Aggregates the values of each key inside the map task, before the shuffle. */
  readonly combine: FoldDefinition<V, A>;
}

/** A job with a combine function, or without a combiner. */
export interface ReduceJob<R, K, V, OK = unknown, OV = unknown>
  extends JobProperties<R, K>, ReduceProperties<K, V, OK, OV> {
  /** Called once per input record. It must be synchronous and deterministic. */
  map(record: R, emit: Emit<K, V>, context: MapContext): void;
  /** Called once per map task after its last record, even if the split has none. */
  mapCleanup?(emit: Emit<K, V>, context: MapContext): void;
  /**
   * Pre-aggregates some of a key's values before the shuffle, and must emit only that key. How
   * often it runs is unspecified, so it must be associative and commutative. The return type
   * rejects helpers that return their result, such as `count`.
   */
  combine?(key: K, values: Iterable<V>, emit: Emit<K, V>, context: Context): void | undefined;
}

/** A job with `sortValues` and no value codec, whose values are therefore strings. */
export interface SortedTextJob<R, K, OK, OV> extends ReduceJob<R, K, string, OK, OV> {
  readonly sortValues: true;
  readonly value?: never;
}

/**
 * A later job of a pipeline, which groups the pairs of the previous job as they are. By default,
 * its keys sort by value, and its keys and values keep their types.
 */
export interface ReduceOnlyJob<K, V, A, OK, OV>
  extends
    Pick<JobProperties<never, K>, 'name' | 'final' | 'key' | 'output'>,
    ReduceProperties<K, A, OK, OV> {
  readonly map?: never;
  /** A fold or a combine function, as in a job with `map`. */
  readonly combine?: FoldDefinition<V, A> | NonNullable<ReduceJob<never, K, V>['combine']>;
}

/** A job without `reduce`. It writes what `map` emits, unsorted, to one part per split. */
export interface MapOnlyJob<R, K, V> extends JobProperties<R, K> {
  /** Called once per input record. It must be synchronous and deterministic. */
  map(record: R, emit: Emit<K, V>, context: MapContext): void;
  /** Called once per map task after its last record, even if the split has none. */
  mapCleanup?(emit: Emit<K, V>, context: MapContext): void;
  /** Sets the type of the values that `map` emits. */
  readonly value?: Codec<V>;
  readonly combine?: never;
  readonly reduce?: never;
  readonly reduceSetup?: never;
  readonly reduceCleanup?: never;
  readonly partition?: never;
  readonly sortValues?: never;
  /** A map-only job has no reduce tasks. */
  readonly reduces?: 0;
}
