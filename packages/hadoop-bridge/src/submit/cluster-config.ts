// Extracts the settings that a submission needs from the job's configuration, falling back to
// Hadoop's defaults.
import { historyServerUrl, parseCommaList, type Configuration } from '@lisping/storage/hdfs';
import { readSize } from './container-sizes.ts';
import {
  applicationAcls,
  applicationFields,
  type ApplicationFields,
} from './http/application-fields.ts';
import { findJarForTasks } from './streaming-jar.ts';
import type { CacheEntry, ShippedFile } from './streaming-job.ts';

export interface ClusterConfig {
  /** The prefix of file URIs: `hdfs://host:port`, or `hdfs://` for the nodes' default. */
  readonly fileSystem: string;
  /** The queue of a job without `--queue`, or null to let the cluster choose. */
  readonly queue: string | null;
  /** The staging root, which has a subdirectory for each user. */
  readonly staging: string;
  /** The application master's class path, in shell syntax. */
  readonly masterClassPath: string;
  /** The tasks' class path, as a comma-separated property value. */
  readonly taskClassPath: string;
  /** The jars on that class path that the job must upload. */
  readonly taskJars: readonly ShippedFile[];
  readonly masterMemoryMb: number;
  readonly masterCores: number;
  readonly masterOptions: string;
  readonly masterAttempts: number;
  /** Variables to add to the application master's environment, in order. */
  readonly masterEnvironment: readonly Variable[];
  /** The MapReduce framework archive, or null if Hadoop is installed on the nodes. */
  readonly framework: CacheEntry | null;
  readonly applicationFields: ApplicationFields;
  /** Application ACLs, as pairs of access type and principals. */
  readonly acls: readonly Variable[];
  /** The URL of the job history server: `http://host:port`. */
  readonly historyServer: string;
}

/** Name and value. */
type Variable = readonly [string, string];

const YARN_CLASS_PATH = [
  '$HADOOP_CONF_DIR',
  ...['common', 'hdfs', 'yarn'].flatMap((part) => {
    const home = `$HADOOP_${part.toUpperCase()}_HOME/share/hadoop/${part}`;
    return [`${home}/*`, `${home}/lib/*`];
  }),
].join(',');
const MAPREDUCE_HOME = '$HADOOP_MAPRED_HOME/share/hadoop';
const MAPREDUCE_CLASS_PATH = `${MAPREDUCE_HOME}/mapreduce/*,${MAPREDUCE_HOME}/mapreduce/lib/*`;

/**
 * Extracts the settings of a submission from `configuration`. If that names no host for the history
 * server, it is the host of the first `resourceManager` URL.
 *
 * @throws LISPING_E_CONFIG if `environment` names a Streaming jar that cannot be read.
 */
export function readClusterConfig(
  configuration: Configuration | null,
  resourceManager: string,
  environment: NodeJS.ProcessEnv = {},
): ClusterConfig {
  const get = (name: string, fallback: string): string => configuration?.get(name) ?? fallback;
  const framework = parseArchive(get('mapreduce.application.framework.path', ''));
  const streamingJar = findJarForTasks(environment);
  const taskClassPath = [
    get('mapreduce.application.classpath', MAPREDUCE_CLASS_PATH),
    ...streamingJar.classPath,
    // With an archive, tasks lack YARN's class path. They need the node's configuration if the
    // client has none.
    ...(framework === null ? [] : ['$HADOOP_CONF_DIR']),
  ].join(',');
  // The jars installed on the nodes may be a different version than the framework archive.
  const yarnClassPath =
    framework === null ? get('yarn.application.classpath', YARN_CLASS_PATH) : '';
  return {
    fileSystem: configuration?.get('fs.defaultFS')?.replace(/(?<=[^/])\/+$/, '') ?? 'hdfs://',
    queue: configuredQueue(configuration),
    staging: pathOf(get('yarn.app.mapreduce.am.staging-dir', '/tmp/hadoop-yarn/staging')),
    masterClassPath: [
      '$PWD',
      '$HADOOP_CONF_DIR',
      ...entries(yarnClassPath),
      ...entries(taskClassPath),
      '$PWD/*',
    ]
      .filter((entry, index, all) => all.indexOf(entry) === index)
      .join(':'),
    taskClassPath,
    taskJars: streamingJar.files,
    masterMemoryMb: readSize(configuration, 'master') ?? 1536,
    masterCores: Number(get('yarn.app.mapreduce.am.resource.cpu-vcores', '1')),
    masterOptions: [
      get('yarn.app.mapreduce.am.admin-command-opts', ''),
      get('yarn.app.mapreduce.am.command-opts', '-Xmx1024m'),
    ]
      .join(' ')
      .trim(),
    masterAttempts: Number(get('mapreduce.am.max-attempts', '2')),
    masterEnvironment: [
      ...parseVariables(configuration, 'yarn.app.mapreduce.am.admin.user.env', NATIVE_LIBRARIES),
      ...parseVariables(configuration, 'yarn.app.mapreduce.am.env', ''),
    ],
    framework,
    applicationFields: applicationFields(configuration),
    acls: applicationAcls(configuration),
    historyServer: historyServerUrl(configuration, firstHost(resourceManager)),
  };
}

/**
 * Returns the configuration's queue. Returns null for Hadoop's default, which leaves the choice to
 * placement rules.
 */
export function configuredQueue(configuration: Configuration | null): string | null {
  const queue = configuration?.get('mapreduce.job.queuename') ?? 'default';
  return queue === 'default' ? null : queue;
}

const NATIVE_LIBRARIES = 'LD_LIBRARY_PATH=$HADOOP_COMMON_HOME/lib/native';

/** Parses `NAME=value,NAME=value`. A separate property `<property>.NAME` takes precedence. */
function parseVariables(
  configuration: Configuration | null,
  property: string,
  fallback: string,
): Variable[] {
  const listed = parseCommaList(configuration?.get(property) ?? fallback).flatMap((each) => {
    const [, name, value = ''] = /^([A-Za-z_]\w*)=(.*)$/.exec(each) ?? [];
    return name === undefined ? [] : [[name, value] as const];
  });
  const own = [...(configuration ?? [])]
    .filter(([name]) => name.startsWith(`${property}.`))
    .map(([name, value]) => [name.slice(property.length + 1), value] as const);
  return [...new Map([...listed, ...own])];
}

/** Parses `hdfs:///apps/hadoop.tar.gz#NAME`. The name defaults to the file name. */
function parseArchive(location: string): CacheEntry | null {
  if (location === '') return null;
  const [path = '', name] = pathOf(location).split('#');
  return { path, name: name ?? path.slice(path.lastIndexOf('/') + 1) };
}

function firstHost(urls: string): string {
  return URL.parse(parseCommaList(urls)[0] ?? urls)?.hostname ?? 'localhost';
}

function entries(classPath: string): string[] {
  return classPath.split(/[,:\s]+/).filter((entry) => entry !== '');
}

/** Strips the scheme and authority if the location is a URI. */
function pathOf(location: string): string {
  return location.replace(/^[a-z][a-z0-9+.-]*:\/\/[^/]*/i, '');
}
