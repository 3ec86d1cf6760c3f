// The command lines of a cluster's daemons, and its readiness check.
import { join } from 'node:path';
import type { Admin } from './admin.ts';
import { classFlags, daemonName, haId, javaFlags, type Installation } from './configuration.ts';
import type { HadoopCluster } from './state.ts';

const CLASSES = {
  NameNode: 'org.apache.hadoop.hdfs.server.namenode.NameNode',
  DataNode: 'org.apache.hadoop.hdfs.server.datanode.DataNode',
  ResourceManager: 'org.apache.hadoop.yarn.server.resourcemanager.ResourceManager',
  NodeManager: 'org.apache.hadoop.yarn.server.nodemanager.NodeManager',
  JobHistoryServer: 'org.apache.hadoop.mapreduce.v2.hs.JobHistoryServer',
};

/** The command line of each Hadoop daemon, by name. They run in the foreground. */
export function daemonCommands(installation: Installation): Map<string, string[]> {
  const { logs, data, javaHome, host, ports, options, realm } = installation;
  const commands = new Map<string, string[]>();
  // Daemons of one kind share the configuration files, so what differs is on the command line.
  const add = (
    kind: keyof typeof CLASSES,
    index = 0,
    settings: readonly string[] = [],
    systemProperties: readonly string[] = [],
  ): void => {
    commands.set(daemonName(kind, index), [
      `${javaHome}/bin/java`,
      '-Xmx512m',
      ...javaFlags(realm),
      `-Dhadoop.log.dir=${logs}`,
      `-Dyarn.log.dir=${logs}`, // must be absolute, or no container starts
      ...systemProperties.map((property) => `-D${property}`),
      ...classFlags(installation),
      CLASSES[kind],
      ...settings.map((setting) => `-D${setting}`),
    ]);
  };
  for (const index of ports.masters.keys()) {
    const id = (key: string): string[] => (options.ha ? [`${key}=${haId(index)}`] : []);
    add('NameNode', index, [
      `dfs.namenode.name.dir=file://${join(data, daemonName('NameNode', index))}`,
      ...id('dfs.ha.namenode.id'),
    ]);
    add('ResourceManager', index, [], id('lisping.rm-id'));
  }
  add('DataNode');
  for (const [index, port] of ports.nodeManagersHttp.entries()) {
    add('NodeManager', index, [
      `yarn.nodemanager.webapp.address=${host}:${port}`,
      `yarn.nodemanager.local-dirs=${join(data, daemonName('NodeManager', index))}`,
    ]);
  }
  add('JobHistoryServer');
  return commands;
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
  for (const nameNode of nameNodes) {
    const bean = `${nameNode}/jmx?qry=Hadoop:service=NameNode,name=`;
    await wait('the DataNode to register', `${bean}FSNamesystemState`, /"NumLiveDataNodes" : 1\b/);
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
