// `npm run hadoop -- up|down|status` manages this checkout's local Hadoop clusters.
import { parseArgs } from 'node:util';
import { clientVariables, createShop } from '../shop.ts';
import { listDatabases } from '../warehouse.ts';
import { clear, installSoftware, runningCluster, startCluster, stopCluster } from './cluster.ts';
import { metastoreLibrary } from './library.ts';
import { publishMetastore, startMetastore } from './metastore.ts';
import { DEFAULT_OPTIONS, type ClusterOptions } from './options.ts';
import type { HadoopCluster } from './state.ts';

const USAGE = `Usage: npm run -s hadoop -- up [--secure] [--metastore] [--ha] [--nodes N] [--version V]
       npm run -s hadoop -- status [--secure] [--json]
       npm run -s hadoop -- down
       npm run -s hadoop -- install`;

const FLAG = { type: 'boolean', default: false } as const;

async function main([command = '', ...args]: readonly string[]): Promise<number> {
  switch (command) {
    case 'up': {
      const options = {
        secure: FLAG,
        metastore: FLAG,
        ha: FLAG,
        nodes: { type: 'string', default: String(DEFAULT_OPTIONS.nodes) },
        version: { type: 'string', default: DEFAULT_OPTIONS.version },
      } as const;
      const { metastore, ...values } = parseArgs({ args, options }).values;
      if (!/^[1-9]$/.test(values.nodes)) return fail('--nodes must be from 1 to 9', 2);
      if (!/^\d+(\.\d+){2}$/.test(values.version)) return fail('--version must be like 3.5.0', 2);
      return await up({ ...DEFAULT_OPTIONS, ...values, nodes: Number(values.nodes) }, metastore);
    }
    case 'down': {
      parseArgs({ args });
      const stopped = await Promise.all([stopCluster(false), stopCluster(true)]);
      print(stopped.includes(true) ? 'Stopped' : 'Not running');
      return 0;
    }
    case 'install':
      parseArgs({ args });
      await installSoftware();
      await metastoreLibrary();
      return 0;
    case 'status': {
      const { secure, json } = parseArgs({ args, options: { secure: FLAG, json: FLAG } }).values;
      return status(runningCluster(secure) ?? runningCluster(true), json);
    }
    default:
      return fail(USAGE, 2);
  }
}

async function up(options: ClusterOptions, withMetastore: boolean): Promise<number> {
  let isOurs = false;
  const giveUp = async (): Promise<void> => {
    if (isOurs) await clear(options.secure);
  };
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.once(name, () => void giveUp().finally(() => process.exit(130)));
  }
  const { cluster, started } = await startCluster(options, () => {
    isOurs = true;
    showProgress('Starting Hadoop. The first start also downloads it, which takes a few minutes.');
  });
  if (!started) print('Already running');
  if (withMetastore) await addWarehouse(cluster);
  return status(runningCluster(options.secure), false);
}

/** Adds a metastore with the guide's example tables, unless the cluster has them. */
async function addWarehouse(cluster: HadoopCluster): Promise<void> {
  showProgress("Starting Hive's metastore.");
  const metastore = await startMetastore(cluster.options);
  publishMetastore(metastore, cluster);
  const databases = await listDatabases(clientVariables(cluster, metastore));
  if (!databases.includes('shop')) await createShop(cluster, metastore);
}

function status(cluster: HadoopCluster | null, json: boolean): number {
  if (cluster === null) {
    if (json) print('null');
    return json ? 1 : fail('Not running', 1);
  }
  print(json ? JSON.stringify(cluster, null, 2) : lines(cluster));
  return 0;
}

/** Each line starts with its value, so that scripts can extract it with `cut`. */
function lines(cluster: HadoopCluster): string {
  const { nameNodes, resourceManagers, historyServer, fileSystem, command, logs, env } = cluster;
  return [
    `${cluster.nameNode}  NameNode`,
    `${cluster.resourceManager}  ResourceManager`,
    `${historyServer}  JobHistoryServer`,
    `${fileSystem}  file system`,
    `${command}  hadoop command`,
    `${logs}  logs`,
    ...nameNodes.slice(1).map((url) => `${url}  second NameNode`),
    ...resourceManagers.slice(1).map((url) => `${url}  second ResourceManager`),
    ...Object.entries(env ?? {}).map(
      ([name, value]) => `${name}=${value}  to run as ${cluster.user}`,
    ),
    ...Object.entries(cluster.metastores ?? {}).map(([name, { uri }]) => `${uri}  ${name}`),
    `HADOOP_CONF_DIR=${cluster.conf}`,
  ].join('\n');
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

function showProgress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`${text}\n`);
}

function fail(text: string, exit: number): number {
  process.stderr.write(`${text}\n`);
  return exit;
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  const isUsage =
    error instanceof Error && 'code' in error && String(error.code).startsWith('ERR_PARSE_ARGS');
  process.exitCode = isUsage
    ? fail(USAGE, 2)
    : fail(error instanceof Error ? error.message : String(error), 1);
}
