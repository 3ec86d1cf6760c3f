// Writes a test cluster's configuration: one machine, and small memory limits. It is as strict as a
// user's cluster may be: YARN enforces both limits on memory, and the JVMs of tasks encode text as
// ASCII. Each setting that relaxes a default says why.
import { randomBytes } from 'node:crypto';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { REALM, realmEnvironment, type Realm } from './kerberos.ts';
import type { ClusterOptions } from './options.ts';

export const NAMESERVICE = 'lisping';

const FAILOVER_PROVIDER = {
  [`dfs.client.failover.proxy.provider.${NAMESERVICE}`]:
    'org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider',
};

/** The ports of one NameNode and one ResourceManager. */
interface MasterPorts {
  readonly nameNode: number;
  readonly nameNodeHttp: number;
  readonly resourceManager: number;
  readonly resourceManagerHttp: number;
  readonly scheduler: number;
  readonly tracker: number;
  readonly admin: number;
}

/** The ports that must be known before the daemons start. */
export interface Ports {
  /** Two with high availability, otherwise one. */
  readonly masters: readonly MasterPorts[];
  readonly nodeManagersHttp: readonly number[];
  readonly dataNodeHttp: number;
  readonly history: number;
  readonly historyHttp: number;
  readonly historyAdmin: number;
  readonly kdc: number;
}

export interface Installation {
  /** The configuration directory of clients. No daemon or container reads it. */
  readonly clientConf: string;
  /** The daemons' directories for configuration, logs, data. */
  readonly conf: string;
  readonly logs: string;
  readonly data: string;
  /** The jars. */
  readonly library: string;
  readonly javaHome: string;
  /** The class data archive of the jars, if the cluster uses one. */
  readonly classArchive: string | null;
  readonly host: string;
  readonly ports: Ports;
  readonly options: ClusterOptions;
  /** Only a secure cluster has one. */
  readonly realm?: Realm;
}

/** The flags of every JVM: daemons, application masters, tasks and the `hadoop` command. */
export function javaFlags(realm?: Realm): string[] {
  return [
    // Java 17 blocks the reflection that Hadoop uses unless these packages are opened.
    ...['java.lang', 'java.util', 'java.io'].map(
      (name) => `--add-opens=java.base/${name}=ALL-UNNAMED`,
    ),
    '-XX:+IgnoreUnrecognizedVMOptions', // Java 8 has no --add-opens
    '-XX:+UseSerialGC',
    // The JVMs are too short-lived for the optimizing compiler to pay off.
    '-XX:TieredStopAtLevel=1',
    '-Djava.net.preferIPv4Stack=true',
    ...(realm === undefined ? [] : [`-Djava.security.krb5.conf=${realm.config}`]),
  ];
}

/**
 * Returns the flags that give a daemon or the `hadoop` command its classes and its configuration.
 */
export function classFlags({ conf, library, classArchive }: Installation): string[] {
  if (classArchive === null) return ['-cp', `${conf}:${library}/*`];
  // A JVM uses an archive only if its class path starts with the archived jars.
  return [`-XX:SharedArchiveFile=${classArchive}`, '-cp', `${library}/*:${conf}`];
}

/** Returns the properties with the JVM flags of application masters and tasks. */
export function containerFlags({
  library,
  classArchive,
  realm,
}: Pick<Installation, 'library' | 'classArchive' | 'realm'>): Record<string, string> {
  const shared =
    classArchive === null
      ? []
      : [`-XX:SharedArchiveFile=${classArchive}`, '-cp', `${library}/*:$CLASSPATH`];
  const flags = [...javaFlags(realm), '-Dfile.encoding=US-ASCII', ...shared].join(' ');
  return {
    'yarn.app.mapreduce.am.command-opts': `-Xmx300m ${flags}`,
    'mapreduce.map.java.opts': `-Xmx160m ${flags}`,
    'mapreduce.reduce.java.opts': `-Xmx160m ${flags}`,
  };
}

