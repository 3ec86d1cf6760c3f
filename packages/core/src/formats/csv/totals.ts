// Recognizes a row of totals that fits the schema, such as `Total,3` below `Oak,1` and `Elm,2`. Its
// label alone proves nothing, since `Total` may be a value. So it must also have a column's sum.
import { isBlankField } from './non-rows.ts';

/** Sums of rounded amounts differ by up to this share. */
const TOLERANCE = 1e-6;

/** Matches the start of a field that may label a total. */
export const TOTAL_LABEL: RegExp =
  /^(?:(?:grand |sub-?)?tota(?:ls?|le|al|ux)|sum(?:m[ae])?|gesamt\w{0,100}|итого|合[計计]|[總総总][計计]|합계)(?!\p{L})/iu;

/** Returns true for `Total` or `Sum:`, but not for `Total Energies`. */
export function isTotalLabel(field: string): boolean {
  const text = field.trim();
  return TOTAL_LABEL.test(text) && !/\p{L}/u.test(text.replace(TOTAL_LABEL, ''));
}

/** Returns true if the first field that is not blank is the label of a total. */
export function hasTotalLabel(fields: readonly string[]): boolean {
  return isTotalLabel(fields.find((field) => !isBlankField(field)) ?? '');
}

/** Returns true if a number other than 0 is the sum of `parts`. */
export function isSumOf(total: number, parts: readonly number[]): boolean {
  const sum = parts.reduce((left, right) => left + right, 0);
  return total !== 0 && Math.abs(sum - total) <= TOLERANCE * Math.abs(total);
}

/**
 * Returns true if a row has the sum of a column over two or more of the rows above it. That may be
 * all of them apart from subtotals, or those after the last total.
 *
 * @param numbersOf - Returns the numbers of a row, with 0 for any other field.
 */
export function isSumOfRows<R extends { readonly fields: readonly string[] }>(
  row: R,
  above: readonly R[],
  numbersOf: (row: R) => number[],
): boolean {
  const isTotal = ({ fields }: R): boolean => hasTotalLabel(fields);
  const totals = numbersOf(row);
  const groups = [
    above.filter((each) => !isTotal(each)),
    above.slice(above.findLastIndex(isTotal) + 1),
  ];
  return groups.some((group) => {
    const rows = group.map(numbersOf).filter((numbers) => numbers.some((n) => n !== 0));
    return (
      rows.length > 1 &&
      totals.some((total, at) =>
        isSumOf(
          total,
          rows.map((numbers) => numbers[at] ?? 0),
        ),
      )
    );
  });
}
