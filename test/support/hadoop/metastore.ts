// Adds Hive's standalone metastore to a running test cluster. It keeps its tables' definitions in
// an embedded Derby database, requires Kerberos if the cluster does, and stops with the cluster.
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { adminOf } from './admin.ts';
import { compileBindLoopback, exclusively, logOf, runningCluster, waitFor } from './cluster.ts';
import { environmentOf, javaFlags, xml, type Properties } from './configuration.ts';
import { javaHome } from './jdk.ts';
import { metastoreLibrary } from './library.ts';
import { stateDirectory } from './paths.ts';
import { freePorts } from './ports.ts';
import { startDetached, stopAll, type ProcessRef } from './processes.ts';
import { writeState, type HadoopCluster, type HiveMetastore } from './state.ts';

const WAREHOUSE = '/user/hive/warehouse';

export interface MetastoreOptions {
  /** Selects the cluster with Kerberos. */
  readonly secure?: boolean;
  /**
   * With `secure`, selects a second metastore, which has `hadoop.rpc.protection=privacy` and so
   * encrypts every call. The NameNode does not offer that protection, so the tables of this
   * metastore must be local.
   */
  readonly privacy?: boolean;
}

/**
 * Starts the metastore unless it is already running. The cluster's configuration does not name it
 * yet.
 */
export function startMetastore({
  secure = false,
  privacy = false,
}: MetastoreOptions): Promise<HiveMetastore> {
  const name = privacy ? 'EncryptingMetastore' : 'Metastore';
  return exclusively(secure, async () => {
    const cluster = runningCluster(secure);
    if (cluster === null) throw new Error('A metastore needs a running cluster');
    return cluster.metastores?.[name] ?? (await start(cluster, name, privacy));
  });
}

/**
 * Names the metastore in the cluster's configuration, so that clients find it with HADOOP_CONF_DIR
 * alone.
 */
export function publishMetastore(metastore: HiveMetastore, cluster: HadoopCluster): void {
  copyFileSync(join(metastore.conf, 'hive-site.xml'), join(cluster.conf, 'hive-site.xml'));
}

async function start(
  cluster: HadoopCluster,
  name: string,
  privacy: boolean,
): Promise<HiveMetastore> {
  const { kerberos, options } = cluster;
  const conf = join(stateDirectory(options.secure), 'data', name);
  const [port] = await freePorts(1);
  const metastore: HiveMetastore = {
    uri: `thrift://${new URL(cluster.nameNode).hostname}:${port}`,
    conf,
    warehouse: privacy ? `file:${join(conf, 'warehouse')}` : await createWarehouse(cluster),
    ...(kerberos && { principal: `hive/_HOST@${kerberos.realm}` }),
  };
  mkdirSync(conf, { recursive: true });
  writeFileSync(join(conf, 'hive-site.xml'), xml(clientProperties(metastore, privacy)));
  writeFileSync(join(conf, 'metastore-site.xml'), xml(serverProperties(cluster)));
  const daemon = await launch(cluster, name, metastore);
  const extended = {
    ...cluster,
    daemons: { ...cluster.daemons, [name]: daemon },
    metastores: { ...cluster.metastores, [name]: metastore },
  };
  try {
    await waitFor(extended, `the ${name}`, () => isListening(new URL(metastore.uri)));
  } catch (error) {
    await stopAll([daemon]);
    throw error;
  }
  writeState({ cluster: extended, ready: true });
  return metastore;
}

/** Creates the directory in HDFS in which every user may create databases, and returns its URL. */
async function createWarehouse(cluster: HadoopCluster): Promise<string> {
  const admin = await adminOf(cluster);
  for (const operation of ['MKDIRS', 'SETPERMISSION&permission=1777']) {
    await admin.request(`${cluster.nameNode}/webhdfs/v1${WAREHOUSE}?op=${operation}`, 'PUT');
  }
  return cluster.fileSystem + WAREHOUSE;
}

function clientProperties(
  { uri, warehouse, principal }: HiveMetastore,
  privacy: boolean,
): Properties {
  return {
    'hive.metastore.uris': uri,
    'hive.metastore.warehouse.dir': warehouse,
    ...(principal !== undefined && {
      'hive.metastore.sasl.enabled': true,
      'hive.metastore.kerberos.principal': principal,
    }),
    ...(privacy && { 'hadoop.rpc.protection': 'privacy' }),
  };
}

/** The server reads these in addition to the client's properties. */
function serverProperties({ kerberos }: HadoopCluster): Properties {
  const classes = 'org.apache.hadoop.hive.metastore';
  return {
    'datanucleus.schema.autoCreateAll': true,
    'metastore.schema.verification': false,
    // The defaults of these two are classes of Hive's query engine.
    'metastore.expression.proxy': `${classes}.DefaultPartitionExpressionProxy`,
    'metastore.task.threads.always': `${classes}.events.EventCleanerTask`,
    ...(kerberos && {
      // The server would replace _HOST with the machine's name, for which there is no principal.
      'metastore.kerberos.principal': `hive/localhost@${kerberos.realm}`,
      'metastore.kerberos.keytab.file': kerberos.keytab,
    }),
  };
}

/**
 * The process works below the cluster's data directory, so `down` finds it even before the state
 * file has it.
 */
async function launch(
  cluster: HadoopCluster,
  name: string,
  { uri, conf }: HiveMetastore,
): Promise<ProcessRef> {
  const { kerberos, library, logs } = cluster;
  const java = javaHome();
  const command = [
    `${java}/bin/java`,
    '-Xmx512m',
    ...javaFlags(kerberos),
    '-Dderby.system.durability=test', // no fsync
    '-cp',
    `${conf}:${cluster.daemonConf}:${await metastoreLibrary()}/*:${library}/*`,
    'org.apache.hadoop.hive.metastore.HiveMetaStore',
    '-p',
    new URL(uri).port,
  ];
  const env = {
    ...environmentOf({
      ...cluster,
      conf: cluster.daemonConf,
      javaHome: java,
      ...(kerberos && { realm: kerberos }),
    }),
    LD_PRELOAD: await compileBindLoopback(conf),
  };
  return startDetached(command, { cwd: conf, env, log: logOf(logs, name) });
}

function isListening({ hostname, port }: URL): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(Number(port), hostname, () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}
