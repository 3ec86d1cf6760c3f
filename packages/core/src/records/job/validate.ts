// Validates a job definition when it is evaluated, before any input is read.
import { isCodec, type Codec } from '../codec/codec.ts';
import { describeValue } from '../errors/describe.ts';
import { LispingError } from '../errors/lisping-error.ts';
import { suggestName } from '../errors/nearest.ts';
import { isFold, type FoldDefinition } from '../fold/fold.ts';
import type { InputFormat } from '../input/format.ts';
import type { Result } from './any-job.ts';
import type { Context, MapContext } from './context.ts';
import type {
  CleanupFunction,
  CombineFunction,
  MapFunction,
  PartitionFunction,
  ReduceFunction,
  SetupFunction,
} from './functions.ts';
import { describeNonOutput, isOutputFormat, type OutputFormat } from './output-format.ts';

/** A validated definition with its type parameters erased. */
export interface ValidDefinition {
  readonly name?: string;
  readonly map?: MapFunction<unknown, unknown, unknown>;
  readonly combine?: FoldDefinition<unknown, unknown> | CombineFunction<unknown, unknown>;
  readonly reduce?: ReduceFunction<unknown, unknown>;
  readonly partition?: PartitionFunction<unknown>;
  readonly mapSetup?: SetupFunction<MapContext>;
  readonly mapCleanup?: CleanupFunction<MapContext>;
  readonly reduceSetup?: SetupFunction<Context>;
  readonly reduceCleanup?: CleanupFunction<Context>;
  readonly key?: Codec<unknown>;
  readonly value?: Codec<unknown>;
  readonly output?: Codec<unknown> | OutputFormat;
  readonly reduces?: number;
  readonly input?: InputFormat<unknown>;
  readonly source?: Iterable<unknown> | (() => Iterable<unknown>);
  readonly final?: (results: Iterable<Result>) => void;
  readonly sortValues?: boolean;
}

/** What a property should have been, and how to fix it. */
interface Problem {
  readonly expected: string;
  /** Replaces the usual description of the value. */
  readonly given?: string;
  readonly hint: string;
}

type Check = (value: unknown) => Problem | undefined;

const NAME = /^[^\p{Cc}\p{Cs}]{1,200}$/u;
/** The most reduce tasks that a job may have. Part names have five digits. */
export const MAX_PARTS = 100_000;

const PROPERTIES: Readonly<Record<keyof ValidDefinition, Check>> = {
  name: (value) =>
    typeof value === 'string' && NAME.test(value)
      ? undefined
      : {
          expected: 'a string of 1 to 200 printable characters',
          hint: 'Use a short, single-line name such as "word-count".',
        },
  map: checkSynchronous,
  combine: () => undefined, // see checkCombine, which has its own error code
  reduce: checkSynchronous,
  partition: checkSynchronous,
  mapSetup: checkSynchronous,
  mapCleanup: checkSynchronous,
  reduceSetup: checkSynchronous,
  reduceCleanup: checkSynchronous,
  key: checkCodec,
  value: checkCodec,
  output: checkOutput,
  reduces: (value) =>
    Number.isInteger(value) && Number(value) >= 0 && Number(value) <= MAX_PARTS
      ? undefined
      : {
          expected: `an integer from 0 to ${MAX_PARTS}`,
          hint: 'Set the number of reduce tasks, or omit `reduces` to use the default.',
        },
  input: (value) =>
    hasMethod(value, 'open')
      ? undefined
      : {
          expected: 'an input format',
          hint: isOutputFormat(value)
            ? '"header" and "columns" cannot be combined for input. Use `header: true` if the files start with the column names, and `columns` if they do not.'
            : 'Use lines(), bytes(), keyValue(), json(), jsonLines(), csv(), parquet(), orc(), avro(), hive(), sequenceFile() or wholeFiles(). Pass input paths with `--input`.',
        },
  source: checkSource,
  final: checkSynchronous,
  sortValues: (value) =>
    typeof value === 'boolean'
      ? undefined
      : { expected: 'a boolean', hint: 'Set `sortValues: true`, or omit it.' },
};

