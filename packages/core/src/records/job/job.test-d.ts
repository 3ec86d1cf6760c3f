// Type tests for the inference of a job's key and value types. `npm run types` checks them.
import { bytesCodec } from '../codec/bytes.ts';
import { int } from '../codec/int.ts';
import { json } from '../codec/json.ts';
import { sortableInt } from '../codec/sortable-int.ts';
import { exactSum, type ExactTotal } from '../fold/exact-sum.ts';
import { count } from '../fold/count.ts';
import { sum } from '../fold/sum.ts';
import type { InputFormat } from '../input/format.ts';
import { emitRange } from './emit-range.ts';
import type { Emit } from './functions.ts';
import { job, type Job } from './job.ts';
import { pipeline } from './pipeline.ts';
import type { Untyped } from './untyped.ts';

type Same<A, B> =
  (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
function expectSame<A, B>(_: Same<A, B>): void {}
type TypesOf<J> = J extends Job<infer R, infer K, infer V> ? [R, K, V] : never;
declare const pairs: InputFormat<[string, string]>;

// Inferred from the fold in `combine`.
const byFold = job({
  map(line, emit, context) {
    expectSame<typeof line, string>(true);
    emit(line, 1);
    context.input.offset.toFixed();
    // @ts-expect-error sum takes numbers
    emit(line, 'one');
    // @ts-expect-error a value is missing
    emit(line);
    // @ts-expect-error keys are strings
    emit(1, 1);
  },
  combine: sum,
  reduce(key, values, emit) {
    expectSame<typeof key, string>(true);
    expectSame<typeof values, Iterable<number>>(true);
    emit(key, sum(values));
    emit(key);
  },
});
expectSame<TypesOf<typeof byFold>, [string, string, number]>(true);

job({
  map(line, emit) {
    emit(line, 0.5);
  },
  combine: exactSum,
  reduce(key, values, emit) {
    expectSame<typeof values, Iterable<ExactTotal>>(true);
    emit(key, exactSum(values));
  },
});

job({
  key: int(),
  map(line, emit) {
    emit(line.length, line);
    // @ts-expect-error the key codec takes numbers
    emit(line, line);
  },
  combine: {
    start: () => ({ longest: '' }),
    add: (best, word: string) => (word.length > best.longest.length ? { longest: word } : best),
    merge: (a, b) => (a.longest.length > b.longest.length ? a : b),
  },
  reduce(length, values, emit) {
    expectSame<typeof length, number>(true);
    for (const { longest } of values) emit(length, longest.toUpperCase());
  },
});

// Inferred from the codecs.
const byCodec = job({
  input: pairs,
  key: int(),
  value: json<{ stop: string }>(),
  map([route, stop], emit) {
    expectSame<typeof route, string>(true);
    emit(route.length, { stop });
    // @ts-expect-error the value codec takes objects with a stop
    emit(route.length, { halt: stop });
  },
  combine(key, values, emit) {
    for (const { stop } of values) emit(key, { stop });
    // @ts-expect-error a combine function emits values of V
    emit(key, 'stop');
  },
  reduce(key, values, emit) {
    expectSame<typeof values, Iterable<{ stop: string }>>(true);
    emit(key, count(values));
  },
});
expectSame<TypesOf<typeof byCodec>, [[string, string], number, { stop: string }]>(true);

// Inferred from an annotated `emit`.
const byAnnotation = job({
  map(line, emit: Emit<string, boolean>) {
    expectSame<typeof line, string>(true);
    emit(line, true);
    // @ts-expect-error V is boolean
    emit(line, 1);
  },
  reduce(key, values, emit) {
    expectSame<typeof values, Iterable<boolean>>(true);
    for (const value of values) emit(key, value);
  },
});
expectSame<TypesOf<typeof byAnnotation>, [string, string, boolean]>(true);

// The defaults.
const byDefault = job({
  map(line, emit) {
    emit(line, line.length);
    emit(line);
    // @ts-expect-error keys are strings
    emit(line.length, line);
  },
  reduce(key, values, emit) {
    expectSame<typeof key, string>(true);
    expectSame<typeof values, Iterable<Untyped>>(true);
    emit(key, count(values));
  },
});
expectSame<TypesOf<typeof byDefault>, [string, string, Untyped]>(true);

// Records come from the format or from the source.
job({
  source: [1, 2, 3],
  map(record, emit) {
    expectSame<typeof record, number>(true);
    emit('sum', record);
  },
  combine: sum,
  reduce(key, values, emit) {
    emit(key, sum(values));
  },
});

// Map-only.
const mapOnly = job({
  map(line, emit) {
    emit(line);
  },
});
expectSame<TypesOf<typeof mapOnly>, [string, string, Untyped]>(true);

// With sortValues, values are strings unless there is a codec.
const sorted = job({
  sortValues: true,
  map(line, emit) {
    emit(line, 'text');
  },
  reduce(key, values, emit) {
    for (const value of values) expectSame<typeof value, string>(true);
    emit(key);
  },
});
expectSame<TypesOf<typeof sorted>, [string, string, string]>(true);
job({
  sortValues: true,
  map(line, emit) {
    // @ts-expect-error a number needs a sortable codec
    emit(line, 1);
  },
  reduce() {},
});
const numbers = job({
  sortValues: true,
  value: sortableInt(),
  map(line, emit) {
    emit(line, 1);
  },
  reduce() {},
});
expectSame<TypesOf<typeof numbers>, [string, string, number]>(true);

// Invalid definitions.
// @ts-expect-error a job without map or reduce
job({});
// @ts-expect-error count is not a fold
job({ map() {}, combine: count, reduce() {} });
// @ts-expect-error a combiner without a reducer
job({ map() {}, combine: sum });
// @ts-expect-error an unknown property
job({ map() {}, reducer() {} });
// @ts-expect-error a partition is a number
job({ map() {}, reduce() {}, partition: (key) => key });
// @ts-expect-error a map-only job has no reduces
job({ map() {}, reduces: 3 });

// emitRange requires byte keys.
job({
  key: bytesCodec,
  map(line, emit, context) {
    const bytes = new Uint8Array(line.length);
    emitRange(emit, bytes, 0, context.task, 1);
    // @ts-expect-error sum takes numbers
    emitRange(emit, bytes, 0, 1, 'one');
    // @ts-expect-error the source must be a Uint8Array
    emitRange(emit, line, 0, 1, 1);
  },
  combine: sum,
  reduce() {},
});
job({
  map(line, emit: Emit<string, number>) {
    // @ts-expect-error keys are strings
    emitRange(emit, new Uint8Array(line.length), 0, 1, 1);
  },
  reduce() {},
});

// Adjacent jobs of a pipeline must fit.
const counts = job({
  map: (line, emit) => emit(line, 1),
  combine: sum,
  reduce: (word, values, emit: Emit<string, number>) => emit(word, sum(values)),
});
const swap = job({
  map: ([word, n]: [string, number], emit: Emit<number, string>) => emit(n, word),
});
const group = job({ reduce: (n: number, words: Iterable<string>, emit) => emit(n, [...words]) });
pipeline([counts, swap, group]);
pipeline([counts, byCodec]);
// @ts-expect-error the keys are strings
pipeline([counts, group]);
// @ts-expect-error the records are pairs, not lines
pipeline([counts, mapOnly]);
