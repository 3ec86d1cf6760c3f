// The exports of @lisping/s3.
export type { PendingUpload } from './bucket.ts';
export type { S3Committer } from './committer.ts';
export { s3Connector, type S3FileSystem } from './file-system.ts';
