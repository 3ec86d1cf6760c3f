// `job()`, the entry point of the job API.
import { json } from '../codec/json.ts';
import { withNumericOrder } from '../codec/numeric-order.ts';
import { RowCodec } from '../rows/row-codec.ts';
import { TYPED_KEYS } from '../rows/typed-keys.ts';
import { text } from '../codec/text.ts';
import { isFold } from '../fold/fold.ts';
import { asJob, type AnyCombine, type AnyJob } from './any-job.ts';
import { archivedIfBinary } from './archive.ts';
import type { InputFormat } from '../input/format.ts';
import type { FoldJob, MapOnlyJob, ReduceJob, ReduceOnlyJob, SortedTextJob } from './definition.ts';
import { LispingError } from '../errors/lisping-error.ts';
import type { CombineFunction } from './functions.ts';
import { partitionByValue, rejectingEqualKeys } from './numeric-keys.ts';
import { validateDefinition, type ValidDefinition } from './validate.ts';
import { rejectSurplusArguments } from '../errors/surplus-arguments.ts';
import type { Untyped } from './untyped.ts';

declare const types: unique symbol;

/**
 * A job created by `job()`, which reads records `R`, maps them to keys `K` and values `V`, and
 * writes the pairs `Out`. `Input` is the type of its `input`.
 */
export interface Job<
  R = unknown,
  K = unknown,
  V = Untyped,
  Out = unknown,
  Input = unknown,
> extends AnyJob {
  /** Carries the type parameters. It does not exist at run time. */
  readonly [types]?: {
    readonly record: R;
    readonly key: K;
    readonly value: V;
    readonly out: Out;
    readonly input: Input;
  };
}

/** Infers whether a definition has an `input`. */
interface WithInput<Input> {
  readonly input?: Input;
}
type MaybeFormat = InputFormat<unknown> | undefined;

/**
 * Defines a MapReduce job. Make it the default export of a job file, or pass it to `run()`.
 *
 * - `map`, `combine`, `partition` and `reduce` process the data. They must be
 *   synchronous and deterministic. A job without `reduce` is map-only. Only a later job of a
 *   pipeline may omit `map`.
 * - `mapSetup`, `mapCleanup`, `reduceSetup` and `reduceCleanup` run at the start and end of a task.
 * - `input` or `source` provides the records, and `output` and `final` handle the results.
 * - `key` and `value` are the codecs for the pairs between `map` and `reduce`.
 * - `name`, `reduces` and `sortValues` configure the job.
 *
 * See {@link JobProperties}, {@link ReduceProperties} and {@link ReduceJob} for each property.
 *
 * The key and value types are inferred from the fold in `combine`, the `key` and `value` codecs, or
 * an annotated `emit: Emit<K, V>`. By default, keys are strings and values have any type.
 *
 * @throws `LISPING_E_JOB_SHAPE` for an unknown, missing or invalid property.
 * @example
 * export default job({
 *   name: 'word-count',
 *   map(line, emit) { for (const word of line.split(/[ \t]+/)) if (word) emit(word, 1); },
 *   combine: sum,
 *   reduce(word, counts, emit) { emit(word, sum(counts)); },
 * });
 */
export function job<
  V,
  A,
  R = string,
  K = string,
  OK = unknown,
  OV = unknown,
  I extends MaybeFormat = undefined,
>(definition: FoldJob<R, K, V, A, OK, OV> & WithInput<I>): Job<R, K, V, [OK, OV], I>;
export function job<
  R = string,
  K = string,
  OK = unknown,
  OV = unknown,
  I extends MaybeFormat = undefined,
>(definition: SortedTextJob<R, K, OK, OV> & WithInput<I>): Job<R, K, string, [OK, OV], I>;
export function job<
  R = string,
  K = string,
  V = Untyped,
  OK = unknown,
  OV = unknown,
  I extends MaybeFormat = undefined,
>(definition: ReduceJob<R, K, V, OK, OV> & WithInput<I>): Job<R, K, V, [OK, OV], I>;
export function job<K = string, V = Untyped, A = V, OK = unknown, OV = unknown>(
  definition: ReduceOnlyJob<K, V, A, OK, OV>,
): Job<[K, V], K, V, [OK, OV], undefined>;
export function job<R = string, K = string, V = Untyped, I extends MaybeFormat = undefined>(
  definition: MapOnlyJob<R, K, V> & WithInput<I>,
): Job<R, K, V, [K, V], I>;
export function job(definition: unknown, ...surplus: unknown[]): Job {
  rejectSurplusArguments('job', surplus, 'Put all properties in one object.');
  const valid = validateDefinition(definition);
  const { name = 'job', sortValues = false } = valid;
  // It is created here, so that its stack leads to the definition.
  const missingMap = valid.map === undefined ? missingMapError(name) : undefined;
  const rejectRecord = (): never => {
    throw missingMapError(name);
  };
  // Without `map`, the pairs of the previous pass must keep their types through the shuffle.
  const [ordered, unordered] = missingMap
    ? [TYPED_KEYS, new RowCodec().forValues()]
    : [text(), json()];
  const reduce = valid.reduce?.bind(definition) ?? null;
  const hasTypedKeys = missingMap !== undefined && valid.key === undefined && reduce !== null;
  return asJob({
    name,
    map: valid.map?.bind(definition) ?? rejectRecord,
    missingMap,
    site: new Error().stack,
    mapSetup: valid.mapSetup?.bind(definition) ?? null,
    mapCleanup: valid.mapCleanup?.bind(definition) ?? null,
    combine: combineOf(valid, definition),
    reduce: hasTypedKeys ? rejectingEqualKeys(reduce) : reduce,
    reduceSetup: valid.reduceSetup?.bind(definition) ?? null,
    reduceCleanup: valid.reduceCleanup?.bind(definition) ?? null,
    partition:
      valid.partition?.bind(definition) ?? (hasTypedKeys ? partitionByValue(sortValues) : null),
    key: valid.key ?? ordered,
    value: sortValues ? withNumericOrder(valid.value ?? ordered) : (valid.value ?? unordered),
    output: archivedIfBinary(valid.output ?? null),
    reduces: valid.reduce === undefined ? 0 : (valid.reduces ?? null),
    input: valid.input ?? null,
    source: valid.source ?? null,
    final: valid.final ?? null,
    sortValues,
    kind: 'job',
    independentOfSplits: false,
  });
}

function missingMapError(name: string): LispingError {
  return new LispingError('LISPING_E_JOB_SHAPE', `Job "${name}" has no map() function`, {
    hint: 'Add `map(record, emit) { ... }`. Only a later job of a pipeline may omit it.',
  });
}

function combineOf(valid: ValidDefinition, definition: unknown): AnyCombine {
  const { combine } = valid;
  if (combine === undefined) return { kind: 'none' };
  if (isFold(combine)) return { kind: 'fold', fold: combine };
  const call: CombineFunction<unknown, unknown> = combine.bind(definition);
  return { kind: 'function', combine: call };
}
