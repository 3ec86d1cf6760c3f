// Finds a row of units or dashes below the header of a CSV file.
//
// For example, `,kg` between `id,weight` and `1,3` may be units. But so may `S1,negative`, so the
// call keeps such a row, and a note names the options that skip it.
import { hasOnlyFirstField } from '../csv/non-rows.ts';
import { USUAL_NULL } from '../csv/field-hints.ts';
import { isPresent, type Fields } from './csv-header.ts';
import { areTyped } from './guess-spelled.ts';
import { listColumns } from './width.ts';

const COMPARED_ROWS = 100;
const RULE = /^[-=]+$/;
/** It does not match a number, or an error of a spreadsheet such as `#DIV/0!`. */
const UNIT = /^[[(]?(?:[\p{L}\p{Sc}%°]|1\/)/u;

/** Returns true for a row such as `--,----`, which cannot be data. */
export function isRule(fields: Fields = []): boolean {
  const cells = fields.map((field) => field.trim());
  return cells.every((cell) => RULE.test(cell)) && cells.some((cell) => cell.length > 1);
}

/**
 * Counts the rows below a header that may belong to it. Below its rows of names, pandas writes the
 * name of the index alone.
 */
export function countSubheaders(rows: readonly Fields[]): number {
  const [first = [], second = [], third = []] = rows;
  if (isRule(first)) return 1;
  // The types are judged by the rows below all of these.
  const count = [3, 2, 1].find(
    (each) =>
      hasUnits(first, rows.slice(each)) &&
      [second, third]
        .slice(0, each - 1)
        .every((row) => hasOnlyFirstField(row) || hasUnits(row, rows.slice(each))),
  );
  return count ?? 0;
}

function hasUnits(fields: Fields, rows: readonly Fields[]): boolean {
  const cells = fields.map((field) => field.trim());
  const columns = listColumns(rows.slice(0, COMPARED_ROWS));
  const isUnit = (cell: string, at: number): boolean => {
    if (!UNIT.test(cell) || USUAL_NULL.test(cell) || /^nan$/i.test(cell)) return false;
    const below = (columns[at] ?? []).filter(isPresent);
    return areTyped(below) && !areTyped([cell, ...below]);
  };
  // A word in the first column alone is more likely a key than a unit.
  const hasUnit = cells.some((cell, at) => at > 0 && isUnit(cell, at));
  return hasUnit && !cells.some((cell) => areTyped([cell]));
}
