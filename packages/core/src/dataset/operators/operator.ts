// Calls the user's functions on behalf of one dataset method, and adds the method's name and call
// site to errors.
//
// In an "audit", which `lisping check` runs, an auditor also watches each real call, and tests the
// function with extra calls, named "probes". Outside an audit, the functions are called directly.
import {
  describeThrown,
  describeValue,
  InvalidValueError,
  isLispingError,
  isRowLike,
  recordText,
  shorten,
  validateRow,
  type ErrorCode,
  type LispingError,
} from '@lisping/core';
import { specialize } from '@lisping/core/formats';
import type { RowContext } from '../api/context-types.ts';
import { callError, restateInvalid, type MethodCall } from '../logical/call.ts';
import type { PairFunction, RowFunction } from '../logical/expressions.ts';
import type { AnyFunction, FunctionDetails, FunctionRegistry, Watch } from './function-registry.ts';

export type Call = (row: unknown, context?: RowContext) => unknown;
/** Passes a row to the next operator. */
export type Push = (row: unknown) => void;

export type Pair = readonly [row: unknown, other: unknown];

const SHOWN_LENGTH = 200;

export type CreateOperator = (call: MethodCall) => Operator;

/** Calls a function that returns rows, and passes them on. */
export type CallEach = (row: unknown, context: RowContext, push: Push) => void;

export class Operator {
  readonly #call: MethodCall;
  readonly #registry: FunctionRegistry | undefined;

  /** `registry` is present only in an audit. */
  constructor(call: MethodCall, registry?: FunctionRegistry) {
    this.#call = call;
    this.#registry = registry;
  }

  /** The method, such as `filter`. */
  get name(): string {
    return this.#call.method;
  }

  error(code: ErrorCode, message: string, hint?: string, cause?: unknown): LispingError {
    return callError(this.#call, code, message, { hint, cause });
  }

  /**
   * Wraps a user's function that returns one result per row, adding error handling and auditing. A
   * caller that passes `call` does its own error handling.
   */
  bind(f: RowFunction, call: Call = this.#specialize(f)): Call {
    const watch = this.audit(f, {
      unit: 'row',
      probe: ({ row, context }, onResult) => onResult(call(row, context as RowContext | undefined)),
    });
    return watch === undefined
      ? call
      : (row, context) => watch({ row, context }, () => call(row, context));
  }

  /**
   * Like `bind`, for a function of two rows. The result takes them as one pair, since errors and
   * `lisping check` show a single value as a function's input.
   */
  bindPair(f: PairFunction): (pair: Pair) => unknown {
    const spread = specialize(
      String(f),
      (own: PairFunction) => (pair: Pair) => own(pair[0], pair[1]),
    );
    return this.bind(f, this.#specialize(spread(f), `pair ${String(f)}`));
  }

  /** Like `bind`, for a function that returns an iterable of rows. */
  bindEach(f: RowFunction): CallEach {
    const watch = this.audit(f, {
      unit: 'row',
      probe: ({ row, context }, onResult) => this.each(f, row, context as RowContext, onResult),
    });
    if (watch === undefined) return (row, context, push) => this.each(f, row, context, push);
    return (row, context, push) =>
      watch({ row, context }, () => this.each(f, row, context, this.unwatched(push)));
  }

  /**
   * Registers a user's function with the auditor and returns its `Watch`, or undefined outside an
   * audit. The probe in `details` receives the context of a real invocation, or a copy of that
   * context.
   */
  audit(f: AnyFunction, details: FunctionDetails): Watch | undefined {
    if (this.#call.isFunctionGenerated) return undefined;
    return this.#registry?.add(this.#call, f, details);
  }

  /**
   * Wraps `push` so that the auditor does not attribute the work of later operators to the watched
   * function.
   */
  unwatched(push: Push): Push {
    const auditor = this.#registry?.auditor;
    return auditor === undefined ? push : (row) => auditor.outside(() => push(row));
  }

  /**
   * Returns an iterator over a group's values, whose work the auditor does not attribute to the
   * watched function.
   */
  unwatchedValues<T>(values: Iterable<T, undefined>): Iterator<T, undefined> {
    const auditor = this.#registry?.auditor;
    if (auditor === undefined) return values[Symbol.iterator]();
    const iterator = auditor.outside(() => values[Symbol.iterator]());
    return { next: () => auditor.outside(() => iterator.next()) };
  }

  /**
   * Returns the equivalent of `call` for `f` alone, compiled separately so that V8 can inline `f`.
   */
  #specialize(f: RowFunction, source = String(f)): Call {
    const createCall = specialize(
      source,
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

  /** @throws `LISPING_E_ASYNC` if a user's function has returned a promise. */
  rejectPromise(result: object | null): void {
    if (typeof (result as PromiseLike<unknown> | null)?.then === 'function')
      throw this.#asyncError('a Promise');
  }

  /**
   * Calls a user's function with error handling. An audit sees the call only if the caller wraps it
   * in a `Watch`.
   */
  call(f: RowFunction, row?: unknown, context?: RowContext): unknown {
    let result: unknown;
    try {
      result = f(row as never, context as never);
    } catch (cause) {
      throw this.threw(cause, row);
    }
    if (typeof result === 'object') this.rejectPromise(result);
    return result;
  }

  /**
   * Like `call`, for a function that takes no row. An audit blocks its side effects, and locates a
   * hang in it.
   */
  callWithoutRow(f: () => unknown): unknown {
    const auditor = this.#registry?.auditor;
    if (auditor === undefined) return this.call(f);
    return auditor.asUserCode(this.#call.site, () => this.call(f));
  }

  /** Like `call`, but passes on each row of the iterable that the function returns. */
  each(f: RowFunction, row: unknown, context: RowContext, push: Push): void {
    const rows = this.#iterable(this.call(f, row, context));
    try {
      for (const result of rows) this.pass(result, push);
    } catch (cause) {
      throw this.threw(cause, row); // the body of a generator runs here
    }
  }

  /**
   * Pushes a row that this operator created. If the row is invalid or cannot be encoded, the error
   * names this operator.
   */
  pass(row: unknown, push: Push): void {
    try {
      if (!isRowLike(row)) validateRow(row);
      push(row);
    } catch (error) {
      throw this.invalid('row', error);
    }
  }

  /** Attributes an `InvalidValueError` to this operator. Returns any other error unchanged. */
  invalid(what: 'key' | 'row' | 'value', error: unknown): unknown {
    return restateInvalid(this.#call, what, error);
  }

  /**
   * Wraps what a user's function threw in a `LISPING_E_JOB_THREW`. Lisping's errors, except invalid
   * values, are kept.
   */
  threw(cause: unknown, row: unknown): unknown {
    if (isLispingError(cause) && !(cause instanceof InvalidValueError)) return cause;
    const onRow = row === undefined ? '' : `, on ${showRow(row)}`;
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

/** Returns a row or a key as text for a message. */
export function showRow(row: unknown, maxLength: number = SHOWN_LENGTH): string {
  return shorten(typeof row === 'string' ? JSON.stringify(row) : recordText(row), maxLength);
}
