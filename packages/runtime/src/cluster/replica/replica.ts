// The replica daemon: hosts core's replica state machine, and owns its data directory.
//
//   replica.json   the node id, the incarnation and the cluster id
//   map-outputs/   the outputs of finished maps, which survive a restart
//   logs/          what attempts have printed, which also survives
//   attempts/      the directories of running attempts and task processes, which do not
import { realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { errorCode, type LispingError, usageError } from '@lisping/core';
import { writeError } from '@lisping/storage/io';
import {
  createReplica,
  DEFAULT_TIMING,
  incarnation,
  natural,
  nodeIdSchema,
  type AttemptId,
  type EffectResult,
  type LocalMapOutput,
  type Replica,
} from '@lisping/core/protocol';
import * as v from 'valibot';
import { removeWithRetry } from '../disk.ts';
import { formatNodeId, PRIMARY, randomNodeId } from '../transport/address.ts';
import { logListening, type Daemon } from '../transport/daemon.ts';
import { openDataDirectory, type DataDirectory } from '../transport/data-directory.ts';
import { MachineRunner, type HostEffect } from '../transport/machine-runner.ts';
import { isTransient } from '../transport/errors.ts';
import { HttpClient } from '../transport/http.ts';
import { connectToPrimary, type Link } from '../transport/links.ts';
import type { Logger } from '../transport/log.ts';
import { PrimaryApi } from '../transport/primary-api.ts';
import { readSecret, type Secret } from '../transport/secret.ts';
import { startServer, type Route, type Server } from '../transport/server.ts';
import { advertisedEndpoint, defaultListenAddress } from './advertise.ts';
import { Attempt, type AttemptHost } from './attempt.ts';
import { JobFiles, type ConnectRemote } from './job-files.ts';
import { MapOutputs } from './map-outputs.ts';
import { ProcessPool } from './process-pool.ts';
import { segmentsRoute } from './shuffle.ts';
import { logsRoute, TaskLogs } from './task-logs.ts';
import { attemptKey } from './workspace.ts';

/** Answers a peer that takes this replica for the primary. */
const NOT_A_PRIMARY: Route = {
  method: 'GET',
  path: /^\/control$/,
  handle() {
    throw usageError(
      'This address belongs to a replica, not the primary',
      "Use the primary's address, which is the replica's --join.",
    );
  },
};

/** The options of {@link startReplica}. Addresses are `HOST:PORT`. */
export interface ReplicaDaemonOptions {
  /** The primary's address. */
  readonly join: string;
  readonly secretFile: string;
  readonly dataDir: string;
  /** Where to serve map output. [default: a free port on all interfaces] */
  readonly listen?: string | undefined;
  /** Where other replicas reach this one. [default: the address at which the primary sees it] */
  readonly advertise?: string | undefined;
  /** The number of attempts that run at the same time. */
  readonly slots: number;
  /** The heap limit of a task process. */
  readonly taskMemoryMiB: number;
  /** A task process is killed after this long without progress. */
  readonly taskTimeoutSeconds: number;
  /** How long `stop` waits for running attempts. */
  readonly drainTimeoutSeconds: number;
  /** The version of Lisping, which must be the primary's. */
  readonly version: string;
  readonly log: Logger;
  readonly connectRemote: ConnectRemote;
  /**
   * Whether the replica runs inside the primary's process. It then does not log its own address.
   */
  readonly isLocal?: boolean;
}

const identitySchema = v.object({
  node: nodeIdSchema,
  incarnation: natural,
  cluster: v.nullable(v.string()),
});
type Identity = v.InferOutput<typeof identitySchema>;

const OUTPUTS = 'map-outputs';
const ATTEMPTS = 'attempts';
const LOGS = 'logs';
const DRAIN_POLL_MS = 50;
const FETCH_GRACE_MS = 2000;
const WAITING_LOG_INTERVAL_MS = 60_000;

/**
 * Starts a replica. It resolves once the replica listens, and then waits for the primary as long as
 * it takes. `stopped` rejects if the primary has another cluster, another version of Lisping or
 * another major version of Node, or if a replica that has never joined a cluster finds another
 * secret.
 *
 * @throws `LISPING_E_DATA_DIR_IN_USE`, `LISPING_E_PORT_IN_USE`, or an error about one of its files.
 */
export async function startReplica(options: ReplicaDaemonOptions): Promise<Daemon> {
  const { dataDir, log, listen = defaultListenAddress(options.join) } = options;
  const secret = readSecret(options.secretFile);
  const directory = await openDataDirectory(dataDir, 'replica', [OUTPUTS, ATTEMPTS, LOGS]);
  try {
    // Tasks are confined by Node's permission model, which compares real paths and takes `*` for a
    // wildcard.
    const path = await realpath(directory.path);
    if (path.includes('*')) {
      const hint = 'Choose another --data-dir. The task sandbox cannot confine tasks to this one.';
      throw usageError(`The path ${path} contains a "*"`, hint);
    }
    const previous = directory.readIdentity(identitySchema) ?? {
      node: randomNodeId(),
      incarnation: 0,
      cluster: null,
    };
    const identity = { ...previous, incarnation: previous.incarnation + 1 };
    // Free the space first, in case the disk is full.
    await removeWithRetry(join(path, ATTEMPTS));
    await directory.writeIdentity(identity);
    const outputs = new MapOutputs(join(path, OUTPUTS));
    const recovered = await outputs.recover();
    const logs = new TaskLogs(join(path, LOGS), log);
    await logs.recover();
    const server = await startServer({
      listen,
      secret,
      log,
      routes: [
        segmentsRoute(identity.node, outputs),
        logsRoute(identity.node, logs),
        NOT_A_PRIMARY,
      ],
    });
    const fields = {
      replica: formatNodeId(identity.node),
      slots: options.slots,
      mapOutputs: recovered.length,
    };
    if (options.isLocal !== true) logListening(log, server.address, secret, fields);
    return new ReplicaDaemon(options, {
      secret,
      directory,
      path,
      identity,
      outputs,
      recovered,
      logs,
      server,
    });
  } catch (error) {
    directory.close();
    throw writeError(dataDir, error);
  }
}

interface Resources {
  readonly secret: Secret;
  readonly directory: DataDirectory;
  /** The real path of `directory`. */
  readonly path: string;
  readonly identity: Identity;
  readonly outputs: MapOutputs;
  readonly recovered: readonly LocalMapOutput[];
  readonly logs: TaskLogs;
  readonly server: Server;
}

class ReplicaDaemon implements Daemon {
  readonly address: string;
  readonly stopped: Promise<void>;
  readonly #options: ReplicaDaemonOptions;
  readonly #resources: Resources;
  readonly #host: AttemptHost;
  readonly #link: Link;
  /** Aborts when the replica shuts down. */
  readonly #ended = new AbortController();
  readonly #attempts = new Map<string, Attempt>();
  /** The deletions in progress. */
  readonly #cleanups = new Set<Promise<void>>();
  /** Null until the first connection to the primary, which determines the replica's endpoint. */
  #machine: { readonly replica: Replica; readonly runner: MachineRunner<Replica> } | null = null;
  #hasConnected = false;
  #isConnected = false;
  /** When each kind of failure to connect was last logged. */
  readonly #loggedWaitingAt = new Map<string, number>();
  #drainTimer: NodeJS.Timeout | undefined;
  #failure: { readonly error: unknown } | null = null;

  constructor(options: ReplicaDaemonOptions, resources: Resources) {
    const { secret, identity, outputs, logs } = resources;
    this.#options = options;
    this.#resources = resources;
    this.address = resources.server.address;
    const { signal } = this.#ended;
    const http = new HttpClient(secret);
    const primary = new PrimaryApi(http, options.join);
    this.#host = {
      self: identity.node,
      outputs,
      http,
      primary,
      directory: join(resources.path, ATTEMPTS),
      files: new JobFiles(primary, options.connectRemote, options.version, signal),
      logs,
      processes: new ProcessPool(join(resources.path, ATTEMPTS), options, (deletion) =>
        this.#cleanUp(deletion),
      ),
      timeoutSeconds: options.taskTimeoutSeconds,
      log: options.log,
      onProgress: (attempt, fraction) =>
        this.#machine?.runner.call('reportProgress', attempt, fraction),
    };
    this.#link = connectToPrimary({
      role: 'replica',
      node: identity.node,
      cluster: identity.cluster,
      version: options.version,
      endpoint: options.join,
      secret,
      onUp: (link) => void this.#onUp(link).catch((error: unknown) => this.#fail(error)),
      onDown: (error) => this.#onDown(error),
      onMessage: (message) => this.#machine?.runner.call('receive', PRIMARY, message),
    });
    this.stopped = new Promise((resolve) =>
      signal.addEventListener('abort', () => resolve(this.#shutDown())),
    );
  }

  stop(): void {
    if (this.#drainTimer !== undefined || this.#ended.signal.aborted) return;
    const { log, drainTimeoutSeconds } = this.#options;
    log.info(
      { event: 'draining', attempts: this.#attempts.size },
      'Draining: waiting for running attempts',
    );
    this.#machine?.runner.call('drain');
    this.#host.processes.drain();
    const deadline = performance.now() + drainTimeoutSeconds * 1000;
    this.#drainTimer = setInterval(() => {
      const canReport = this.#isConnected && this.#machine !== null;
      if (canReport ? this.#machine?.replica.isDrained : this.#attempts.size === 0)
        return this.#ended.abort();
      if (performance.now() < deadline) return;
      const fields = { event: 'drain-timeout', attempts: this.#attempts.size };
      log.warn(
        fields,
        `Stopping after ${drainTimeoutSeconds}s. Unfinished attempts will run elsewhere`,
      );
      this.#ended.abort();
    }, DRAIN_POLL_MS);
  }

  async #onUp({ cluster, localAddress }: { cluster: string; localAddress: string }): Promise<void> {
    const { log, slots, advertise, join: primary } = this.#options;
    const { identity, directory, recovered } = this.#resources;
    this.#isConnected = true;
    this.#loggedWaitingAt.clear();
    log.info({ event: 'connected', cluster }, `Connected to the primary at ${primary}`);
    if (this.#hasConnected) return;
    this.#hasConnected = true;
    if (identity.cluster === null) await directory.writeIdentity({ ...identity, cluster });
    if (this.#ended.signal.aborted || this.#drainTimer !== undefined) return;
    const { endpoint, problem } = advertisedEndpoint(this.address, advertise, localAddress);
    if (problem !== null) log.warn({ event: 'unreachable-endpoint', endpoint }, problem);
    const options = {
      self: identity.node,
      incarnation: incarnation(identity.incarnation),
      endpoint,
      slots,
      primaries: [PRIMARY],
      timing: DEFAULT_TIMING,
      outputs: recovered,
    };
    const replica = createReplica(options);
    const runner = new MachineRunner(replica, {
      role: 'replica',
      options,
      send: (_to, message) => this.#link.send(message),
      perform: (effect) => this.#perform(effect),
      onError: (error) => this.#fail(error),
    });
    this.#machine = { replica, runner };
    runner.call('start');
    // The probe only adds a warning, so a primary that goes away meanwhile is of no concern.
    const failure = await this.#host.primary
      .probe(identity.node, endpoint, this.#ended.signal)
      .catch(() => null);
    if (failure !== null) log.warn({ event: 'unreachable-endpoint', endpoint }, failure);
  }

  #onDown(error: LispingError): void {
    this.#isConnected = false;
    const isRefused = error.code === 'LISPING_E_CLUSTER_SECRET';
    const hasJoined = this.#hasConnected || this.#resources.identity.cluster !== null;
    if (!isTransient(error) || (isRefused && !hasJoined)) return this.#fail(error);
    const loggedAt = this.#loggedWaitingAt.get(error.code) ?? Number.NEGATIVE_INFINITY;
    if (performance.now() - loggedAt < WAITING_LOG_INTERVAL_MS) return;
    this.#loggedWaitingAt.set(error.code, performance.now());
    const advice = isRefused
      ? '. If the secret has changed, copy its file and restart this replica'
      : '';
    this.#options.log.warn(
      { event: isRefused ? 'secret-refused' : 'primary-unreachable' },
      `Waiting for the primary. ${error.message}${advice}`,
    );
  }

  #perform(effect: HostEffect): Promise<EffectResult | null> | void {
    if (effect.kind === 'fetch') return this.#attemptOf(effect.attempt).fetch(effect);
    if (effect.kind === 'run-map' || effect.kind === 'run-reduce') {
      return this.#attemptOf(effect.attempt)
        .run(effect)
        .then((result) => {
          // An attempt's directory is normally deleted by the effect `abandon`. A successful map
          // gets no such effect, so its directory is deleted here.
          if (result?.kind === 'mapped') this.#cleanUp(this.#remove(effect.attempt));
          return result;
        });
    }
    if (effect.kind === 'store' && effect.operation.kind === 'upload') {
      return this.#attemptOf(effect.operation.attempt).upload();
    }
    if (effect.kind !== 'abandon' && effect.kind !== 'discard') {
      throw new Error(`A replica cannot perform the effect ${effect.kind}`);
    }
    // An abandoned map may be committing its output, so delete that after the attempt has stopped.
    const { attempt } = effect;
    this.#cleanUp(this.#remove(attempt).then(() => this.#host.outputs.discard(attempt)));
  }

  #attemptOf(id: AttemptId): Attempt {
    return this.#attempts.getOrInsertComputed(attemptKey(id), () => new Attempt(id, this.#host));
  }

  async #remove(id: AttemptId): Promise<void> {
    const attempt = this.#attempts.get(attemptKey(id));
    this.#attempts.delete(attemptKey(id));
    await attempt?.workspace.remove();
  }

  /** Runs a deletion in the background. Its failure only wastes space until the next start. */
  #cleanUp(deletion: Promise<void>): void {
    const cleanup = deletion
      .catch((error: unknown) => {
        this.#options.log.warn(
          { event: 'cleanup-failed', code: errorCode(error) },
          "Cannot delete an attempt's files",
        );
      })
      .finally(() => this.#cleanups.delete(cleanup));
    this.#cleanups.add(cleanup);
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#ended.abort();
  }

  async #shutDown(): Promise<void> {
    clearInterval(this.#drainTimer);
    this.#machine?.runner.stop();
    this.#link.close();
    this.#host.processes.drain();
    for (const { workspace } of this.#attempts.values()) this.#cleanUp(workspace.remove());
    // Reducers elsewhere may be fetching from this replica.
    await Promise.all([
      ...this.#cleanups,
      this.#resources.server.close(this.#failure === null ? FETCH_GRACE_MS : 0),
    ]);
    await Promise.all(this.#cleanups); // of the processes that those attempts had
    await this.#host.logs.close();
    this.#host.http.close();
    this.#host.processes.close();
    this.#resources.directory.close();
    if (this.#failure !== null) throw this.#failure.error;
  }
}
