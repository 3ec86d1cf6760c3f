// The exports of @lisping/storage/s3.
export type { StagedUpload } from './staging.ts';
export { s3Connector, type S3FileSystem } from './file-system.ts';
export { accessFrom } from './access.ts';
