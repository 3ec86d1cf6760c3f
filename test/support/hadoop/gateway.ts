// Starts an HttpFS gateway for the test cluster. It is not one of the cluster's daemons: the caller
// stops it, and `down` kills any that are left.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { environmentOf, javaFlags } from './configuration.ts';
import { javaHome } from './jdk.ts';
import { stateDirectory } from './paths.ts';
import { freePorts } from './ports.ts';
import { isAlive, startDetached, stopAll } from './processes.ts';
import type { HadoopCluster } from './state.ts';

const READY_WITHIN_MS = 60_000;
const POLL_MS = 200;

/** A running gateway. */
export interface HadoopGateway {
  /** `http://host:port` */
  readonly url: string;
  stop(): Promise<void>;
}

export async function startGateway({
  daemonConf: conf,
  library,
  user,
}: HadoopCluster): Promise<HadoopGateway> {
  const [port = 0] = await freePorts(1);
  const home = join(stateDirectory(), `httpfs-${port}`);
  mkdirSync(join(home, 'temp'), { recursive: true });
  writeFileSync(join(home, 'httpfs-signature.secret'), 'no secret at all');
  writeFileSync(join(home, 'httpfs-site.xml'), siteOf(port, user));
  const url = `http://127.0.0.1:${port}`;
  const java = javaHome();
  const directories = ['home', 'config', 'log', 'temp'].map(
    (name) => `-Dhttpfs.${name}.dir=${name === 'temp' ? join(home, name) : home}`,
  );
  const server = startDetached(
    [
      `${java}/bin/java`,
      '-Xmx256m',
      ...javaFlags(),
      ...directories,
      `-Dhadoop.log.dir=${home}`,
      '-cp',
      `${home}:${conf}:${library}/*`,
      'org.apache.hadoop.fs.http.server.HttpFSServerWebServer',
    ],
    {
      cwd: home,
      env: environmentOf({ conf, library, javaHome: java }),
      log: join(home, 'httpfs.log'),
    },
  );
  const stop = async (): Promise<void> => {
    await stopAll([server]);
    rmSync(home, { recursive: true, force: true });
  };
  for (let waitedMs = 0; !(await isResponding(url)); waitedMs += POLL_MS) {
    if (waitedMs > READY_WITHIN_MS || !isAlive(server)) {
      await stopAll([server]);
      throw new Error(`HttpFS did not start. See the log in ${home}`);
    }
    await sleep(POLL_MS);
  }
  return { url, stop };
}

/** The contents of httpfs-site.xml. It lets `user` impersonate anyone. */
function siteOf(port: number, user: string): string {
  const properties = {
    'httpfs.http.hostname': '127.0.0.1',
    'httpfs.http.port': String(port),
    [`httpfs.proxyuser.${user}.hosts`]: '*',
    [`httpfs.proxyuser.${user}.groups`]: '*',
  };
  const lines = Object.entries(properties).map(
    ([name, value]) => `<property><name>${name}</name><value>${value}</value></property>`,
  );
  return `<configuration>${lines.join('')}</configuration>`;
}

async function isResponding(url: string): Promise<boolean> {
  try {
    const path = '/webhdfs/v1/?op=GETFILESTATUS&user.name=probe';
    return (await fetch(url + path, { signal: AbortSignal.timeout(5000) })).ok;
  } catch {
    return false;
  }
}
