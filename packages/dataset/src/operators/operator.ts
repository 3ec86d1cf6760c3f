// Calls the user's functions for one method call, and gives their errors its name and place.
import {
  describeThrown,
  describeValue,
  encodeRow,
  InvalidValueError,
  isLispingError,
  isRowLike,
  recordText,
  shorten,
  type ErrorCode,
  type LispingError,
} from '@lisping/core';
import { specialize } from '@lisping/formats';
import type { RowContext } from '../api/types.ts';
import { callError, restateInvalid, type MethodCall } from '../logical/call.ts';
import type { RowFunction } from '../logical/expressions.ts';

export type Call = (row: unknown, context?: RowContext) => unknown;
export type Push = (row: unknown) => void;

const SHOWN_LENGTH = 200;

/** Creates the operator for a call. All operators of a job are audited, or none. */
export type CreateOperator = (call: MethodCall) => Operator;

export class Operator {
  /** For `lisping check`: each function runs twice, and must not modify its row. */
  readonly isAudited: boolean;
  readonly #call: MethodCall;

  constructor(call: MethodCall, { isAudited }: { readonly isAudited: boolean }) {
    this.#call = call;
    this.isAudited = isAudited;
  }

  /** The method, such as `filter`. */
  get name(): string {
    return this.#call.method;
  }

  error(code: ErrorCode, message: string, hint?: string, cause?: unknown): LispingError {
    return callError(this.#call, code, message, { hint, cause });
  }

  /** Returns `call` for one function, as code into which V8 can inline that function. */
  bind(f: RowFunction): Call {
    if (this.isAudited) return (row, context) => this.call(f, row, context);
    const createCall = specialize(
      String(f),
      (operator: Operator, own: RowFunction): Call =>
        (row, context) => {
          let result: unknown;
          try {
            result = own(row as never, context as never);
          } catch (cause) {
            throw operator.threw(cause, row);
          }
          if (typeof result === 'object') operator.rejectPromise(result);
          return result;
        },
    );
    return createCall(this, f);
  }

  rejectPromise(result: object | null): void {
    if (typeof (result as PromiseLike<unknown> | null)?.then === 'function')
      throw this.#asyncError('a Promise');
  }

  /** Calls a function of the user's that must be pure. */
  call(f: RowFunction, row: unknown, context?: RowContext): unknown {
    const result = this.callOnce(f, row, context);
    if (!this.isAudited) return result;
    const silent: unknown = context && Object.create(context, { counter: { value() {} } });
    const [first, again] = [result, this.callOnce(f, row, silent as RowContext)];
    if (snapshotOf(first) === snapshotOf(again)) return result;
    const message = `${this.name}() gave ${show(first)} and then ${show(again)} for the same row, ${show(row)}`;
    throw this.error('LISPING_E_IMPURE', message);
  }

  /** Calls a function of the user's that may change something other than the row, if it has one. */
  callOnce(f: RowFunction, row?: unknown, context?: RowContext): unknown {
    const before = this.isAudited && { snapshot: snapshotOf(row), text: recordText(row) };
    let result: unknown;
    try {
      result = f(row as never, context as never);
    } catch (cause) {
      throw this.threw(cause, row);
    }
    if (typeof result === 'object') this.rejectPromise(result);
    if (before && before.snapshot !== snapshotOf(row))
      throw this.error(
        'LISPING_E_ROW_MODIFIED',
        `${this.name}() changed the row ${showChange(before.text, recordText(row))}`,
      );
    return result;
  }

  /** Passes on each row of the iterable that a function returns. */
  each(f: RowFunction, row: unknown, context: RowContext, push: Push): void {
    const listed: RowFunction = (...args) => [...this.#iterable(f(...args))];
    const rows = this.#iterable(this.call(this.isAudited ? listed : f, row, context));
    try {
      for (const result of rows) this.pass(result, push);
    } catch (cause) {
      throw this.threw(cause, row); // the body of a generator runs here
    }
  }

  /** Passes on a new row. It is blamed if that row later cannot be encoded. */
  pass(row: unknown, push: Push): void {
    try {
      if (!isRowLike(row)) encodeRow(row);
      push(row);
    } catch (error) {
      throw this.invalid('row', error);
    }
  }

  invalid(what: 'key' | 'row' | 'value', error: unknown): unknown {
    return restateInvalid(this.#call, what, error);
  }

  threw(cause: unknown, row: unknown): unknown {
    if (isLispingError(cause) && !(cause instanceof InvalidValueError)) return cause;
    const onRow = row === undefined ? '' : `, on ${show(row)}`;
    const message = `${this.name}() threw ${describeThrown(cause)}${onRow}`;
    const hint = isLispingError(cause) ? cause.hint : undefined;
    return this.error('LISPING_E_JOB_THREW', message, hint, cause);
  }

  #asyncError(result: string): LispingError {
    const hint = 'The functions of a dataset must be synchronous. Remove `async`.';
    return this.error('LISPING_E_ASYNC', `The function of ${this.name}() returned ${result}`, hint);
  }

  #iterable(result: unknown): Iterable<unknown> {
    if (typeof result === 'object' && result !== null && Symbol.iterator in result)
      return result as Iterable<unknown>;
    if (Symbol.asyncIterator in Object(result)) throw this.#asyncError('an async generator');
    const message = `The function of ${this.name}() returned ${describeValue(result)}`;
    throw this.error(
      'LISPING_E_ROW',
      message,
      'Return an array of rows, or use a synchronous generator.',
    );
  }
}

function show(row: unknown): string {
  return shorten(typeof row === 'string' ? JSON.stringify(row) : recordText(row), SHOWN_LENGTH);
}

/** Leaves out a long common start, which would hide the change. */
function showChange(before: string, after: string): string {
  let same = 0;
  while (same < before.length && before[same] === after[same]) same++;
  const start = same < SHOWN_LENGTH / 2 ? 0 : same - SHOWN_LENGTH / 4;
  return [before, after]
    .map((text) => (start > 0 ? '…' : '') + shorten(text.slice(start), SHOWN_LENGTH))
    .join(' to ');
}

function snapshotOf(value: unknown): string {
  try {
    return encodeRow(value);
  } catch {
    return recordText(value);
  }
}
