// The two steps of `tryMap`. The first gives an outcome for each row, which is stored. The second takes
// one kind of outcome.
import { describeThrown, InvalidValueError, isLispingError } from '@lisping/core';
import { wellFormed, type RejectedRow } from '../logical/rejected.ts';
import type { OutcomeNode, TryMapNode } from '../logical/nodes.ts';
import type { Call, Operator } from './operator.ts';
import type { Step } from './task.ts';

type Outcome = [result: unknown] | RejectedRow<unknown>;

/** What one call of the function gives. */
type Attempt = { readonly result: unknown } | { readonly reason: string };

export function tryMap(operator: Operator, { f, warns }: TryMapNode): Step {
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
    const pushResult = (result: unknown): void => push([result] satisfies Outcome);
    return (row) => {
      const tried = call(row, task.context) as Attempt; // `call` only watches `attempt`
      if ('result' in tried) return operator.pass(tried.result, pushResult);
      task.report('rejectedRecords', 1);
      if (warns)
        task.warn?.('LISPING_W_REJECTED_UNUSED', `tryMap() dropped a row: ${tried.reason}`);
      push({ ...task.place(), row, reason: tried.reason } satisfies Outcome);
    };
  };
}

export function outcome({ keeps }: OutcomeNode): Step {
  return (push) => (each) => {
    const isAccepted = Array.isArray(each);
    if (isAccepted && keeps === 'rows') push(each[0]);
    if (!isAccepted && keeps === 'rejected') push(each);
  };
}

/** These depend on the stack and the memory of the host. */
const EXHAUSTED = /^(?:Maximum call stack size exceeded|Array buffer allocation failed)/;

/** False for a mistake in the program or its arguments, and for anything that depends on the host. */
function isAboutRow(thrown: unknown): boolean {
  if (isLispingError(thrown)) return thrown instanceof InvalidValueError;
  if (thrown instanceof RangeError) return !EXHAUSTED.test(thrown.message);
  const isOfSystem = thrown instanceof Error && 'syscall' in thrown;
  return !isOfSystem && !(thrown instanceof ReferenceError);
}

function reasonOf(thrown: unknown): string {
  if (thrown instanceof TypeError) return withoutCode(thrown.message);
  if (thrown instanceof Error) return thrown.message;
  return typeof thrown === 'string' ? thrown : describeThrown(thrown);
}

/** V8 quotes code in some messages, and the bundle for another host may spell that code differently. */
function withoutCode(message: string): string {
  return message
    .replace(/^.* is not (a function|a constructor|iterable).*$/s, 'A value is not $1')
    .replace(/^Cannot destructure .* as it is (\w+)\.$/s, 'Cannot destructure $1');
}
