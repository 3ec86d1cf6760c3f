// What the flags of a run allow it to do to an output that exists. Like the other rules in this
// folder, these are pure, and hold for a directory, Delta Lake and Iceberg alike.
import { LispingError, shellCommand } from '@lisping/core';

interface NamedMembers {
  /**
   * The members of `outputs()` without partitions whose rows the commit may delete. It writes the
   * other such members too, but stops if they hold rows.
   */
  readonly members?: readonly string[];
}

/** What a commit does to the old rows of its output. */
export type WriteMode =
  /** No flag: the output must not exist. */
  | { readonly kind: 'create' }
  /** `--append`: adds rows to a lake table, unless the table has a change with this name. */
  | { readonly kind: 'append'; readonly name: string }
  /** `--overwrite`: replaces an output that has no partitions. */
  | { readonly kind: 'replace-unpartitioned' }
  /** Replaces the partitions that get rows, and an output without partitions. */
  | ({ readonly kind: 'replace-written' } & NamedMembers)
  /** Replaces these paths or ranges below the output, such as `sales/month=2026-03`. */
  | ({ readonly kind: 'replace-named'; readonly partitions: readonly string[] } & NamedMembers)
  /**
   * Replaces everything. `mayChangeSchema` lets a run that reads the table drop or retype its
   * columns.
   */
  | { readonly kind: 'replace-all'; readonly mayChangeSchema: boolean }
  /**
   * `--update`: replaces all rows by those that the run derives from them. Unchanged files may
   * stay.
   */
  | { readonly kind: 'update' };

/** The modes of a plain directory, which cannot record the name of an append. */
export type DirectoryMode = Exclude<WriteMode, { readonly kind: 'append' }>;

/** Returns how much of an existing output a commit may delete. */
export function scopeOf(mode: WriteMode): 'nothing' | 'partitions' | 'everything' {
  switch (mode.kind) {
    case 'create':
    case 'append':
      return 'nothing';
    case 'replace-written':
    case 'replace-named':
      return 'partitions';
    case 'replace-unpartitioned':
    case 'replace-all':
    case 'update':
      return 'everything';
  }
}

/**
 * Returns whether a commit keeps the partitions that it does not replace, so that loads can share a
 * table.
 */
export function keepsPartitions(mode: WriteMode): boolean {
  return scopeOf(mode) === 'partitions';
}

/** Returns whether a run may replace partitions, and files that it reads. */
export function isLoad(mode: WriteMode): boolean {
  switch (mode.kind) {
    case 'create':
    case 'append':
    case 'replace-unpartitioned':
      return false;
    case 'replace-written':
    case 'replace-named':
    case 'replace-all':
    case 'update':
      return true;
  }
}

export function namedMembersOf(mode: WriteMode): readonly string[] {
  return 'members' in mode ? (mode.members ?? []) : [];
}

export function mayChangeSchema(mode: WriteMode): boolean {
  return mode.kind === 'replace-all' && mode.mayChangeSchema;
}

/** An output that already has a commit. */
interface ExistingOutput {
  /** Starts a sentence, as in "The Iceberg table sales". */
  readonly subject: string;
  /** The form of a partition's name, such as `day=VALUE`. Null if the output has no partitions. */
  readonly partitionForm: string | null;
  /** Advice that applies only to this kind of output. It starts the hint. */
  readonly advice?: string | undefined;
  /** True if the command has no flag such as `--overwrite` that a hint could suggest. */
  readonly lacksFlags?: boolean | undefined;
}

/**
 * Checks that a mode may change an output that exists. Without a flag, none may. `--overwrite` may
 * not delete partitions, since a user who loads one day would lose all the others.
 *
 * @throws `LISPING_E_OUTPUT_EXISTS`
 */
export function assertMayChange(
  mode: WriteMode,
  { subject, partitionForm, advice, lacksFlags }: ExistingOutput,
): void {
  if (isLoad(mode) || mode.kind === 'append') return;
  if (mode.kind === 'replace-unpartitioned' && partitionForm === null) return;
  const problem =
    partitionForm === null ? 'already exists' : 'already exists, and holds partitions';
  const remedy =
    partitionForm === null
      ? 'Choose another output, or pass `--overwrite`, which deletes the old rows.'
      : `To load one partition, name it: ${shellCommand`--overwrite-partitions ${partitionForm}`}. For a backfill, give a range as the value, such as 2026-03-01..2026-03-30. \`--overwrite-partitions written\` replaces each partition that gets rows. A replaced partition loses its old rows: nothing is appended. To delete every old partition instead, pass \`--overwrite-partitions all\`.`;
  const hint = advice === undefined ? remedy : `${advice} ${remedy}`;
  throw existsError(`${subject} ${problem}`, lacksFlags === true ? undefined : hint);
}

export function existsError(message: string, hint?: string): LispingError {
  return new LispingError('LISPING_E_OUTPUT_EXISTS', message, { hint });
}

/**
 * Returns the error of a run whose commit would undo another, or whose rows another commit has made
 * stale.
 */
export function conflictError(message: string): LispingError {
  return new LispingError('LISPING_E_OUTPUT_TAKEN', message, {
    hint: 'This run has changed nothing. Run it again, so that it reads the new rows.',
  });
}
