// The primary's host: it connects the state machine to the network, the journal and the stores.
import { randomBytes } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { assert, errorCode, LispingError, shellQuote } from '@lisping/core';
import {
  createPrimary,
  timingForLease,
  type EffectResult,
  type JobSpec,
  type StepDown,
  type Timing,
} from '@lisping/core/protocol';
import { withWriteErrors } from '@lisping/storage/io';
import * as v from 'valibot';
import { syncDirectory } from '../disk.ts';
import { formatNodeId, PRIMARY, reachableEndpoint } from '../transport/address.ts';
import { logListening, type Daemon } from '../transport/daemon.ts';
import { openDataDirectory, type DataDirectory } from '../transport/data-directory.ts';
import { MachineRunner, now, type HostEffect } from '../transport/machine-runner.ts';
import { acceptLinks, type LinkServer } from '../transport/links.ts';
import { throttledWarning, type Logger } from '../transport/log.ts';
import { createSecretIfMissing, readSecret } from '../transport/secret.ts';
import { startServer } from '../transport/server.ts';
import { AttemptLog } from './attempt-log.ts';
import { BlobStore } from './blob-store.ts';
import { CredentialStore } from './credential-store.ts';
import { JournalFiles } from './journal-files.ts';
import { LOCAL_REPLICAS } from './local-replicas.ts';
import { logEntry } from './log-entries.ts';
import { clusterLogsRoute } from './logs-route.ts';
import { OutputStore } from './output-store.ts';
import { planJob } from './plan.ts';
import { probeRoute } from './probe.ts';
import { failedReplicasRoute } from './replica-losses.ts';
import { sweep, type Stores } from './retention.ts';
import { primaryRoutes, type RunStores } from './routes.ts';
import { VersionStore } from './version-store.ts';

export interface PrimaryOptions {
  /** `HOST:PORT`. Port 0 picks a free port. */
  readonly listen: string;
  /** It is created if it is missing. */
  readonly secretFile: string;
  readonly dataDir: string;
  /** The version of Lisping. Peers with another version are refused. */
  readonly version: string;
  readonly log: Logger;
  /** How long a replica may run attempts without reaching the primary. */
  readonly leaseMs: number;
  /** A job fails when its fetches have made no progress for this long. [default: a minute] */
  readonly shuffleTimeoutMs?: number | undefined;
  /** How long uploads, and output that no client has fetched, are kept after their last use. */
  readonly retentionMs: number;
}

const FOLDERS = ['journal', 'blobs', 'jobs', 'credentials', 'table-versions', 'staging'] as const;
const identitySchema = v.object({ cluster: v.string() });
const SWEEP_INTERVAL_MS = 60_000;
/** How long running transfers may take to finish when the primary stops. */
const DRAIN_MS = 5000;

/**
 * Starts a primary, and resolves once it has recovered its journal. Stopping it does not end jobs:
 * they continue when a primary is started on the same data directory.
 *
 * @throws LISPING_E_DATA_DIR_IN_USE, LISPING_E_PORT_IN_USE, LISPING_E_LATER_FORMAT or
 * LISPING_E_JOURNAL.
 */
export async function startPrimary(options: PrimaryOptions): Promise<Daemon> {
  const directory = await openDataDirectory(options.dataDir, 'primary', [
    ...FOLDERS,
    LOCAL_REPLICAS,
  ]);
  try {
    return await serve(options, directory, await prepare(directory));
  } catch (error) {
    directory.close();
    throw error;
  }
}

/**
 * Creates the folders, removes interrupted uploads, and returns the cluster id. A directory with a
 * later format or a corrupt journal is refused before anything in it is changed.
 */
async function prepare(directory: DataDirectory): Promise<string> {
  const { path } = directory;
  let identity = directory.readIdentity(identitySchema);
  const journal = new JournalFiles(join(path, 'journal'));
  if (await journal.isCorrupt()) throw stepDownError('journal-corrupt', journal.problem, path);
  if (identity === null) {
    identity = { cluster: randomBytes(8).toString('hex') };
    await directory.writeIdentity(identity);
  }
  withWriteErrors(path, () => {
    rmSync(join(path, 'staging'), { recursive: true, force: true });
    for (const folder of FOLDERS) mkdirSync(join(path, folder), { recursive: true });
  });
  await syncDirectory(path);
  return identity.cluster;
}

