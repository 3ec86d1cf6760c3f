// Lets a task read its split from HDFS and write its files there, where Streaming's lines cannot
// carry them (ADR 48). It is a bundle of its own, which only such passes ship and import. Tasks are
// synchronous, so the same bundle also runs as a thread that does the reading.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { rootCertificates } from 'node:tls';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { commitPart } from '@lisping/driver';
import {
  hdfsFileSystem,
  readContainerToken,
  webHdfs,
  type Hdfs,
  type HdfsOptions,
} from '@lisping/hdfs/task';
import {
  connectToThread,
  createFileChannel,
  localFile,
  localFileSystem,
  readSplit,
  serveFiles,
  splitOrigin,
  type FileChannel,
  type OutputFile,
} from '@lisping/io';
import type { HdfsSettings } from './plan.ts';

/** Reads a split as `readSplit` does. */
export type ReadSplit = <T>(
  options: Omit<Parameters<typeof readSplit>[0], 'open'>,
  map: Parameters<typeof readSplit<T>>[1],
) => T;

interface ThreadData {
  readonly options: HdfsOptions;
  readonly channel: FileChannel;
}

/** Returns the options with which this container reaches HDFS. `tokenFile` holds its credentials. */
export function clientOptions(
  { nameNodes, user, authority, ca }: HdfsSettings,
  tokenFile: string | undefined,
): HdfsOptions {
  const token =
    authority === null || tokenFile === undefined
      ? undefined
      : readContainerToken(readFileSync(tokenFile), authority);
  const tls = ca === null ? {} : { tls: { ca: [...rootCertificates, ca].join('\n') } };
  return { nameNodes, ...(token === undefined ? { user } : { token }), ...tls };
}

/** Starts the reading thread. `self` is the URL of this bundle. */
export async function startReader(options: HdfsOptions, self: URL): Promise<ReadSplit> {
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
  readonly onProgress: () => void;
}

export async function uploadPart(options: HdfsOptions, upload: Upload): Promise<void> {
  const { path, task, writesArchives, compress, onProgress } = upload;
  const hdfs: Hdfs = webHdfs(options);
  const commitTask = async (files: readonly OutputFile[]): Promise<void> => {
    for (const { name, content } of files) {
      const target = `${splitOrigin(upload.directory)[1]}/${name}`;
      await hdfs.mkdirs(target.slice(0, target.lastIndexOf('/')));
      await hdfs.create(target, content, { inPlace: true });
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
  serveFiles(hdfsFileSystem(webHdfs(options)), channel);
  parentPort?.postMessage('ready');
}
