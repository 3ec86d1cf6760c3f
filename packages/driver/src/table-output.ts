// Recognizes an output that is a Delta Lake or Iceberg table. The code for tables is loaded only then.
import { LispingError, shellQuote } from '@lisping/core';
import {
  childOf,
  isTableName,
  overwriteRulesOf,
  type FileSystem,
  type OverwriteOptions,
} from '@lisping/io';
import type { TableOutput, TableOutputOptions } from '@lisping/tables';

type Options = OverwriteOptions & Pick<TableOutputOptions, 'environment' | 'signal'>;

/**
 * Opens the output as a table. Returns null if it is an ordinary directory.
 *
 * @throws The errors of `TableOutput.open`, or `LISPING_E_USAGE` for `append` without a table.
 */
export async function openTableOutput(
  files: FileSystem,
  location: string,
  options: Options,
): Promise<TableOutput | null> {
  const { append, delta = false, environment, signal } = options;
  await assertNoVersion(files, location);
  if (delta || isTableName(location) || (await hasDeltaLog(files, location))) {
    const { TableOutput } = await import('@lisping/tables');
    return await TableOutput.open(files, location, {
      ...overwriteRulesOf(options),
      append,
      environment,
      signal,
    });
  }
  if (append === undefined) return null;
  throw new LispingError('LISPING_E_USAGE', `--append needs a table, but ${location} is not one`, {
    hint: 'To create a new directory as a Delta Lake table, also pass `--delta`. A plain directory is loaded by whole partitions, with `--overwrite-partitions`.',
  });
}

/** A directory called `sales@3` would hide that version of the table `sales` from every later run. */
async function assertNoVersion(files: FileSystem, location: string): Promise<void> {
  const [, table] = /^(.+)@\d+\/*$/s.exec(location) ?? [];
  if (table === undefined || !(isTableName(table) || (await hasDeltaLog(files, table)))) return;
  throw new LispingError(
    'LISPING_E_USAGE',
    `Cannot write ${location}: a version of a table never changes`,
    {
      hint: `To write the next version, pass \`--output ${shellQuote(table)}\`.`,
    },
  );
}

/** A path that cannot be examined is left to the committer of directories, which reports the error. */
async function hasDeltaLog(files: FileSystem, location: string): Promise<boolean> {
  return (await files.status(childOf(location, '_delta_log')).catch(() => null)) !== null;
}
