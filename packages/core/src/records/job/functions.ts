// The types of a job's functions.
import type { Context, MapContext } from './context.ts';

/**
 * Emits a key-value pair. If `V` includes `undefined`, the value may be omitted. Call it only while
 * the function that received it is running. Annotating it fixes the job's key and value types.
 *
 * @throws `LISPING_E_KEY` or `LISPING_E_VALUE` if the pair cannot be encoded, or if there is a
 * third argument. The task fails even if the error is caught.
 *
 * @example
 * job({ map(line: string, emit: Emit<string, number>) { emit(line, 1); } });
 */
export interface Emit<K, V> {
  (key: K, ...value: undefined extends V ? [value?: V] : [value: V]): void;
}

/** The `emit` of `reduce`. Writes the output line `key TAB value`, or `key` without a value. */
export type EmitOutput = Emit<unknown, unknown>;

/** Called once per input record. */
export type MapFunction<R, K, V> = (record: R, emit: Emit<K, V>, context: MapContext) => void;

/** Called once per key. The values can be iterated only once. */
export type ReduceFunction<K, V> = (
  key: K,
  values: Iterable<V>,
  emit: EmitOutput,
  context: Context,
) => void;

/** Called any number of times with some of a key's values. Must emit only that key. */
export type CombineFunction<K, V> = (
  key: K,
  values: Iterable<V>,
  emit: Emit<K, V>,
  context: Context,
) => void;

/** Returns the reduce task for a key, from 0 to `partitions - 1`. */
export type PartitionFunction<K> = (key: K, partitions: number) => number;

/** Called once per task, before its first record or key. */
export type SetupFunction<C extends Context> = (context: C) => void;

/** Called once per task, after its last record or key. */
export type CleanupFunction<C extends Context> = (emit: Emit<unknown, unknown>, context: C) => void;
