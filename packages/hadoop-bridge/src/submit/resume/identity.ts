// Describes everything that determines the output of a run, so that `--resume` can say what has changed.
import { sha256Of } from '@lisping/bundle';
import { formatCount, type TableTarget } from '@lisping/core';
import { identityOfSettings, type ResolvedInputs, type RunSettings } from '@lisping/driver';
import type { FileRef } from '@lisping/io';

const CHANGES_LISTED = 5;
const DIGEST_LENGTH = 16;

/**
 * Maps a label for each setting and input, such as `--param day`, to a digest of its value. Values are not
 * stored, since a parameter or variable may be a secret.
 */
export type RunIdentity = Readonly<Record<string, string>>;

export interface RunDescription {
  /** The hash of the bundle, which includes the code of Lisping. */
  readonly program: string;
  readonly settings: RunSettings;
  /** The values of the other flags that affect the files, by flag. */
  readonly flags: Readonly<Record<string, string | boolean | undefined>>;
  readonly inputs: Pick<ResolvedInputs, 'files' | 'sideFiles' | 'tables'>;
  readonly targets?: Readonly<Record<string, TableTarget>> | undefined;
}

export function digestOf(value: unknown): string {
  return sha256Of(JSON.stringify([value])).slice(0, DIGEST_LENGTH);
}

export function identityOf(run: RunDescription): RunIdentity {
  const identity: Record<string, string> = { 'the program': digestOf(run.program) };
  for (const [name, value] of Object.entries({ ...identityOfSettings(run.settings), ...run.flags }))
    identity[name] = digestOf(value);
  for (const [name, file] of Object.entries(run.inputs.sideFiles))
    identity[`--file ${name}`] = digestOfFile(file);
  for (const [name, files] of run.inputs.files) {
    const suffix = name === '' ? '' : ` of "${name}"`;
    for (const file of files.filter(({ base }) => base?.table === undefined)) {
      // An input may name a file several times.
      const key = `the input file ${file.path}${suffix}`;
      identity[key] = digestOf([identity[key], digestOfFile(file)]);
    }
  }
  // A table is one entry, and not one per file. `--resume` chooses the earlier run with the fewest differing
  // entries, and a table's number of files must not decide that.
  for (const { input, location, table, files } of run.inputs.tables ?? []) {
    // The first run may have created a lake table. A Hive table never has a version, so its files stand for one.
    if (table.version === null && table.kind !== 'Hive') continue;
    const key = `the table ${location} of "${input}"`;
    identity[key] = digestOf([
      identity[key],
      table.version,
      table.columns,
      files.map(describeTableFile),
    ]);
  }
  if (run.targets !== undefined) identity['the schema of the output table'] = digestOf(run.targets);
  return identity;
}

function describeTableFile({ location, version, base }: FileRef): unknown[] {
  return [
    location,
    version,
    base?.table !== undefined && [base.table.constants, base.table.textLayout],
  ];
}

function digestOfFile({ location, size, version, base }: FileRef): string {
  return digestOf([location, size, version, base?.directory]);
}

/**
 * Returns the differences between two runs, such as `--param day has changed`, or an empty array if there are
 * none.
 */
export function changesBetween(before: RunIdentity, after: RunIdentity): string[] {
  return Object.keys({ ...before, ...after }).flatMap((name) => {
    if (before[name] === after[name]) return [];
    if (before[name] === undefined) return [`${name} is new`];
    return [after[name] === undefined ? `${name} is missing` : `${name} has changed`];
  });
}

export function describeChanges(changes: readonly string[]): string {
  const unlisted = changes.length - CHANGES_LISTED;
  const listed = changes.slice(0, CHANGES_LISTED).join(', ');
  return unlisted > 0 ? `${listed}, and ${formatCount(unlisted)} more` : listed;
}
