// The outputs that take their columns from the plan of a dataset: `csv({ header: true })` without
// `columns` or a `schema`, and `parquet()` without options.
import { isBuiltInOutput, type DeclaredColumns, type OutputFormat } from '@lisping/core';

/** An output that does not know its columns yet. */
interface OutputWithoutColumns extends OutputFormat {
  /** CSV uses only their names. */
  withColumns(columns: DeclaredColumns): OutputFormat;
}

export function isWithoutColumns(format: OutputFormat): format is OutputWithoutColumns {
  return 'withColumns' in format && isBuiltInOutput(format);
}
