// Adds the columns of `column=value` directories to the rows of a text format without a schema.
import type { FormatContext, InputFormat, OnRecord } from '@lisping/core';
import { isRow } from '../types/convert.ts';
import { partitionsOf } from './partitions.ts';

/** Gives a format its `asTable`. The values are strings or null. Records other than objects stay as they are. */
export function withPartitionColumns<R>(format: InputFormat<R>): InputFormat<R> {
  const openNumbered = format.openNumbered?.bind(format);
  const table: InputFormat<R> = {
    ...format,
    open: (split, emit, context) =>
      format.open(split, addingColumns(emit, split.file, context), context),
    ...(openNumbered && {
      openNumbered: (file, emit, context) =>
        openNumbered(file, addingColumns(emit, file, context), context),
    }),
  };
  return { ...format, asTable: () => table };
}

function addingColumns<R>(emit: OnRecord<R>, file: string, context: FormatContext): OnRecord<R> {
  const partitions = [...partitionsOf(file, context.basePath)];
  if (partitions.length === 0) return emit;
  return (record, offset) => {
    if (isRow(record)) {
      for (const [column, { text, overridesFile }] of partitions)
        if (overridesFile || !Object.hasOwn(record, column)) setColumn(record, column, text);
    }
    emit(record, offset);
  };
}

/** Assigning to `__proto__` would not create a property. */
function setColumn(row: Record<string, unknown>, column: string, value: unknown): void {
  if (column !== '__proto__') row[column] = value;
  else
    Object.defineProperty(row, column, {
      value,
      enumerable: true,
      writable: true,
      configurable: true,
    });
}
