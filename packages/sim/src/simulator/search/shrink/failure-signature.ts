/**
 * Decides whether two runs fail in the same way, so that the shrinker does not drift from the
 * original bug to a different one.
 */
import type { LispingError } from '@lisping/core';
import type { Check } from '../../checkers/index.ts';
import type { SimulationResult } from '../../run/result.ts';

/** The properties of a failure that a smaller case must preserve. */
export interface FailureSignature {
  readonly verdict: SimulationResult['verdict'];
  /** The name of the check that failed first, if any. */
  readonly check: string | null;
  /** The job's normalized error, if no check failed. */
  readonly error: string | null;
}

interface Run {
  readonly verdict: SimulationResult['verdict'];
  readonly checks: readonly Check[];
  readonly error?: LispingError | null;
}

/** Returns the signature of a failed run, or `null` if it passed. */
export function failureSignature({ verdict, checks, error }: Run): FailureSignature | null {
  if (verdict === 'passed') return null;
  if (verdict === 'no-convergence') return { verdict, check: null, error: null };
  const [first] = checks
    .filter((check) => !check.ok)
    .sort((a, b) => (a.at ?? Infinity) - (b.at ?? Infinity));
  if (first !== undefined) return { verdict, check: first.name, error: null };
  return {
    verdict,
    check: null,
    error: error === null || error === undefined ? null : normalizeError(error),
  };
}

/** Whether a run has this failure. Other checks may fail in addition to the expected one. */
export function matchesFailure(run: Run, failure: FailureSignature): boolean {
  if (run.verdict !== failure.verdict) return false;
  if (failure.check !== null) {
    return run.checks.some((check) => !check.ok && check.name === failure.check);
  }
  if (failure.error === null) return true;
  const found = failureSignature(run);
  return found !== null && found.check === null && found.error === failure.error;
}

/** Masks strings and numbers, so that the same error on a different record still matches. */
function normalizeError({ code, message }: LispingError): string {
  const [line = ''] = message.split('\n');
  return `${code} ${line.replaceAll(/"[^"]*"|'[^']*'|\d+/g, '#')}`;
}
