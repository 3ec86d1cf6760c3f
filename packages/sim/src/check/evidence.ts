// Makes sure that a check does not pass on a few rows. The sample and the comparison of two runs
// must each cover the whole input, or `ROWS_MIN` rows of it.
//
// For example, a `map` takes 10 ms for a row, so an audit with `--time-limit 30s` gets through 250
// rows. The check is then inconclusive, and says what limit would be enough.
import { LispingError, plural } from '@lisping/core';
import { ROWS_MIN, type Shortfall } from './overtime.ts';
import type { Check } from './request.ts';
import type { CheckResult } from './result.ts';

/** A step may get only a quarter of the time limit, so the limit must be four times its cost. */
const LIMIT_PER_COST = 4;
/** In case the cost was underestimated, a hint's limit is at least this many times the last. */
const LIMIT_GROWTH_MIN = 2;

/** The result of testing a program, before `requireEvidence`. */
export interface Tested {
  readonly result: CheckResult;
  readonly shortfall?: Shortfall | undefined;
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
