// Connects oclif's generated help to --json, NO_COLOR and our exit codes.
import { stripVTControlCharacters } from 'node:util';
import { Help, type Hook, type Interfaces } from '@oclif/core';
import { normalizeArgv } from '@oclif/core/help';
import { unknownCommandError } from './flags/parse-errors.ts';
import { usageError } from './usage-error.ts';
import { hasFlag, runToExit } from './lifecycle.ts';
import { success } from './outcome.ts';

const MAX_WIDTH = 100;
const HELP_ARGS = ['--help', '-h', 'help'];

/** The `helpClass` in package.json. */
export default class LispingHelp extends Help {
  #text = '';

  override async showHelp(argv: string[]): Promise<void> {
    await runToExit(async ({ stdout }) => {
      this.#validateSubject(argv);
      this.opts.maxWidth = Math.min(stdout.width, MAX_WIDTH);
      await super.showHelp(argv);
      const plain = stripVTControlCharacters(this.#text);
      return success({ help: plain }, stdout.hasColor ? this.#text : plain);
    });
  }

  protected override log(...args: string[]): void {
    this.#text += `${args.join(' ')}\n`;
  }

  #validateSubject(argv: readonly string[]): void {
    const { config } = this;
    const [id] = normalizeArgv(
      config,
      argv.filter((arg) => !HELP_ARGS.includes(arg)),
    );
    if (id === undefined || id.startsWith('-') || config.findCommand(id) !== undefined) return;
    if (config.findTopic(id) === undefined) throw unknownCommandError(id, visibleIds(config));
    // oclif shows a topic's help for `lisping hdfs --recursive rm x`. That must not exit with 0.
    if (HELP_ARGS.some(hasFlag)) return;
    const names = visibleIds(config).flatMap((other) => other.split(`${id}:`).slice(1));
    throw usageError(
      `Missing subcommand after "lisping ${id}"`,
      `Subcommands: ${names.join(', ')}. Flags go after the subcommand. See \`lisping ${id} --help\`.`,
    );
  }
}

/** The `command_not_found` hook in package.json. */
export const commandNotFound: Hook.CommandNotFound = async ({ id, config }) => {
  throw unknownCommandError(id, visibleIds(config));
};

function visibleIds({ commands }: Interfaces.Config): string[] {
  return commands.filter(({ hidden }) => !hidden).map(({ id }) => id);
}
