// Supports the rule that a run stops if it has dropped every record of a file. The driver reads a
// suspect file up to its first valid record. See `task/map/suspect-slices.ts`.
import type { InputFormat } from './format.ts';

/**
 * Returns a format that gives only the valid records, and reports each other one as
 * `LISPING_W_MALFORMED_RECORD`. Returns null if the rule does not apply to this format.
 */
export function validRecordsOf(format: InputFormat<unknown> | null): InputFormat<unknown> | null {
  if (format?.validRecords !== undefined) return format.validRecords;
  return format?.skipsMalformed === true ? format : null;
}
