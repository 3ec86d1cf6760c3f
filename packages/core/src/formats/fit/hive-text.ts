// Finds the times that Hive would read as null from a load of `csv()` into one of its text tables.
//
// Hive spells a time as `2016-01-15 23:30:00`, and `csv()` as `2016-01-15T23:30:00.000000`. Other
// programs also write a space, but read both. So a file counts as Hive's only if it has Hive's
// delimiter, or a name such as `000000_0`.
import type { InputFile, RangeReader } from '@lisping/core';
import type { Field } from '../types/column-type.ts';
import { readCsvStart, type CsvSchema } from './csv.ts';
import type { Misfit } from './misfit.ts';

const HIVE_DELIMITER = '\x01';
const HIVE_FILE_NAME = /(^|\/)\d{6}_\d+(_copy_\d+)?(\.\w+)?$/;
const DAY = /^\d{4}-\d\d-\d\d$/;
const HIVE_TIME = /^\d{4}-\d\d-\d\d \d\d?:\d\d:\d\d(\.\d+)?$/;
/** How many records are read to find a time that is not null. */
const SAMPLE_RECORDS = 100;

/** For each type of time, how to give a value Hive's spelling. */
const CONVERSIONS: ReadonlyMap<string, string> = new Map([
  ['datetime', "`value.replace('T', ' ')`"],
  ['timestamp', "`value.slice(0, -1).replace('T', ' ')`, which gives the time in UTC"],
  ['date', "`value.toISOString().slice(0, -1).replace('T', ' ')`, which gives the time in UTC"],
]);

/** Checks the times of an output whose columns fit the file otherwise. */
export function* findMisspelledTime(
  file: InputFile,
  schema: CsvSchema,
  columns: readonly Field[],
): RangeReader<Misfit | undefined> {
  const hasHiveName = HIVE_FILE_NAME.test(file.path);
  const mayBeOfHive = hasHiveName || schema.delimiter === HIVE_DELIMITER;
  const hasTimes = columns.some(({ type }) => CONVERSIONS.has(type.name));
  if (!mayBeOfHive || !hasTimes) return undefined;
  const records = yield* readCsvStart(file, schema, SAMPLE_RECORDS);
  const rows = schema.hasHeader ? records.slice(1) : records;
  for (const [at, column] of columns.entries()) {
    const conversion = CONVERSIONS.get(column.type.name);
    if (conversion === undefined) continue;
    const sample = rows
      .map((row) => row[at] ?? '')
      .find((text) => text !== '' && !schema.nulls.includes(text));
    if (sample !== undefined && DAY.test(sample)) return misspelled(column, 'day', '`day(value)`');
    // Without a value, only its name tells a file of Hive from one that `csv()` wrote.
    if (sample === undefined ? hasHiveName : HIVE_TIME.test(sample))
      return misspelled(column, 'string', conversion);
  }
  return undefined;
}

function misspelled(
  { path, type, isNullable }: Field,
  newType: string,
  conversion: string,
): Misfit {
  const declaration = isNullable ? `${newType}?` : newType;
  const values = isNullable ? 'each value that is not null' : 'each value';
  return {
    kind: 'type',
    problem: `is text of Hive, which cannot read the ${type.name} that csv() writes in the column "${path}"`,
    remedy: `Declare the column as '${declaration}' in the output. In map(), convert ${values} with ${conversion}.`,
  };
}
