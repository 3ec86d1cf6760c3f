// The form in which all programs of the comparison write their answers.
import { lines, type Dataset } from 'lisping/job';

/** Writes rows with tabs between the fields, and dates without a time. */
export function asText<T extends Record<string, string | number | Date | null>>(rows: Dataset<T>) {
  const text = (field: unknown) =>
    field instanceof Date ? field.toISOString().slice(0, 10) : String(field);
  return rows.map((row) => Object.values(row).map(text).join('\t')).write(lines());
}
