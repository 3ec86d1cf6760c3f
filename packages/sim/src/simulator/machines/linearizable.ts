/**
 * A linearizability checker. A history is linearizable if each call can be given one instant
 * between its start and its response, so that a sequential model gives the same responses in that
 * order. For example, a read may return the old value while a write is under way, but not if it
 * began after that write had returned.
 *
 * The search builds such an order one call at a time, and backtracks when the model rejects a
 * response. It is from J. Wing and C. Gong, "Testing and Verifying Concurrent Objects", 1993, with
 * the memoization from G. Lowe, "Testing for Linearizability", 2017.
 *
 * A wrong history throws, because the failure must name a call, and a returned string or object
 * would be truthy: `keys.every((key) => linearizable(...))` would then pass.
 */
import { formatSeconds, LispingError } from '@lisping/core';
import type { Microseconds } from '@lisping/core/protocol';
import { canonicalText } from './plain-data.ts';
import { formatValue } from './timeline/values.ts';

/** One operation of a client. */
export interface ClientOperation<Input, Output> {
  /** An operation follows its client's completed operations, even if the timestamps are equal. */
  readonly client: string;
  /** The request. */
  readonly input: Input;
  /** The response, or undefined if there was none. */
  readonly output: Output | undefined;
  /** When the client sent the request. */
  readonly began: Microseconds;
  /**
   * When the response arrived. Null if there was none, in which case the operation may or may not
   * have taken effect.
   */
  readonly ended: Microseconds | null;
}

/** The sequential specification of an object. `State` is plain data. */
export interface SequentialModel<State, Input, Output> {
  /** The state before the first operation. */
  readonly initial: State;
  /**
   * The next state, or null if `output` is impossible in `state`. Must not mutate `state`. `output`
   * is undefined for a call that got no response, whose effect the model must then apply without
   * checking the output.
   */
  after(state: State, input: Input, output: Output | undefined): State | null;
  /**
   * Names the object that a call uses, if there are many independent ones, such as the keys of a
   * store. `initial` and `after` then describe one object, and each is checked alone, which is much
   * faster.
   */
  keyOf?(input: Input): unknown;
}

/** A call that got a response. */
export type CompletedCall = ClientOperation<unknown, unknown> & { readonly ended: Microseconds };

/** Thrown by {@link linearizable}. The simulator centers its timeline on the call. */
export class NotLinearizableError extends LispingError {
  readonly call: CompletedCall;
  /** The calls on the same object that began before the response to `call`, in that order. */
  readonly related: readonly ClientOperation<unknown, unknown>[];

  constructor(call: CompletedCall, history: readonly ClientOperation<unknown, unknown>[]) {
    const { client, input, output, began, ended } = call;
    super(
      'LISPING_E_NOT_LINEARIZABLE',
      `${client} called ${formatValue(input)} at ${formatSeconds(began)} and got ${formatValue(output)} at ${formatSeconds(ended)}, which fits no order of the calls`,
    );
    this.call = call;
    this.related = history.filter((other) => other.began <= ended);
  }
}

/**
 * Asserts that the calls can be ordered, each at one instant between its start and its response, so
 * that the model produces their outputs. A call without a response may take effect at any later
 * time, or never. It returns true, so that a check can return its result. The cost is exponential
 * in the number of concurrent calls on one object.
 *
 * @throws LISPING_E_NOT_LINEARIZABLE if there is no such order. The message names the first call
 * that fits none, which is the earliest response that no order gets past, and the error's `call` is
 * that element of `history`.
 *
 * @example
 * const history = [
 *   {
 *     client: 'a',
 *     input: { kind: 'write', value: 1 },
 *     output: null,
 *     began: 0,
 *     ended: 1000,
 *   },
 *   { client: 'b', input: { kind: 'read' }, output: 0, began: 2000, ended: 3000 },
 * ] as const;
 * linearizable(history, registerModel(0));
 * // throws "b called read at 0.002 s and got 0 at 0.003 s, …"
 */
export function linearizable<State, Input, Output>(
  history: readonly ClientOperation<Input, Output>[],
  model: SequentialModel<State, Input, Output>,
): true {
  if (typeof model.after !== 'function')
    throw new LispingError(
      'LISPING_E_USAGE',
      'The model has no "after" function. Pass one such as keyValueModel(), with the parentheses',
    );
  const sorted = history.toSorted((a, b) => a.began - b.began);
  const byObject = Map.groupBy(sorted, ({ input }) => canonicalText(model.keyOf?.(input)));
  let first: NotLinearizableError | null = null;
  for (const calls of byObject.values()) {
    const call = new OrderSearch(calls, model).findUnorderable();
    if (call === null || (first !== null && first.call.ended <= call.ended)) continue;
    first = new NotLinearizableError(call, calls);
  }
  if (first !== null) throw first;
  return true;
}

/**
 * The beginning of an order, given by the model's state after it and by the calls that it lacks.
 */
