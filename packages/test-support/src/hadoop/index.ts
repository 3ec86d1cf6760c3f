// Gives tests access to a real Hadoop cluster.
//
//   import { hadoopCluster, skipReason } from '@lisping/test-support/hadoop';
//
//   describe.skipIf(skipReason() !== null)('on a real cluster', () => {
//     let cluster: HadoopCluster;
//     beforeAll(async () => {
//       cluster = await hadoopCluster();
//     }, STARTING_MS);
//   });
//
// All test files of a run share one cluster, which starts on first use. test-run.ts stops it at the
// end, unless it was already running. Start it with `npm run hadoop -- up` to iterate faster.
// `skipReason({ secure: true })` and `hadoopCluster({ secure: true })` do the same for a second
// cluster with Kerberos. `skipReason({ metastore: true })` and `hiveMetastore()` add Hive's metastore to either.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runningCluster, startCluster } from './cluster.ts';
import { logIn, type Login, type Realm, type User } from './kerberos.ts';
import { missingPrerequisite } from './library.ts';
import { startMetastore, type MetastoreOptions } from './metastore.ts';
import { testRunDirectory } from './paths.ts';
import { IS_QUICK_RUN } from '../tiers.ts';
import type { HadoopCluster, HiveMetastore } from './state.ts';

export { adminOf, failOver, killNodeManager, killWorker } from './admin.ts';
export { clear, installSoftware, startCluster, stopCluster } from './cluster.ts';
export { containerFlags } from './configuration.ts';
export { startGateway, type HadoopGateway } from './gateway.ts';
export { onMaster } from './hosts.ts';
export { hadoopLibrary } from './library.ts';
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
 * Returns the reason to skip tests on a real Hadoop, or null if they should run. With `CI=true`
 * they are never skipped: a missing prerequisite throws.
 */
export function skipReason({ secure = false, metastore = false } = {}): string | null {
  const missing = missingPrerequisite({ secure, metastore });
  if (missing !== null && !IS_QUICK_RUN)
    throw new Error(`The tests require a real Hadoop: ${missing}`);
  const isRequested = !IS_QUICK_RUN;
  if (!isRequested) return 'only the long tests start a cluster';
  if (missing !== null) leaveNote('skipped', missing);
  return missing;
}

/** Returns the shared cluster, starting it if necessary. */
export function hadoopCluster(): Promise<HadoopCluster>;
export function hadoopCluster(options: { readonly secure: true }): Promise<SecureCluster>;
export async function hadoopCluster({ secure = false } = {}): Promise<
  HadoopCluster | SecureCluster
> {
  const cluster = runningCluster(secure) ?? (await startShared(secure));
  const { kerberos } = cluster;
  if (kerberos === undefined) return cluster;
  return { ...cluster, kerberos: { ...kerberos, logIn: logIn.bind(null, kerberos) } };
}

/**
 * Returns the shared metastore of a shared cluster, starting both if necessary. The cluster's configuration does not
 * name it, so other tests are not affected. Give each test file a database of its own.
 */
export async function hiveMetastore(options: MetastoreOptions = {}): Promise<HiveMetastore> {
  const { secure = false } = options;
  if (runningCluster(secure) === null) await startShared(secure);
  return await startMetastore(options);
}

async function startShared(secure: boolean): Promise<HadoopCluster> {
  const { cluster, started } = await startCluster({ secure });
  if (started) leaveNote(`started-${secure}`, cluster.nameNode);
  return cluster;
}

/** Leaves a note for the teardown in test-run.ts, which runs in another process. */
function leaveNote(name: 'skipped' | `started-${boolean}`, text: string): void {
  const directory = testRunDirectory();
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, name), text);
}
