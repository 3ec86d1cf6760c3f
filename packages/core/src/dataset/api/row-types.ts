// Lets the compiler reject a result that cannot be a row. For
// `{ agent: { vendor: string | undefined } }`, the error says "row.agent.vendor may be undefined:
// use ?? null". A type that leaves the answer open is accepted, and the run checks the values.
import type { Scalar } from './key-types.ts';

/**
 * `unknown` if `U` can be a row, and otherwise a type that nothing has, whose text names the
 * problem. A problem that the type of the `Input` already has is ignored, since a function such as
 * `(row) => ({ ...row })` does not cause it.
 */
export type ValidRow<U, Input = never> = NoInfer<Verdict<NewProblems<U, Input>>>;

/**
 * Like `ValidRow`, for a result that may never be stored. It accepts an instance of a class inside
 * the row, as in `{ words: new Set() }`, which the next step can consume.
 */
export type ValidIntermediateRow<U, Input> = NoInfer<
  Verdict<Exclude<NewProblems<U, Input>, NestedInstance>>
>;

type NestedInstance = `${'.' | '[]'}${string}${IsCollection | HasMethods}`;
type IsCollection = ' is a Set or a Map: use [...value]';
type HasMethods = ' has methods: use a plain object with only data';

/**
 * Searches the type of the input only if the result has a problem, which saves the compiler's time.
 */
type NewProblems<U, Input> = [Problems<U>] extends [never]
  ? never
  : Exclude<Problems<U>, Problems<Input>>;

/**
 * In a generic function the condition stays unresolved, and nothing is assignable to such a type. A
 * property of it, however, accepts what either branch accepts, which here is everything.
 */
type Verdict<Found> = ([Found] extends [never]
  ? { verdict: unknown }
  : { verdict: InvalidRow<`row${Found & string}`> })['verdict'];

/**
 * Shows a message. A bare string would vanish from the error, since `number & 'text'` is `never`.
 */
interface InvalidRow<Message> {
  readonly invalidRow: Message;
}

/** The number of levels that are checked. The limit ends the search in a recursive type. */
type DepthMax = 5;
type Callable = (...args: never) => unknown;

/**
 * The union of the problems of a value, each after its path. `Depth` has one item for each
 * enclosing level.
 */
type Problems<V, Depth extends 0[] = []> = Depth['length'] extends DepthMax
  ? never
  : IsUntyped<V> extends true
    ? never
    : V extends Scalar | Uint8Array
      ? never
      : V extends void
        ? ' may be undefined: use ?? null'
        : V extends symbol | Callable
          ? ' is a function or a symbol, which a row cannot hold'
          : ObjectProblems<V, [...Depth, 0]>;

/**
 * True for `unknown` and `any`. The brackets matter for a value from a module without declarations:
 * without them, its special `any` would become the result of the condition.
 */
type IsUntyped<V> = [unknown] extends [V] ? true : false;

type ObjectProblems<V, Depth extends 0[]> = V extends readonly unknown[]
  ? `[]${Problems<Item<V>, Depth>}`
  : V extends Promise<unknown>
    ? ' is a promise: the function must be synchronous'
    : V extends Iterable<unknown> & { readonly size: number }
      ? IsCollection
      : [MethodNames<V>] extends [never]
        ? PropertyProblems<V, Depth>
        : HasMethods;

/**
 * The type of an array's items. `V[number]` includes `undefined` both for `[1, undefined]`, which
 * holds that value, and for `[1, 2?]`, whose item is just absent. `Required` leaves the first tuple
 * as it is, which tells them apart.
 */
type Item<V extends readonly unknown[]> = V extends Required<V> ? V[number] : OptionalItem<V>;

/**
 * The items of an array that `Required` changes. A plain array such as `(1 | undefined)[]` really
 * holds `undefined`, and is recognized by accepting any array of its items. Anything else is a
 * tuple with optional items.
 */
type OptionalItem<V extends readonly unknown[]> = V[number][] extends V
  ? V[number]
  : Exclude<V[number], undefined>;

/** The names of an object's properties, except for those that every plain object inherits. */
type Names<V> = Exclude<keyof V, symbol | keyof typeof Object.prototype>;

/** The type of a property. One that is optional, or has an index signature, may just be absent. */
type Property<V, N extends keyof V> =
  {} extends Pick<V, N> ? Exclude<V[N], undefined | Callable> : V[N];

/**
 * The names of the properties that are functions. `any` and `never` also extend `Callable`. Unlike
 * a function they extend `null` too, so the first condition excludes them.
 */
type MethodNames<V, N = Names<V>> = N extends keyof V
  ? [Property<V, N>] extends [null]
    ? never
    : [Property<V, N>] extends [Callable]
      ? N
      : never
  : never;

type PropertyProblems<V, Depth extends 0[], N = Names<V>> = N extends keyof V & (string | number)
  ? `.${N}${Problems<Property<V, N>, Depth>}`
  : never;
