// Reads and writes tables: those of Delta Lake, Iceberg and Hive. Import this module dynamically,
// so that a run without a table does not spend time on importing it.
export { catalogFileSystem } from './catalog/file-system.ts';
export type { TableCommitter } from './write/committer.ts';
export { TableOutput, type TablePlan, type TableOutputOptions } from './write/output.ts';
export { assertReadsTable } from './read/check-format.ts';
export { openInputTable, type InputTable, type ListFiles } from './input-table.ts';
export type { TableSource } from './read/open.ts';
export type { TableVersion, RetainedVersion } from './lake-table.ts';
export type { FileFilter, Table, TableFiles, TableKind } from './table.ts';
export {
  compact,
  type Compaction,
  type CompactResult,
  type CompactRules,
} from './upkeep/compact.ts';
export type { LeftFile } from './upkeep/deletion-plan.ts';
export { listVersions, openToChange } from './upkeep/open.ts';
export { restore, type RestoreResult, type RestoreRules } from './upkeep/restore.ts';
export { vacuum, type VacuumResult, type VacuumRules } from './upkeep/vacuum.ts';
export { HiveOutput } from './hive/output/output.ts';
export { registerHiveCommit, repairHiveTable } from './hive/output/repair.ts';
export type { AppendInput, RecordedAppend } from './write/commit-options.ts';
export { findLakeCommit, isLakeCommitUndone, matchCurrentFiles } from './write/earlier-commit.ts';
export { MemberTables } from './write/members.ts';
