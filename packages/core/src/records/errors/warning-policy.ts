// Decides which warnings fail a run, and builds their error (ADR 128).
import { shellQuote } from '../strings.ts';
import { describePass, LispingError } from './lisping-error.ts';
import { nameVariant, type Warning, type WarningCode, type WarningSeverity } from './warnings.ts';

/**
 * A value of the option `allow`: the code of a warning, or `CODE.VARIANT` for one of its variants.
 * Either may end with `:INPUT`, for one input only.
 */
export type Allowance = WarningCode | `${WarningCode}${'.' | ':'}${string}`;

/** The options of a run that decide which of its warnings fail it. */
export interface WarningPolicy {
  readonly strict: boolean;
  /** The values of `--allow`. */
  readonly allow: readonly string[];
}

type Allowable = Pick<Warning, 'code' | 'variant' | 'input'>;

/** Returns true if `allow` has the code or the variant of a warning, alone or with its input. */
export function isAllowed(warning: Allowable, allow: readonly string[]): boolean {
  if (allow.length === 0) return false;
  return [warning.code, nameVariant(warning)].some(
    (name) => allow.includes(name) || allow.includes(withInput(name, warning)),
  );
}

function withInput(name: string, { input = '' }: Allowable): string {
  return input === '' ? name : `${name}:${input}`;
}

/** Returns a value of `allow` without its input. */
export function withoutInput(allowance: string): string {
  return allowance.replace(/:.*/s, '');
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
    (warning) => severities.includes(warning.severity) && !isAllowed(warning, allow),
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
  const flags = new Set(
    warnings.map((each) => `--allow ${shellQuote(withInput(nameVariant(each), each))}`),
  );
  return new LispingError(errorCode, messages.join('; '), {
    hint: `${[...hints].join(' ')} If this is expected, pass \`${[...flags].join(' ')}\`.`,
  });
}
