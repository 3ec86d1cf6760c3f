// S3 support for submissions. Tasks read and upload objects themselves, so the cluster needs no S3
// library.
//
// Hadoop's own `s3a://` is not used. It needs hundreds of megabytes of jars, commits a Streaming
// job by copying its output, and shows its secret key to every task.
import { isLispingError, usageError } from '@lisping/core';
import type { InputArgument, RunSettings } from '@lisping/runtime/driver';
import { FileSystems, isS3 } from '@lisping/storage/io';
import type { S3FileSystem } from '@lisping/storage/s3';
import type { Via } from './route.ts';

interface Paths {
  readonly inputs: readonly InputArgument[];
  readonly output: string;
  readonly settings: RunSettings;
}

/** @throws LISPING_E_USAGE if the route is the `hadoop` command, and a path is in S3. */
export function assertRouteServesS3(via: Via | null, { inputs, output, settings }: Paths): void {
  const lists = inputs.map((each) =>
    typeof each === 'object' && 'source' in each ? each.source : each,
  );
  const usesS3 =
    [output, ...Object.values(settings.files)].some(isS3) ||
    lists.some((list) => typeof list === 'string' && /(^|[,=])s3:\/\//.test(list));
  if (usesS3) assertViaServesS3(via);
}

/** @throws LISPING_E_USAGE if the route is the `hadoop` command. */
export function assertViaServesS3(via: Via | null): void {
  if (via !== 'cli') return;
  const message =
    'Cannot use s3:// with `--via cli`: the job configuration would expose the credentials';
  const hint = 'Submit with `--via http` and `--resource-manager URL`, or copy the data to HDFS.';
  throw usageError(message, hint);
}

/** Returns a function that connects to a bucket once. The client is loaded on first use. */
export function lazyS3(
  environment: NodeJS.ProcessEnv,
  onWait: (message: string) => void,
  signal: AbortSignal,
): (origin: string) => Promise<S3FileSystem> {
  const buckets = new Map<string, Promise<S3FileSystem>>();
  const load = async () =>
    (await import('@lisping/storage/s3')).s3Connector({ environment, onWait, signal });
  let connector: ReturnType<typeof load> | undefined;
  return (origin) => {
    return buckets.getOrInsertComputed(origin, () =>
      (connector ??= load()).then((connect) => connect(origin, null)),
    );
  };
}

/**
 * Returns the credentials with which the tasks of a pass reach `locations`. Tasks cannot renew
 * temporary keys, and those that the client uses may be minutes from their end. So each pass gets
 * new ones from their source.
 */
export async function keysForPass(
  locations: readonly string[],
  environment: NodeJS.ProcessEnv,
  client: Pick<FileSystems, 'delegate'>,
): Promise<string | null> {
  if (locations.length === 0) return null;
  const { s3Connector } = await import('@lisping/storage/s3');
  await using fresh = new FileSystems(s3Connector({ environment, onWait() {} }));
  try {
    return await fresh.delegate(locations);
  } catch (error) {
    if (!isLispingError(error)) throw error;
    // The source of the keys may be down for a moment, and the client's keys may well last.
    return await client.delegate(locations);
  }
}
