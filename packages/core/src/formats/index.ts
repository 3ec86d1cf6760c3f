// The exports of @lisping/core/formats.
export { avro } from './avro/avro.ts';
export { hive } from './hive/hive.ts';
export { bytes, type BytesFormat } from './lines/bytes.ts';
export { createToObject, compile, escapeAll, forgetCompiledCode, specialize } from './compile.ts';
export { createSpillCodec } from './compression/spill-codec.ts';
export { csv } from './csv/csv.ts';
export type { CsvDialect, CsvOptions, CsvTableOptions } from './csv/options.ts';
export { inputFormatOf } from './input-format-of.ts';
export { json } from './json/json.ts';
export { jsonLines } from './json/json-lines.ts';
export type { JsonLinesOptions } from './json/record-reader.ts';
export { keyValue } from './lines/key-value.ts';
export { lines, type LinesOptions } from './lines/lines.ts';
export { NUMBERED_LINES } from './lines/numbered-lines.ts';
export { createLfSplitter } from './lines/lf-splitter.ts';
export { orc } from './orc/orc.ts';
export { parquet } from './parquet/parquet.ts';
export {
  createRowFile,
  createRowFileWriter,
  isRowFile,
  layoutOf,
  withRowFiles,
} from './row-files.ts';
export { createPartitionNamer } from './schema/partitions.ts';
export { isWithoutColumns } from './schema/planned-columns.ts';
export { declaredColumnsOf, type RowOf, type Schema, type Table } from './schema/schema.ts';
export { sequenceFile } from './sequence-file/sequence-file.ts';
export { isRow } from './types/convert.ts';
export { mapOf, nullable, orNull, type Declaration } from './types/declaration.ts';
export { wholeFiles } from './whole-file/whole-files.ts';
export { createRowCodec } from './lines/rows.ts';
export {
  countMicroseconds,
  readDuration,
  type Duration,
  type Interval,
} from './types/time-arithmetic.ts';
export {
  addTime,
  datetime,
  day,
  startOf,
  timeBetween,
  timeSeries,
  timestamp,
} from './types/time-functions.ts';
export type { Time } from './types/time-values.ts';
export type { ZoneOptions } from './types/time-zones.ts';
export { listOffsetChanges, listUsedZones } from './types/zone-offsets.ts';
export { parseTime, printTime } from './types/time-text.ts';
export { partitionerOf } from './schema/table-target.ts';
export {
  explainSpelling,
  findTimeType,
  isWellSpelled,
  isMisordered,
  TIME_SPELLINGS,
  TIME_TYPES,
  type TimeType,
} from './types/time-order.ts';
export { markEnd } from './csv/non-rows.ts';
