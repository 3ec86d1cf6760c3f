// Adds the columns of `column=value` directories to the rows of a text format without a schema.
import {
  adaptParsers,
  deepEqual,
  setProperty,
  type FormatContext,
  type OnRecord,
  type TableInput,
} from '@lisping/core';
import { isRow } from '../types/convert.ts';
import { comparesOverridden, warnOfLoss } from './overridden-columns.ts';
import { overridingTexts, parseAsAnyType, partitionsOf } from './partitions.ts';

/**
 * The `InputFormat.table` of a text format without a schema. An object from `day=1/a.csv` gets
 * `day: '1'`: the added values are strings or null. Records other than objects stay as they are.
 */
export const UNTYPED_TEXT_TABLE: TableInput = {
  forDataset: (format) =>
    adaptParsers(format, ({ emit, context }, file) => ({
      emit: addingColumns(emit, file, context),
      context,
    })),
  select: null,
  constantsBelow: overridingTexts,
  mayHaveNonRows: true,
};

function addingColumns<R>(emit: OnRecord<R>, file: string, context: FormatContext): OnRecord<R> {
  const partitions = [...partitionsOf(file, context.base)];
  if (partitions.length === 0) return emit;
  const isCompared = comparesOverridden(context);
  return (record, offset) => {
    if (isRow(record)) {
      for (const [column, { text, overridesFile }] of partitions) {
        const isStored = Object.hasOwn(record, column);
        if (isStored && !overridesFile) continue;
        if (isStored && isCompared && !spellsValue(text, record[column]))
          warnOfLoss({ file, column, stored: record[column], constant: text }, context);
        setProperty(record, column, text);
      }
    }
    emit(record, offset);
  };
}

/** Returns true if a directory's text means this value, as `03` means 3. */
function spellsValue(text: string | null, value: unknown): boolean {
  const isScalar =
    typeof value === 'string' ||
    typeof value === 'number' ||
    typeof value === 'bigint' ||
    typeof value === 'boolean';
  if (text === null || !isScalar) return false;
  const stored = String(value);
  return deepEqual(parseAsAnyType(text) ?? text, parseAsAnyType(stored) ?? stored);
}
