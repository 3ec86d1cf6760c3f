// Reads and writes lake tables: those of Delta Lake and Iceberg. Import this package dynamically, so that a run without
// a lake table does not spend time on importing it.
export { catalogFileSystem } from './catalog/file-system.ts';
export type { TableCommitter } from './write/committer.ts';
export { TableOutput, type TablePlan, type TableOutputOptions } from './write/output.ts';
export { openTable, type TableSource } from './read/open.ts';
export { previewTable } from './read/preview.ts';
export { scanTable, type FileFilter } from './read/scan.ts';
export type { LakeTable, TableKind, TableVersion } from './lake-table.ts';
export { listVersions, openToChange } from './upkeep/open.ts';
export { restore, type RestoreResult } from './upkeep/restore.ts';
export { vacuum, type VacuumResult, type VacuumRules } from './upkeep/vacuum.ts';
export { MemberTables } from './write/members.ts';
