// Validates the options of an input format.
import { assertKnownOptions, LispingError } from '@lisping/core';

/**
 * @param synonyms - Maps names that other libraries use to the option that the user likely meant.
 * @throws `LISPING_E_FORMAT` if `options` has a property that is not in `names`.
 */
export function assertFormatOptions(
  format: string,
  options: unknown,
  names: readonly string[],
  synonyms: Readonly<Record<string, string>> = {},
): void {
  assertKnownOptions(format, options, { code: 'LISPING_E_FORMAT', names, synonyms });
}

/** The error for an option with an invalid value. */
export function optionError(format: string, problem: string, hint: string): LispingError {
  return new LispingError('LISPING_E_FORMAT', `Invalid ${format}() options: ${problem}`, { hint });
}

/** @throws `LISPING_E_FORMAT` unless the option `name` has one of the values in `choices`. */
export function assertChoice(
  format: string,
  name: string,
  value: unknown,
  choices: readonly (string | boolean)[],
): void {
  if (choices.some((choice) => choice === value)) return;
  const list = choices.map((choice) => (typeof choice === 'string' ? `'${choice}'` : choice));
  throw optionError(format, `"${name}" has an unknown value`, `Use ${list.join(' or ')}.`);
}
