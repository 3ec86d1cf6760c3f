// The exports of @lisping/core/formats/tables: what the table formats need to know about types and
// Parquet files.
export { Cursor } from '../binary/cursor.ts';
export { timestampText } from '../types/exact-values.ts';
export { createLengthEnforcer } from '../hive/string-lengths.ts';
export { findByName, findLimit } from '../hive/target.ts';
export { DEFAULT_TEXT_LAYOUT } from '../hive/text/delimiters.ts';
export { addDigests } from '../parquet/row-digest.ts';
export { convertValue } from '../schema/typed-values.ts';
export { byTypeName, parseScalar } from '../types/declaration.ts';
export { dayAt } from '../types/times.ts';
export { toDeclaration, toTableColumn, type LakeScalarName } from './columns.ts';
export {
  countDeletedRows,
  DeletedRowsEncoder,
  encodeDeletedRows,
  mergeDeletedRows,
} from '../parquet/deleted-rows.ts';
export { readStatistics, type ColumnStatistics, type FileStatistics } from './statistics.ts';
export { periodOf } from '../schema/table-target.ts';
export { parseTime } from '../types/time-text.ts';
