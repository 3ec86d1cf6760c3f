// The exports of @lisping/io.
export {
  inputChangedError,
  withFileErrors,
  withReadErrors,
  withWriteErrors,
  writeError,
} from './errors.ts';
export {
  contentOf,
  fileAt,
  readAll,
  type Content,
  type DirectoryEntry,
  type FileRef,
  type FileStatus,
  type FileSystem,
  type OpenFile,
  type OutputFile,
  type RandomAccessFile,
  type StagingArea,
} from './file-system.ts';
export {
  type Connect,
  credentialsFor,
  type FileSystemSettings,
  FileSystems,
  withoutS3Keys,
} from './file-systems.ts';
export { MEMORY, MemoryFileSystem } from './memory.ts';
export { inParallel, requestAll } from './in-parallel.ts';
export { findFiles, findPaths, InputFinder, reachesOutput } from './input/find-files.ts';
export { escapeName } from './input/glob/name-pattern.ts';
export type { OnNotice } from './input/listing-cache.ts';
export { readRange, readSplit, splitFiles, type SplitFilesOptions } from './input/read-split.ts';
export { assertUnchanged } from './input/unchanged.ts';
export {
  ambiguousPathError,
  isHidden,
  isPattern,
  matchesAnyDepth,
  type PartitionSkipper,
  type WalkOptions,
} from './input/walk.ts';
export { createAtomicFile, discardTemporary } from './local/atomic-file.ts';
export { localFile, localFileSystem } from './local/file-system.ts';
export {
  bufferWrites,
  createFileWriter,
  type FileWriter,
  writeFully,
} from './local/file-writer.ts';
export { hostId, isAlive } from './local/owner.ts';
export { createPart, type Part } from './local/part-file.ts';
export { canonical, childOf, isS3, isWithin, splitOrigin } from './location.ts';
export type { PartitionChanges, ReplacedDirectory } from './output/changes.ts';
export {
  committing,
  describeRecovery,
  OutputCommitter,
  repairTable,
  type CommitterOptions,
  type JobSetup,
  type SkippedDirectories,
} from './output/committer.ts';
export { directoryStaging } from './output/directory-staging.ts';
export { assertWritable, overwriteModeOf, type OverwriteOptions } from './output/overwrite.ts';
export type { OutputLayout } from './output/partitions.ts';
export { readRecord, type RepairFlags } from './output/table.ts';
export { connectToThread } from './thread/client.ts';
export { streamedFile } from './thread/streamed-file.ts';
export { type FileChannel, portsOf } from './thread/messages.ts';
export { createFileChannel, serveFiles } from './thread/server.ts';
