// The exports of @lisping/storage/hdfs/task, which a Hadoop task uses. It is a separate entry point
// because portable bundles include it, and they need no configuration files and no optional
// packages.
export type { Hdfs } from './client/hdfs.ts';
export type { HdfsOptions } from './client/options.ts';
export { webHdfs } from './client/webhdfs.ts';
export { hdfsFileSystem } from './file-system.ts';
export { readContainerSecret, readContainerToken } from './security/token-format.ts';
