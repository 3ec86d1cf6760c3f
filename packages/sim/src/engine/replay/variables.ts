// Keeps the values of `--env` out of replay ids and printed commands. A value may be a secret, and
// users share both. Only the names are kept: even a hash would let a reader guess a short value.
import { shellQuote, usageError } from '@lisping/core';
import { mayBeSecret } from '@lisping/runtime/host';

type Variables = Readonly<Record<string, string>>;

/** Returns the variables as a replay id stores them: each possible secret has an empty value. */
export function withoutSecrets(env: Variables): Variables {
  return Object.fromEntries(
    Object.entries(env).map(([name, value]) => [name, mayBeSecret(name) ? '' : value]),
  );
}

/**
 * Formats the argument of `--env` for a shell, which takes a possible secret from its own variable.
 * The `?` makes the shell refuse the command if that variable is not set.
 *
 * @example
 * envArgument('TOKEN', 'hunter2'); // 'TOKEN="${TOKEN?}"'
 */
export function envArgument(name: string, value: string): string {
  if (!mayBeSecret(name)) return shellQuote(`${name}=${value}`);
  const shellName = name.replaceAll(/\W|^(?=\d)/g, '_');
  return `${shellQuote(`${name}=`)}"\${${shellName}?}"`;
}

/**
 * Returns the variables of a replay: those that the user has `passed`, and the recorded time zone.
 * An id is untrusted, so any other value in it is ignored.
 *
 * @throws LISPING_E_USAGE if a variable of the recorded run was not passed again.
 */
export function replayVariables(recorded: Variables, passed: Variables): Variables {
  const missing = Object.keys(recorded).filter(
    (name) => mayBeSecret(name) && !Object.hasOwn(passed, name),
  );
  if (missing.length === 0) return { ...recorded, ...passed };
  const flags = missing.map((name) => `--env ${envArgument(name, '')}`).join(' ');
  throw usageError(
    `The recorded run had --env ${missing.join(', ')}. A replay id does not store the values of variables`,
    `Pass the same values again: \`${flags}\`.`,
  );
}
