// Turns exceptions in a task into errors that identify the current record. It remembers the first
// failure, so the task fails even if the job's code catches the error and continues.
import type { Role } from '../codec/codec.ts';
import { isVerdict } from '../errors/codes.ts';
import { describeValue } from '../errors/describe.ts';
import { isLispingError, LispingError } from '../errors/lisping-error.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { threwError, type Thrower } from '../errors/threw.ts';
import { recordAt, type Position } from './position.ts';
import type { TaskConfig } from './config.ts';

/** Tracks the first failure of an attempt. The caller throws the returned errors. */
export class FailureTracker {
  first: LispingError | null = null;
  #hasRecord = true;
  readonly #position: Position;
  readonly #onLate: TaskConfig['onLate'];

  constructor(position: Position, onLate: TaskConfig['onLate']) {
    this.#position = position;
    this.#onLate = onLate;
  }

  /** Attaches the current record to `error` and stores it, unless there was an earlier failure. */
  record(error: LispingError): LispingError {
    const isAboutRecord = this.#hasRecord && !isVerdict(error.code);
    this.first ??= isAboutRecord ? error.with({ record: recordAt(this.#position) }) : error;
    return this.first;
  }

  /** Like `record`, for an error that the current record has not caused. */
  recordForTask(error: LispingError): LispingError {
    return (this.first ??= error);
  }

  /** Records that a job function threw. */
  threw(functionName: Thrower, cause: unknown): LispingError {
    if (this.first !== null) return this.first;
    // The function called a fold, such as `sum(values)`, on a value that the fold rejects.
    if (cause instanceof InvalidValueError)
      return this.record(cause.about(`value in ${functionName}()`));
    if (isLispingError(cause)) return this.record(cause);
    return this.record(threwError(functionName, cause));
  }

  /** Records that a key or value could not be encoded or decoded. */
  encodingFailed(role: Role, cause: unknown): LispingError {
    return this.rejectedOrThrew(role, 'codec', cause);
  }

  /** Records an invalid key or value, or else an exception in `functionName`. */
  rejectedOrThrew(role: Role, functionName: Thrower, cause: unknown): LispingError {
    if (this.first !== null) return this.first;
    if (!(cause instanceof InvalidValueError)) return this.threw(functionName, cause);
    const isKey = role === 'key' && cause.code === 'LISPING_E_VALUE';
    return this.record(cause.about(role, isKey ? 'LISPING_E_KEY' : cause.code));
  }

  /**
   * Records a call from a timer or promise after the job's function returned. The record is unknown
   * by then. The host is notified as well, because the caller may swallow the error.
   */
  lateCall(functionName: string, called = 'emit'): LispingError {
    this.first ??= new LispingError(
      'LISPING_E_ASYNC',
      `${called}() was called after ${functionName}() had returned`,
      {
        hint: 'Use emit and context only during the call that received them, not from a timer, a promise or a later task.',
      },
    );
    this.#onLate?.(this.first);
    return this.first;
  }

  /** Calls a setup or cleanup function. Its failures do not belong to any record. */
  callHook(functionName: Thrower, call: () => unknown): void {
    this.#hasRecord = false;
    try {
      this.check(functionName, call());
    } catch (cause) {
      throw this.threw(functionName, cause);
    } finally {
      this.#hasRecord = true;
    }
  }

  /** Called after a job function returns. Rethrows a swallowed failure; rejects async results. */
  check(functionName: string, result: unknown): void {
    if (this.first !== null) throw this.first;
    if (typeof result !== 'object' || result === null) return;
    if ('then' in result || 'next' in result) {
      throw this.record(
        new LispingError('LISPING_E_ASYNC', `${functionName}() returned ${describeValue(result)}`),
      );
    }
  }
}
