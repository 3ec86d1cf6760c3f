// The base class of every command. It adds the global flags, turns oclif's parse errors into usage
// errors, and runs the command under the output and signal handling of lifecycle.ts.
import { LispingError, usageError } from '@lisping/core';
import { Command, Flags } from '@oclif/core';
import { toUsageError, type CommandSyntax } from './flags/parse-errors.ts';
import { beforeDoubleDash, runToExit, type CommandIO } from './lifecycle.ts';
import type { Outcome } from './outcome.ts';

export abstract class BaseCommand extends Command {
  static override baseFlags = {
    json: Flags.boolean({
      summary: 'Print one JSON object on stdout, even on failure',
      helpGroup: 'GLOBAL',
    }),
    quiet: Flags.boolean({ summary: 'Do not print progress on stderr', helpGroup: 'GLOBAL' }),
  };

  /**
   * Parses the arguments and does the work. All command classes are loaded at startup, so import
   * heavy modules here, with `await import()`.
   */
  protected abstract execute(io: CommandIO): Promise<Outcome>;

  async run(): Promise<void> {
    // Otherwise, outside production, oclif follows a usage error with a warning on stderr.
    this.parsed = true;
    const syntax: CommandSyntax = {
      name: `lisping ${this.ctor.id.replaceAll(':', ' ')}`,
      flags: { ...this.ctor.flags, ...BaseCommand.baseFlags },
    };
    await runToExit(async (io) => {
      try {
        rejectValuesOnBooleanFlags(this.argv, syntax);
        requireWorkingDirectory();
        return await this.execute(io);
      } catch (error) {
        throw toUsageError(error, syntax);
      }
    });
  }
}

/** oclif would parse `--json=yes` as `--json` followed by the argument `yes`. */
function rejectValuesOnBooleanFlags(argv: readonly string[], { flags }: CommandSyntax): void {
  for (const arg of beforeDoubleDash(argv)) {
    const name = /^--([^=]+)=/.exec(arg)?.[1];
    if (name !== undefined && flags[name]?.type === 'boolean') {
      throw usageError(`Flag --${name} does not take a value`, `Pass --${name} alone, or omit it.`);
    }
  }
}

function requireWorkingDirectory(): void {
  try {
    process.cwd();
  } catch (cause) {
    const hint = 'Change to an existing directory and try again.';
    throw new LispingError('LISPING_E_FILE', 'The working directory was deleted', { hint, cause });
  }
}