async function serve(
  options: PrimaryOptions,
  directory: DataDirectory,
  cluster: string,
): Promise<Daemon> {
  const { log, version, secretFile, retentionMs } = options;
  const isNewSecret = createSecretIfMissing(secretFile);
  const secret = readSecret(secretFile);
  const folder = (name: (typeof FOLDERS)[number]): string => join(directory.path, name);
  const journal = new JournalFiles(folder('journal'));
  const stores: Stores = {
    blobs: new BlobStore(folder('blobs'), folder('staging'), log),
    outputs: new OutputStore(folder('jobs'), folder('staging'), log),
  };

  const credentials = new CredentialStore(folder('credentials'));
  const runStores = { credentials, versions: new VersionStore(folder('table-versions')) };

  const { promise: finished, resolve: finish } = Promise.withResolvers<unknown>();
  const { promise: opened, resolve: onOpened } = Promise.withResolvers<void>();
  /** The disk work that must end before the lock is released. */
  const working = new Set<Promise<unknown>>();
  const track = <T>(work: Promise<T>): Promise<T> => {
    working.add(work);
    return work.finally(() => working.delete(work));
  };

  const perform = async (effect: HostEffect): Promise<EffectResult | null> => {
    if (effect.kind === 'plan') return await planJob(effect.spec, stores, version);
    if (effect.kind === 'store') {
      return { kind: 'store', status: await stores.outputs.perform(effect.operation) };
    }
    if (effect.kind === 'step-down') {
      runner.stop();
      finish(stepDownError(effect.reason, journal.problem, directory.path));
      return null;
    }
    assert(isJournalEffect(effect), `the primary emitted ${effect.kind}`);
    const result = await journal.perform(effect);
    if (effect.kind === 'journal-write' && result?.kind === 'journal-written' && result.ok) {
      for (const entry of effect.entries) {
        logEntry(log, entry);
        attempts.journaled(entry);
      }
    }
    if (machine.epoch === 0) setImmediate(() => machine.epoch > 0 && onOpened());
    return result;
  };
  const machineOptions = { self: PRIMARY, timing: timingOf(options) };
  const machine = createPrimary(machineOptions);
  const attempts = new AttemptLog(machine);
  const running = (): readonly JobSpec[] | null => (machine.epoch === 0 ? null : machine.jobs());
  const runner = new MachineRunner(machine, {
    role: 'primary',
    options: machineOptions,
    send(to, message) {
      attempts.sent(to, message);
      links.send(to, message);
    },
    perform: (effect) => track(perform(effect)),
    onError: (error) => finish(error),
  });
  const warnNewerEpoch = throttledWarning(log, 'newer-epoch');
  const links: LinkServer = acceptLinks({
    version,
    cluster,
    log,
    onMessage(from, message) {
      if (machine.epoch > 0 && message.epoch > machine.epoch) {
        warnNewerEpoch(
          { node: formatNodeId(from) },
          `Ignoring a node that follows epoch ${message.epoch}, since this is epoch ${machine.epoch}. After a restore from a backup, restart all replicas and clients`,
        );
      }
      attempts.received(from, message);
      runner.call('receive', from, message);
    },
  });
  const routes = [
    ...primaryRoutes(stores, runStores, attempts, running),
    probeRoute(secret, log),
    failedReplicasRoute(() => machine.scoreboard(now())),
    clusterLogsRoute(secret, () => machine.scoreboard()),
  ];
  const { listen } = options;
  const server = await startServer({ listen, secret, log, routes, onUpgrade: links.onUpgrade });
  runner.call('start');

  const sweeper = setInterval(
    () => void track(applyRetention(stores, runStores, running(), retentionMs, log)),
    Math.min(retentionMs, SWEEP_INTERVAL_MS),
  );
  const stopped = finished.then(async (error) => {
    clearInterval(sweeper);
    await server.close(error === undefined ? DRAIN_MS : 0);
    runner.stop();
    await Promise.allSettled(working);
    directory.close();
    if (error !== undefined) throw error;
  });
  await Promise.race([opened, stopped]);

  const { address } = server;
  logListening(log, address, secret, { cluster, epoch: machine.epoch, version });
  logHowToJoin(options, address, isNewSecret);
  return { address, stopped, stop: () => finish(undefined) };
}

function timingOf({ leaseMs, shuffleTimeoutMs }: PrimaryOptions): Timing {
  const timing = timingForLease(leaseMs * 1000);
  if (shuffleTimeoutMs === undefined) return timing;
  return { ...timing, shuffleTimeout: shuffleTimeoutMs * 1000 };
}

function logHowToJoin(
  { log, secretFile }: PrimaryOptions,
  address: Daemon['address'],
  isNewSecret: boolean,
): void {
  if (isNewSecret) {
    log.info({ event: 'secret-created' }, `Created ${secretFile}. Copy it to every machine`);
  }
  const command = `lisping replica --join ${reachableEndpoint(address)} --secret-file ${shellQuote(secretFile)} --data-dir replica`;
  log.info({ event: 'join-command' }, `To add a replica, run: ${command}`);
}

function isJournalEffect(effect: HostEffect): effect is Parameters<JournalFiles['perform']>[0] {
  return effect.kind.startsWith('journal-');
}

async function applyRetention(
  stores: Stores,
  { credentials, versions }: RunStores,
  running: readonly JobSpec[] | null,
  retentionMs: number,
  log: Logger,
): Promise<void> {
  if (running === null) return;
  try {
    const cutoff = Date.now() - retentionMs;
    await credentials.sweep(running, cutoff);
    await versions.sweep(running, cutoff);
    const deleted = await sweep(stores, running, cutoff);
    if (deleted.blobs + deleted.outputs === 0) return;
    log.info({ event: 'files-expired', ...deleted }, 'Deleted unused uploads and output');
  } catch (error) {
    log.warn({ event: 'retention-failed', code: errorCode(error) }, 'Cannot delete unused files');
  }
}

function stepDownError(
  reason: StepDown['reason'],
  problem: string | null,
  path: string,
): LispingError {
  const hints: Record<StepDown['reason'], string> = {
    superseded: `Run only one primary on ${path}, even if several machines can mount it.`,
    'journal-failed': `Free some space on the disk of ${path}, or repair it, and start the primary again. Its jobs will continue.`,
    'journal-corrupt': `Check the disk, and restore ${path} from a backup. To start a new cluster, which discards the running jobs, delete ${path} and the data directories of the replicas.`,
  };
  const message =
    reason === 'superseded'
      ? `Another primary has taken over the journal in ${path}`
      : (problem ?? `The journal in ${path} is corrupt`);
  return new LispingError('LISPING_E_JOURNAL', message, { hint: hints[reason] });
}
