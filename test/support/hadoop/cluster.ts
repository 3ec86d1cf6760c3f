// Starts and stops this checkout's test clusters. A secure one and one without security can run
// side by side.
import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual, promisify } from 'node:util';
import { adminOf, type Admin } from './admin.ts';
import { classArchive } from './class-archive.ts';
import {
  environmentOf,
  fileSystemOf,
  writeConfiguration,
  writeHadoopCommand,
  type Installation,
  type Ports,
} from './configuration.ts';
import { bringUp, daemonCommands } from './daemons.ts';
import { MASTER, workerName } from './hosts.ts';
import { javaHome } from './jdk.ts';
import { createRealm, logIn, USERS } from './kerberos.ts';
import { hadoopLibrary, missingPrerequisite } from './library.ts';
import { withLock } from './lock.ts';
import { DEFAULT_OPTIONS, type ClusterOptions } from './options.ts';
import { bindLoopbackSource, secureIoSource, stateDirectory } from './paths.ts';
import { freePorts } from './ports.ts';
import { isAlive, processesWorkingIn, startDetached, stopAll } from './processes.ts';
import { readState, writeState, type HadoopCluster } from './state.ts';

const READY_WITHIN_MS = 280_000;
const POLL_MS = 400;

/** Returns the cluster if all its daemons are running, otherwise null. */
export function runningCluster(secure = false): HadoopCluster | null {
  const state = readState(secure);
  if (state === null || !state.ready) return null;
  return Object.values(state.cluster.daemons).every(isAlive) ? state.cluster : null;
}

/**
 * Starts the cluster unless it is already running, and cleans up if that fails. Throws if it is
 * running with other options. `onStart` is called once this process holds the lock and begins to
 * start it.
 */
export function startCluster(
  given: Partial<ClusterOptions> = {},
  onStart: () => void = () => undefined,
): Promise<{ cluster: HadoopCluster; started: boolean }> {
  const options = { ...DEFAULT_OPTIONS, ...given };
  return exclusively(options.secure, async () => {
    const running = runningCluster(options.secure);
    if (running !== null) {
      if (isDeepStrictEqual(running.options, options)) return { cluster: running, started: false };
      throw new Error(
        `A cluster with other options is running: ${JSON.stringify(running.options)}. Stop it with \`npm run -s hadoop -- down\``,
      );
    }
    onStart();
    await clear(options.secure);
    try {
      return { cluster: await start(options), started: true };
    } catch (error) {
      await clear(options.secure);
      throw error;
    }
  });
}

/** Stops any daemons and removes their data. Returns false if there was no cluster. */
export function stopCluster(secure = false): Promise<boolean> {
  return exclusively(secure, () => clear(secure));
}

/** Serializes starts and stops across processes. */
export function exclusively<T>(secure: boolean, action: () => Promise<T>): Promise<T> {
  return withLock(`lisping-hadoop ${stateDirectory(secure)}`, action);
}

/**
 * Like `stopCluster`, but without taking the lock. For a process that is interrupted while holding
 * it.
 */
export async function clear(secure: boolean): Promise<boolean> {
  const directory = stateDirectory(secure);
  if (!existsSync(directory)) return false;
  await stopAll(Object.values(readState(secure)?.cluster.daemons ?? {}));
  // With the NodeManagers stopped, kill leftover containers and gateways. Spare processes in the
  // other directories: they may be a user's shell or log viewer.
  const ours = readdirSync(directory).filter((name) => /^(data$|httpfs-)/.test(name));
  await stopAll(processesWorkingIn(ours.map((name) => join(directory, name))));
  rmSync(directory, { recursive: true, force: true });
  return true;
}

