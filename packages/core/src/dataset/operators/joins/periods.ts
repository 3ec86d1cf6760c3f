// Finds the matches of a `lookup()` with `asOf`: among the rows of one key, those that are valid at
// a given time.
//
//   price  from  until        at 7 → A      at 12 → no match      at 25 → B and C, which the caller reports
//   A         0     10
//   B        15   null
//   C        20     30
//
// A key may have many periods, so they are sorted by `from`, and a binary search finds the last one
// that has begun. An earlier period may still be valid too, as B is at 25. So each period also
// notes the two best candidates among itself and the earlier ones: those that end last or, without
// `until`, those with its own `from`. A second match is already an error, so two are enough.
import { compareUtf8, describeValue, estimateBytes, isDate, isDecimal } from '@lisping/core';
import { parseTime } from '@lisping/core/formats';
import type { AsOf } from '../../logical/expressions.ts';
import { textOf } from '../encoding.ts';
import { createKeyEncoder, getterOf } from '../keys.ts';
import { showRow, type Operator } from '../operator.ts';

/**
 * Fewer periods than this are sorted anew for each row, and not measured. Remembering millions of
 * small keys costs more.
 */
const REMEMBERED_PERIODS_MIN = 4;
/** The estimated memory of a `Period`, apart from its row. */
const PERIOD_BYTES = 250;
const MONTH = /^\d{4}-\d\d$/;
/** Captures the digits of a fraction after the microsecond, without trailing zeros. */
const FINER_DIGITS = /\.\d{6}(\d*[1-9])/;

/**
 * The value of one of the three columns. Times of the same `type` are ordered by their last three
 * fields, in turn.
 */
interface Time {
  readonly column: string;
  readonly value: unknown;
  readonly type: 'instant' | 'numeric';
  /** The milliseconds of an instant since 1970, or 0 for a numeric value. */
  readonly milliseconds: number;
  /** The microseconds after that, from 0 to 999. */
  readonly microseconds: number;
  /** The digits of an instant after the microsecond, or the encoded key of a numeric value. */
  readonly text: string;
}

interface Period {
  readonly row: unknown;
  readonly from: Time;
  /** Null if the period is open, or if the lookup has no `until`. */
  readonly until: Time | null;
  /** At most two periods, which may be valid from this period's start to that of the next. */
  candidates: readonly Period[];
}

type TimeOf = (row: unknown) => Time | null;

/** Serves one lookup in one task. */
export class PeriodFinder {
  readonly #operator: Operator;
  readonly #memoryBytes: number;
  readonly #at: TimeOf;
  readonly #from: TimeOf;
  readonly #until: TimeOf | null;
  /**
   * A join passes the same collection whenever it matches the same key, so the collection
   * identifies the key.
   */
  readonly #remembered = new WeakMap<Iterable<unknown>, readonly Period[]>();

  constructor(operator: Operator, { at, from, until }: AsOf, memoryBytes: number) {
    this.#operator = operator;
    this.#memoryBytes = memoryBytes;
    this.#at = createTimeGetter(operator, at);
    this.#from = createTimeGetter(operator, from);
    this.#until = until === null ? null : createTimeGetter(operator, until);
  }

