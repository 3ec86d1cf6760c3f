// Describes a lake table to the rules of a load, which are the same for every kind of table.
import { readStatistics } from '@lisping/core/formats/tables';
import {
  requestAll,
  runRangeReader,
  type FileSystem,
  type ReplacedTable,
  type StagedFile,
} from '@lisping/storage/io';
import type { DataFile, LakeTable, NewFile } from '../lake-table.ts';
import { findFile } from '../metadata/files.ts';
import type { Replacement } from './replacement.ts';

export type StagedPart = StagedFile & Pick<NewFile, 'partition'>;

export interface TableLoad {
  readonly files: FileSystem;
  readonly name: string;
  readonly member: string | undefined;
  readonly replacement: Replacement;
  /** The version whose files the run replaces. */
  readonly base: LakeTable;
}

/** `staged` are the run's files, in `directory`. Before the first task, there are none. */
export function describeReplaced(
  { files, name, member, replacement, base }: TableLoad,
  staged: readonly StagedPart[] = [],
  directory = '',
): ReplacedTable {
  const countInFooter = async (location: string): Promise<number> => {
    const file = await findFile(files, location);
    return (await runRangeReader(files, file, readStatistics(file.size))).rows;
  };
  const describe = (dataFiles: readonly DataFile[]) =>
    requestAll(dataFiles, async (file) => ({
      ...replacement.describePartition(file),
      size: file.size,
      rows: await file.countRows(),
      readRows: () => countInFooter(file.location),
    }));
  const removed = new Set(replacement.removedFiles(base, staged));
  return {
    name,
    member,
    mayBeReport: member !== undefined,
    hasPartitions: replacement.hasPartitions,
    listRemoved: () => describe([...removed]),
    listKept: () => describe(base.files.filter((file) => !removed.has(file))),
    listAdded: async () =>
      staged.map((file) => ({
        ...replacement.describePartition(file),
        size: file.size,
        rows: file.records,
        readRows: () => countInFooter(`${directory}/${file.path}`),
      })),
  };
}
