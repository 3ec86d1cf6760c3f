// The command lines of a cluster's daemons, and its readiness check.
import { join } from 'node:path';
import type { Admin } from './admin.ts';
import { classFlags, daemonName, haId, javaFlags, type Installation } from './configuration.ts';
import { onWorker, workerName } from './hosts.ts';
import type { HadoopCluster } from './state.ts';

const CLASSES = {
  NameNode: 'org.apache.hadoop.hdfs.server.namenode.NameNode',
  DataNode: 'org.apache.hadoop.hdfs.server.datanode.DataNode',
  ResourceManager: 'org.apache.hadoop.yarn.server.resourcemanager.ResourceManager',
  NodeManager: 'org.apache.hadoop.yarn.server.nodemanager.NodeManager',
  JobHistoryServer: 'org.apache.hadoop.mapreduce.v2.hs.JobHistoryServer',
};

type Kind = keyof typeof CLASSES;

/**
 * The command line of each Hadoop daemon, by name. They run in the foreground. With
 * `separateHosts`, one command runs both daemons of a worker, and has the worker's host name.
 */
export function daemonCommands(installation: Installation): Map<string, string[]> {
  const { data, host, ports, options } = installation;
  const commands = new Map<string, string[]>();
  const add = (kind: Kind, index = 0, settings: string[] = [], system: string[] = []): void => {
    commands.set(daemonName(kind, index), javaCommand(installation, kind, settings, system));
  };
  for (const index of ports.masters.keys()) {
    const id = (key: string): string[] => (options.ha ? [`${key}=${haId(index)}`] : []);
    add('NameNode', index, [
      `dfs.namenode.name.dir=file://${join(data, daemonName('NameNode', index))}`,
      ...id('dfs.ha.namenode.id'),
    ]);
    add('ResourceManager', index, [], id('lisping.rm-id'));
  }
  if (!options.separateHosts) add('DataNode');
  for (const [index, port] of ports.nodeManagersHttp.entries()) {
    if (options.separateHosts) {
      commands.set(workerName(index), workerCommand(installation, workerName(index), port));
    } else {
      add('NodeManager', index, [
        `yarn.nodemanager.webapp.address=${host}:${port}`,
        `yarn.nodemanager.local-dirs=${join(data, daemonName('NodeManager', index))}`,
      ]);
    }
  }
  add('JobHistoryServer');
  return commands;
}

function workerCommand(installation: Installation, host: string, webPort: number): string[] {
  const { data, logs, ports } = installation;
  return onWorker(host, data, [
    javaCommand(installation, 'DataNode', [
      `dfs.datanode.hostname=${host}`,
      `dfs.datanode.address=${host}:9866`,
      `dfs.datanode.ipc.address=${host}:0`,
      `dfs.datanode.http.address=${host}:${ports.dataNodeHttp}`,
    ]),
    javaCommand(installation, 'NodeManager', [
      `yarn.nodemanager.hostname=${host}`,
      `yarn.nodemanager.address=${host}:0`,
      `yarn.nodemanager.localizer.address=${host}:0`,
      `yarn.nodemanager.webapp.address=${host}:${webPort}`,
      `yarn.nodemanager.log-dirs=${join(logs, 'containers', host)}`,
    ]),
  ]);
}

/**
 * Daemons of one kind share the configuration files, so `settings` has the properties in which they
 * differ.
 */
function javaCommand(
  installation: Installation,
  kind: Kind,
  settings: readonly string[],
  systemProperties: readonly string[] = [],
): string[] {
  const { logs, javaHome, realm } = installation;
  return [
    `${javaHome}/bin/java`,
    '-Xmx512m',
    ...javaFlags(realm),
    `-Dhadoop.log.dir=${logs}`,
    `-Dyarn.log.dir=${logs}`, // must be absolute, or no container starts
    ...systemProperties.map((property) => `-D${property}`),
    ...classFlags(installation),
    CLASSES[kind],
    ...settings.map((setting) => `-D${setting}`),
  ];
}

/** Something to wait for: the answer at `url` must match `pattern`. */
interface Condition {
  readonly what: string;
  readonly url: string;
  readonly pattern: RegExp;
}

/** Takes the cluster from started daemons to ready for jobs. `until` waits for a condition. */
export async function bringUp(
  cluster: HadoopCluster,
  admin: Admin,
  until: (condition: Condition) => Promise<void>,
): Promise<void> {
  const { nameNodes, resourceManagers, historyServer, options } = cluster;
  const wait = (what: string, url: string, pattern = /^/): Promise<void> =>
    until({ what, url, pattern });
  const allLive = new RegExp(
    `"NumLiveDataNodes" : ${options.separateHosts ? options.nodes : 1}\\b`,
  );
  for (const nameNode of nameNodes) {
    const bean = `${nameNode}/jmx?qry=Hadoop:service=NameNode,name=`;
    await wait('the DataNodes to register', `${bean}FSNamesystemState`, allLive);
    await wait('the NameNode to leave safe mode', `${bean}NameNodeInfo`, /"Safemode" : ""/);
  }
  for (const resourceManager of resourceManagers) {
    await wait('the ResourceManager', `${resourceManager}/ws/v1/cluster/info`, /"STARTED"/);
  }
  if (options.ha) {
    await admin.transition('NameNode', 0, 'Active');
    await admin.transition('ResourceManager', 0, 'Active');
  }
  await wait(
    'the NodeManagers to register',
    `${cluster.resourceManager}/ws/v1/cluster/metrics`,
    new RegExp(`"activeNodes":${options.nodes}\\b`),
  );
  await wait('the JobHistoryServer', `${historyServer}/ws/v1/history/info`);
}
