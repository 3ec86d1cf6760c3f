// Adds the columns of `column=value` directories to the rows of a text format without a schema.
import {
  adaptParsers,
  setProperty,
  type FormatContext,
  type OnRecord,
  type TableInput,
} from '@lisping/core';
import { isRow } from '../types/convert.ts';
import { overridingTexts, partitionsOf } from './partitions.ts';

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
  return (record, offset) => {
    if (isRow(record)) {
      for (const [column, { text, overridesFile }] of partitions)
        if (overridesFile || !Object.hasOwn(record, column)) setProperty(record, column, text);
    }
    emit(record, offset);
  };
}