/** @throws `LISPING_E_JOB_SHAPE`. */
export function validateDefinition(definition: unknown): ValidDefinition {
  if (typeof definition !== 'object' || definition === null) {
    throw definitionError(`job() expects an object, got ${describeValue(definition)}`);
  }
  const properties = withoutUndefined(definition);
  for (const [name, value] of Object.entries(properties)) checkProperty(name, value);
  const { map, reduce, combine, reduces, partition, sortValues, input, source } = properties;
  if (map === undefined && (reduce === undefined || (input ?? source) !== undefined))
    throw definitionError('The job has no map() function', 'Add `map(record, emit) { ... }`.');
  if (combine !== undefined) checkCombine(combine);
  if (reduce === undefined) {
    const reduceOnly = {
      combine,
      partition,
      sortValues,
      reduceSetup: properties['reduceSetup'],
      reduceCleanup: properties['reduceCleanup'],
      reduces: reduces === 0 ? undefined : reduces,
    };
    for (const [name, value] of Object.entries(reduceOnly)) {
      if (value === undefined) continue;
      throw definitionError(
        `The job has "${name}" but no reduce() function`,
        `Add \`reduce(key, values, emit) { ... }\`, or remove \`${name}\`.`,
      );
    }
  }
  if (input !== undefined && source !== undefined) {
    throw definitionError(
      'The job has both "input" and "source"',
      'Keep `input` to read files, or `source` to read records from memory.',
    );
  }
  const valid: ValidDefinition = properties; // every property was checked above
  valid.input?.csv?.assertReadable();
  return valid;
}

function checkProperty(name: string, value: unknown): void {
  if (!isProperty(name)) {
    throw definitionError(
      `Unknown job property "${name}"`,
      suggestName(name, Object.keys(PROPERTIES)),
    );
  }
  const problem = PROPERTIES[name](value);
  if (problem === undefined) return;
  throw definitionError(
    `Job property "${name}" must be ${problem.expected}, got ${problem.given ?? describeValue(value)}`,
    problem.hint,
  );
}

function isProperty(name: string): name is keyof ValidDefinition {
  return Object.hasOwn(PROPERTIES, name);
}

function checkCombine(combine: unknown): void {
  if (isFold(combine)) return;
  const isSynchronous = checkSynchronous(combine) === undefined;
  const arity = typeof combine === 'function' ? combine.length : 0;
  if (isSynchronous && arity >= 3) return;
  const actual = isSynchronous
    ? `a function with ${arity} parameter${arity === 1 ? '' : 's'}`
    : describeValue(combine);
  throw new LispingError(
    'LISPING_E_JOB_SHAPE',
    `Job property "combine" must be a fold or a synchronous function of (key, values, emit), got ${actual}`,
    {
      hint: 'Set `combine` to a fold (sum, min, max, exactSum or `{ start, add, merge }`) or to a function `(key, values, emit) => { ... }`.',
    },
  );
}

function checkSynchronous(value: unknown): Problem | undefined {
  if (Object.prototype.toString.call(value) === '[object Function]') return undefined;
  return {
    expected: 'a synchronous function',
    hint: 'Use a plain function, without `async` or `*`.',
  };
}

/** Returns whether `value` is an iterable object. Strings do not count. */
export function isIterable(value: unknown): value is Iterable<unknown> {
  return Object(value) === value && Symbol.iterator in Object(value);
}

function checkSource(source: unknown): Problem | undefined {
  if (typeof source === 'function') return undefined;
  const hint =
    'Pass an array, or a function that returns a new iterator, such as `() => records()`.';
  if (!isIterable(source)) return { expected: 'an iterable or a function that returns one', hint };
  // A retried task reads its records again from the start, which an iterator cannot do.
  const isIterator = /(Iterator|Generator)\]$/.test(Object.prototype.toString.call(source));
  return isIterator ? { expected: 'iterable more than once', hint } : undefined;
}

function checkOutput(value: unknown): Problem | undefined {
  if (isOutputFormat(value)) value.openOutput(); // throws if its options are not for output
  if (isOutputFormat(value) || isCodec(value)) return undefined;
  return {
    expected: 'a codec or an output format',
    given: describeNonOutput(value),
    hint: 'Use csv(), jsonLines() or parquet() for a table, json() without options for lossless output, or another codec.',
  };
}

function checkCodec(value: unknown): Problem | undefined {
  return isCodec(value)
    ? undefined
    : {
        expected: 'a codec',
        hint: 'Use text(), int(), sortableInt(), sortableNumber(), json(), bytes(), tuple() or `{ encode, decode }`.',
      };
}

function hasMethod(value: unknown, method: string): boolean {
  return (
    typeof value === 'object' &&
    value !== null &&
    method in value &&
    typeof Reflect.get(value, method) === 'function'
  );
}

function withoutUndefined(definition: object): Record<string, unknown> {
  return Object.fromEntries(Object.entries(definition).filter(([, value]) => value !== undefined));
}

/** Returns the error for an invalid definition of a job or a pipeline. */
export function definitionError(message: string, hint?: string): LispingError {
  return new LispingError('LISPING_E_JOB_SHAPE', message, { hint });
}
