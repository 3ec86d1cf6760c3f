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

/** No step gets less than about a third of the time limit, so a limit must be this much larger. */
const LIMIT_PER_COST = 4;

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

  /** Returns all the time that is left, and tells the user if the usual limit will not suffice. */
  budgetFor({ cost }: Shortfall): Budget {
    const meter = this.#meter;
    const { limit, overtimeLimit } = meter;
    if (!this.#isAnnounced && overtimeLimit > limit && meter.read() + cost > limit) {
      this.#isAnnounced = true;
      const message = `The program is slow, so the check goes on for up to ${plural(overtimeLimit / 60_000, 'minute')}, until it has tested ${plural(ROWS_MIN, 'row')}`;
      this.#progress({ kind: 'notice', message });
    }
    return new Budget(meter, overtimeLimit);
  }
}

/**
 * Makes a check inconclusive if it has passed on too few rows. If it is inconclusive already, more
 * rows may change that, so its hint also gets the limit that would be enough.
 */
export function requireEvidence({ result, shortfall }: Tested, check: Check): CheckResult {
  if (result.verdict === 'failed' || shortfall === undefined) return result;
  const { step, rows, cost } = shortfall;
  const enoughMs = Math.max(2 * check.budget.meter.overtimeLimit, LIMIT_PER_COST * cost);
  const hint = `To test enough of the input, pass \`${formatLimit(enoughMs, check)}\`.`;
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
