// The state file of a test cluster. Each process is recorded as it starts, so that `down` can find
// it even if `up` was killed.
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Login, Realm } from './kerberos.ts';
import type { ClusterOptions } from './options.ts';
import { stateDirectory } from './paths.ts';
import type { ProcessRef } from './processes.ts';

/** A running cluster. Addresses are `http://host:port`. */
export interface HadoopCluster {
  /** The first of `nameNodes`, which is active at the start. */
  readonly nameNode: string;
  /** The first of `resourceManagers`, which is active at the start. */
  readonly resourceManager: string;
  readonly historyServer: string;
  readonly dataNode: string;
  readonly nameNodes: readonly string[];
  readonly resourceManagers: readonly string[];
  readonly nodeManagers: readonly string[];
  /** `hdfs://host:port`, or `hdfs://nameservice` with high availability. */
  readonly fileSystem: string;
  /** A user whose home directory exists: the superuser, or an ordinary one on a secure cluster. */
  readonly user: string;
  /** The path of a `hadoop` command configured for this cluster. */
  readonly command: string;
  /** The client's configuration directory, for HADOOP_CONF_DIR. */
  readonly conf: string;
  /** The configuration directory of the daemons and their containers. */
  readonly daemonConf: string;
  /** Directory of the daemons' logs. */
  readonly logs: string;
  /** Directory of the jars. */
  readonly library: string;
  readonly options: ClusterOptions;
  /** By name, such as `NameNode` and `NameNode2`. Those that were killed on purpose are missing. */
  readonly daemons: Readonly<Record<string, ProcessRef>>;
  /** On a secure cluster, the variables with which a command runs as `user`. */
  readonly env?: Login;
  readonly kerberos?: Realm;
  /** Those that have been started, by their names in `daemons`. */
  readonly metastores?: Readonly<Record<string, HiveMetastore>>;
}

/** A running Hive metastore. */
export interface HiveMetastore {
  /** `thrift://host:port`, for LISPING_CATALOG. */
  readonly uri: string;
  /** A directory with a hive-site.xml that names this metastore, for HIVE_CONF_DIR. */
  readonly conf: string;
  /** The URL of the directory that holds the databases by default. */
  readonly warehouse: string;
  /** On a secure cluster, the value for LISPING_CATALOG_PRINCIPAL. */
  readonly principal?: string;
}

interface ClusterState {
  readonly cluster: HadoopCluster;
  readonly ready: boolean;
}

export function readState(secure: boolean): ClusterState | null {
  try {
    // Only `writeState` creates this file, and it does so atomically.
    const { ready, ...cluster } = JSON.parse(
      readFileSync(stateFile(secure), 'utf8'),
    ) as HadoopCluster & { ready: boolean };
    return { cluster, ready };
  } catch {
    return null;
  }
}

export function writeState({ cluster, ready }: ClusterState): void {
  const file = stateFile(cluster.options.secure);
  writeFileSync(`${file}.new`, JSON.stringify({ ...cluster, ready }, null, 2));
  renameSync(`${file}.new`, file);
}

function stateFile(secure: boolean): string {
  return join(stateDirectory(secure), 'cluster.json');
}
