// Turns the flags for an existing output into one `WriteMode`, and rejects those that contradict
// each other.
import { shellCommand, usageError } from '@lisping/core';
import { isTableName } from '../location.ts';
import { toLocation } from '../native-path.ts';
import type { WriteMode } from './modes.ts';

/** The options of `run()` and `submit()` for an output that exists. */
export interface OverwriteOptions {
  /**
   * Replaces an existing output directory once the job has succeeded. The directory must hold only
   * job output, and no partitions. [default: false]
   */
  readonly overwrite?: boolean | undefined;
  /**
   * Loads into a table, which may already exist, and which the run may also read. Takes precedence
   * over `overwrite`.
   *
   * An array such as `['day=2026-03-01']` replaces exactly those partitions, even if the run writes
   * no rows to them. A row for any other partition fails the run. `day=2026-03-01..2026-03-30`
   * names a range of days, and `hour=8..17` one of integers. `written` replaces each partition that
   * gets rows, and keeps the others. Neither form appends to a partition. A member of `outputs()`
   * without partitions loses its rows only if the array names it, as in `['written', 'summary']`.
   * `all` replaces the whole table. `written` refuses a program in which the table's old rows can
   * reach the output.
   */
  readonly overwritePartitions?: 'written' | 'all' | readonly string[] | undefined;
  /**
   * Lets a run that reads its table drop or retype columns, or change the format. It requires
   * `overwritePartitions: 'all'`. [default: false]
   */
  readonly overwriteSchema?: boolean | undefined;
  /**
   * Adds the rows to a Delta Lake or Iceberg table, unless the table already has a change with this
   * name. So a run can be repeated safely. Name the change after its input, such as
   * `sales-2026-03-02`.
   */
  readonly append?: string | undefined;
  /**
   * Changes a table that the program reads, as with `merge` or `updateWhere`. Only `deleteWhere`,
   * `deleteMatching` and a merge's `DELETE` remove rows. A program that may drop others, as with a
   * `filter`, is refused. Delta Lake and Iceberg keep the files in which no row is changed, deleted
   * or matched. [default: false]
   */
  readonly update?: boolean | undefined;
  /**
   * Adds the output's new columns and struct fields to a Delta Lake or Iceberg table, in the commit
   * of its rows. They must allow null, which the old rows then have. A plain directory takes such
   * columns without this option. [default: false]
   */
  readonly addColumns?: boolean | undefined;
  /**
   * Lets a replacement leave less than a tenth of a partition, or of a table that is replaced whole
   * or updated. Without it, such a run fails with `LISPING_E_SHRINK`, and changes nothing. It
   * also lets a run without input records replace rows. [default: false]
   */
  readonly allowShrink?: boolean | undefined;
  /** Like `allowShrink`, but only for these members of `outputs()`, such as a quarantine. */
  readonly allowShrinkOf?: readonly string[] | undefined;
  /** Creates the output as a Delta Lake table, if it does not exist. [default: false] */
  readonly delta?: boolean | undefined;
}

/** `output` is `-` if the rows go to stdout or to the caller. @throws `LISPING_E_USAGE` */
export function parseWriteMode(options: OverwriteOptions, output: string): WriteMode {
  assertFitsOutput(options, output);
  assertCompatible(options);
  const { append, overwrite, overwritePartitions, overwriteSchema = false, update } = options;
  if (update === true) return { kind: 'update' };
  if (append !== undefined) return { kind: 'append', name: append };
  if (overwritePartitions !== undefined)
    return parseReplaced([overwritePartitions].flat(), overwriteSchema);
  return { kind: overwrite === true ? 'replace-unpartitioned' : 'create' };
}

/** A value that is neither a keyword nor a partition names a member. */
function parseReplaced(values: readonly string[], mayChangeSchema: boolean): WriteMode {
  const partitions = values.filter((value) => value.includes('=')).map((path) => toLocation(path));
  const members = values
    .filter((value) => !value.includes('=') && value !== 'written' && value !== 'all')
    .map((name) => toLocation(name).replace(/\/+$/, ''));
  if (values.includes('all')) {
    if (values.some((value) => value !== 'all')) throw combinationError('all', 'another value');
    return { kind: 'replace-all', mayChangeSchema };
  }
  // A resumed run is recognized by its mode, which therefore has no empty list.
  const named = members.length > 0 ? { members } : {};
  if (!values.includes('written')) return { kind: 'replace-named', partitions, ...named };
  if (partitions.length > 0) throw combinationError('written', 'a partition');
  return { kind: 'replace-written', ...named };
}

function combinationError(keyword: string, other: string): Error {
  return usageError(
    `Cannot combine --overwrite-partitions ${keyword} with ${other}`,
    `Either name each partition, or pass only ${shellCommand`--overwrite-partitions ${keyword}`}.`,
  );
}

const FLAGS = {
  append: '--append',
  delta: '--delta',
  overwrite: '--overwrite',
  overwritePartitions: '--overwrite-partitions',
  overwriteSchema: '--overwrite-schema',
  update: '--update',
} as const;

/** Returns the flag of the first of these options that is set. */
function findFlag(
  options: OverwriteOptions,
  names: readonly (keyof typeof FLAGS)[],
): string | undefined {
  const name = names.find((each) => options[each] !== undefined && options[each] !== false);
  return name && FLAGS[name];
}

function assertFitsOutput(options: OverwriteOptions, output: string): void {
  if (options.delta === true && isTableName(output))
    throw usageError(
      `Cannot use --delta with ${output}, which is a table in a catalog`,
      'Remove `--delta`, or pass a directory as the output.',
    );
  if (output !== '-') return;
  if (options.overwritePartitions !== undefined)
    throw usageError(
      '--overwrite-partitions requires an output directory',
      "Pass the table's directory with `--output DIR`.",
    );
  const flag = findFlag(options, ['update', 'delta', 'append']);
  if (flag !== undefined)
    throw usageError(`${flag} requires an output table`, 'Pass the table with `--output TABLE`.');
}

function assertCompatible(options: OverwriteOptions): void {
  const besideUpdate = findFlag(options, [
    'append',
    'overwrite',
    'overwritePartitions',
    'overwriteSchema',
  ]);
  if (options.update === true && besideUpdate !== undefined)
    throw usageError(
      `Cannot use --update with ${besideUpdate}`,
      'Keep `--update` if the program reads the table and changes its rows. `--append` only adds rows, and the other flags delete the old ones.',
    );
  const besideAppend = findFlag(options, ['overwrite', 'overwritePartitions']);
  if (options.append !== undefined && besideAppend !== undefined)
    throw usageError(
      `Cannot use --append with ${besideAppend}`,
      'Keep `--append NAME` to add rows. Keep the other flag to replace rows, which deletes the old ones.',
    );
  if (options.overwriteSchema === true && ![options.overwritePartitions].flat().includes('all'))
    throw usageError(
      '--overwrite-schema requires --overwrite-partitions all',
      'All files of a table must have the same columns. To drop or retype one, read the whole table, and pass `--overwrite-partitions all`, which deletes every old file.',
    );
}
