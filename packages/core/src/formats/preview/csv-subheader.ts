// Finds a row of units or dashes below the header of a CSV file.
//
// For example, `,kg` between `id,weight` and `1,3` cannot be data. `Ann,kg` may be, if the first
// column is text, so the call must not drop it.
import { USUAL_NULL } from '../csv/field-hints.ts';
import { isPresent, type Fields } from './csv-header.ts';
import { areTyped } from './guess-spelled.ts';
import { listColumns } from './width.ts';

const COMPARED_ROWS = 100;
const RULE = /^[-=]+$/;
/** It does not match a number, or an error of a spreadsheet such as `#DIV/0!`. */
const UNIT = /^[[(]?(?:[\p{L}\p{Sc}%°]|1\/)/u;

/** Classifies the first of the rows below a header. Returns null if it looks like data. */
export function classifySubheader([first = [], ...rows]: readonly Fields[]):
  'dashes' | 'units' | 'likely units' | null {
  const cells = first.map((field) => field.trim());
  if (cells.every((cell) => RULE.test(cell)) && cells.some((cell) => cell.length > 1))
    return 'dashes';
  const columns = listColumns(rows.slice(0, COMPARED_ROWS));
  const isUnit = (cell: string, at: number): boolean => {
    if (!UNIT.test(cell) || USUAL_NULL.test(cell) || /^nan$/i.test(cell)) return false;
    const below = (columns[at] ?? []).filter(isPresent);
    return areTyped(below) && !areTyped([cell, ...below]);
  };
  // A word in the first column alone is more likely a key than a unit.
  const hasUnit = cells.some((cell, at) => at > 0 && isUnit(cell, at));
  if (!hasUnit || cells.some((cell) => areTyped([cell]))) return null;
  const hasOnlyUnits = cells.every(
    (cell, at) => cell === '' || RULE.test(cell) || isUnit(cell, at),
  );
  return hasOnlyUnits ? 'units' : 'likely units';
}
