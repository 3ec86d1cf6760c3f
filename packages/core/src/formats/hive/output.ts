// The output of `hive()`: Parquet as Hive 2 writes it, with the marks that tell later readers so.
//
// Hive 2 ignores the marks, and always assumes the hybrid calendar and the zone rules of
// `java.util`. Spark 3 and Hive 4 assume those only if the footer says so, and Hive 3.1 never does.
// `output-values.ts` converts the values.
import { withOverrides, type OutputFormat, type PartFormatter } from '@lisping/core';
import { WRITER_ZONE_KEY } from '../legacy-time/stored-time.ts';
import { optionError } from '../options.ts';
import { HIVE_ROOT_NAME } from '../parquet/stored-times.ts';
import { PARQUET_WRITER_DIALECT, type WriterDialect } from '../parquet/writer-dialect.ts';
import { parquetOutput } from '../parquet/writer.ts';
import { assertOrderIsKnown } from '../schema/column-order.ts';
import type { Column } from '../schema/column.ts';
import { outputOf } from '../schema/schema.ts';
import type { OutputColumns } from '../schema/write-row.ts';
import { childrenOf, isScalar, type Field, type ScalarType } from '../types/column-type.ts';
import { PORTABLE_PRECISION } from '../types/decimal.ts';
import { createHiveStorage, type Warn } from './output-values.ts';
import { asTableColumn } from './stored-columns.ts';
import { fitToHiveTable } from './target.ts';

/**
 * Returns the output half of `hive()`. `timeZone` must be valid. A schema that can be read but not
 * written is refused only by `openOutput`, with `LISPING_E_FORMAT`.
 */
export function hiveOutput(columns: readonly Column[], timeZone: string | undefined): OutputFormat {
  const inDirectory = outputOf('hive', columns, (output) => {
    const format = createFormat(output, timeZone);
    return {
      ...format,
      openOutput(warn) {
        assertWritable(output.columns, timeZone);
        return withOrderCheck(format.openOutput(warn), output.columns);
      },
    };
  });
  return {
    ...inDirectory,
    into: (target) => fitToHiveTable(columns, target, (output) => createFormat(output, timeZone)),
  };
}

/**
 * Checks the order of the columns at the first row. `openOutput` would be too early, since it also
 * validates a format that is written to a table, whose metastore gives the order.
 */
function withOrderCheck(part: PartFormatter, columns: readonly Field[]): PartFormatter {
  let isChecked = false;
  return withOverrides(part, {
    format(key, value) {
      if (!isChecked) {
        assertOrderIsKnown(columns.map(asTableColumn), {
          subject: 'Writing files of hive() that Impala can read',
          alternative:
            'If a table already has these names, write to table://DATABASE.NAME instead.',
        });
        isChecked = true;
      }
      return part.format(key, value);
    },
  });
}

/**
 * Returns a format whose conversions warn the task that opens it. They are compiled once for all
 * files of that task.
 */
function createFormat(output: OutputColumns, timeZone: string | undefined): OutputFormat {
  const silent = parquetOutput(
    output,
    createDialect(timeZone, () => {}),
  );
  const byTask = new WeakMap<Warn, OutputFormat>();
  return {
    ...silent,
    openOutput(warn) {
      if (warn === undefined) return silent.openOutput();
      const format = byTask.get(warn) ?? parquetOutput(output, createDialect(timeZone, warn));
      byTask.set(warn, format);
      return format.openOutput();
    },
  };
}

function createDialect(timeZone: string | undefined, warn: Warn): WriterDialect {
  const javaZone = timeZone === undefined ? undefined : spellForJava(timeZone);
  return {
    name: 'hive',
    version: 1,
    // Hive converts an INT96 from UTC only if the writer's name starts with `parquet-mr`.
    createdBy: `parquet-mr-compatible ${PARQUET_WRITER_DIALECT.createdBy} (build hive)`,
    rootName: HIVE_ROOT_NAME,
    properties: {
      'writer.date.proleptic': 'false',
      ...(javaZone !== undefined && { [WRITER_ZONE_KEY]: javaZone }),
      'writer.zone.conversion.legacy': 'true',
      // Spark reads its other keys only if the file has a version of Spark.
      'org.apache.spark.version': '3.1.0',
      'org.apache.spark.legacyDateTime': '',
      'org.apache.spark.legacyINT96': '',
      'org.apache.spark.timeZone': javaZone ?? 'UTC',
    },
    storageOf: createHiveStorage(timeZone ?? 'UTC', warn),
  };
}

/**
 * Returns a name that both of Java's libraries know: `Europe/Oslo` for `europe/oslo`, and
 * `GMT+05:30` for `+5:30`.
 */
function spellForJava(timeZone: string): string {
  if (timeZone === 'Z') return 'UTC';
  const offset = /^(?:GMT|UTC)?([+-])(\d+)(:.+)?$/.exec(timeZone);
  if (offset === null)
    return new Intl.DateTimeFormat('en-US', { timeZone }).resolvedOptions().timeZone;
  const [, sign, hours = '', rest = ':00'] = offset;
  return `GMT${sign}${hours.padStart(2, '0')}${rest}`;
}

/** Checks the columns of a file, or the parts of a nested one. */
function assertWritable(fields: readonly Field[], timeZone: string | undefined): void {
  for (const field of fields) {
    if (isScalar(field)) assertWritableLeaf(field, timeZone);
    else assertWritable(childrenOf(field), timeZone);
  }
}

function assertWritableLeaf({ path, type }: Field<ScalarType>, timeZone: string | undefined): void {
  if (type.name === 'datetime' && timeZone === undefined) {
    throw optionError(
      'hive',
      `writing the datetime column "${path}" needs "timeZone"`,
      "Hive stores a time in UTC, and shows it in the zone of its servers. Name that zone, as in `timeZone: 'America/New_York'`.",
    );
  }
  if ((type.parquet.element.precision ?? 0) > PORTABLE_PRECISION) {
    throw optionError(
      'hive',
      `column "${path}" has the type ${type.name}, but Hive reads at most ${PORTABLE_PRECISION} digits`,
      'Declare fewer digits, or write the values as strings.',
    );
  }
}
