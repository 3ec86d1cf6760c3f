// The exports of @lisping/io.
export {
  inputChangedError,
  withFileErrors,
  withReadErrors,
  withWriteErrors,
  writeError,
} from './errors.ts';
export {
  committing,
  isS3,
  readAll,
  type Content,
  type DirectoryEntry,
  type FileRef,
  type FileStatus,
  type FileSystem,
  type OpenFile,
  type OutputCommitter,
  type OutputFile,
  type RandomAccessFile,
} from './file-system.ts';
export {
  type Connect,
  credentialsFor,
  type FileSystemSettings,
  FileSystems,
  splitOrigin,
  withoutS3Keys,
} from './file-systems.ts';
export { inParallel } from './in-parallel.ts';
export {
  assertUnchanged,
  fileAt,
  findFiles,
  findPaths,
  reachesOutput,
} from './input/find-files.ts';
export { readRange, readSplit } from './input/read-split.ts';
export { createAtomicFile, discardTemporary } from './local/atomic-file.ts';
export { localFile, localFileSystem } from './local/file-system.ts';
export {
  bufferWrites,
  createFileWriter,
  type FileWriter,
  writeFully,
} from './local/file-writer.ts';
export { hostId, isAlive } from './local/owner.ts';
export { createPart, identityOf, type Part } from './local/part-file.ts';
export {
  assertOutputExcludes,
  assertReplaceable,
  canonical,
  CLAIM,
  createdMeanwhileError,
} from './overwrite.ts';
export { connectToThread } from './thread/client.ts';
export { streamedFile } from './thread/streamed-file.ts';
export type { FileChannel } from './thread/messages.ts';
export { createFileChannel, serveFiles } from './thread/server.ts';