/** Names the daemons of one kind: `NodeManager`, `NodeManager2`, and so on. */
export function daemonName(kind: string, index: number): string {
  return index === 0 ? kind : `${kind}${index + 1}`;
}

/** The id of a NameNode or ResourceManager with high availability. */
export function haId(index: number): string {
  return `m${index + 1}`;
}

export function fileSystemOf({ host, ports, options }: Installation): string {
  return `hdfs://${options.ha ? NAMESERVICE : `${host}:${ports.masters[0]?.nameNode}`}`;
}

export type Properties = Readonly<Record<string, string | number | boolean>>;

/** Properties to add or replace, by file name. */
type Overlay = Readonly<Record<string, Properties>>;

/** Writes all files of the two configuration directories. */
export function writeConfiguration(installation: Installation): void {
  const { conf, clientConf, realm, options } = installation;
  // The daemons exit at startup if these directories are not on the class path.
  for (const name of ['hdfs', 'datanode', 'secondary', 'journal', 'static']) {
    mkdirSync(join(conf, 'webapps', name), { recursive: true });
  }
  const overlays: readonly Overlay[] = [
    realm === undefined ? {} : security(realm),
    options.ha ? highAvailability(installation) : {},
    options.ha || options.secure ? {} : { 'yarn-site.xml': singleNameservice(installation) },
    options.nodes > 1 ? SEVERAL_NODES : {},
    options.separateHosts ? SEPARATE_HOSTS : {},
    options.defaultMemory ? DEFAULT_MEMORY : {},
  ];
  const files: Readonly<Record<string, Properties>> = {
    'core-site.xml': core(installation),
    'hdfs-site.xml': hdfs(installation),
    'yarn-site.xml': yarn(installation),
    'mapred-site.xml': mapreduce(installation),
  };
  for (const [name, properties] of Object.entries(files)) {
    const changes = overlays.flatMap((overlay) => Object.entries(overlay[name] ?? {}));
    const all = [...Object.entries(properties), ...changes];
    const ofClient = all.filter(([key]) => !DAEMON_PROPERTY.test(key));
    writeFileSync(join(conf, name), xml(Object.fromEntries(all)));
    writeFileSync(join(clientConf, name), xml(Object.fromEntries(ofClient)));
  }
  writeFileSync(join(conf, 'capacity-scheduler.xml'), xml(QUEUES));
  for (const each of [conf, clientConf]) writeFileSync(join(each, 'log4j.properties'), LOG4J);
}

/** The properties that a cluster manager leaves out of a client's configuration. */
const DAEMON_PROPERTY = /^(yarn\.nodemanager|hadoop\.(http|proxyuser))\.|\.keytab/;

/** The daemons' environment; containers inherit what `yarn.nodemanager.env-whitelist` names. */
export function environmentOf({
  conf,
  library,
  javaHome,
  realm,
}: Pick<Installation, 'conf' | 'library' | 'javaHome' | 'realm'>): NodeJS.ProcessEnv {
  const inherited = realm === undefined ? process.env : realmEnvironment(realm);
  return {
    ...inherited,
    JAVA_HOME: javaHome,
    HADOOP_CONF_DIR: conf,
    HADOOP_HOME: library,
    HADOOP_COMMON_HOME: library,
  };
}

/**
 * Writes a minimal `hadoop` script that supports `jar`, `fs`, `version`, `classpath` and class
 * names.
 */
