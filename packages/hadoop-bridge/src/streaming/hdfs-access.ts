// Lets a task read its split from HDFS or S3 and write its files there, where Streaming's lines
// cannot carry them (ADR 48). It is a bundle of its own, which only such passes ship and import.
// Tasks are synchronous, so the same bundle also runs as a thread that does the reading.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { LispingError, type MapFile } from '@lisping/core';
import {
  hdfsFileSystem,
  readContainerSecret,
  readContainerToken,
  webHdfs,
  type Hdfs,
  type HdfsOptions,
} from '@lisping/storage/hdfs/task';
import {
  connectToThread,
  createFileChannel,
  credentialsFor,
  DEFAULT_NAMING,
  FileSystems,
  isS3,
  localFile,
  portsOf,
  serveFiles,
  splitFiles,
  splitOrigin,
  type FileChannel,
  type PartNaming,
  type SplitFilesOptions,
} from '@lisping/storage/io';
import type { S3FileSystem } from '@lisping/storage/s3';
import { THREAD_LIMITS } from './heartbeat.ts';
import { RESULTS_DIRECTORY, S3_SECRET_NAME, type HdfsSettings } from './plan.ts';
import { storePart } from './store-part.ts';

/** Returns the input of a map task, as `splitFiles` does. */
export type ReadSplit = (options: Omit<SplitFilesOptions, 'open'>) => MapFile[];

interface AccessOptions {
  readonly hdfs: HdfsSettings;
  /** The file with the container's credentials. */
  readonly tokenFile: string | undefined;
}

interface ThreadData {
  readonly options: AccessOptions;
  readonly channel: FileChannel;
}

/** Returns the options with which this container reaches HDFS. */
function clientOptions({ hdfs, tokenFile }: AccessOptions): HdfsOptions {
  const { nameNodes, user, authority, ca, ...newFiles } = hdfs;
  const token =
    authority === null || tokenFile === undefined
      ? undefined
      : readContainerToken(readFileSync(tokenFile), authority);
  const tls = ca === null ? {} : { tls: { ca: [...rootCertificates, ca].join('\n') } };
  return { nameNodes, ...newFiles, ...(token === undefined ? { user } : { token }), ...tls };
}

/** Connects with the credentials that the submitter has given to the application. */
async function openS3({ tokenFile }: AccessOptions, location: string): Promise<S3FileSystem> {
  const { s3Connector } = await import('@lisping/storage/s3');
  const secret = tokenFile && readContainerSecret(readFileSync(tokenFile), S3_SECRET_NAME);
  const [origin] = splitOrigin(location);
  const credentials = credentialsFor(secret ?? '', origin);
  if (credentials !== null)
    return await s3Connector({ environment: {}, onWait() {} })(origin, credentials);
  throw new LispingError('LISPING_E_S3_DENIED', `The task has no credentials for ${origin}`, {
    hint: "YARN did not pass on the application's secrets. Copy the data to HDFS, and use it there.",
  });
}

/** Starts the reading thread. `self` is the URL of this bundle. */
export async function startReader(options: AccessOptions, self: URL): Promise<ReadSplit> {
  const { client, server } = createFileChannel();
  const data: ThreadData = { options, channel: server };
  const thread = new Worker(self, {
    workerData: data,
    transferList: portsOf(server),
    env: {},
    resourceLimits: THREAD_LIMITS,
  });
  await once(thread, 'message');
  thread.unref();
  const open = connectToThread(client).open!;
  return (request) => splitFiles({ ...request, open });
}

interface Upload {
  /** The local file to which the task has written its part. */
  readonly path: string;
  readonly task: number;
  /** Whether the part is an archive, which packs several files, such as one per partition. */
  readonly writesArchives: boolean;
  readonly naming: PartNaming;
  /** The URL of the attempt's directory, whose content Hadoop commits. It does not exist yet. */
  readonly directory: string;
  /** If set, the files go there, and `directory` gets their pending uploads as JSON. */
  readonly s3Output: string | undefined;
  readonly onProgress: () => void;
}

export async function uploadPart(options: AccessOptions, upload: Upload): Promise<void> {
  const { path, task, writesArchives, naming, s3Output, onProgress } = upload;
  const hdfs: Hdfs = webHdfs(clientOptions(options));
  await storePart(localFile(path, path), task, {
    writesArchives,
    naming,
    s3:
      s3Output === undefined
        ? null
        : { bucket: await openS3(options, s3Output), directory: s3Output },
    async create(name, content) {
      const target = `${splitOrigin(upload.directory)[1]}/${name}`;
      await hdfs.mkdirs(target.slice(0, target.lastIndexOf('/')));
      await hdfs.create(target, content, { inPlace: true });
      onProgress();
    },
  });
}

/**
 * Uploads the pairs that a task has captured for `final`. Hadoop commits them together with the
 * attempt's part.
 */
export function uploadResults(
  options: AccessOptions,
  upload: Pick<Upload, 'path' | 'task' | 'directory'>,
): Promise<void> {
  return uploadPart(options, {
    ...upload,
    directory: `${upload.directory}/${RESULTS_DIRECTORY}`,
    writesArchives: false,
    naming: DEFAULT_NAMING,
    s3Output: undefined,
    onProgress() {},
  });
}

if (!isMainThread) {
  const { options, channel } = workerData as ThreadData; // set by startReader
  const files = new FileSystems(async (origin) =>
    isS3(origin) ? await openS3(options, origin) : hdfsFileSystem(webHdfs(clientOptions(options))),
  );
  serveFiles(files, channel);
  parentPort?.postMessage('ready');
}
