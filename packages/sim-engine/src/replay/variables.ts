// Selects the environment variables that a replay takes from its id, which is untrusted.
import { LispingError, shellQuote } from '@lisping/core';
import type { Replay } from '../subject.ts';

/** Variables that select code to run, or places to read and write. Windows ignores their case. */
const REFUSED = new RegExp(
  `^(${[
    // Node and its libraries
    '(NODE|NPM|UV|V8|OPENSSL|SSL|ICU)_.*|.*_PROXY',
    // the dynamic loader and the C library
    '(LD|DYLD|GLIBC|MALLOC)_.*|LOCALDOMAIN|HOSTALIASES',
    // search paths, such as PATH and GCONV_PATH
    '(GCONV_|LOC|NLS|LIB|CD|CLASS)?PATH|PATHEXT',
    // Lisping, its compiler, and its directories for compiled code
    '(LISPING|ESBUILD|XDG)_.*|HOME|USERPROFILE|TMPDIR|TMP|TEMP',
    // shells and interpreters, for a job that passes its variables on
    'BASH.*|ENV|IFS|PS4|SHELL|SHELLOPTS|ZDOTDIR|COMSPEC|(GIT_|PYTHON|PERL|RUBY|_?JAVA_|JDK_).*',
  ].join('|')})$`,
  'is',
);

/**
 * Returns the variables of the id that the user has not passed. `TZ` is left out, since
 * `jobEnvironment` accepts only the name of a time zone for it.
 *
 * @throws LISPING_E_USAGE if one of them could control Node or another program.
 */
export function recordedVariables(replay: Replay | undefined): Record<string, string> {
  if (replay === undefined) return {};
  const variables = Object.entries(replay.record.env ?? {}).filter(
    ([name]) => name !== 'TZ' && !Object.hasOwn(replay.env, name),
  );
  const refused = variables.map(([name]) => name).filter((name) => REFUSED.test(name));
  if (refused.length === 0) return Object.fromEntries(variables);
  const flags = refused.map((name) => `--env ${shellQuote(`${name}=VALUE`)}`).join(' ');
  throw new LispingError(
    'LISPING_E_USAGE',
    `A replay id may not set ${refused.join(', ')}, which can control Node or other programs`,
    { hint: `If the id is from your own run, repeat the values that you passed: ${flags}` },
  );
}