async function start(options: ClusterOptions): Promise<HadoopCluster> {
  const installation = await install(options);
  const { logs, data, realm } = installation;
  // Separate hosts must reach each other, and their network is private anyway.
  const preload = options.separateHosts ? undefined : await compileBindLoopback(data);
  const where = { cwd: logs, env: { ...environmentOf(installation), LD_PRELOAD: preload } };
  const run = ([program, ...args]: readonly string[]): Promise<unknown> =>
    promisify(execFile)(program!, args, { ...where, maxBuffer: 16 * 1024 * 1024 });
  let cluster = describe(installation);
  const launch = (name: string, command: readonly string[]): void => {
    const daemon = startDetached(command, { ...where, log: logOf(logs, name) });
    cluster = { ...cluster, daemons: { ...cluster.daemons, [name]: daemon } };
    writeState({ cluster, ready: false });
  };
  if (realm !== undefined) {
    launch('KDC', ['krb5kdc', '-n']);
    const { javaHome: java, library, conf } = installation;
    const javac = [`${java}/bin/javac`, '-proc:none', '-cp', `${library}/*`];
    await run([...javac, '-d', conf, secureIoSource]);
  }
  const commands = daemonCommands(installation);
  await run([...commands.get('NameNode')!, '-format', '-nonInteractive']);
  if (options.ha) cpSync(join(data, 'NameNode'), join(data, 'NameNode2'), { recursive: true });
  for (const [name, command] of commands) launch(name, command);
  const admin = await adminOf(cluster);
  await untilReady(cluster, admin);
  await makeDirectories(cluster, admin);
  if (realm !== undefined) cluster = { ...cluster, env: await logIn(realm, USERS[0]) };
  writeState({ cluster, ready: true });
  return cluster;
}

/** Builds the library that keeps a process on the loopback interface, and returns its path. */
export async function compileBindLoopback(directory: string): Promise<string> {
  const library = join(directory, 'bind-loopback.so');
  await promisify(execFile)('cc', ['-shared', '-fPIC', '-o', library, bindLoopbackSource]);
  return library;
}

/** Downloads Hadoop and builds its class data archive, unless the cache has them. */
export async function installSoftware(
  options: ClusterOptions = DEFAULT_OPTIONS,
): Promise<Pick<Installation, 'library' | 'javaHome' | 'classArchive'>> {
  const missing = missingPrerequisite(options);
  if (missing !== null) throw new Error(`Cannot start Hadoop: ${missing}`);
  const java = javaHome(options.version);
  const library = await hadoopLibrary(options.version);
  // A secure cluster replaces one of Hadoop's classes, so the archived jars cannot come first on
  // its class path. Other versions may need Java 8, which cannot archive them.
  const sharesClasses = !options.secure && options.version === DEFAULT_OPTIONS.version;
  return {
    library,
    javaHome: java,
    classArchive: sharesClasses ? await classArchive(library, java) : null,
  };
}

async function install(options: ClusterOptions): Promise<Installation> {
  const software = await installSoftware(options);
  const inState = (name: string): string => {
    const path = join(stateDirectory(options.secure), name);
    mkdirSync(path, { recursive: true, mode: options.secure ? 0o700 : 0o777 });
    return path;
  };
  const ports = await choosePorts(options);
  const installation = {
    conf: inState('conf'),
    clientConf: inState('client-conf'),
    logs: inState('logs'),
    data: inState('data'),
    ...software,
    host: chooseMasterHost(options),
    ports,
    options,
    ...(options.secure && { realm: await createRealm(inState('kerberos'), ports.kdc) }),
  };
  writeConfiguration(installation);
  writeHadoopCommand(join(inState('bin'), 'hadoop'), installation);
  return installation;
}

function chooseMasterHost({ separateHosts, secure }: ClusterOptions): string {
  if (separateHosts) return MASTER;
  // Service principals are named after a host, not an address.
  return secure ? 'localhost' : '127.0.0.1';
}