interface Prefix<State, Call> {
  readonly state: State;
  /** The calls from this index on have not been considered yet. */
  readonly next: number;
  /** The calls before `next` that are not in the order. */
  readonly waiting: readonly Call[];
}

/** A depth-first search for an order of the calls on one object. */
class OrderSearch<State, Input, Output, Call extends ClientOperation<Input, Output>> {
  /** In the order in which they began. */
  private readonly calls: readonly Call[];
  private readonly indices: ReadonlyMap<Call, number>;
  private readonly model: SequentialModel<State, Input, Output>;
  /**
   * The waiting calls of each prefix so far. Prefixes have the same key if they differ only in
   * calls without a response.
   */
  private readonly seen = new Map<string, ReadonlySet<Call>[]>();

  constructor(calls: readonly Call[], model: SequentialModel<State, Input, Output>) {
    this.calls = calls;
    this.indices = new Map(calls.map((call, index) => [call, index]));
    this.model = model;
  }

  /**
   * Returns the call at which the order that got furthest is stuck, or null if an order has all
   * completed calls.
   */
  findUnorderable(): CompletedCall | null {
    let furthest: CompletedCall | null = null;
    const stack = [this.admitCalls({ state: this.model.initial, next: 0, waiting: [] })];
    for (let prefix = stack.pop(); prefix !== undefined; prefix = stack.pop()) {
      const due = firstToEnd(prefix.waiting);
      if (due === null) return null;
      if (furthest === null || due.ended > furthest.ended) furthest = due;
      stack.push(...this.extensionsOf(prefix).reverse());
    }
    return furthest;
  }

  /**
   * Adds the calls that can come next to the waiting ones. A call cannot overtake one that ended
   * before it began.
   */
  private admitCalls(prefix: Prefix<State, Call>): Prefix<State, Call> {
    const waiting = [...prefix.waiting];
    let deadline = firstToEnd(waiting)?.ended ?? Infinity;
    for (let { next } = prefix; ; next++) {
      const call = this.calls[next];
      if (call === undefined || call.began > deadline)
        return { state: prefix.state, next, waiting };
      waiting.push(call);
      deadline = Math.min(deadline, call.ended ?? Infinity);
    }
  }

  /**
   * Returns the new prefixes that are one call longer. Completed calls come first, since the others
   * are rarely needed.
   */
  private extensionsOf({ state, next, waiting }: Prefix<State, Call>): Prefix<State, Call>[] {
    const extensions: Prefix<State, Call>[] = [];
    const unanswered = waiting.filter((call) => !isCompleted(call));
    for (const call of [...waiting.filter(isCompleted), ...unanswered]) {
      if (followsOwnCall(call, waiting)) continue;
      const after = this.stateAfter(state, call);
      if (after === null) continue;
      const rest = waiting.filter((other) => other !== call);
      const extension = this.admitCalls({ state: after, next, waiting: rest });
      if (this.remember(extension)) extensions.push(extension);
    }
    return extensions;
  }

  /**
   * An untyped model may mean to reject an output with false, or by returning nothing. Taken as a
   * state, that would pass.
   */
  private stateAfter(state: State, { input, output }: Call): State | null {
    const after = this.model.after(state, input, output);
    if ((after !== undefined && after !== false) || typeof after === typeof this.model.initial)
      return after;
    throw new LispingError(
      'LISPING_E_USAGE',
      `The model returned ${String(after)} for ${formatValue(input)}. Return null for an impossible output. If this is the next state, wrap the states, as in { value }`,
    );
  }

  /**
   * Returns false if an earlier prefix can be continued in every way that this one can. A call
   * without a response is optional, so to have more of them left is never worse. Without this rule,
   * 30 lost writes would give 2³⁰ prefixes.
   */
  private remember({ state, next, waiting }: Prefix<State, Call>): boolean {
    const completed = waiting.filter(isCompleted).map((call) => this.indices.get(call));
    const key = `${next} ${completed.join()} ${canonicalText(state)}`;
    const earlier = this.seen.get(key) ?? [];
    if (earlier.some((other) => waiting.every((call) => other.has(call)))) return false;
    this.seen.set(key, [...earlier, new Set(waiting)]);
    return true;
  }
}

type AnyCall = ClientOperation<unknown, unknown>;

function isCompleted<Call extends AnyCall>(call: Call): call is Call & CompletedCall {
  return call.ended !== null;
}

function firstToEnd(calls: readonly AnyCall[]): CompletedCall | null {
  let first: CompletedCall | null = null;
  for (const call of calls)
    if (isCompleted(call) && (first === null || call.ended < first.ended)) first = call;
  return first;
}

/**
 * Whether the client began this call at the very time of the response to an earlier one, which is
 * still waiting.
 */
function followsOwnCall(call: AnyCall, waiting: readonly AnyCall[]): boolean {
  const earlier = waiting.slice(0, waiting.indexOf(call));
  return earlier.some(({ client, ended }) => client === call.client && ended === call.began);
}
