// Chooses how to submit a job, and collects the cluster's configuration. HTTP is tried first. If
// the ResourceManager does not accept submissions, the `hadoop` command is the fallback.
import { isLispingError, LispingError } from '@lisping/core';
import {
  assumedResourceManager,
  localConfiguration,
  mayShareFileSystem,
  mayShareLocalFileSystem,
  nameNodeUrls,
  notConfiguredError,
  parseCommaList,
  parseServer,
  principalAt,
  redactUrl,
  resolveUser,
  resourceManagerList,
  resourceManagerUrls,
  unknownNameNode,
  type Configuration,
  type HdfsOptions,
} from '@lisping/storage/hdfs';
import { assertNotViewFs, nullOnLispingError } from '@lisping/storage/io';
import type { YarnOptions } from '../yarn/failover.ts';
import {
  fetchConfiguration,
  createResourceManager,
  type NewApplication,
  type ResourceManager,
} from '../yarn/resource-manager.ts';
import { findSingleNode, type SingleNode } from '../yarn/single-node.ts';
import { readClusterConfig, type ClusterConfig } from './cluster-config.ts';
import { findHadoopCommand } from './cli/hadoop-command.ts';
import type { Properties } from './http/job-xml.ts';
import { resolveJobConfiguration, type JobConfiguration } from './job-configuration.ts';
import { masterMemory, readMemoryLimits, type MemoryLimits } from './memory.ts';
import { assertCommandKeepsRecords } from './reserved-properties.ts';

/** `http`: WebHDFS and YARN's REST API. `cli`: the `hadoop` command. */
export type Via = 'http' | 'cli';

export interface RouteOptions {
  /** The route to use, or null to choose automatically. */
  readonly via: Via | null;
  /**
   * The ResourceManager as `http://host:port`, or several separated by commas. Null to read
   * HADOOP_CONF_DIR.
   */
  readonly resourceManager: string | null;
  /** NameNode web URLs. Empty to read them from the cluster's configuration. */
  readonly nameNodes: readonly string[];
  /** The user for simple authentication. */
  readonly user: string;
  /** Further options of the HDFS client. */
  readonly hdfs?: Omit<HdfsOptions, 'nameNodes' | 'user'>;
  /** Hadoop properties for this job. They override the client's and the cluster's configuration. */
  readonly properties: Properties;
  readonly environment: NodeJS.ProcessEnv;
}

/** `RouteOptions`, plus the options for waiting during a ResourceManager failover. */
interface RouteRequest extends RouteOptions, Pick<YarnOptions, 'onWait' | 'failoverTimeoutMs'> {
  readonly stop?: AbortSignal;
}

interface RouteBase extends JobConfiguration {
  /** Why this route was chosen, for the user. */
  readonly reason: string;
  readonly cluster: ClusterConfig;
  readonly nameNodes: readonly string[];
  /** The user that the job runs as. Kerberos overrides the one in the options. */
  readonly user: string;
  /**
   * A warning if the NameNode or the client's files seem to belong to a different cluster, and
   * otherwise null.
   */
  readonly warning: string | null;
}

export interface HttpRoute extends RouteBase {
  readonly via: 'http';
  readonly resourceManager: ResourceManager;
  /**
   * The application id for the first pass. Allocating the id proved that the REST API accepts
   * submissions.
   */
  readonly application: NewApplication;
  /** The cluster's only active node, or null if it has none, several or an unknown number. */
  readonly singleNode: SingleNode | null;
}

export interface CommandRoute extends RouteBase {
  readonly via: 'cli';
  readonly command: string;
  /** The ResourceManagers' web URLs, or null if they are unknown or unreachable. */
  readonly resourceManagerUrl: string | null;
  readonly limits: MemoryLimits;
  /** As for `HttpRoute`. */
  readonly singleNode: SingleNode | null;
}

/** @throws LISPING_E_CONFIG, LISPING_E_NETWORK or LISPING_E_YARN if no route works. */
export async function findRoute(options: RouteRequest): Promise<HttpRoute | CommandRoute> {
  for (const nameNode of options.nameNodes) parseServer(nameNode); // throws if it is invalid
  const local = localConfiguration(options.environment);
  const url = options.resourceManager ?? resourceManagerList(local);
  const command = findHadoopCommand(options.environment);
  switch (options.via) {
    case 'http':
      return await httpRoute(options, url, local, '--via http');
    case 'cli':
      return await commandRoute(options, command, url, local, '--via cli');
    case null:
      if (url === null && command === null) throw noClusterError(options);
      if (url === null)
        return await commandRoute(options, command, url, local, 'no ResourceManager is configured');
      try {
        return await httpRoute(options, url, local, 'the ResourceManager accepts REST submissions');
      } catch (error) {
        if (command === null || !isLispingError(error) || !canFallBackToCommand(options, error))
          throw error;
        const reachableUrl = error.code === 'LISPING_E_NETWORK' ? null : url;
        return await commandRoute(options, command, reachableUrl, local, error.message);
      }
  }
}