async function choosePorts({ ha, nodes }: ClusterOptions): Promise<Ports> {
  const free = await freePorts(2 * 7 + nodes + 5);
  const next = (): number => free.pop()!; // there are enough for the names below
  return {
    masters: Array.from({ length: ha ? 2 : 1 }, () => ({
      nameNode: next(),
      nameNodeHttp: next(),
      resourceManager: next(),
      resourceManagerHttp: next(),
      scheduler: next(),
      tracker: next(),
      admin: next(),
    })),
    nodeManagersHttp: Array.from({ length: nodes }, next),
    dataNodeHttp: next(),
    history: next(),
    historyHttp: next(),
    historyAdmin: next(),
    kdc: next(),
  };
}

function describe(installation: Installation): HadoopCluster {
  const { conf, clientConf, logs, library, host, ports, options, realm } = installation;
  const at = (port: number): string => `http://${host}:${port}`;
  const atNode = (port: number, index: number): string =>
    options.separateHosts ? `http://${workerName(index)}:${port}` : at(port);
  const nameNodes = ports.masters.map(({ nameNodeHttp }) => at(nameNodeHttp));
  const resourceManagers = ports.masters.map(({ resourceManagerHttp }) => at(resourceManagerHttp));
  return {
    nameNode: nameNodes[0]!,
    resourceManager: resourceManagers[0]!,
    historyServer: at(ports.historyHttp),
    dataNode: atNode(ports.dataNodeHttp, 0),
    nameNodes,
    resourceManagers,
    nodeManagers: ports.nodeManagersHttp.map(atNode),
    fileSystem: fileSystemOf(installation),
    user: options.secure ? USERS[0] : userInfo().username,
    command: join(stateDirectory(options.secure), 'bin', 'hadoop'),
    conf: clientConf,
    daemonConf: conf,
    logs,
    library,
    options,
    daemons: {},
    ...(realm && { kerberos: realm }),
  };
}

function untilReady(cluster: HadoopCluster, admin: Admin): Promise<void> {
  return bringUp(cluster, admin, ({ what, url, pattern }) =>
    waitFor(cluster, what, async () => {
      const text = await admin.request(url).catch(() => null);
      return text !== null && pattern.test(text);
    }),
  );
}

/** Polls until `isReady`. Throws with the end of a daemon's log if that daemon exits. */
export async function waitFor(
  cluster: HadoopCluster,
  what: string,
  isReady: () => Promise<boolean>,
): Promise<void> {
  const deadline = performance.now() + READY_WITHIN_MS;
  for (;;) {
    for (const [name, daemon] of Object.entries(cluster.daemons)) {
      if (isAlive(daemon)) continue;
      const lines = readFileSync(logOf(cluster.logs, name), 'utf8').split('\n');
      throw new Error(`The ${name} exited:\n${lines.slice(-30).join('\n')}`);
    }
    if (await isReady()) return;
    if (performance.now() > deadline) throw new Error(`Timed out waiting for ${what}`);
    await sleep(POLL_MS);
  }
}

/** Creates the usual directories: a shared /tmp, the staging root and the home directories. */
async function makeDirectories(cluster: HadoopCluster, admin: Admin): Promise<void> {
  const put = (path: string, operation: string): Promise<string> =>
    admin.request(`${cluster.nameNode}/webhdfs/v1${path}?op=${operation}`, 'PUT');
  for (const path of ['/tmp', '/tmp/hadoop-yarn', '/tmp/hadoop-yarn/staging']) {
    await put(path, 'MKDIRS');
    await put(path, 'SETPERMISSION&permission=1777');
  }
  // The history server created this as private, but every user's application master writes below
  // it.
  await put('/tmp/hadoop-yarn/staging/history', 'SETPERMISSION&permission=755');
  for (const user of cluster.options.secure ? USERS : [cluster.user]) {
    await put(`/user/${user}`, 'MKDIRS');
    await put(`/user/${user}`, `SETOWNER&owner=${user}`);
  }
}

export function logOf(logs: string, name: string): string {
  return join(logs, `${name}.log`);
}
