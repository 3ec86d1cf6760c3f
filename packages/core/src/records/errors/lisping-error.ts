// Lisping's error class. It is recognized by a registered symbol rather than `instanceof`, because
// a job file and its host may each load their own copy of this module.
import { shorten } from '../strings.ts';
import { ERRORS, type ErrorCode } from './codes.ts';

const BRAND = Symbol.for('lisping.error');
const TEXT_LENGTH_MAX = 200;

/** Identifies the record or key that caused an error. */
export interface RecordRef {
  /** An error in a reduce or combine function has a `key`. */
  readonly kind: 'record' | 'key';
  /** The input path of a record. For a key, the task, such as `reduce-3`. */
  readonly input: string;
  /** The record's byte offset in the input, or the key's index in the task. */
  readonly offset: number;
  /** The text of the record or key. A long one is truncated. */
  readonly text: string;
}

export const JOB_FUNCTIONS = [
  'source',
  'mapSetup',
  'map',
  'mapCleanup',
  'combine',
  'partition',
  'reduceSetup',
  'reduce',
  'reduceCleanup',
  'final',
] as const;

/** A function of a `job()`. */
export type JobFunction = (typeof JOB_FUNCTIONS)[number];

/** A location in the user's source. Lines and columns start at 1. */
export interface SourceRef {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /**
   * The position inside an installed package at which the event happened, if the user's line has
   * only called that package. If no line of the user is known, both positions are the same,
   * which `isOnlyInLibrary` tests.
   */
  readonly library?: { readonly file: string; readonly line: number; readonly column: number };
}

/** One of the passes of a program that has several. */
export interface PassRef {
  /** Its position in the order of execution, starting at 0. */
  readonly index: number;
  /** The name of its job. */
  readonly name: string;
  /** In a loop, how often it has started, including this time. */
  readonly round?: number;
}

/** Returns the number and name of a pass for users, such as `2: ranking` or `2 of 3: ranking`. */
export function describePass({ index, name, round }: PassRef, total?: number): string {
  return `${index + 1}${total === undefined ? '' : ` of ${total}`}: ${name}${round === undefined ? '' : ` (round ${round})`}`;
}

/** The optional parts of an error. `hint` overrides the code's default hint. */
export interface ErrorDetails {
  readonly hint?: string | undefined;
  readonly where?: SourceRef | undefined;
  readonly record?: RecordRef | undefined;
  readonly functionName?: JobFunction | undefined;
  readonly printed?: string | undefined;
  readonly pass?: PassRef | undefined;
  readonly lockId?: string | undefined;
  readonly cause?: unknown;
}

/** The serialized form of an error, as printed by `--json`. */
export interface ErrorReport {
  /** Stable across versions, so programs should match on it instead of on `message`. */
  readonly code: ErrorCode;
  /** What went wrong. */
  readonly message: string;
  /** How to fix it. */
  readonly hint: string;
  /** The location in the job's source, if it is known. */
  readonly where?: SourceRef;
  /** The record or key that was being processed, if it is known. */
  readonly record?: RecordRef;
  /** For `LISPING_E_JOB_THREW` in a `job()`: the function that threw. */
  readonly functionName?: JobFunction;
  /**
   * The last lines that the failed attempt printed, if it ran on a live cluster, or died on Hadoop
   * without a report.
   */
  readonly printed?: string;
  /** The pass that failed, if the program has several. */
  readonly pass?: PassRef;
  /** For `LISPING_E_TABLE_LOCKED`: the id to pass to `lisping repair --take-over`. */
  readonly lockId?: string;
}

/**
 * An error with a stable `code`, a `message` that states the problem and a `hint` on how to fix it.
 *
 * @example
 * throw new LispingError('LISPING_E_INPUT_MISSING', 'Input not found: data.txt');
 */
export class LispingError extends Error {
  /** Always `LispingError`. */
  override readonly name: string = 'LispingError';
  /** Stable across versions, so programs should match on it instead of on `message`. */
  readonly code: ErrorCode;
  /** How to fix the problem. */
  readonly hint: string;
  /** The location in the job's source, if it is known. */
  declare readonly where?: SourceRef;
  /** The record or key that was being processed, if it is known. */
  declare readonly record?: RecordRef;
  /** For `LISPING_E_JOB_THREW` in a `job()`: the function that threw. */
  declare readonly functionName?: JobFunction;
  /**
   * The last lines that the failed attempt printed, if it ran on a live cluster, or died on Hadoop
   * without a report.
   */
  declare readonly printed?: string;
  /** The pass that failed, if the program has several. */
  declare readonly pass?: PassRef;
  /** For `LISPING_E_TABLE_LOCKED`: the id to pass to `lisping repair --take-over`. */
  declare readonly lockId?: string;

