// The input half of hive(). It finds out the format of each file, and passes the file to that
// format's reader.
import {
  compressionOf,
  planSplits,
  type ByteRange,
  type InputFormat,
  type RangeReader,
  type RecordParser,
} from '@lisping/core';
import { avroInput } from '../avro/avro.ts';
import { createRangeParser } from '../binary/binary-format.ts';
import { projectSchema } from '../binary/table-input.ts';
import { COMPRESSION_RATIO } from '../columnar/row-groups.ts';
import { orcInput } from '../orc/reader.ts';
import { parquetInput } from '../parquet/reader.ts';
import { sequenceFile } from '../sequence-file/sequence-file.ts';
import { declareColumns } from '../types/declaration.ts';
import type { HiveRead } from './hive-read.ts';
import { createOrcDialect } from './orc-columns.ts';
import { detectFileFormat, type FileFormat } from './file-format.ts';
import { openSequenceFile, openTextStream, readTextSplit, type SplitRead } from './text/files.ts';
import { createTimeRule } from './times.ts';

export function hiveInput(read: HiveRead): InputFormat<unknown> {
  return {
    name: 'hive',
    splittable: true,
    hiveColumns: declareColumns(read.schema),
    // As for Parquet and ORC. Text is less dense, but too high an estimate only gives smaller
    // tasks.
    compressionRatio: COMPRESSION_RATIO,
    *planSplits(file, splitBytes) {
      if (file.size <= splitBytes) return [{ start: 0, length: file.size }];
      const fileFormat = yield* detectFileFormat(file.path, file.size);
      const format = fileFormat === 'text' ? undefined : createBinaryInput(fileFormat, read);
      if (format?.planSplits === undefined) return planTextSplits(file, splitBytes);
      return yield* format.planSplits(file, splitBytes);
    },
    open(split, emit, context) {
      // Hive compresses only text as a whole, and a stream cannot be read by ranges.
      const isStream = compressionOf(split.file) !== null || split.fileSize === Infinity;
      const task = { split, emit, context };
      return isStream ? openTextStream(read, task) : createRangeParser(readSplit(read, task));
    },
  };
}

function planTextSplits(file: { path: string; size: number }, splitBytes: number): ByteRange[] {
  const splits = planSplits([file], splitBytes, () => true);
  return splits.map(({ start, length }) => ({ start, length })).sort((a, b) => a.start - b.start);
}

function* readSplit(read: HiveRead, task: SplitRead): RangeReader<void> {
  const { split, emit, context } = task;
  const fileFormat = yield* detectFileFormat(split.file, split.fileSize);
  if (fileFormat === 'text') yield* readTextSplit(read, task);
  else yield* readRanges(createBinaryInput(fileFormat, read).open(split, emit, context));
}

function createBinaryInput(
  fileFormat: Exclude<FileFormat, 'text'>,
  read: HiveRead,
): InputFormat<unknown> {
  const project = projectSchema(read.matcher);
  const dialect = { ignoresCase: true, timeRule: createTimeRule(read.timeZone) };
  switch (fileFormat) {
    case 'parquet':
      return parquetInput(project, dialect);
    case 'avro':
      return avroInput(project, dialect);
    case 'orc':
      return orcInput(project, createOrcDialect(read));
    case 'sequenceFile':
      return {
        ...sequenceFile(),
        open: (split, emit, context) => openSequenceFile(read, { split, emit, context }),
      };
  }
}

/** Gives a binary format's parser the ranges that it asks for. */
function* readRanges(parser: RecordParser): RangeReader<void> {
  for (let range = parser.nextRange?.(); range; range = parser.nextRange?.())
    parser.write(yield range);
  parser.end();
}
