// The exports of @lisping/tables. Import it dynamically, so that a run without tables does not load it.
export { catalogFileSystem } from './catalog/file-system.ts';
export type { TableCommitter } from './write/committer.ts';
export { TableOutput, type TablePlan, type TableOutputOptions } from './write/output.ts';
export { openTable, type TableSource } from './read/open.ts';
export { previewTable } from './read/preview.ts';
export { scanTable, type FileFilter } from './read/scan.ts';
export type { Table, TableKind } from './table.ts';
