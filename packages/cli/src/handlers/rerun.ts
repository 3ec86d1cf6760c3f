// Quotes the text of a flag in a command that repeats a test.
import { shellQuote } from '@lisping/core';
import { envArgument } from '@lisping/sim/engine';

/** Leaves out the value of a variable, which may be a secret. */
export function quoteForRerun(flag: string, text: string): string {
  if (flag !== 'env') return shellQuote(text);
  const [name = '', ...value] = text.split('=');
  return envArgument(name, value.join('='));
}
