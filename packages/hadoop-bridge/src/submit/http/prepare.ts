// Stages a job in HDFS over HTTP and builds its YARN submission. It needs no local Java or Hadoop.
import { isLispingError, isUrl, type ErrorCode, type InputFile } from '@lisping/core';
import type { Hdfs } from '@lisping/storage/hdfs';
import { inParallel } from '@lisping/storage/io';
import { credentialsOf, SECURE_JOB_PROPERTIES } from './application-token.ts';
import { findQueue, type NewApplication, type Queue } from '../../yarn/resource-manager.ts';
import { buildSubmission } from './application-master.ts';
import type { ClusterConfig } from '../cluster-config.ts';
import { jobXml, type Properties } from './job-xml.ts';
import { buildJobProperties } from './job-properties.ts';
import { encodeSplitFiles, type FileSplit } from './split-files.ts';
import { openStaging, resourceOf, upload, type Resource, type Staging } from './staging.ts';
import { stagingDirectory } from '../staging-directory.ts';
import type { CacheEntry, ShippedFile, StreamingJob } from '../streaming-job.ts';

export interface HttpSubmission {
  readonly job: StreamingJob;
  readonly hdfs: Hdfs;
  readonly cluster: ClusterConfig;
  /** The properties from the client's files. Every other property overrides them. */
  readonly inherited: Properties;
  readonly user: string;
  readonly application: NewApplication;
  /** The scheduler's queues, or null if they are unknown. */
  readonly queues: readonly Queue[] | null;
  /** The application's HDFS delegation token, or null without Kerberos. */
  readonly token: string | null;
}

/**
 * Uploads the job and returns the body of the submission. Removes the uploaded files on failure.
 */
export async function prepareSubmission(submission: HttpSubmission): Promise<object> {
  const { hdfs, cluster, user, application } = submission;
  const directory = stagingDirectory(cluster, user, application.id);
  try {
    const [archives, splits, staging] = await Promise.all([
      archiveResources(submission),
      fileSplits(submission),
      openStaging({ hdfs, directory, fileSystem: cluster.fileSystem }),
    ]);
    return await uploadAll(submission, archives, splits, staging);
  } catch (error) {
    // Skip the cleanup if the NameNode is unavailable: it would retry for another minute and fail.
    if (!isUnavailable(error)) await hdfs.delete(directory, { recursive: true }).catch(() => false);
    throw error;
  }
}

function isUnavailable(error: unknown): boolean {
  const codes: readonly ErrorCode[] = ['LISPING_E_HDFS_SAFE_MODE', 'LISPING_E_HDFS_STANDBY'];
  return isLispingError(error) && codes.includes(error.code);
}

async function uploadAll(
  submission: HttpSubmission,
  archives: readonly Resource[],
  splits: readonly FileSplit[],
  staging: Staging,
): Promise<object> {
  const { job, cluster, inherited, user, application, token } = submission;
  const links = await Promise.all((job.links ?? []).map((link) => cacheResource(submission, link)));
  const shipped = [...job.files, ...cluster.taskJars];
  const files = [...shipped.map((file) => resourceOf(staging, file)), ...links];
  const properties = buildJobProperties({
    job,
    cluster,
    user,
    directory: cluster.fileSystem + staging.directory,
    maps: splits.length,
    files,
    archives,
  });
  const { splits: splitBytes, metaInfo } = encodeSplitFiles(splits);
  const secure = token === null ? {} : SECURE_JOB_PROPERTIES;
  const own: ShippedFile[] = [
    { name: 'job.xml', bytes: Buffer.from(jobXml({ ...inherited, ...secure, ...properties })) },
    { name: 'job.split', bytes: splitBytes },
    { name: 'job.splitmetainfo', bytes: metaInfo },
  ];
  await upload(staging, [...shipped, ...own]);
  return buildSubmission({
    application: application.id,
    name: job.name,
    queue: job.queue,
    defaultPriority: findQueue(submission.queues, job.queue)?.defaultPriority ?? 0,
    cluster,
    credentials: credentialsOf(token, job.s3Credentials),
    memoryMax: application.memoryMax,
    resources: own.map((file) => resourceOf(staging, file)),
    archives: archives.filter(({ name }) => name === cluster.framework?.name),
  });
}

const LOOKUPS = 16;

/** Converts the planned splits, with the hosts of their data as locality hints. */
async function fileSplits({ job: { input }, hdfs, cluster }: HttpSubmission): Promise<FileSplit[]> {
  const { files, splits, manifest } = input;
  // A split with several files gets the locality hints of its first file.
  const firsts = new Set(splits.map(({ file }) => files[file]));
  const hosts = await inParallel(LOOKUPS, files, async (file) =>
    firsts.has(file) && file.size > 0 && !isUrl(file.path) ? await hostsOf(hdfs, file) : null,
  );
  return splits.map(({ file, start, length }, task) => {
    // With a manifest, each task gets a one-byte split just before its line: Hadoop's line reader
    // skips to the first line that starts after a split's first byte. The split at offset 0 reads
    // line 0.
    const { path, ...range } =
      manifest === null
        ? { path: files[file]!.path, start, length }
        : { path: manifest.path, start: Math.max(0, manifest.offsets[task]! - 1), length: 1 };
    return { uri: cluster.fileSystem + path, ...range, hosts: hosts[file]?.(start) ?? [] };
  });
}

type HostsAt = (offset: number) => readonly string[];

async function hostsOf(hdfs: Hdfs, { path }: InputFile): Promise<HostsAt> {
  // Some gateways do not support block locations.
  const blocks = await hdfs.blockLocations(path).catch(() => []);
  return (at) =>
    blocks.find(({ offset, length }) => at >= offset && at < offset + length)?.hosts ?? [];
}

async function archiveResources(submission: HttpSubmission): Promise<Resource[]> {
  const { job, cluster } = submission;
  const archives = [...job.archives, ...(cluster.framework === null ? [] : [cluster.framework])];
  return await Promise.all(archives.map((each) => cacheResource(submission, each)));
}

async function cacheResource(
  { hdfs, cluster }: HttpSubmission,
  { name, path }: CacheEntry,
): Promise<Resource> {
  const { length, modificationTimeMs } = await hdfs.status(path);
  const uri = cluster.fileSystem + encodeURI(path);
  return { name, uri, size: length, timestamp: modificationTimeMs };
}
