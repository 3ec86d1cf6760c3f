// The limits on the size of a table's schema. Schemas are validated, converted and copied by
// recursion, so a deep one would overflow the stack.
import { formatCount, isDeeperThan, LispingError, type TableColumn } from '@lisping/core';

/** The levels of a column, as for the schema in a Parquet, ORC or Avro file. */
const DEPTH_MAX = 255;
/**
 * A level of a column takes up to four levels of JSON: a record, its fields, a field, and a union.
 * The metadata around the schema takes a few more.
 */
const JSON_DEPTH_MAX = 4 * DEPTH_MAX + 10;
/** The fields at all levels. Avro's named types can expand to billions if they are reused. */
const FIELDS_MAX = 1_000_000;

/** @throws `LISPING_E_LIMIT` if parsed JSON from `source` is deeper than any schema may need. */
export function assertShallowJson(json: unknown, source: string): void {
  if (typeof json === 'object' && json !== null && isDeeperThan(json, JSON_DEPTH_MAX))
    throw depthError(source);
}

/** @throws `LISPING_E_LIMIT` if the columns from `source` are too deep, or have too many fields. */
export function assertWithinLimits(columns: readonly TableColumn[], source: string): void {
  let fields = 0;
  const visit = (children: readonly TableColumn[], depth: number): void => {
    fields += children.length;
    if (fields > FIELDS_MAX) throw limitError(source, `${formatCount(FIELDS_MAX)} fields`);
    if (depth > DEPTH_MAX) throw depthError(source);
    for (const child of children) if (child.children) visit(child.children, depth + 1);
  };
  visit(columns, 0);
}

function depthError(source: string): LispingError {
  return limitError(source, `${DEPTH_MAX} levels of nesting`);
}

function limitError(source: string, limit: string): LispingError {
  const message = `The table's metadata in ${source} exceeds the limit of ${limit}`;
  return new LispingError('LISPING_E_LIMIT', message, {
    hint: 'Copy the table to one with a simpler schema, for example with Spark, and use the copy.',
  });
}
