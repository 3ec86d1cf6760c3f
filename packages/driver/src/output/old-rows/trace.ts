// Finds out what becomes of a table's old rows in a program that both reads and writes the table (ADR 91).
//
// The trace visits the operators in order, and describes the old rows in the result of each. For
// `orders.filter(isMonday).map(fix)`, it finds that old rows reach the output, but only those that `filter` has selected,
// and that `map` follows this selection. rules.ts then decides which modes allow that.
import type { FlowOperator, RowEffect, RowFlow } from '@lisping/core';

/** What has happened to the old rows on their way to one operator. */
export interface OldRows {
  /** The inputs whose old rows arrive, changed or not. An input that is only consulted is not among them. */
  readonly inputs: readonly string[];
  /** The operators that drop old rows, unless a union has made up for them. */
  readonly selections: readonly Selection[];
  /** Whether some old rows arrive without having passed a function that gives a new row, such as that of `map`. */
  readonly hasUnchanged: boolean;
  /** An operator that may both drop and change old rows. */
  readonly reshapedBy?: FlowOperator | undefined;
  /** A `merge` into old rows. */
  readonly mergedBy?: FlowOperator | undefined;
  /** An `updateWhere` of old rows. */
  readonly updatedBy?: FlowOperator | undefined;
  /** An operator that consults old rows. */
  readonly consultedBy?: FlowOperator | undefined;
}

export interface Selection {
  readonly operator: FlowOperator;
  readonly effect: 'selects' | 'excludes';
  /** The first later operator that changes or adds rows. */
  readonly followedBy?: { readonly method: string; readonly addsRows: boolean };
}

const NONE: OldRows = { inputs: [], selections: [], hasUnchanged: false };

/** Returns the old rows that reach the output in `directory`. `tableInputs` are the inputs that read its current rows. */
export function traceOldRows(
  flow: RowFlow,
  directory: string,
  tableInputs: readonly string[],
): OldRows {
  const results: OldRows[] = [];
  for (const operator of flow) {
    const { input } = operator;
    const readsTable = input !== undefined && tableInputs.includes(input);
    results.push(
      readsTable
        ? { ...NONE, inputs: [input], hasUnchanged: true }
        : combineParents(operator, results),
    );
  }
  return results[flow.findIndex((operator) => operator.directory === directory)] ?? NONE;
}

function combineParents(operator: FlowOperator, results: readonly OldRows[]): OldRows {
  const parents = operator.parents.map(({ index, effect }) => ({
    rows: results[index] ?? NONE,
    effect,
  }));
  const isBypassed = (selection: Selection): boolean =>
    parents.some(({ rows, effect }) => effect === 'unites' && bypasses(rows, selection));
  const branches = parents.map(({ rows, effect }) => applyEffect(rows, effect, operator));
  const selections = new Set(branches.flatMap((rows) => rows.selections));
  return {
    inputs: [...new Set(branches.flatMap((rows) => rows.inputs))],
    selections: [...selections].filter((selection) => !isBypassed(selection)),
    hasUnchanged: branches.some((rows) => rows.hasUnchanged),
    reshapedBy: branches.find((rows) => rows.reshapedBy)?.reshapedBy,
    mergedBy: branches.find((rows) => rows.mergedBy)?.mergedBy,
    updatedBy: branches.find((rows) => rows.updatedBy)?.updatedBy,
    consultedBy: branches.find((rows) => rows.consultedBy)?.consultedBy,
  };
}

/** Returns whether a branch brings old rows that have not passed a selection. */
function bypasses(branch: OldRows, { operator }: Selection): boolean {
  return branch.inputs.length > 0 && branch.selections.every((each) => each.operator !== operator);
}

function applyEffect(rows: OldRows, effect: RowEffect, operator: FlowOperator): OldRows {
  const hasOldRows = rows.inputs.length > 0;
  const ifOldRows = hasOldRows ? operator : undefined;
  switch (effect) {
    case 'keeps':
      return rows;
    case 'unites':
      return afterAdding(rows, operator);
    case 'merges':
      return { ...afterAdding(rows, operator), mergedBy: ifOldRows };
    case 'narrows':
      return afterChanging(rows, operator);
    case 'updates':
      return { ...afterChanging(rows, operator), updatedBy: ifOldRows };
    case 'changes':
      return { ...afterChanging(rows, operator), hasUnchanged: false };
    case 'selects':
    case 'excludes':
      return hasOldRows
        ? { ...rows, selections: [...rows.selections, { operator, effect }] }
        : rows;
    case 'reshapes':
      return { ...rows, hasUnchanged: false, reshapedBy: rows.reshapedBy ?? ifOldRows };
    case 'consults':
      return { ...NONE, consultedBy: ifOldRows ?? rows.consultedBy };
    case 'applies':
      return { ...applyEffect(rows, 'consults', operator), hasUnchanged: rows.hasUnchanged };
  }
}

function afterChanging(rows: OldRows, { method }: FlowOperator): OldRows {
  return { ...rows, selections: follow(rows.selections, { method, addsRows: false }) };
}

/** `orders.antiJoin(changes).union(changes)` deletes and inserts on purpose, so such an exclusion is dropped from the list. */
function afterAdding(rows: OldRows, { method }: FlowOperator): OldRows {
  const open = rows.selections.filter(
    ({ effect, followedBy }) => effect !== 'excludes' || followedBy !== undefined,
  );
  return { ...rows, selections: follow(open, { method, addsRows: true }) };
}

function follow(
  selections: readonly Selection[],
  followedBy: NonNullable<Selection['followedBy']>,
): Selection[] {
  return selections.map((selection) =>
    selection.followedBy ? selection : { ...selection, followedBy },
  );
}
