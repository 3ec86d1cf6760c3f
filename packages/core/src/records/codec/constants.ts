// The values that a filter tests a column against, in the form in which the analysis passes them to
// tasks.
import { hashText } from '../bytes/checksum.ts';

/** A primitive value, in a form that JSON can hold. */
export type Constant =
  | { readonly type: 'nullish' }
  | { readonly type: 'string' | 'number' | 'bigint' | 'boolean'; readonly text: string };

/**
 * A variable outside a function, which is computed once and never assigned. Each task may compute
 * another value.
 */
export interface CapturedConstant {
  readonly name: string;
  /** The `hashWords` of the function in which the variable has this name. */
  readonly functionHash: number;
}

/** Returns undefined for an object, a symbol or undefined. */
export function toConstant(value: unknown): Constant | undefined {
  if (value === null) return { type: 'nullish' };
  const type = typeof value;
  const isPrimitive =
    type === 'string' || type === 'number' || type === 'bigint' || type === 'boolean';
  // oxlint-disable-next-line no-base-to-string -- only a primitive is converted
  return isPrimitive ? { type, text: String(value) } : undefined;
}

/**
 * Hashes the words in a function's source. Renaming a variable changes the hash, and removing
 * whitespace does not.
 */
export function hashWords(f: object): number {
  const words = Function.prototype.toString.call(f).match(/[\p{ID_Continue}$]+/gu) ?? [];
  return hashText(words.join());
}
