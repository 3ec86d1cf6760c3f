// Builds the YARN submission that starts Hadoop's MRAppMaster, as Hadoop's own client would.
import type { ClusterConfig } from '../cluster-config.ts';
import type { Resource } from './staging.ts';

export interface MasterOptions {
  readonly application: string;
  readonly name: string;
  readonly queue: string | null;
  /** The priority of the application, unless a property sets one. */
  readonly defaultPriority: number;
  readonly cluster: ClusterConfig;
  /** The maximum container size, in MB. */
  readonly memoryMax: number;
  /** job.xml, job.split, job.splitmetainfo. */
  readonly resources: readonly Resource[];
  /** Archives to unpack for the application master. */
  readonly archives: readonly Resource[];
  /** Tokens and secrets for the containers. */
  readonly credentials: object;
}

/** The paths at which MRAppMaster expects the job's files. */
const LOCAL_PATHS: Readonly<Record<string, string>> = {
  'job.xml': 'job.xml',
  'job.split': 'jobSubmitDir/job.split',
  'job.splitmetainfo': 'jobSubmitDir/job.splitmetainfo',
};

/** The request body for POST /ws/v1/cluster/apps. */
export function buildSubmission(options: MasterOptions): object {
  const { application, name, queue, cluster, memoryMax, resources, archives, credentials } =
    options;
  return {
    'application-id': application,
    'application-name': name,
    'application-type': 'MAPREDUCE',
    ...(queue === null ? {} : { queue }),
    // Hadoop's client omits the priority to get the queue's default, but the REST API would fill in
    // -1, which is below that of all other jobs (ApplicationSubmissionContextInfo.java).
    priority: options.defaultPriority,
    ...cluster.applicationFields,
    'max-app-attempts': cluster.masterAttempts,
    resource: {
      memory: Math.min(cluster.masterMemoryMb, memoryMax),
      vCores: cluster.masterCores,
    },
    'am-container-spec': {
      'local-resources': {
        entry: [
          ...resources.map((each) => localResource(each, 'FILE', 'APPLICATION')),
          // Cached for the user's later jobs.
          ...archives.map((each) => localResource(each, 'ARCHIVE', 'PRIVATE')),
        ],
      },
      environment: { entry: entriesOf(environmentOf(cluster)) },
      // Hadoop 2.7 answers an empty list with a NullPointerException.
      ...(cluster.acls.length > 0 && { 'application-acls': { entry: entriesOf(cluster.acls) } }),
      credentials,
      commands: { command: commandOf(cluster) },
    },
  };
}

function localResource(
  { name, uri, size, timestamp }: Resource,
  type: 'FILE' | 'ARCHIVE',
  visibility: 'APPLICATION' | 'PRIVATE',
): object {
  return {
    key: LOCAL_PATHS[name] ?? name,
    value: {
      resource: uri,
      type,
      visibility,
      size,
      timestamp,
    },
  };
}

function environmentOf({ masterClassPath, masterEnvironment }: ClusterConfig): Map<string, string> {
  const environment = new Map([
    ['CLASSPATH', masterClassPath],
    ['SHELL', '/bin/bash'],
    ['LD_LIBRARY_PATH', '$PWD'],
  ]);
  for (const [name, value] of masterEnvironment) {
    const existing = environment.get(name);
    // Like Hadoop's client, treat an existing value as a search path and append to it.
    environment.set(name, existing === undefined ? value : `${existing}:${value}`);
  }
  // Java 17 and later need this option. Java 8 ignores JDK_JAVA_OPTIONS.
  const opened = '--add-opens=java.base/java.lang=ALL-UNNAMED';
  if (!environment.has('JDK_JAVA_OPTIONS')) environment.set('JDK_JAVA_OPTIONS', opened);
  return environment;
}

function entriesOf(values: Iterable<readonly [string, string]>): object[] {
  return [...values].map(([key, value]) => ({ key, value }));
}

/** The NodeManager substitutes `<LOG_DIR>` and runs the command in a shell. */
function commandOf({ masterOptions }: ClusterConfig): string {
  return [
    '$JAVA_HOME/bin/java',
    '-Djava.io.tmpdir=$PWD/tmp',
    '-Dlog4j.configuration=container-log4j.properties',
    '-Dyarn.app.container.log.dir=<LOG_DIR>',
    '-Dyarn.app.container.log.filesize=0',
    '-Dhadoop.root.logger=INFO,CLA',
    '-Dhadoop.root.logfile=syslog',
    masterOptions,
    'org.apache.hadoop.mapreduce.v2.app.MRAppMaster',
    '1><LOG_DIR>/stdout',
    '2><LOG_DIR>/stderr',
  ].join(' ');
}
