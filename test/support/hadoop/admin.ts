// What an administrator does to a test cluster: HTTP requests as the superuser, and failovers.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { daemonName, haId } from './configuration.ts';
import { disconnectWorker } from './hosts.ts';
import { logIn } from './kerberos.ts';
import { stateDirectory } from './paths.ts';
import { killAll, processesWorkingIn } from './processes.ts';
import { readState, writeState, type HadoopCluster } from './state.ts';

const TIMEOUT_S = 30;

/** The services that have a standby. */
export type HaService = 'NameNode' | 'ResourceManager';

const HA_COMMANDS: Readonly<Record<HaService, string>> = {
  NameNode: 'org.apache.hadoop.hdfs.tools.DFSHAAdmin',
  ResourceManager: 'org.apache.hadoop.yarn.client.cli.RMAdminCLI',
};

export interface Admin {
  /** Returns the body. Throws if the status is not 2xx. */
  request(url: string, method?: 'GET' | 'PUT'): Promise<string>;
  /** Changes the state of the first (0) or second (1) daemon of a service. */
  transition(service: HaService, index: number, to: 'Active' | 'Standby'): Promise<void>;
}

export async function adminOf({ kerberos, command, user }: HadoopCluster): Promise<Admin> {
  const env = { ...process.env, ...(kerberos && (await logIn(kerberos, 'hdfs'))) };
  const run = async (program: string, ...args: string[]): Promise<string> =>
    (await promisify(execFile)(program, args, { env })).stdout;
  return {
    async request(url, method = 'GET') {
      if (kerberos !== undefined) {
        const flags = ['-q', '-fsS', '--negotiate', '-u:', '--noproxy', '*', `-m${TIMEOUT_S}`];
        return await run('curl', ...flags, '-X', method, url);
      }
      const response = await fetch(`${url}${url.includes('?') ? '&' : '?'}user.name=${user}`, {
        method,
        signal: AbortSignal.timeout(TIMEOUT_S * 1000),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(`${method} ${url}: ${text}`);
      return text;
    },
    async transition(service, index, to) {
      // Without --forceactive, the command first asks the other daemon, which may be dead.
      const force = to === 'Active' ? ['--forceactive'] : [];
      await run(command, HA_COMMANDS[service], `-transitionTo${to}`, ...force, haId(index));
    },
  };
}

/**
 * Makes the standby of a service active, and returns its address. The daemon that was active
 * becomes the standby, or with `kill` gets SIGKILL and stays down.
 */
export async function failOver(
  cluster: HadoopCluster,
  service: HaService,
  { kill = false }: { readonly kill?: boolean } = {},
): Promise<string> {
  if (!cluster.options.ha) throw new Error('A failover needs a cluster started with --ha');
  const admin = await adminOf(cluster);
  const [addresses, path] =
    service === 'NameNode'
      ? [cluster.nameNodes, '/jmx?qry=Hadoop:service=NameNode,name=NameNodeStatus']
      : [cluster.resourceManagers, '/ws/v1/cluster/info'];
  const active = /"(ha)?State" ?: ?"active"/i.test(await admin.request(addresses[0] + path))
    ? 0
    : 1;
  if (kill) await killDaemon(cluster, daemonName(service, active));
  else await admin.transition(service, active, 'Standby');
  await admin.transition(service, 1 - active, 'Active');
  return addresses[1 - active]!; // there are two
}

/** Kills one of `cluster.nodeManagers` and its containers, as if its machine had failed. */
export async function killNodeManager(cluster: HadoopCluster, index: number): Promise<void> {
  const name = daemonName('NodeManager', index);
  await killDaemon(cluster, name);
  await killAll(processesWorkingIn([join(stateDirectory(cluster.options.secure), 'data', name)]));
}

/**
 * Takes a host of a cluster with `separateHosts` off the network and kills all its processes, like
 * a power failure.
 */
export async function killWorker(cluster: HadoopCluster, host: string): Promise<void> {
  disconnectWorker(host);
  await killDaemon(cluster, host);
}

/** Also removes the daemon from the state file, so that the cluster still counts as running. */
async function killDaemon({ options }: HadoopCluster, name: string): Promise<void> {
  const state = readState(options.secure);
  const { [name]: daemon, ...daemons } = state?.cluster.daemons ?? {};
  if (state === null || daemon === undefined) throw new Error(`The ${name} is not running`);
  await killAll([daemon]);
  writeState({ ...state, cluster: { ...state.cluster, daemons } });
}