export function writeHadoopCommand(file: string, installation: Installation): void {
  const { clientConf: conf, library, javaHome, realm } = installation;
  const java = [
    `"${javaHome}/bin/java"`,
    ...javaFlags(realm),
    ...classFlags({ ...installation, conf: '$conf' }).map((flag) => `"${flag}"`),
  ].join(' ');
  const script = `#!/bin/sh
# The hadoop command of this cluster.
command=$1
shift
# Only a job follows HADOOP_CONF_DIR, so that a test can never administer another cluster.
conf="${conf}"
[ "$command" = jar ] && conf=\${HADOOP_CONF_DIR:-$conf}
# A daemon that a test starts needs the daemons' directory.
case $command in *.server.*) conf="${installation.conf}" ;; esac
case $command in
  jar) exec ${java} org.apache.hadoop.util.RunJar "$@" ;;
  fs) exec ${java} org.apache.hadoop.fs.FsShell "$@" ;;
  version) exec ${java} org.apache.hadoop.util.VersionInfo ;;
  classpath) echo "${conf}:${library}/*" ;;
  *) exec ${java} "$command" "$@" ;;
esac
`;
  writeFileSync(file, script);
  chmodSync(file, 0o755);
}

function core(installation: Installation): Properties {
  const { username } = userInfo();
  return {
    'fs.defaultFS': fileSystemOf(installation),
    'hadoop.tmp.dir': installation.data,
    // Enables ?user.name=.
    'hadoop.http.filter.initializers': 'org.apache.hadoop.security.AuthenticationFilterInitializer',
    'hadoop.http.authentication.type': 'simple',
    'hadoop.http.authentication.simple.anonymous.allowed': true,
    [`hadoop.proxyuser.${username}.hosts`]: '*', // HttpFS and the metastore act for their callers
    [`hadoop.proxyuser.${username}.groups`]: '*',
    'ipc.client.connect.max.retries': 50, // the daemons start concurrently and wait for each other
    'ipc.client.connect.retry.interval': 200,
  };
}

/** The addresses of each master. With high availability, their keys end in `scope` and its id. */
function masterAddresses(
  { host, ports, options }: Installation,
  scope: string,
  keys: Readonly<Record<string, keyof MasterPorts>>,
): Properties {
  return Object.fromEntries(
    ports.masters.flatMap((master, index) =>
      Object.entries(keys).map(([key, port]) => [
        options.ha ? `${key}${scope}.${haId(index)}` : key,
        `${host}:${master[port]}`,
      ]),
    ),
  );
}

function hdfs(installation: Installation): Properties {
  const { host, ports } = installation;
  return {
    'dfs.replication': 1, // there is one DataNode
    'dfs.namenode.acls.enabled': true, // the default since Hadoop 3.3
    ...masterAddresses(installation, `.${NAMESERVICE}`, {
      'dfs.namenode.rpc-address': 'nameNode',
      'dfs.namenode.http-address': 'nameNodeHttp',
    }),
    'dfs.namenode.safemode.extension': 0, // saves 30 s at the start
    'dfs.namenode.fs-limits.min-block-size': 512, // gives a small file several blocks
    'dfs.ls.limit': 8, // gives a small directory several pages
    // A test machine may have no reverse DNS.
    'dfs.namenode.datanode.registration.ip-hostname-check': false,
    'dfs.datanode.hostname': host,
    'dfs.datanode.address': `${host}:0`,
    'dfs.datanode.ipc.address': `${host}:0`,
    'dfs.datanode.http.address': `${host}:${ports.dataNodeHttp}`,
  };
}

