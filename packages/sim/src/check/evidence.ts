// Makes sure that a check does not pass on a few rows. The sample and the comparison of two runs
// must each cover the whole input, or `ROWS_MIN` rows of it.
//
// For example, a `map` takes 10 ms for a row, so the audit gets through 250 rows in its part of the
// time limit. With the default limit, the check then goes into overtime, and audits 1,000 rows.
// With a limit that the user has set, it is inconclusive, and says what limit would be enough.
import { LispingError, plural } from '@lisping/core';
import { Budget, type Meter } from './budget.ts';
import type { Check } from './request.ts';
import type { CheckResult } from './result.ts';

export const ROWS_MIN = 1000;

/** A step may get only a quarter of the time limit, so the limit must be four times its cost. */
const LIMIT_PER_COST = 4;
/** In case the cost was underestimated, a hint's limit is at least this many times the last. */
const LIMIT_GROWTH_MIN = 2;
/** A sample gets at most this fraction of the overtime, which leaves enough for the comparison. */
const SAMPLE_SHARE = 0.75;
/** The steps after a sample get at least this fraction of the usual limit. */
const LATER_SHARE = 1 / 3;

/** A step that has run out of time before it had enough rows. */
export interface Shortfall {
  readonly step: 'sample' | 'comparison';
  /** The rows that the step has covered. */
  readonly rows: number;
  /** The estimated time for enough rows, in milliseconds. */
  readonly cost: number;
}

/** The result of testing a program, before `requireEvidence`. */
export interface Tested {
  readonly result: CheckResult;
  readonly shortfall?: Shortfall | undefined;
}

/** The time that a check may spend on a shortfall. */
export class Overtime {
  readonly #meter: Meter;
  readonly #progress: Check['progress'];
  #isAnnounced = false;

  constructor(meter: Meter, progress: Check['progress']) {
    this.#meter = meter;
    this.#progress = progress;
  }

  /** Returns the time for a step, and tells the user if the usual limit will not suffice. */
  budgetFor({ step, cost }: Shortfall): Budget {
    const meter = this.#meter;
    const { limit, overtimeLimit } = meter;
    if (!this.#isAnnounced && overtimeLimit > limit && meter.read() + cost > limit) {
      this.#isAnnounced = true;
      const message = `The program is slow, so the check goes on for up to ${plural(overtimeLimit / 60_000, 'minute')}, until it has tested ${plural(ROWS_MIN, 'row')}`;
      this.#progress({ kind: 'notice', message });
    }
    return new Budget(meter, overtimeLimit).part(step === 'sample' ? SAMPLE_SHARE : 1);
  }

  /** Returns the time for the steps after a sample, which may have used up the usual limit. */
  budgetAfterSample(): Budget {
    const meter = this.#meter;
    const end = Math.max(meter.limit, meter.read() + LATER_SHARE * meter.limit);
    return new Budget(meter, Math.min(end, meter.overtimeLimit));
  }
}

/**
 * Makes a check inconclusive if it has passed on too few rows. If it is inconclusive already, more
 * rows may change that, so its hint also gets the limit that would be enough.
 */
export function requireEvidence({ result, shortfall }: Tested, check: Check): CheckResult {
  if (result.verdict === 'failed' || shortfall === undefined) return result;
  const { step, rows, cost } = shortfall;
  const { limit, overtimeLimit } = check.budget.meter;
  const enoughMs = Math.max(LIMIT_GROWTH_MIN * overtimeLimit, LIMIT_PER_COST * cost);
  const withoutLimit =
    limit < overtimeLimit ? '' : ' Without a limit, a check goes on for up to 5 minutes.';
  const hint = `To test enough of the input, pass \`${formatLimit(enoughMs, check)}\`.${withoutLimit}`;
  const { error } = result;
  if (error !== undefined) return { ...result, error: { ...error, hint: `${error.hint} ${hint}` } };
  const noun = result.kind === 'job' ? 'record' : 'row';
  const action = step === 'sample' ? 'tested the program on' : 'compared two runs on';
  const message = `Within the time limit, the check has ${action} only ${plural(rows, noun)}. To pass, it needs ${plural(ROWS_MIN, noun)}, or the whole input`;
  const tooFew = new LispingError('LISPING_E_INCONCLUSIVE', message, { hint });
  return { ...result, verdict: 'inconclusive', error: tooFew.toJSON() };
}

/** Returns the flag or the option for a limit, which is rounded up to ten seconds or a minute. */
function formatLimit(ms: number, { settings }: Check): string {
  const seconds = ms < 60_000 ? 10 * Math.ceil(ms / 10_000) : 60 * Math.ceil(ms / 60_000);
  if (settings.caller !== 'command') return `timeLimit: ${seconds}`;
  return `--time-limit ${seconds < 60 ? `${seconds}s` : `${seconds / 60}m`}`;
}
