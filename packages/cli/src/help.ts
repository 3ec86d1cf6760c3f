// Groups the commands in oclif's generated help, and connects that help to --json, NO_COLOR and our
// exit codes.
import { stripVTControlCharacters } from 'node:util';
import { usageError } from '@lisping/core';
import { Help, type Command, type Hook, type Interfaces } from '@oclif/core';
import { normalizeArgv } from '@oclif/core/help';
import { sortByGroup } from './flags/groups.ts';
import { unknownCommandError } from './flags/parse-errors.ts';
import { hasFlag, runToExit } from './lifecycle.ts';
import { success } from './outcome.ts';

const MAX_WIDTH = 100;
const HELP_ARGS = ['--help', '-h', 'help'];

/**
 * The sections of `lisping --help`, with the ids of their commands and topics. The rest are listed
 * under OTHER.
 */
const SECTIONS = {
  PROGRAMS: ['init', 'head', 'run', 'explain'],
  TESTING: ['check', 'sim', 'replay'],
  HADOOP: ['submit', 'doctor', 'hdfs'],
  TABLES: ['table:history', 'table:restore', 'table:compact', 'table:vacuum', 'repair'],
  'YOUR OWN CLUSTER': ['primary', 'replica', 'status', 'logs', 'cancel'],
};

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

  protected override async showRootHelp(): Promise<void> {
    const listed = Object.values(SECTIONS).flat();
    const others = visibleIds(this.config).filter(
      (id) => !id.includes(':') && !listed.includes(id),
    );
    const width = Math.max(...[...listed, ...others].map(({ length }) => length));
    this.log(`${this.formatRoot()}\n`);
    for (const [title, ids] of Object.entries({ ...SECTIONS, OTHER: others })) {
      const rows = ids.map((id) => [id.replace(':', ' ').padEnd(width), this.#summaryOf(id)]);
      this.log(`${this.section(title, this.renderList(rows, { indentation: 2 }))}\n`);
    }
  }

  protected override formatCommand(command: Command.Loadable): string {
    return super.formatCommand({ ...command, flags: sortByGroup(command.flags) });
  }

  #summaryOf(id: string): string | undefined {
    const command = this.config.findCommand(id);
    return command === undefined ? this.config.findTopic(id)?.description : this.summary(command);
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