function yarn(installation: Installation): Properties {
  const { conf, library, logs, host } = installation;
  return {
    'yarn.resourcemanager.hostname': host,
    ...masterAddresses(installation, '', {
      'yarn.resourcemanager.address': 'resourceManager',
      'yarn.resourcemanager.scheduler.address': 'scheduler',
      'yarn.resourcemanager.resource-tracker.address': 'tracker',
      'yarn.resourcemanager.admin.address': 'admin',
      'yarn.resourcemanager.webapp.address': 'resourceManagerHttp',
    }),
    'yarn.resourcemanager.nodemanagers.heartbeat-interval-ms': 100, // starts containers sooner
    // Rounds a request up by less, which leaves less room to spare.
    'yarn.scheduler.minimum-allocation-mb': 128,
    'yarn.cluster.max-application-priority': 10, // the default of 0 would cap the queue's priority
    'yarn.nodemanager.hostname': host,
    'yarn.nodemanager.address': `${host}:0`,
    'yarn.nodemanager.localizer.address': `${host}:0`,
    'yarn.nodemanager.log-dirs': join(logs, 'containers'),
    'yarn.nodemanager.resource.memory-mb': 4096,
    // Selects polling, which kills containers over their limit.
    'yarn.nodemanager.resource.memory.enforced': false,
    // Keeps the containers small, so that several tests run at once.
    'yarn.nodemanager.vmem-pmem-ratio': 8,
    // A test's task ends within the default of 3 s.
    'yarn.nodemanager.container-monitor.interval-ms': 1000,
    // A laptop's disk may be over 90% full.
    'yarn.nodemanager.disk-health-checker.max-disk-utilization-per-disk-percentage': 99.5,
    'yarn.nodemanager.aux-services': 'mapreduce_shuffle',
    'yarn.nodemanager.delete.debug-delay-sec': 0,
    // LD_PRELOAD keeps containers on the loopback interface, and JAVA_TOOL_OPTIONS records their
    // classes.
    'yarn.nodemanager.env-whitelist':
      'JAVA_HOME,HADOOP_HOME,HADOOP_COMMON_HOME,HADOOP_HDFS_HOME,HADOOP_CONF_DIR,HADOOP_YARN_HOME,PATH,LANG,TZ,LD_PRELOAD,JAVA_TOOL_OPTIONS',
    'yarn.application.classpath': `${conf},${library}/*`,
  };
}

/**
 * The PATH of tasks, which starts with the Node that starts the cluster. A container otherwise gets
 * the shell's default PATH, which lacks a Node that was installed without root, as by nvm.
 */
const TASK_PATH = `${dirname(process.execPath)}:/usr/local/bin:/usr/bin:/bin`;

function mapreduce(installation: Installation): Properties {
  const { library, host, ports } = installation;
  return {
    ...containerFlags(installation),
    'mapreduce.framework.name': 'yarn',
    'mapreduce.application.classpath': `${library}/*`,
    'mapreduce.shuffle.port': 0,
    'mapreduce.jobhistory.address': `${host}:${ports.history}`,
    'mapreduce.jobhistory.webapp.address': `${host}:${ports.historyHttp}`,
    'mapreduce.jobhistory.admin.address': `${host}:${ports.historyAdmin}`,
    'yarn.app.mapreduce.am.staging-dir': '/tmp/hadoop-yarn/staging',
    'yarn.app.mapreduce.am.resource.mb': 512,
    'yarn.app.mapreduce.am.scheduler.heartbeat.interval-ms': 100, // starts tasks sooner
    'mapreduce.map.env': `PATH=${TASK_PATH}`,
    'mapreduce.reduce.env': `PATH=${TASK_PATH}`,
    'mapreduce.map.memory.mb': 384,
    'mapreduce.reduce.memory.mb': 384,
    'mapreduce.task.io.sort.mb': 32,
  };
}

