/**
 * A linearizability checker. The search is from J. Wing and C. Gong, "Testing and Verifying
 * Concurrent Objects", 1993, with the memoization from G. Lowe, "Testing for Linearizability",
 * 2017.
 */
import type { Microseconds } from '@lisping/protocol';
import { canonicalText } from './plain-data.ts';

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
  /** The next state, or null if `output` is impossible in `state`. Must not mutate `state`. */
  after(state: State, input: Input, output: Output | undefined): State | null;
}

/**
 * Returns true if the operations can be ordered, each at one instant between its start and its end,
 * so that the model produces their outputs. The cost is exponential in the number of concurrent
 * operations, so keep histories to a few dozen.
 *
 * @example
 * const register: SequentialModel<number, number | 'read', number> = {
 *   initial: 0,
 *   after: (state, input, output) =>
 *     input !== 'read' ? input : output === undefined || output === state ? state : null,
 * };
 * const history = [
 *   { client: 'a', input: 1, output: 1, began: 0, ended: 10 },
 *   { client: 'b', input: 'read', output: 0, began: 20, ended: 30 },
 * ] as const;
 * linearizable(history, register); // false: the read misses a completed write
 */
export function linearizable<State, Input, Output>(
  history: readonly ClientOperation<Input, Output>[],
  model: SequentialModel<State, Input, Output>,
): boolean {
  const operations = [...history].sort((a, b) => a.began - b.began);
  const seen = new Set<string>();
  const isDone = operations.map(() => false);

  /** True if an earlier, completed operation of the same client has not been linearized yet. */
  const hasPendingPredecessor = (
    { client, began }: ClientOperation<Input, Output>,
    index: number,
  ): boolean =>
    operations.some(
      (other, at) =>
        at < index &&
        isDone[at] === false &&
        other.client === client &&
        other.ended !== null &&
        other.ended <= began,
    );

  /** True if the remaining operations can be linearized starting from `state`. */
  const search = (state: State): boolean => {
    const remaining = operations.filter((_, index) => isDone[index] === false);
    const firstEnd = remaining.reduce(
      (min, { ended }) => Math.min(min, ended ?? Infinity),
      Infinity,
    );
    if (firstEnd === Infinity) return true; // only operations without a response remain
    const key = `${isDone.map(Number).join('')} ${canonicalText(state)}`;
    if (seen.has(key)) return false;
    seen.add(key);
    return operations.some((operation, index) => {
      const { began, input, output } = operation;
      if (isDone[index] === true || began > firstEnd || hasPendingPredecessor(operation, index))
        return false;
      const next = model.after(state, input, output);
      if (next === null) return false;
      isDone[index] = true;
      if (search(next)) return true;
      isDone[index] = false;
      return false;
    });
  };
  return search(model.initial);
}
