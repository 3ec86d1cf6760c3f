// Decides which warnings fail a run, and builds their error (ADR 128).
import { describePass, LispingError } from './lisping-error.ts';
import type { Warning, WarningSeverity } from './warnings.ts';

/** The options of a run that decide which of its warnings fail it. */
export interface WarningPolicy {
  readonly strict: boolean;
  /** The codes that `--allow` accepts. */
  readonly allow: readonly string[];
}

/**
 * Applies the policy of a run that publishes its output. Call it before anything is committed.
 *
 * @throws `LISPING_E_STOPPED` for a stop, or with `strict`, `LISPING_E_STRICT` for a doubt.
 */
export function enforceWarnings(warnings: readonly Warning[], policy: WarningPolicy): void {
  const stops = selectUnallowed(warnings, ['stop'], policy.allow);
  if (stops.length > 0) throw stopError(stops);
  if (policy.strict) rejectWarnings(warnings, policy.allow);
}

/**
 * Implements `--strict`. A command that publishes nothing, such as `check`, calls only this, so a
 * stop counts as a doubt there.
 *
 * @throws `LISPING_E_STRICT` if a warning says that the output may be wrong.
 */
export function rejectWarnings(warnings: readonly Warning[], allow: readonly string[]): void {
  const rejected = selectUnallowed(warnings, ['doubt', 'stop'], allow);
  if (rejected.length > 0) throw toError('LISPING_E_STRICT', rejected);
}

/** Returns the error of a run that these warnings have stopped. */
export function stopError(stops: readonly Warning[]): LispingError {
  return toError('LISPING_E_STOPPED', stops);
}

function selectUnallowed(
  warnings: readonly Warning[],
  severities: readonly WarningSeverity[],
  allow: readonly string[],
): Warning[] {
  return warnings.filter(
    ({ code, severity }) => severities.includes(severity) && !allow.includes(code),
  );
}

/** The hint gives the real remedies first, and `--allow` last. */
function toError(
  errorCode: 'LISPING_E_STOPPED' | 'LISPING_E_STRICT',
  warnings: readonly Warning[],
): LispingError {
  const messages = warnings.map(
    ({ code, message, count, pass }) =>
      `${message} (${code}${pass ? ` in pass ${describePass(pass)}` : ''}${count > 1 ? `, ${count} times` : ''})`,
  );
  const hints = new Set(warnings.map(({ hint }) => hint));
  const flags = new Set(warnings.map(({ code }) => `--allow ${code}`));
  return new LispingError(errorCode, messages.join('; '), {
    hint: `${[...hints].join(' ')} If this is expected, pass \`${[...flags].join(' ')}\`.`,
  });
}