function security({ keytab, directory }: Realm): Overlay {
  const secret = join(directory, 'cookie-secret');
  writeFileSync(secret, randomBytes(16).toString('hex'));
  // Some daemons replace _HOST with the machine's name, for which there is no principal.
  const principal = (service: string, host = 'localhost'): string => `${service}/${host}@${REALM}`;
  return {
    'core-site.xml': {
      'hadoop.security.authentication': 'kerberos',
      'hadoop.security.auth_to_local':
        'RULE:[2:$1](nn|dn)s/.*/hdfs/ RULE:[2:$1](rm|nm)s/.*/yarn/ RULE:[2:$1](jhs)s/.*/mapred/ DEFAULT',
      // The users need no accounts on this machine.
      'hadoop.user.group.static.mapping.overrides':
        'dr.who=;ann=;bob=;hive=;hdfs=supergroup;yarn=supergroup;mapred=supergroup',
      // The metastore creates directories as the user who calls it.
      'hadoop.proxyuser.hive.hosts': '*',
      'hadoop.proxyuser.hive.users': '*',
      'hadoop.http.authentication.type': 'kerberos',
      'hadoop.http.authentication.simple.anonymous.allowed': false,
      'hadoop.http.authentication.kerberos.principal': principal('HTTP'),
      'hadoop.http.authentication.kerberos.keytab': keytab,
      'hadoop.http.authentication.signature.secret.file': secret,
    },
    'hdfs-site.xml': {
      'dfs.block.access.token.enable': true,
      'dfs.namenode.kerberos.principal': principal('nn', '_HOST'),
      'dfs.namenode.keytab.file': keytab,
      'dfs.datanode.kerberos.principal': principal('dn'),
      'dfs.datanode.keytab.file': keytab,
      'dfs.web.authentication.kerberos.principal': principal('HTTP'),
      'dfs.web.authentication.kerberos.keytab': keytab,
      'dfs.data.transfer.protection': 'authentication',
      'ignore.secure.ports.for.testing': true, // or the DataNode demands TLS or privileged ports
    },
    'yarn-site.xml': {
      'yarn.resourcemanager.principal': principal('rm', '_HOST'),
      'yarn.resourcemanager.keytab': keytab,
      'yarn.nodemanager.principal': principal('nm'),
      'yarn.nodemanager.keytab': keytab,
    },
    'mapred-site.xml': {
      'mapreduce.jobhistory.principal': principal('jhs'),
      'mapreduce.jobhistory.keytab': keytab,
    },
  };
}

/**
 * Lets a job name the only NameNode by a nameservice, without the cost of a second one. These
 * properties belong in yarn-site.xml, which the daemons of HDFS do not read.
 */
function singleNameservice({ host, ports: { masters } }: Installation): Properties {
  const member = `${NAMESERVICE}.${haId(0)}`;
  return {
    'dfs.nameservices': NAMESERVICE,
    [`dfs.ha.namenodes.${NAMESERVICE}`]: haId(0),
    [`dfs.namenode.rpc-address.${member}`]: `${host}:${masters[0]?.nameNode}`,
    [`dfs.namenode.http-address.${member}`]: `${host}:${masters[0]?.nameNodeHttp}`,
    ...FAILOVER_PROVIDER,
  };
}

/** Failover is manual and the shared state is in local directories, so there is no ZooKeeper. */
function highAvailability({ data, host, ports }: Installation): Overlay {
  const ids = ports.masters.map((_, index) => haId(index));
  return {
    'hdfs-site.xml': {
      'dfs.nameservices': NAMESERVICE,
      [`dfs.ha.namenodes.${NAMESERVICE}`]: ids.join(','),
      'dfs.namenode.shared.edits.dir': `file://${join(data, 'edits')}`,
      'dfs.ha.fencing.methods': 'shell(true)',
      ...FAILOVER_PROVIDER,
      'dfs.client.failover.max.attempts': 300,
      'dfs.client.failover.sleep.max.millis': 1000,
    },
    'yarn-site.xml': {
      'yarn.resourcemanager.ha.enabled': true,
      'yarn.resourcemanager.ha.rm-ids': ids.join(','),
      // The web proxy reads the id from this file. A system property overrides the variable.
      'yarn.resourcemanager.ha.id': '${lisping.rm-id}',
      'lisping.rm-id': haId(0),
      ...Object.fromEntries(ids.map((id) => [`yarn.resourcemanager.hostname.${id}`, host])),
      'yarn.resourcemanager.cluster-id': NAMESERVICE,
      'yarn.resourcemanager.ha.automatic-failover.enabled': false,
      'yarn.resourcemanager.recovery.enabled': true, // applications survive a failover
      'yarn.resourcemanager.fs.state-store.uri': `file://${join(data, 'applications')}`,
      'yarn.resourcemanager.work-preserving-recovery.scheduling-wait-ms': 2000,
      'yarn.client.failover-sleep-base-ms': 500,
      'yarn.client.failover-sleep-max-ms': 1000,
    },
  };
}

