// One call of a dataset method in the user's program. It calls the user's functions, and gives their
// errors the operator's name and place.
import {
  describeThrown,
  describeValue,
  encodeRow,
  InvalidValueError,
  isLispingError,
} from '@lisping/core';
import {
  isRowLike,
  LispingError,
  recordText,
  shorten,
  withSite,
  type ErrorCode,
} from '@lisping/core';
import { specialize } from '@lisping/formats';
import type { RowContext } from '../api/types.ts';

/** A function of the user's, whose arguments are not known here. */
export type RowFunction = (row: never, context: never) => unknown;
export type Call = (row: unknown, context?: RowContext) => unknown;
export type Push = (row: unknown) => void;

const SHOWN_LENGTH = 200;

/** The arguments of each method, for hints. Those of the joins are the default. */
const EXAMPLES: Readonly<Record<string, string>> = {
  read: "'sales', lines()",
  fromRows: '[{ id: 1 }]',
  outputs: '{ totals, rejected: rejected.write(lines()) }',
  map: '(row) => row.price * 2',
  flatMap: "(line) => line.split(' ')",
  filter: '(row) => row.price > 0',
  select: "'shop', 'price'",
  union: 'other',
  distinct: '',
  groupBy: "'shop', 'day'",
  aggregate:
    "(a) => ({ paid: a.count((row) => row.price > 0), total: a.sum('price'), top: a.first(3, desc('price')) })",
  flatMapGroups: '(key, rows) => [...rows].slice(0, 3)',
  crossJoin: 'totals',
  sortBy: "desc('price'), 'shop'",
  limit: '10',
  iterate: '(current) => step(current), { times: 10 }',
  write: "jsonLines(), { partitionBy: ['day'] }",
};

let isAudited = false;

export class Operator {
  /** The method, such as `filter`. */
  readonly name: string;
  /** The stack trace of its call. */
  readonly site: string;

  constructor(name: string, site: string = new Error().stack ?? '') {
    this.name = name;
    this.site = site;
  }

  /** For `lisping check`: during `action`, each function runs twice, and must not modify its row. */
  static audit<T>(action: () => T): T {
    isAudited = true;
    try {
      return action();
    } finally {
      isAudited = false;
    }
  }

  get isAudited(): boolean {
    return isAudited;
  }

  error(code: ErrorCode, message: string, hint?: string, cause?: unknown): LispingError {
    return withSite(new LispingError(code, message, { hint, cause }), this.site);
  }

  /** Checks an argument of the method. */
  expect(isValid: boolean, expected: string, given: unknown): void {
    if (isValid) return;
    const message = `${this.name}() expects ${expected}, got ${describeValue(given)}`;
    throw this.error(
      'LISPING_E_JOB_SHAPE',
      message,
      `Write it as in \`${this.name}(${EXAMPLES[this.name] ?? "other, 'id', 'otherId'"})\`.`,
    );
  }

  /** Returns `call` for one function, as code into which V8 can inline that function. */
  bind(f: RowFunction): Call {
    const createCall = specialize(
      String(f),
      (operator: Operator, own: RowFunction): Call =>
        (row, context) => {
          if (operator.isAudited) return operator.call(own, row, context);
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
    if (!isAudited) return result;
    const silent: unknown = context && Object.create(context, { counter: { value() {} } });
    const [first, again] = [result, this.callOnce(f, row, silent as RowContext)];
    if (snapshotOf(first) === snapshotOf(again)) return result;
    const message = `${this.name}() gave ${show(first)} and then ${show(again)} for the same row, ${show(row)}`;
    throw this.error('LISPING_E_IMPURE', message);
  }

  /** Calls a function of the user's that may change something other than the row, if it has one. */
  callOnce(f: RowFunction, row?: unknown, context?: RowContext): unknown {
    const before = isAudited && { snapshot: snapshotOf(row), text: recordText(row) };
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
    const rows = this.#iterable(this.call(isAudited ? listed : f, row, context));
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

  /** Restates an error about a key or a row. Other errors already name their operator. */
  invalid(what: 'key' | 'row' | 'value', error: unknown): unknown {
    if (!(error instanceof InvalidValueError)) return error;
    const code = ({ key: 'LISPING_E_KEY', row: 'LISPING_E_ROW', value: error.code } as const)[what];
    return this.error(code, `Invalid ${what} in ${this.name}(): ${error.problem}`, error.hint);
  }

  threw(cause: unknown, row: unknown): unknown {
    if (isLispingError(cause) && !(cause instanceof InvalidValueError)) return cause;
    const onRow = row === undefined ? '' : `, on ${show(row)}`;
    const message = `${this.name}() threw ${describeThrown(cause)}${onRow}`;
    const hint = isLispingError(cause) ? cause.hint : undefined;
    return this.error('LISPING_E_OPERATOR_THREW', message, hint, cause);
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

export function show(row: unknown): string {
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
