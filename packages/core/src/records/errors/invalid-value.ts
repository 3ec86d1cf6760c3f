// The error that codecs and folds throw. They do not know which record is being processed, or
// whether they were given a key or a value, so the task catches the error and adds that context.
import { ERRORS, type ErrorCode } from './codes.ts';
import { LispingError } from './lisping-error.ts';

/** A value that a codec or a fold cannot accept. */
export class InvalidValueError extends LispingError {
  readonly problem: string;

  /** @param problem - A clause that can follow a colon, such as `expected a string, got 5`. */
  constructor(
    problem: string,
    hint?: string,
    code: ErrorCode = 'LISPING_E_VALUE',
    cause?: unknown,
  ) {
    super(code, `Invalid value: ${problem}`, { hint, cause });
    this.problem = problem;
  }

  /** Restates the error for a subject such as `key` or `value in reduce()`. */
  about(subject: string, code: ErrorCode = this.code): LispingError {
    // A hint that was only the default of the old code must not hide that of the new one.
    const hint = this.hint === ERRORS[this.code].hint ? undefined : this.hint;
    return new LispingError(code, `Invalid ${subject}: ${this.problem}`, {
      hint,
      cause: this.cause,
    });
  }
}

/** The error for a call to `emit` without a key. */
export function missingKeyError(): InvalidValueError {
  return new InvalidValueError(
    'the key is undefined',
    'Pass a key as the first argument of emit().',
  );
}