/**
 * Returns true if the `hadoop` command may be tried after the HTTP route has failed with `error`.
 * There is no fallback if an explicitly named ResourceManager is unreachable: the command may be
 * configured for a different cluster, where the user does not want the job to run.
 */
export function canFallBackToCommand(
  { resourceManager }: Pick<RouteOptions, 'resourceManager'>,
  error: LispingError,
): boolean {
  if (error.code === 'LISPING_E_KERBEROS') return false; // the command needs the same ticket
  if (error.code === 'LISPING_E_INTERRUPTED') return false;
  return resourceManager === null || error.code !== 'LISPING_E_NETWORK';
}

async function httpRoute(
  options: RouteRequest,
  url: string | null,
  local: Configuration | null,
  reason: string,
): Promise<HttpRoute> {
  if (url === null) throw noClusterError(options);
  const resourceManager = createResourceManager({ ...options, resourceManager: url }, options.stop);
  // Fetch the configuration first, because it names the ResourceManagers to fail over to.
  const remote = await resourceManager.configuration().catch((error: unknown) => {
    const isAssumed = options.resourceManager === null && assumedResourceManager(local) !== null;
    if (!isAssumed || !isLispingError(error) || error.code !== 'LISPING_E_NETWORK') throw error;
    throw error.replacing({
      hint: `${error.hint} Your configuration names no ResourceManager, so Lisping has assumed this machine. If it runs elsewhere, set yarn.resourcemanager.hostname in yarn-site.xml.`,
    });
  });
  if (options.resourceManager === null) assertAssumedCluster(remote, local);
  const [application, ofNameNode, singleNode] = await Promise.all([
    resourceManager.newApplication(),
    configurationOfNameNode(options),
    findSingleNode(resourceManager, remote),
  ]);
  const known = await routeBase(
    'http',
    options,
    resolveJobConfiguration(remote, options),
    resourceManager.service.url,
    reason,
  );
  const warning = known.warning ?? mismatchWarning(remote ?? local, ofNameNode, options);
  return { ...known, warning, via: 'http', resourceManager, application, singleNode };
}

/** Builds the route through the `hadoop` command. */
async function commandRoute(
  options: RouteRequest,
  command: string | null,
  url: string | null,
  local: Configuration | null,
  reason: string,
): Promise<CommandRoute> {
  if (command === null) {
    throw new LispingError('LISPING_E_CONFIG', 'Cannot find the hadoop command', {
      hint: 'Set HADOOP_HOME or add hadoop to PATH. Or use --via http, which needs no local Hadoop.',
    });
  }
  assertCommandKeepsRecords(local);
  const { remote, singleNode } = await askResourceManager(url, options);
  if (options.resourceManager === null) assertAssumedCluster(remote, local);
  else assertSameCluster(remote, local);
  const warning = mismatchWarning(local ?? remote, await configurationOfNameNode(options), options);
  // The command submits to the ResourceManager of the client's files.
  const ofJob = resolveJobConfiguration(remote, { ...options, resourceManager: null });
  const known = await routeBase('cli', options, ofJob, url, reason);
  return {
    ...known,
    warning,
    via: 'cli',
    command,
    resourceManagerUrl: url,
    limits: readMemoryLimits(remote, ofJob.configuration),
    singleNode,
  };
}

/**
 * Throws if the client's files name no ResourceManager, and the one on this machine belongs to
 * another cluster. For example, a laptop may run a single node, and have the files of production.
 */
function assertAssumedCluster(remote: Configuration | null, local: Configuration | null): void {
  const url = assumedResourceManager(local);
  if (url === null || mayShareLocalFileSystem(remote, local)) return;
  const message = `Your configuration names no ResourceManager, and the one at ${url} belongs to another cluster: it uses ${remote?.get('fs.defaultFS')}, not ${local?.get('fs.defaultFS')}`;
  throw new LispingError('LISPING_E_CONFIG', message, {
    hint: 'Set yarn.resourcemanager.hostname in yarn-site.xml, or pass --resource-manager http://HOST:8088.',
  });
}

