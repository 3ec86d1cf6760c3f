// Formats the command line of a run for its report, which is often shared, so it hides secrets.
import { shellQuote } from '@lisping/core';
import { changedSettings, separateStreams, type InputArgument } from '@lisping/runtime/driver';
import type { ResolvedRunOptions } from '@lisping/runtime/local';
import { formatFlags } from '../../options/print.ts';
import { RUN } from '../../options/run.ts';

/** Returns the `lisping run` command without the values of `--param` and `--env`. */
export function commandOf(jobFile: string, options: ResolvedRunOptions): string {
  const input = separateStreams(options.input).others.map(describeInput);
  // `env` is printed only if it differs from its default.
  const printed = { ...options, env: undefined, ...changedSettings(options.settings), input };
  return [
    'lisping run',
    shellQuote(jobFile),
    ...formatFlags(RUN, printed, quoteWithoutSecrets),
  ].join(' ');
}

function quoteWithoutSecrets(flag: string, text: string): string {
  if (flag !== 'param' && flag !== 'env') return shellQuote(withoutCredentials(text));
  return `${shellQuote(text.slice(0, text.indexOf('=')))}=…`;
}

/** Data in memory appears only by its name. */
function describeInput(input: InputArgument): string {
  if (typeof input === 'string') return input;
  return 'source' in input ? `${input.name}=${describeInput(input.source)}` : input.path;
}

/** Removes the user information and any delegation token from the URLs in `text`. */
export function withoutCredentials(text: string): string {
  return text.replaceAll(/(?<=:\/\/)[^\s/]*@|(?<=[?&]delegation=)[^\s&]+/g, '');
}
