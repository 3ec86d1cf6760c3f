// Rewords oclif's parse errors as usage errors.
import { didYouMean, nearestName, usageError, type LispingError } from '@lisping/core';
import type { Errors } from '@oclif/core';

/** The parts of a command that a usage error refers to. */
export interface CommandSyntax {
  /** For example `lisping hdfs ls`. */
  readonly name: string;
  readonly flags: Readonly<Record<string, { readonly type: 'boolean' | 'option' }>>;
}

const ROOT: CommandSyntax = {
  name: 'lisping',
  flags: { version: { type: 'boolean' }, json: { type: 'boolean' } },
};

/** Thrown by a flag's parser. oclif overwrites `message`, so the text is kept in `problem`. */
export class InvalidFlagValue extends Error {
  readonly problem: string;

  constructor(flag: string, value: string, expected: string) {
    super();
    this.problem = `Invalid value ${JSON.stringify(value)} for --${flag}: expected ${expected}`;
  }
}

/** Converts a parse error to LISPING_E_USAGE. Returns any other error unchanged. */
export function toUsageError(error: unknown, command: CommandSyntax = ROOT): unknown {
  const seeHelp = helpHint(command);
  if (error instanceof InvalidFlagValue) return usageError(error.problem, seeHelp);
  if (!isOclifError(error)) return error;

  // oclif does not export its parse error classes, so tell them apart by their fields.
  const flag: unknown = 'flags' in error && Array.isArray(error.flags) && error.flags[0];
  if (typeof flag === 'string') return unknownFlagError(flag, command);
  const arg: unknown = 'args' in error && Array.isArray(error.args) && error.args[0];
  if (typeof arg === 'string') {
    const advice = 'input' in command.flags ? REPEAT_INPUT : '';
    return usageError(`Unexpected argument "${arg}"`, advice + seeHelp);
  }
  if (typeof arg === 'object' && arg !== null && 'name' in arg) {
    return usageError(`Missing required argument ${String(arg.name).toUpperCase()}`, seeHelp);
  }
  const missing = /Missing required flag ([\w-]+)/.exec(error.message)?.[1];
  if (missing !== undefined) return usageError(`Missing required flag --${missing}`, seeHelp);
  return usageError(error.message.split('\n')[0] ?? '', seeHelp);
}

const REPEAT_INPUT =
  "Repeat --input for each path, or quote the pattern ('*.txt') so that the shell does not expand it. ";

/**
 * Builds the error for an ID that matches no command. oclif joins all leading words into the ID, so
 * `lisping hdfs lss /a` gives `hdfs:lss:/a`. `commandIds` have the same form.
 */
export function unknownCommandError(id: string, commandIds: readonly string[]): LispingError {
  if (id.startsWith('-')) return unknownFlagError(id, ROOT);
  const [first = '', second] = id.split(':');
  const subcommands = commandIds.flatMap((other) => other.split(`${first}:`).slice(1));
  const inTopic = second !== undefined && subcommands.length > 0;
  const [prefix, name] = inTopic ? [`${first} `, second] : ['', first];
  const names = inTopic ? subcommands : [...new Set(commandIds.map((c) => c.split(':')[0] ?? c))];
  // A command may be the abbreviation of the given word, as `sim` is of `simulate`.
  const abbreviation = names.find((other) => other !== name && name.startsWith(other));
  const advice = suggestNearest(name, names) || suggest(abbreviation);
  return usageError(
    `Unknown command "${prefix}${name}"`,
    `${advice}Commands: ${names.join(', ')}. See \`lisping ${prefix}--help\`.`,
  );
}

function unknownFlagError(arg: string, command: CommandSyntax): LispingError {
  if (arg.startsWith('-D') && 'property' in command.flags) {
    const hint = 'Use --property NAME=VALUE to set a Hadoop property.';
    return usageError(`Unknown flag -D for "${command.name}"`, hint);
  }
  const [flag = arg] = arg.split('=');
  const known = [...Object.keys(command.flags), 'help'].map((name) => `--${name}`);
  const advice =
    flag === '--on' && command.name === 'lisping status'
      ? 'The address is an argument: `lisping status HOST:PORT`. '
      : suggestNearest(flag, known);
  const hint = advice + helpHint(command);
  return usageError(`Unknown flag ${flag} for "${command.name}"`, hint);
}

function suggestNearest(name: string, known: readonly string[]): string {
  const nearest = nearestName(
    name,
    known.filter((other) => other !== name),
  );
  return suggest(nearest);
}

function suggest(name: string | undefined): string {
  return name === undefined ? '' : `${didYouMean(name)} `;
}

function helpHint({ name }: CommandSyntax): string {
  return `See \`${name} --help\`.`;
}

/** Plugins load their own copy of oclif, so `instanceof` would miss their errors. */
function isOclifError(error: unknown): error is Errors.CLIError {
  return error instanceof Error && 'oclif' in error;
}
