// Lets a task read its split from HDFS or S3 and write its files there, where Streaming's lines cannot
// carry them (ADR 48). It is a bundle of its own, which only such passes ship and import. Tasks are
// synchronous, so the same bundle also runs as a thread that does the reading.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { LispingError } from '@lisping/core';
import { commitPart } from '@lisping/driver';
import {
  hdfsFileSystem,
  readContainerSecret,
  readContainerToken,
  webHdfs,
  type Hdfs,
  type HdfsOptions,
} from '@lisping/hdfs/task';
import {
  connectToThread,
  createFileChannel,
  credentialsFor,
  FileSystems,
  isS3,
  localFile,
  localFileSystem,
  readSplit,
  serveFiles,
  splitOrigin,
  type FileChannel,
  type OutputFile,
} from '@lisping/io';
import type { S3FileSystem } from '@lisping/s3';
import { S3_SECRET_NAME, type HdfsSettings } from './plan.ts';

/** Reads a split as `readSplit` does. */
export type ReadSplit = <T>(
  options: Omit<Parameters<typeof readSplit>[0], 'open'>,
  map: Parameters<typeof readSplit<T>>[1],
) => T;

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
  const { nameNodes, user, authority, ca } = hdfs;
  const token =
    authority === null || tokenFile === undefined
      ? undefined
      : readContainerToken(readFileSync(tokenFile), authority);
  const tls = ca === null ? {} : { tls: { ca: [...rootCertificates, ca].join('\n') } };
  return { nameNodes, ...(token === undefined ? { user } : { token }), ...tls };
}

/** Connects with the credentials that the submitter has given to the application. */
async function openS3({ tokenFile }: AccessOptions, location: string): Promise<S3FileSystem> {
  const { s3Connector } = await import('@lisping/s3');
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
  const thread = new Worker(self, { workerData: data, transferList: [server.port], env: {} });
  await once(thread, 'message');
  thread.unref();
  const open = connectToThread(client).open!;
  return (request, map) => readSplit({ ...request, open }, map);
}

interface Upload {
  /** The local file to which the task has written its part. */
  readonly path: string;
  readonly task: number;
  readonly writesArchives: boolean;
  readonly compress: 'gzip' | undefined;
  /** The URL of the attempt's directory, whose content Hadoop commits. It does not exist yet. */
  readonly directory: string;
  /** If set, the files go there, and `directory` gets their pending uploads as JSON (ADR 52). */
  readonly s3Output: string | undefined;
  readonly onProgress: () => void;
}

export async function uploadPart(options: AccessOptions, upload: Upload): Promise<void> {
  const { path, task, writesArchives, compress, s3Output, onProgress } = upload;
  const hdfs: Hdfs = webHdfs(clientOptions(options));
  const s3 = s3Output === undefined ? null : await openS3(options, s3Output);
  const commitTask = async (files: readonly OutputFile[]): Promise<void> => {
    for (const { name, content } of files) {
      const target = `${splitOrigin(upload.directory)[1]}/${name}`;
      await hdfs.mkdirs(target.slice(0, target.lastIndexOf('/')));
      const pending = await s3?.upload(`${s3Output}/${name}`, content);
      await hdfs.create(target, pending ? Buffer.from(JSON.stringify(pending)) : content, {
        inPlace: true,
      });
      onProgress();
    }
  };
  // The submitter describes the files when it reads them back.
  const part = { file: localFile(path, path), summary: { records: 0, sha256: '' } };
  await commitPart({ directory: '', writesArchives }, part, task, {
    files: localFileSystem,
    committer: { commitTask },
    compress,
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
