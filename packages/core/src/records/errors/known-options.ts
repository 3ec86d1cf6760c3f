// Rejects unknown options of an input format, a codec or an API function.
import type { ErrorCode } from './codes.ts';
import { LispingError } from './lisping-error.ts';
import { didYouMean, nearestName } from './nearest.ts';

/** The options that a function accepts. */
export interface KnownOptions {
  readonly code: ErrorCode;
  readonly names: readonly string[];
  /** Maps names that other libraries use to the option that the user likely meant. */
  readonly synonyms?: Readonly<Record<string, string>>;
}

/**
 * Checks the options argument of the function `owner`. The hint lists the valid options.
 *
 * @throws `code` unless `options` is undefined, or an object with only the known properties.
 * @example
 * assertKnownOptions('csv', options, { code: 'LISPING_E_FORMAT', names: ['header'] });
 */
export function assertKnownOptions(
  owner: string,
  options: unknown,
  { code, names, synonyms = {} }: KnownOptions,
): void {
  if (options === undefined) return;
  const valid =
    names.length === 0 ? `${owner}() takes no options.` : `Valid options: ${names.join(', ')}.`;
  if (typeof options !== 'object' || options === null || Array.isArray(options)) {
    const expected = names.length === 0 ? 'no argument' : 'an object';
    throw new LispingError(code, `Invalid ${owner}() options: expected ${expected}`, {
      hint: valid,
    });
  }
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown === undefined) return;
  const synonym = Object.hasOwn(synonyms, unknown) ? synonyms[unknown] : undefined;
  const nearest = nearestName(synonym ?? unknown, names);
  throw new LispingError(code, `Unknown ${owner}() option "${unknown}"`, {
    hint: nearest === undefined ? valid : `${didYouMean(nearest)} ${valid}`,
  });
}
