// Decides whether a mode fits what a program does with the old rows of its table, be that a directory or a lake table.
import { LispingError, withSite, type FlowOperator } from '@lisping/core';
import type { WriteMode } from '@lisping/io';
import type { OldRows, Selection } from './trace.ts';

interface Refusal {
  readonly message: string;
  /** The program or the flag that does what was probably meant. */
  readonly remedy: string;
  readonly operator?: FlowOperator | undefined;
}

type Rule = (rows: OldRows, table: string) => Refusal | null;

/** A mode without rules says by itself which rows it deletes. */
const RULES: Readonly<Record<WriteMode['kind'], readonly Rule[]>> = {
  create: [],
  append: [refuseCopies],
  'replace-unpartitioned': [],
  'replace-written': [refuseMovedRows],
  'replace-named': [],
  'replace-all': [],
  update: [requireOldRows, refuseReshaping, refuseSelectionBeforeChange],
};

const UPDATE_WHERE = '`table.updateWhere(test, change)`';
const MERGE = "`table.merge(changes, 'id', 'id')`";
const MERGE_COLUMNS =
  "`table.merge(changes, 'id', 'id', (row, change) => row && { ...row, ...change })`";

/** @throws `LISPING_E_USAGE` if the mode could lose or repeat old rows of `table`. */
export function assertFitsMode(rows: OldRows, mode: WriteMode, table: string): void {
  for (const rule of RULES[mode.kind]) {
    const refusal = rule(rows, table);
    if (refusal !== null) throw refusalError(refusal);
  }
}

export function refusalError({ message, remedy, operator }: Refusal): LispingError {
  const hint = `${remedy} To replace the whole table, pass \`--overwrite-partitions all\` instead, which deletes every row that the program does not give.`;
  const error = new LispingError('LISPING_E_USAGE', message, { hint });
  return operator === undefined ? error : withSite(error, operator.site);
}

function requireOldRows({ inputs, consultedBy }: OldRows, table: string): Refusal | null {
  if (inputs.length > 0) return null;
  if (consultedBy === undefined)
    return {
      message: `Cannot use --update: the program does not read the current rows of ${table}, so it would delete them all`,
      remedy: `Read the table, and bind that input to the output, without a version. Then \`table.union(newRows)\` adds rows, and ${MERGE} replaces the rows with the same key. A Delta Lake or Iceberg table also takes new rows with \`--append NAME\`.`,
    };
  return {
    message: `Cannot use --update: the rows of ${table} are only the argument of ${consultedBy.method}(), so the program may not keep them`,
    remedy: `If the program gives changed rows, apply them with ${MERGE}. If it gives only new rows, write \`table.union(newRows)\`, or pass \`--append NAME\` for a Delta Lake or Iceberg table.`,
    operator: consultedBy,
  };
}

function refuseReshaping({ reshapedBy }: OldRows, table: string): Refusal | null {
  if (reshapedBy === undefined) return null;
  return {
    message: `Cannot use --update: ${reshapedBy.method}() may drop rows of ${table}, which would be deleted`,
    remedy: `To change some rows, write ${UPDATE_WHERE}. To take values from another dataset, write ${MERGE_COLUMNS}, where \`changes\` may use any operator. To delete rows, end the program with filter() or antiJoin().`,
    operator: reshapedBy,
  };
}

/** SQL's WHERE chooses the rows to change. A selection in its place deletes all others. */
function refuseSelectionBeforeChange({ selections }: OldRows, table: string): Refusal | null {
  const selection = selections.find(({ followedBy }) => followedBy !== undefined);
  if (selection?.followedBy === undefined) return null;
  const { operator, followedBy } = selection;
  return {
    message: `Cannot use --update: ${operator.method}() comes before ${followedBy.method}(), and would delete every row of ${table} that it does not keep`,
    remedy: `${suggestForSelection(selection)} If ${operator.method}() is meant to delete the other rows, put it last, or give it a run of its own.`,
    operator,
  };
}

function suggestForSelection({ operator, followedBy }: Selection): string {
  if (followedBy?.addsRows === true)
    return `If it only selects the rows to change, remove the ${operator.method}(): ${MERGE} finds them by itself.`;
  return `To change some rows and keep the others, write ${UPDATE_WHERE}. Or take the program's result as \`changes\`, and apply them by a unique key with ${MERGE}.`;
}

function refuseCopies(
  { hasUnchanged, mergedBy, updatedBy }: OldRows,
  table: string,
): Refusal | null {
  if (!hasUnchanged && mergedBy === undefined) return null;
  return {
    message: `Cannot use --append: the program gives old rows of ${table}, which would then be there twice`,
    remedy:
      "To change the table, pass `--update` instead, which deletes the rows that the program leaves out. To append, give only the new rows, as in `changes.antiJoin(table, 'id', 'id')`.",
    operator: mergedBy ?? updatedBy,
  };
}

/** A partition that loses its last row gets no new file. It is not replaced, and so would keep that row. */
function refuseMovedRows({ mergedBy, updatedBy }: OldRows, table: string): Refusal | null {
  const operator = mergedBy ?? updatedBy;
  if (operator === undefined) return null;
  return {
    message: `Cannot use --overwrite-partitions written: if ${operator.method}() took the last row out of a partition of ${table}, the old row would stay`,
    remedy:
      'Pass `--update` instead, with the whole table as the input. Or name the partitions to replace, as in `--overwrite-partitions day=2026-03-01`.',
    operator,
  };
}
