// The staging area in S3, which has no rename. A staged file is a multipart upload to its final
// key, which stays invisible until it is completed.
//
// The commit completes the uploads, as the "magic" committer of Hadoop's S3A does. So each file
// appears atomically, but the directory does not. A client that is killed leaves unfinished
// uploads.
import {
  inParallel,
  isWithin,
  type FoundWorkspace,
  type OutputFile,
  type StagingArea,
} from '@lisping/storage/io';
import { CONCURRENCY, type Bucket, type PendingUpload, type UploadId } from './bucket.ts';

const PART = /\/part-\d+[^/]*$/;

/** A pending upload, with the `records` of its `OutputFile`. */
export type StagedUpload = PendingUpload & Pick<OutputFile, 'records'>;

export interface S3Staging extends StagingArea {
  /** Adds a file that a task's successful attempt has uploaded itself. */
  addUpload(upload: StagedUpload): void;
}

/** Implements `FileSystem.stage`. `prefix` is the start of the keys in the output directory. */
export function s3Staging(bucket: Bucket, prefix: string): S3Staging {
  const location = bucket.client.locationOf(prefix.slice(0, -1));
  const pending = new Set<StagedUpload>();
  const pathOf = ({ key }: UploadId): string => key.slice(prefix.length);
  const abort = (uploads: readonly UploadId[]): Promise<unknown> =>
    inParallel(CONCURRENCY, uploads, (upload) => bucket.abort(upload));

  return {
    workspace: location,
    directory: location,
    isAtomic: false,
    async add({ name, content, records }) {
      pending.add({ ...(await bucket.upload(prefix + name, content)), records });
    },
    addUpload: (upload) => void pending.add(upload),
    list: async () =>
      [...pending].map((upload) => ({
        path: pathOf(upload),
        size: upload.size,
        records: upload.records,
      })),

    async publish(path) {
      const uploads = [...pending].filter((upload) => isWithin(pathOf(upload), path));
      await inParallel(CONCURRENCY, uploads, async (upload) => {
        await bucket.complete(upload, { ifExists: 'fail' });
        pending.delete(upload);
      });
    },

    async discard() {
      const uploads = [...pending];
      pending.clear();
      await abort(uploads).catch(() => undefined);
    },
  };
}

/**
 * Lists the unfinished uploads of parts below `prefix`, for `lisping repair`. Those that a killed
 * run leaves are invisible, but they are billed.
 */
export async function findPendingUploads(
  bucket: Bucket,
  prefix: string,
): Promise<FoundWorkspace[]> {
  const parts = (await bucket.listUploads(prefix)).filter(({ key }) => PART.test(key));
  return parts.map((upload) => ({
    id: upload.uploadId,
    location: bucket.client.locationOf(upload.key),
    modifiedMs: upload.initiatedMs,
    owner: 'unknown',
    delete: () => bucket.abort(upload),
  }));
}