  /** Without a hint in `details`, the code's default applies. */
  constructor(code: ErrorCode, message: string, details: ErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    Object.defineProperty(this, BRAND, { value: true }); // non-enumerable, so it is not printed
    this.code = code;
    this.hint = details.hint ?? ERRORS[code].hint;
    if (details.where !== undefined) this.where = details.where;
    if (details.record !== undefined) this.record = truncateRecord(details.record);
    if (details.functionName !== undefined) this.functionName = details.functionName;
    if (details.printed !== undefined) this.printed = details.printed;
    if (details.pass !== undefined) this.pass = details.pass;
    if (details.lockId !== undefined) this.lockId = details.lockId;
  }

  /** Rebuilds an error from the plain data of `toJSON`. */
  static from({ code, message, ...details }: ErrorReport): LispingError {
    return new LispingError(code, message, details);
  }

  /** The exit code of a command that fails with this error. */
  get exit(): (typeof ERRORS)[ErrorCode]['exit'] {
    return ERRORS[this.code].exit;
  }

  /**
   * Returns a copy with a missing `where`, `record`, `pass` or `cause` filled in from `details`.
   */
  with(details: ErrorDetails): LispingError {
    return this.replacing({
      where: this.where ?? details.where,
      record: this.record ?? details.record,
      pass: this.pass ?? details.pass,
      cause: this.cause ?? details.cause,
    });
  }

  /** Returns a copy with other details, or another message. */
  replacing(changes: ErrorDetails & { readonly message?: string }): LispingError {
    const { code, message, ...details } = { ...this.toJSON(), cause: this.cause, ...changes };
    const copy = new LispingError(code, message, details);
    if (this.stack !== undefined) copy.stack = this.stack;
    return copy;
  }

  /** Returns the error as `--json` prints it. */
  toJSON(): ErrorReport {
    return {
      code: this.code,
      message: this.message,
      hint: this.hint,
      ...(this.where === undefined ? {} : { where: this.where }),
      ...(this.record === undefined ? {} : { record: this.record }),
      ...(this.functionName === undefined ? {} : { functionName: this.functionName }),
      ...(this.printed === undefined ? {} : { printed: this.printed }),
      ...(this.pass === undefined ? {} : { pass: this.pass }),
      ...(this.lockId === undefined ? {} : { lockId: this.lockId }),
    };
  }
}

/**
 * Returns whether `error` is a `LispingError`, even one from another copy of Lisping.
 *
 * @example
 * await run('word-count.ts', { input: 'books', output: 'counts' }).catch((error: unknown) => {
 *   if (!isLispingError(error)) throw error;
 *   process.exitCode = error.exit;
 * });
 */
export function isLispingError(error: unknown): error is LispingError {
  return typeof error === 'object' && error !== null && BRAND in error;
}

/**
 * Makes the `where` of an error the place in the user's source at which the stack `site` was
 * captured.
 */
export function withSite(error: LispingError, site: string): LispingError {
  error.stack = `${error.name}: ${error.message}${site.slice(site.indexOf('\n'))}`;
  return error;
}

/**
 * Returns an error with the stack trace `site`, for code that finds a source position from the
 * stack of an error.
 */
export function errorAt(site: string): Error {
  return Object.assign(new Error(), { stack: site });
}

/** Truncates the text of a record, which can be gigabytes long. */
function truncateRecord(record: RecordRef): RecordRef {
  if (record.text.length <= TEXT_LENGTH_MAX) return record;
  return { ...record, text: truncateRecordText(record.text) };
}

/** Returns as much of a record's text as an error shows. */
export function truncateRecordText(text: string): string {
  return shorten(text, TEXT_LENGTH_MAX);
}

/** Returns the error for an invalid flag or option. */
export function usageError(message: string, hint: string): LispingError {
  return new LispingError('LISPING_E_USAGE', message, { hint });
}