/**
 * Throws if the given ResourceManager and the `hadoop` command use different file systems. The
 * preflight would then check one cluster, and the job would run on another.
 */
function assertSameCluster(remote: Configuration | null, local: Configuration | null): void {
  if (mayShareFileSystem(remote, local)) return;
  const [named, ofCommand] = [remote, local].map((each) => each?.get('fs.defaultFS'));
  const message = `The hadoop command uses ${ofCommand}, but the given ResourceManager uses ${named}`;
  throw new LispingError('LISPING_E_CONFIG', message, {
    hint: "Point HADOOP_CONF_DIR at the intended cluster's configuration, or use --via http.",
  });
}

/**
 * Fetches the first given NameNode's configuration. Returns null if none was given, or its /conf is
 * not accessible.
 */
async function configurationOfNameNode({
  nameNodes: [url],
  user,
}: RouteOptions): Promise<Configuration | null> {
  if (url === undefined) return null;
  const nameNode = { name: 'NameNode', url: url.replace(/\/+$/, ''), user };
  // If the request fails, the first HDFS operation will report a better error.
  return await nullOnLispingError(fetchConfiguration(nameNode));
}

/**
 * Returns a warning if the NameNode seems to belong to another cluster, where the job would not
 * find its staged files. This is not an error, because one file system can go by several host names
 * or a nameservice id.
 */
function mismatchWarning(
  ofCluster: Configuration | null,
  ofNameNode: Configuration | null,
  { nameNodes: [url = ''] }: RouteOptions,
): string | null {
  const [cluster = '', other] = [ofCluster, ofNameNode].map((each) => each?.get('fs.defaultFS'));
  const mayBeService = !/:\d+\/?$/.test(cluster);
  if (mayBeService || mayShareFileSystem(ofCluster, ofNameNode)) return null;
  return `The NameNode at ${redactUrl(url)} serves ${other}, but the cluster uses ${cluster}. If these are different file systems, the job will not find its files`;
}

/** Returns what the REST API tells of the cluster. The `hadoop` command also works without it. */
async function askResourceManager(
  url: string | null,
  options: RouteRequest,
): Promise<{ remote: Configuration | null; singleNode: SingleNode | null }> {
  const unknown = { remote: null, singleNode: null };
  if (url === null) return unknown;
  try {
    const yarn = createResourceManager({ ...options, resourceManager: url }, options.stop);
    const remote = await yarn.configuration();
    return { remote, singleNode: await findSingleNode(yarn, remote) };
  } catch (error) {
    if (isLispingError(error)) return unknown;
    throw error;
  }
}

async function routeBase(
  via: Via,
  { nameNodes: given, user, hdfs, environment }: RouteOptions,
  ofJob: JobConfiguration,
  url: string | null,
  reason: string,
): Promise<RouteBase> {
  const { configuration } = ofJob;
  const configured = nameNodeUrls(configuration, null);
  // If the given NameNodes belong to the nameservice, add its other members, so that the job
  // survives a failover.
  const areMembers = given.every((each) => configured.includes(each));
  const nameNodes = areMembers ? [...new Set([...given, ...configured])] : given;
  // A given NameNode does not help: Hadoop would resolve the job's paths in the mount table, and
  // the client would not.
  assertNotViewFs(configuration.get('fs.defaultFS'), 'fs.defaultFS');
  const [nameNode] = nameNodes;
  if (nameNode === undefined) throw unknownNameNode(environment);
  const hasKerberos =
    configuration.get('hadoop.security.authentication')?.toLowerCase() === 'kerberos' ||
    parseCommaList(url ?? '').some((each) => principalAt(each) !== null);
  const ofMaster = Object.entries(masterMemory(configuration, Infinity).properties);
  const daemonUrl = url ?? resourceManagerUrls(configuration)[0] ?? nameNode;
  // The `hadoop` command opens the Streaming jar itself, so that route need not read it.
  const jarEnvironment = via === 'http' ? environment : {};
  return {
    ...ofJob,
    reason,
    user: hasKerberos ? await resolveUser({ ...hdfs, nameNodes, user }) : user,
    cluster: readClusterConfig(new Map([...configuration, ...ofMaster]), daemonUrl, jarEnvironment),
    nameNodes,
  };
}

function noClusterError({ environment }: RouteOptions): LispingError {
  return notConfiguredError(
    {
      name: environment['HADOOP_CONF_DIR'] ? 'ResourceManager' : 'cluster',
      flag: '--resource-manager http://HOST:8088',
      setting: 'yarn.resourcemanager.hostname in yarn-site.xml',
    },
    environment,
  );
}
