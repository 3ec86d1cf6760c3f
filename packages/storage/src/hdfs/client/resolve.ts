// Resolves a user's HDFS path to a cluster and an absolute path, using flags and the environment.
// Secrets come only from the environment, because other users can see command lines.
import { LispingError } from '@lisping/core';
import { assertNotViewFs } from '@lisping/storage/io';
import { nameNodeUrls, stripDefaultRpcPort } from '../conf/addresses.ts';
import { parseCommaList } from '../conf/comma-list.ts';
import { localConfiguration, notConfiguredError } from '../conf/local-configuration.ts';
import { assertNoToken } from '../conf/redact-url.ts';
import { hadoopUser } from '../conf/user.ts';
import { isWellFormedToken } from '../security/token-format.ts';
import { resolveInHome } from './hdfs-path.ts';
import type { Hdfs } from './hdfs.ts';
import { loadNpmWebHdfs } from './npm-webhdfs.ts';
import { newFileOptions } from './new-files.ts';
import type { HdfsOptions } from './options.ts';
import { webHdfs } from './webhdfs.ts';

/** A path, and the client options for its cluster. */
interface ResolvedHdfsPath {
  readonly options: HdfsOptions;
  /** Absolute. */
  readonly path: string;
}

type Environment = Readonly<Record<string, string | undefined>>;

export interface ResolverOptions {
  /** The value of `--namenode`: one URL, or a comma-separated list for an HA nameservice. */
  readonly nameNode: string | undefined;
  readonly environment: Environment;
  /** The user in whose home directory relative paths start. Default: from the environment. */
  readonly homeUser?: string;
}

/**
 * Returns a function that resolves `/path`, `path` (relative to the home directory),
 * `hdfs://host/path`, `hdfs://nameservice/path` and `webhdfs://host:port/path`. Unless the path
 * includes a web address, the NameNode comes from `nameNode`, LISPING_NAMENODE or HADOOP_CONF_DIR,
 * in that order.
 *
 * The returned function throws LISPING_E_CONFIG if no NameNode is known, or if one explicit
 * NameNode would have to serve two clusters.
 *
 * @example
 * const resolve = createHdfsResolver({ nameNode: 'http://nn:9870', environment: process.env });
 * resolve('logs/a').path; // '/user/ann/logs/a'
 */
export function createHdfsResolver({
  nameNode,
  environment,
  homeUser,
}: ResolverOptions): (given: string) => ResolvedHdfsPath {
  const { user, nameNodes: explicit, ...how } = hdfsEnvironment(environment, nameNode);
  const configuration = localConfiguration(environment);
  const newFiles = newFileOptions(configuration);
  const assertSingleCluster = singleClusterGuard(explicit);
  return (given) => {
    assertNoToken(given);
    assertNotViewFs(given);
    const [, scheme, authority = '', uriPath = '/'] = HDFS_URI.exec(given) ?? [];
    const path =
      scheme === undefined ? resolveInHome(given, how.doAs ?? homeUser ?? user) : uriPath;
    const at = (nameNodes: readonly string[]): ResolvedHdfsPath => {
      return { path, options: { ...how, nameNodes, user, ...newFiles } };
    };
    // Only webhdfs:// and swebhdfs:// include a web address. hdfs:// names an RPC port or a
    // nameservice.
    if (scheme !== undefined && scheme !== 'hdfs') return at([`${scheme}://${authority}`]);
    if (authority !== '') assertSingleCluster(authority);
    if (explicit.length > 0) return at(explicit);
    const configured = nameNodeUrls(configuration, authority === '' ? null : authority);
    if (configured.length > 0) return at(configured);
    if (authority === '') {
      assertNotViewFs(configuration?.get('fs.defaultFS'), 'fs.defaultFS');
      throw unknownNameNode(environment);
    }
    return at([`http://${authority.replace(/:\d+$/, '')}:9870`]);
  };
}

const HDFS_URI = /^(s?webhdfs|hdfs):\/\/([^/]*)(\/.*)?$/s;

