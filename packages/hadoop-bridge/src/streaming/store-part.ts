// Stores the part of a task that has not written through Streaming: as files in HDFS, or as uploads
// to S3.
import { commitPart } from '@lisping/runtime/driver';
import {
  contentOf,
  localFileSystem,
  type Content,
  type FileRef,
  type OutputFile,
  type PartNaming,
} from '@lisping/storage/io';
import type { S3FileSystem } from '@lisping/storage/s3';

export interface PartDestination {
  /** Whether the part is an archive, which packs several files, such as one per partition. */
  readonly writesArchives: boolean;
  readonly naming: PartNaming;
  /** Creates a file in HDFS. `name` is relative to the directory of the pass. */
  readonly create: (name: string, content: Content) => Promise<void>;
  /** If set, the files go there, and HDFS gets their pending uploads as JSON. */
  readonly s3: { readonly bucket: Pick<S3FileSystem, 'upload'>; readonly directory: string } | null;
  readonly signal?: AbortSignal;
}

/** Stores the output of one task, which is in the local file `file`, at its destination. */
export async function storePart(
  file: FileRef,
  task: number,
  { writesArchives, naming, create, s3, signal }: PartDestination,
): Promise<void> {
  const commitTask = async (files: readonly OutputFile[]): Promise<void> => {
    for (const { name, content, records } of files) {
      const pending = await s3?.bucket.upload(`${s3.directory}/${name}`, content);
      await create(name, pending ? contentOf(JSON.stringify({ ...pending, records })) : content);
    }
  };
  // The submitter describes the files when it reads them back.
  const part = { file, summary: { records: 0, sha256: '' } };
  await commitPart({ directory: '', writesArchives }, part, task, {
    files: localFileSystem,
    committer: { commitTask, namingOf: () => naming },
    signal,
  });
}