/**
 * Hadoop's own sizes, ratio and JVM options, with only the flags that Java 17 needs on the loopback
 * interface.
 */
const NEEDED_FLAGS = '--add-opens=java.base/java.lang=ALL-UNNAMED -Djava.net.preferIPv4Stack=true';
const DEFAULT_MEMORY: Overlay = {
  'yarn-site.xml': {
    'yarn.scheduler.minimum-allocation-mb': 1024,
    'yarn.nodemanager.resource.memory-mb': 8192,
    'yarn.nodemanager.vmem-pmem-ratio': 2.1,
  },
  'mapred-site.xml': {
    'yarn.app.mapreduce.am.resource.mb': 1536,
    'yarn.app.mapreduce.am.command-opts': `-Xmx1024m ${NEEDED_FLAGS}`,
    'mapreduce.map.java.opts': NEEDED_FLAGS,
    'mapreduce.reduce.java.opts': NEEDED_FLAGS,
    'mapreduce.map.memory.mb': -1,
    'mapreduce.reduce.memory.mb': -1,
    'mapreduce.task.io.sort.mb': 100,
  },
};

/** Small nodes make a job spread over them, and a dead one is noticed sooner than in 10 minutes. */
const SEVERAL_NODES: Overlay = {
  'yarn-site.xml': {
    'yarn.nodemanager.resource.memory-mb': 2048,
    'yarn.nm.liveness-monitor.expiry-interval-ms': 30_000,
    // A master tries to stop its containers on the dead node before it runs their tasks again.
    'yarn.client.nodemanager-connect.max-wait-ms': 1000,
    'yarn.client.nodemanager-connect.retry-interval-ms': 1000,
  },
};

/**
 * Each block survives the loss of one host. A dead host does not refuse connections, so Hadoop's
 * clients get short timeouts. The NameNode keeps its default, and so sends clients to a dead
 * DataNode for ten minutes.
 */
const SEPARATE_HOSTS: Overlay = {
  'core-site.xml': {
    'ipc.client.connect.timeout': 2000,
    'ipc.client.connect.max.retries.on.timeouts': 1,
    'ipc.client.rpc-timeout.ms': 15_000,
  },
  'hdfs-site.xml': { 'dfs.replication': 2, 'dfs.client.socket-timeout': 5000 },
  'yarn-site.xml': { 'yarn.nm.liveness-monitor.expiry-interval-ms': 15_000 },
  'mapred-site.xml': {
    'mapreduce.reduce.shuffle.connect.timeout': 5000,
    'mapreduce.reduce.shuffle.read.timeout': 10_000,
  },
};

/** The queue `stopped` exists so that tests can submit to a stopped queue. */
const QUEUES: Properties = {
  // Lets one small node run several applications.
  'yarn.scheduler.capacity.maximum-am-resource-percent': 0.5,
  'yarn.scheduler.capacity.root.queues': 'default,stopped',
  'yarn.scheduler.capacity.root.default.capacity': 100,
  // Differs from the priority that YARN or a client would fall back on.
  'yarn.scheduler.capacity.root.default.default-application-priority': 3,
  'yarn.scheduler.capacity.root.stopped.capacity': 0,
  'yarn.scheduler.capacity.root.stopped.state': 'STOPPED',
};

export const LOG4J = `log4j.rootLogger=INFO,console
log4j.appender.console=org.apache.log4j.ConsoleAppender
log4j.appender.console.target=System.err
log4j.appender.console.layout=org.apache.log4j.PatternLayout
log4j.appender.console.layout.ConversionPattern=%d{ISO8601} %p %c{2}: %m%n
`;

export function xml(properties: Properties): string {
  const lines = Object.entries(properties).map(
    ([name, value]) =>
      `  <property><name>${name}</name><value>${String(value).replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</value></property>\n`,
  );
  return `<?xml version="1.0"?>\n<configuration>\n${lines.join('')}</configuration>\n`;
}
