// The two steps of `tryMap()`. `tryMap` produces an outcome for each row, and the outcomes are
// stored. `outcome` then extracts either the accepted or the rejected rows.
import { describeThrown, InvalidValueError, isLispingError, withPath } from '@lisping/core';
import { wellFormed, type RejectedRow } from '../logical/rejected.ts';
import type { OutcomeNode, TryMapNode } from '../logical/nodes.ts';
import type { Call, Operator } from './operator.ts';
import type { Step } from './task.ts';

/**
 * The result for an accepted row, wrapped in an array to tell it from the object that describes a
 * rejected row.
 */
export type Outcome = [result: unknown] | RejectedRow<unknown>;

/** The result of one call of the user's function, or the reason why it threw. */
type Attempt = { readonly result: unknown } | { readonly reason: string };

export function tryMap(operator: Operator, { f, warns, needsValidRows }: TryMapNode): Step {
  const attempt: Call = (row, context): Attempt => {
    let result: unknown;
    try {
      result = f(row as never, context as never);
    } catch (thrown) {
      if (!isAboutRow(thrown)) throw operator.threw(thrown, row);
      return { reason: wellFormed(reasonOf(thrown)) };
    }
    if (typeof result === 'object') operator.rejectPromise(result);
    return { result };
  };
  const call = operator.bind(f, attempt);
  return (push, task) => {
    const pushResult = (result: unknown): void => {
      try {
        push([result] satisfies Outcome);
      } catch (error) {
        throw withPath(error, result); // the path must not include the outcome's array
      }
    };
    return (row) => {
      const tried = call(row, task.context) as Attempt; // `call` returns the result of `attempt`
      if (needsValidRows) task.report('triedRows', 1);
      if ('result' in tried) return operator.pass(tried.result, pushResult);
      task.report('rejectedRecords', 1);
      task.rows.rejected++;
      if (warns)
        task.warn?.(
          'LISPING_W_REJECTED_UNUSED',
          `tryMap() rejected a row, and no output has it: ${tried.reason}`,
        );
      push({ ...task.place(), row, reason: tried.reason } satisfies Outcome);
    };
  };
}

export function outcome({ keeps }: OutcomeNode): Step {
  return (push) => (each) => {
    if (isAccepted(each) && keeps === 'rows') push(each[0]);
    if (!isAccepted(each) && keeps === 'rejected') push(each);
  };
}

/**
 * Returns true if an outcome of `tryMap` or `tryRead` holds a row, and false if it is a rejection.
 */
export function isAccepted(each: unknown): each is [result: unknown] {
  return Array.isArray(each);
}

/**
 * Matches the errors for an exhausted stack or memory, which depend on the host and not on the row.
 */
const EXHAUSTED = /^(?:Maximum call stack size exceeded|Array buffer allocation failed)/;

/**
 * Returns true if an error should reject the row, and false if it should fail the run. A mistake in
 * the program or its arguments fails the run, and so does any error that depends on the host.
 */
function isAboutRow(thrown: unknown): boolean {
  if (isLispingError(thrown)) return thrown instanceof InvalidValueError;
  if (thrown instanceof RangeError) return !EXHAUSTED.test(thrown.message);
  const isOfSystem = thrown instanceof Error && 'syscall' in thrown;
  return !isOfSystem && !(thrown instanceof ReferenceError);
}

/**
 * Returns the `reason` of a rejected row. It can be written to an output, so it must be the same on
 * every host.
 */
function reasonOf(thrown: unknown): string {
  if (thrown instanceof TypeError) return withoutCode(thrown.message);
  if (thrown instanceof Error) return thrown.message;
  return typeof thrown === 'string' ? thrown : describeThrown(thrown);
}

/**
 * Removes the source code that V8 quotes in some messages, because that code may differ between the
 * hosts' bundles.
 */
function withoutCode(message: string): string {
  return message
    .replace(/^.* is not (a function|a constructor|iterable).*$/s, 'A value is not $1')
    .replace(/^Cannot destructure .* as it is (\w+)\.$/s, 'Cannot destructure $1');
}