/**
 * Returns a function that throws if paths name two clusters while the user has given an explicit
 * NameNode. That NameNode serves only one of them, so the other's paths would be read or deleted on
 * the wrong cluster.
 */
function singleClusterGuard(explicit: readonly string[]): (authority: string) => void {
  let first: string | null = null;
  return (authority) => {
    const bare = stripDefaultRpcPort(authority);
    first ??= bare;
    if (explicit.length === 0 || first === bare) return;
    const message = `hdfs://${first} and hdfs://${bare} cannot both be served by ${explicit.join()}`;
    throw new LispingError('LISPING_E_CONFIG', message, {
      hint: 'Use webhdfs://HOST:PORT for one of them, or omit the NameNode, so that each path finds its own.',
    });
  };
}

/** The error for when no flag, variable or configuration file names a NameNode. */
export function unknownNameNode(environment: Environment): LispingError {
  return notConfiguredError(
    {
      name: 'NameNode',
      flag: '--namenode http://HOST:9870 (or LISPING_NAMENODE)',
      setting: 'fs.defaultFS to hdfs://HOST:PORT in core-site.xml',
    },
    environment,
  );
}

/**
 * Reads client options from the environment. `nameNode` (`--namenode`) overrides LISPING_NAMENODE.
 * If neither is set, `nameNodes` is empty.
 *
 * @throws LISPING_E_CONFIG if LISPING_HDFS_HOSTS or LISPING_HDFS_TOKEN is malformed.
 */
export function hdfsEnvironment(
  environment: Environment,
  nameNode: string | undefined,
): HdfsOptions & { readonly user: string } {
  const nameNodes = parseCommaList(nameNode ?? environment['LISPING_NAMENODE']);
  const user = hadoopUser(environment);
  const token = nonEmpty(environment['LISPING_HDFS_TOKEN']?.trim());
  if (token !== undefined && !isWellFormedToken(token)) {
    throw new LispingError('LISPING_E_CONFIG', 'LISPING_HDFS_TOKEN is malformed or truncated', {
      hint: 'Set it to the whole value of `urlString` in the response to GETDELEGATIONTOKEN, without quotes, or unset it.',
    });
  }
  const doAs = nonEmpty(environment['HADOOP_PROXY_USER']);
  const hosts = nonEmpty(environment['LISPING_HDFS_HOSTS']);
  return {
    nameNodes,
    user,
    ...(token === undefined ? {} : { token }),
    ...(doAs === undefined ? {} : { doAs }),
    ...(hosts === undefined ? {} : { hosts: parseHostMap(hosts) }),
  };
}

/**
 * Returns the function that creates clients: the built-in one, or the adapter for the npm package
 * if LISPING_WEBHDFS_CLIENT is `webhdfs`.
 */
export async function selectClient(
  environment: Environment,
): Promise<(options: HdfsOptions) => Hdfs> {
  const name = nonEmpty(environment['LISPING_WEBHDFS_CLIENT']);
  if (name === undefined) return webHdfs;
  if (name === 'webhdfs') return await loadNpmWebHdfs();
  throw new LispingError('LISPING_E_CONFIG', `Unknown LISPING_WEBHDFS_CLIENT "${name}"`, {
    hint: 'Set it to `webhdfs` for the npm package, or unset it for the built-in client.',
  });
}

/** Parses `dn1=10.0.0.7,dn2:9864=localhost:19864`. */
function parseHostMap(text: string): Record<string, string> {
  return Object.fromEntries(
    text.split(',').map((pair): [string, string] => {
      const [from = '', to = ''] = pair.split('=').map((each) => each.trim());
      if (from !== '' && to !== '') return [from, to];
      throw new LispingError('LISPING_E_CONFIG', `Invalid entry "${pair}" in LISPING_HDFS_HOSTS`, {
        hint: 'Use comma-separated NAME=ADDRESS pairs, such as dn1=10.0.0.7.',
      });
    }),
  );
}

function nonEmpty(value: string | undefined): string | undefined {
  return value === '' ? undefined : value;
}
