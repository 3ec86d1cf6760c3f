// Builds the command that repeats a `lisping check`.
import { shellQuote } from '@lisping/core';
import { quoteForRerun } from '../rerun.ts';

/**
 * Returns the command with the arguments `argv`, without `--as-test` and the values of `--env`.
 * `chosenSeed` is null if the arguments have a seed.
 */
export function checkCommandLine(argv: readonly string[], chosenSeed: string | null): string {
  const words = argv.filter(
    (word, at) => !/^--as-test(=|$)/.test(word) && argv[at - 1] !== '--as-test',
  );
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  if (chosenSeed !== null) words.splice(end, 0, '--seed', chosenSeed);
  const quoted = words.map((word, at) => {
    if (words[at - 1] === '--env') return quoteForRerun('env', word);
    if (word.startsWith('--env='))
      return `--env ${quoteForRerun('env', word.slice('--env='.length))}`;
    return shellQuote(word);
  });
  return ['lisping check', ...quoted].join(' ');
}
