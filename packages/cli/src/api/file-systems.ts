// Connects the public functions and the replicas to remote file systems, by URL scheme. A client is
// loaded only when a URL needs it.
import { LispingError } from '@lisping/core';
import type { RunSettings } from '@lisping/driver';
import { isTableName, type Connect, type FileSystem, type FileSystemSettings } from '@lisping/io';

/** Returns the settings that the options of a call imply. They also go to the replicas of a cluster. */
export function fileSystemSettings({
  nameNode = process.env['LISPING_NAMENODE'],
}: {
  readonly nameNode?: string | undefined;
}): FileSystemSettings {
  return nameNode === undefined ? {} : { hdfs: { nameNode } };
}

/** `onWait` receives a message for the user before each retry. */
export function connector(
  settings: FileSystemSettings,
  onWait: (message: string) => void,
): Connect {
  const environment = { ...process.env };
  let hdfs: Promise<Connect> | undefined;
  let s3: Promise<Connect> | undefined;
  let catalog: Promise<FileSystem> | undefined;
  return async (origin, credentials) => {
    const [scheme] = origin.split(':');
    if (isTableName(origin))
      return await (catalog ??= import('@lisping/tables').then(({ catalogFileSystem }) =>
        catalogFileSystem(environment),
      ));
    if (scheme === 's3') {
      s3 ??= import('@lisping/s3').then(({ s3Connector }) => s3Connector({ environment, onWait }));
      return await (
        await s3
      )(origin, credentials);
    }
    if (!['hdfs', 'webhdfs', 'swebhdfs'].includes(scheme!)) {
      throw new LispingError('LISPING_E_USAGE', `Unsupported URI scheme "${scheme}"`, {
        hint: 'Use a local path, or one of hdfs://, webhdfs://, swebhdfs://, s3:// and table://.',
      });
    }
    const nameNode = settings['hdfs']?.['nameNode'];
    hdfs ??= import('@lisping/hdfs').then(({ hdfsConnector }) =>
      hdfsConnector({ nameNode, environment, onWait }),
    );
    return await (
      await hdfs
    )(origin, credentials);
  };
}

/** Gives a call whose options name a URL outside S3 its own Kerberos session. */
export async function inSession<T>(
  options: { readonly input?: unknown; readonly output?: unknown; readonly settings?: RunSettings },
  call: () => Promise<T>,
): Promise<T> {
  const hasUrl = (value: unknown): boolean =>
    typeof value === 'string' ? /(?<!\bs3):\/\//.test(value) : partsOf(value).some(hasUrl);
  if (![options.input, options.output, options.settings?.files].some(hasUrl)) return await call();
  const environment = { ...process.env };
  const { withKerberosSession } = await import('@lisping/hdfs');
  return await withKerberosSession(environment, call);
}

/** Rows and the content of a file in memory are not searched. */
function partsOf(value: unknown): unknown[] {
  if (Array.isArray(value)) return value.filter((item) => typeof item === 'string');
  if (typeof value !== 'object' || value === null) return [];
  return 'lines' in value || 'content' in value ? [] : Object.values(value);
}
