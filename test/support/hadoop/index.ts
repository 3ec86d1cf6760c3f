// Gives the tests of the tiers `hadoop` and `full` access to a real Hadoop cluster.
//
//   let cluster: HadoopCluster;
//   beforeAll(async () => {
//     cluster = await hadoopCluster();
//   }, STARTING_MS);
//
// All test files of a run share one cluster, which starts on first use. test-run.ts stops it at the
// end, unless it was already running. Start it with `npm run hadoop -- up` to iterate faster.
// `hadoopCluster({ secure: true })` does the same for a second cluster with Kerberos, and
// `hiveMetastore()` adds Hive's metastore to either.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runningCluster, startCluster } from './cluster.ts';
import { logIn, type Login, type Realm, type User } from './kerberos.ts';
import { missingPrerequisite } from './library.ts';
import { startMetastore, type MetastoreOptions } from './metastore.ts';
import { testRunDirectory } from './paths.ts';
import { SELECTED_TIERS } from '../tiers.ts';
import type { HadoopCluster, HiveMetastore } from './state.ts';

export { adminOf, failOver, killNodeManager, killWorker } from './admin.ts';
export { submittedApplications } from './applications.ts';
export { clear, installSoftware, startCluster, stopCluster } from './cluster.ts';
export { containerFlags, NAMESERVICE } from './configuration.ts';
export { startGateway, type HadoopGateway } from './gateway.ts';
export { onMaster } from './hosts.ts';
export { javaHome } from './jdk.ts';
export { hadoopLibrary, streamingJar } from './library.ts';
export { installLocalRunner } from './local-runner.ts';
export { publishMetastore, startMetastore } from './metastore.ts';
export type { ClusterOptions } from './options.ts';
export { freePorts } from './ports.ts';
export type { HadoopCluster, HiveMetastore } from './state.ts';

/** A cluster with Kerberos. Its `user` is `ann`, who is logged in with `env`. */
export interface SecureCluster extends HadoopCluster {
  readonly env: Login;
  readonly kerberos: Realm & {
    /** Runs `kinit` with a new ticket cache. `lifetime` is in its format, such as `2s`. */
    logIn(user: User, lifetime?: string): Promise<Login>;
  };
}

/** A timeout for starting the cluster, which may include Maven's download. */
export const STARTING_MS = 300_000;

/**
 * Returns the shared cluster, starting it if necessary.
 *
 * @throws if this machine lacks a prerequisite, or if the run includes neither `hadoop` nor `full`.
 */
export function hadoopCluster(): Promise<HadoopCluster>;
export function hadoopCluster(options: { readonly secure: true }): Promise<SecureCluster>;
export async function hadoopCluster({ secure = false } = {}): Promise<
  HadoopCluster | SecureCluster
> {
  assertAvailable({ secure });
  const cluster = runningCluster(secure) ?? (await startShared(secure));
  const { kerberos } = cluster;
  if (kerberos === undefined) return cluster;
  return { ...cluster, kerberos: { ...kerberos, logIn: logIn.bind(null, kerberos) } };
}

/**
 * Returns the shared metastore of a shared cluster, starting both if necessary. The cluster's
 * configuration does not name it, so other tests are not affected. Give each test file a database
 * of its own.
 */
export async function hiveMetastore(options: MetastoreOptions = {}): Promise<HiveMetastore> {
  const { secure = false } = options;
  assertAvailable({ secure, metastore: true });
  if (runningCluster(secure) === null) await startShared(secure);
  return await startMetastore(options);
}

function assertAvailable(needs: { readonly secure: boolean; readonly metastore?: boolean }): void {
  if (!SELECTED_TIERS.includes('hadoop') && !SELECTED_TIERS.includes('full'))
    throw new Error(
      'A test that needs Hadoop belongs in a *.hadoop.test.ts or *.full.test.ts file',
    );
  const missing = missingPrerequisite(needs);
  if (missing !== null) throw new Error(`Cannot start Hadoop for this test: ${missing}`);
}

/**
 * Starts a shared cluster, and leaves a note for the teardown in test-run.ts, which runs in another
 * process.
 */
async function startShared(secure: boolean): Promise<HadoopCluster> {
  const { cluster, started } = await startCluster({ secure });
  if (started) {
    mkdirSync(testRunDirectory(), { recursive: true });
    writeFileSync(join(testRunDirectory(), `started-${secure}`), cluster.nameNode);
  }
  return cluster;
}