  /** Returns up to two of the rows in `ofKey` that are valid at the time of `row`. */
  find(row: unknown, ofKey: Iterable<unknown> | null): unknown[] {
    const at = this.#at(row);
    if (at === null || ofKey === null) return [];
    const periods = this.#remembered.get(ofKey) ?? this.#sortPeriods(ofKey);
    const matches: unknown[] = [];
    for (const period of this.#findLastBegun(periods, at)?.candidates ?? []) {
      if (this.#endsAfter(period, at)) matches.push(period.row);
    }
    return matches;
  }

  #findLastBegun(periods: readonly Period[], at: Time): Period | undefined {
    let last: Period | undefined;
    let low = 0;
    let high = periods.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const period = periods[middle]!;
      if (this.#compare(at, period.from) < 0) {
        high = middle;
      } else {
        last = period;
        low = middle + 1;
      }
    }
    return last;
  }

  #sortPeriods(ofKey: Iterable<unknown>): readonly Period[] {
    const periods: Period[] = [];
    let bytes = 0;
    for (const row of ofKey) {
      const from = this.#from(row);
      if (from === null) continue;
      periods.push({ row, from, until: this.#until?.(row) ?? null, candidates: [] });
      if (periods.length >= REMEMBERED_PERIODS_MIN) bytes += PERIOD_BYTES + estimateBytes(row);
      if (bytes > this.#memoryBytes)
        throw tooManyPeriodsError(this.#operator, row, this.#memoryBytes);
    }
    periods.sort((a, b) => this.#compare(a.from, b.from));
    let candidates: readonly Period[] = [];
    for (const period of periods) {
      candidates = this.#chooseCandidates(period, candidates);
      period.candidates = candidates;
    }
    if (periods.length >= REMEMBERED_PERIODS_MIN) this.#remembered.set(ofKey, periods);
    return periods;
  }

  /**
   * Returns the candidates of a period, given those of the one before it. The one that ends later
   * comes first.
   */
  #chooseCandidates(period: Period, [best, second]: readonly Period[]): readonly Period[] {
    if (best === undefined) return [period];
    if (this.#until === null)
      return this.#compare(best.from, period.from) === 0 ? [period, best] : [period];
    if (period.until === null || !this.#endsAfter(best, period.until)) return [period, best];
    return second !== undefined && this.#endsAfter(second, period.until)
      ? [best, second]
      : [best, period];
  }

  #endsAfter({ until }: Period, time: Time): boolean {
    return until === null || this.#compare(time, until) < 0;
  }

  #compare(a: Time, b: Time): number {
    if (a.type === b.type) {
      return (
        a.milliseconds - b.milliseconds ||
        a.microseconds - b.microseconds ||
        compareUtf8(a.text, b.text)
      );
    }
    throw this.#operator.error(
      'LISPING_E_KEY',
      `lookup() cannot compare ${describeValue(a.value)} in "${a.column}" with ${describeValue(b.value)} in "${b.column}"`,
      'Give the columns of `asOf` one type, in their schemas or with map().',
    );
  }
}

function createTimeGetter(operator: Operator, column: string): TimeOf {
  const get = getterOf(operator, column);
  // An encoded key sorts by its exact value, also among numbers, bigints and Decimals. Encoding
  // rejects NaN.
  const encode = createKeyEncoder(operator);
  return (row) => {
    const value = get(row);
    if (value === null) return null;
    if (typeof value === 'string') return parseInstant(operator, column, value);
    if (typeof value === 'number' || typeof value === 'bigint' || isDecimal(value)) {
      const text = textOf(encode(value));
      return { column, value, type: 'numeric', milliseconds: 0, microseconds: 0, text };
    }
    const milliseconds = isDate(value) ? value.getTime() : Number.NaN;
    if (!Number.isNaN(milliseconds))
      return { column, value, type: 'instant', milliseconds, microseconds: 0, text: '' };
    throw operator.error(
      'LISPING_E_KEY',
      `lookup() needs a time in "${column}", but it holds ${describeValue(value)}`,
      'Name columns of days, timestamps, Dates, numbers or ISO 8601 strings in `asOf`.',
    );
  };
}

/**
 * Parses ISO 8601 text. A month or a day stands for its first instant, and a time without a zone is
 * in UTC.
 *
 * @throws `LISPING_E_KEY` for any other text, whose order need not be that of its time: 12/31/2025
 * follows 01/01/2026.
 */
function parseInstant(operator: Operator, column: string, value: string): Time {
  const time = parseTime(value) ?? (MONTH.test(value) ? parseTime(`${value}-01`) : undefined);
  if (time === undefined) throw invalidTimeError(operator, column, value);
  const { milliseconds, microseconds, isFiner } = time;
  const text = isFiner ? (FINER_DIGITS.exec(value)?.[1] ?? '') : '';
  return { column, value, type: 'instant', milliseconds, microseconds, text };
}

function invalidTimeError(operator: Operator, column: string, text: string): Error {
  return operator.error(
    'LISPING_E_KEY',
    `lookup() cannot read ${showRow(text)} in "${column}" as a time`,
    text === ''
      ? "Use null for a missing time or an open period. In a CSV file, give the column a type such as 'day?' or 'timestamp?'."
      : "Convert the column to a number, or to ISO 8601 text such as '2026-03-01' or '2026-03-01 15:00:00+01:00', in its schema or with map().",
  );
}

function tooManyPeriodsError(operator: Operator, row: unknown, memoryBytes: number): Error {
  return operator.error(
    'LISPING_E_GROUP_MEMORY',
    `The periods of one key need more than the ${Math.round(memoryBytes / 2 ** 20)} MiB of a task, for lookup(). One of them is ${showRow(row)}`,
    'Raise `--max-memory` and set fewer `--workers`, or first filter() out the periods that no row can need.',
  );
}
