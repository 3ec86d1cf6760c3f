// The exports of @lisping/storage/io.
export { isDesktopFile } from './desktop-files.ts';
export { checksumOf, hashContent } from './checksum.ts';
export type { Checksum } from './file-system.ts';
export { isVisibleOrUpload, isTemporary, StrayFiles } from './input/stray-files.ts';
export {
  inputChangedError,
  temporaryWriteError,
  withFileErrors,
  withReadErrors,
  withTemporaryErrors,
  withWriteErrors,
  writeError,
} from './errors.ts';
export {
  contentOf,
  fileAt,
  readAll,
  runRangeReader,
  type Content,
  type DirectoryEntry,
  type FileRef,
  type FileStatus,
  type FileSystem,
  type FoundWorkspace,
  type Speculation,
  type Prefetch,
  type OpenFile,
  type OutputFile,
  type StagedFile,
  type StagingArea,
} from './file-system.ts';
export {
  type Connect,
  credentialsFor,
  type FileSystemSettings,
  FileSystems,
  withoutIrrevocableKeys,
} from './file-systems.ts';
export {
  contains,
  createMatcher,
  createRelativizer,
  isSameLocation,
  LocationResolver,
  resolveLinks,
} from './identity.ts';
export { escapeLiteralPaths } from './input/literal-paths.ts';
export { parseWriteMode, type OverwriteOptions } from './load-rules/flags.ts';
export { renameWithRetry, renameWithRetrySync } from './local/rename.ts';
export { MEMORY, MemoryFileSystem } from './memory.ts';
export { nullOnErrorCode, nullOnLispingError } from './expected-errors.ts';
export { inParallel, requestAll } from './in-parallel.ts';
export {
  findConsistently,
  findFiles,
  findPaths,
  findTable,
  wouldRead,
  type InputFinder,
} from './input/find-files.ts';
export { listAlternatives } from './input/glob/braces.ts';
export { escapeName, unescapeName } from './input/glob/name-pattern.ts';
export type { OnNotice } from './input/listing-cache.ts';
export { readRange, readSplit, splitFiles, type SplitFilesOptions } from './input/read-split.ts';
export { locateTable, type TableLocation } from './input/table-location.ts';
export { assertUnchanged } from './input/unchanged.ts';
export {
  type Depth,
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
export { listenAt, probeSocket } from './local/liveness-socket.ts';
export { makeTemporaryDirectory } from './local/make-temporary.ts';
export { TEMPORARY_TAGS } from './temporary-directory.ts';
export { isAlive, pidNamespaceId } from './local/owner.ts';
export { removeQuietly } from './local/remove.ts';
export { createWorkspace, type LocalWorkspace } from './local/workspace.ts';
export { writeAll } from './local/write-all.ts';
export { createPart, createUnhashedPart, type UnhashedPart, type Part } from './local/part-file.ts';
export {
  childOf,
  isSymbolicLink,
  isTableName,
  isWithin,
  prefixesOf,
  splitOrigin,
  TABLE_SCHEME,
} from './location.ts';
export {
  assertMayChange,
  conflictError,
  existsError,
  isLoad,
  keepsPartitions,
  mayChangeSchema,
  type DirectoryMode,
  type WriteMode,
} from './load-rules/modes.ts';
export {
  NamedPartitions,
  withoutLastNulls,
  parsePartition,
  partitionForm,
  type Partitioning,
  type PartitionLevel,
  type PartitionValues,
} from './load-rules/named-partitions.ts';
export {
  countChanges,
  type PartitionChanges,
  type PartitionFile,
  type ReplacedDirectory,
} from './load-rules/partition-changes.ts';
export { assertNoShrink, mayShrink, type ReplacedTable } from './load-rules/shrink.ts';
export { stalePartitionWarnings, type MemberPartitions } from './load-rules/stale-partitions.ts';
export {
  assertMembersExist,
  enforceStops,
  findStops,
  type LoadRuleOptions,
} from './load-rules/stops.ts';
export type {
  LoadedPartition,
  Metastore,
  MetastoreColumn,
  MetastorePartition,
  MetastoreReader,
  MetastoreTable,
  PartitionDirectory,
  Properties,
  Registration,
  StorageDescriptor,
  TableName,
} from './metastore.ts';
export {
  asLocation,
  NATIVE_STYLE,
  toAbsolute,
  toInputLocation,
  toLocation,
  type Location,
  type PathStyle,
} from './native-path.ts';
export {
  committing,
  OutputCommitter,
  type Committer,
  type CommitterOptions,
  type MetastoreChanges,
  type TableCommit,
  type TableCommits,
} from './output/committer.ts';
export {
  directoryStaging,
  findWorkspaceDirectories,
  workspaceTag,
} from './table/directory-staging.ts';
export { createReplacementTest, type JobSetup } from './output/load.ts';
export type { LockOptions } from './commit/lock.ts';
export { DEFAULT_NAMING, namingAt, respell, type PartNaming } from './output/naming.ts';
export { assertWritable } from './output/overwrite.ts';
export type { RunInput } from './output/own-input.ts';
export { hasTwoSpellings } from './table/partition-spelling.ts';
export { describeRecovery } from './commit/recovery.ts';
export { repairTable, type RepairOptions, type RepairResult } from './output/repair.ts';
export {
  listForRanges,
  namedPartitionsOf,
  partitionKey,
  partitionOfFile,
  type OutputLayout,
} from './output/partitions.ts';
export { assertStagedInNamed } from './output/staged-rows.ts';
export { assertNotInTable } from './table/checks.ts';
export { isHidden, isWorkspace, readRecord, tableOf, UNREGISTERED_PREFIX } from './table/names.ts';
export { unlessReplaced } from './output/table-fit.ts';
export {
  deleteReceipt,
  hasReceipt,
  type CommitRecord,
  type CommitTracker,
} from './output/tracking.ts';
export { restrictLike, restrictToTable, sampleFiles } from './table/table-permissions.ts';
export { holdsData, listFiles } from './table/tree.ts';
export { checkFormat } from './stored-format.ts';
export { isHdfs, isS3, storeIdOf, storeOf, STORES, type StoreId } from './stores.ts';
export { connectToThread } from './thread/client.ts';
export { Prefetcher } from './read-ahead/prefetcher.ts';
export { ReadAhead, readAheadBytes } from './read-ahead/read-ahead.ts';
export { streamedFile } from './thread/streamed-file.ts';
export { type FileChannel, portsOf } from './thread/messages.ts';
export { createFileChannel, serveFiles } from './thread/server.ts';
export { assertNotViewFs, isViewFs } from './viewfs.ts';
export { EMPTY_GZIP_BYTES, findEmptyPartitions } from './output/replaced-tables.ts';
