// A client's connection to the primary. It runs the client state machine over a WebSocket (the
// control link), and transfers files over HTTP (the data plane). Once it is open, it waits for a
// primary that has gone away, up to a timeout.
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { LispingError, type NodeBuild } from '@lisping/core';
import {
  createClient,
  timingForLease,
  type Client,
  type ClusterStatus,
  type JobId,
  type JobStatus,
} from '@lisping/core/protocol';
import { PRIMARY, randomNodeId } from '../transport/address.ts';
import { MachineRunner, type HostEffect } from '../transport/machine-runner.ts';
import { isTransient } from '../transport/errors.ts';
import { HttpClient } from '../transport/http.ts';
import { connectToPrimary, type Link } from '../transport/links.ts';
import { PrimaryApi } from '../transport/primary-api.ts';
import { readSecret } from '../transport/secret.ts';

export interface ConnectionOptions {
  /** The primary's `HOST:PORT`. */
  readonly on: string;
  readonly secretFile: string;
  /** The version of Lisping, which must be the primary's. */
  readonly version: string;
  /** The seconds to wait for a primary that has stopped responding. [default: 10] */
  readonly reconnectTimeout?: number | undefined;
  /** Told when the connection is lost, and when it is back. */
  readonly onNotice?: ((message: string) => void) | undefined;
  /** Aborts opening the connection, and the single request of `readStatus`. */
  readonly signal?: AbortSignal | undefined;
}

/** An effect of the client, a job status that it has received, or a link that has come up. */
type ClientEvent = HostEffect | JobStatus | { readonly kind: 'connected' };

/**
 * The protocol's timing. The lease is arbitrary: a client uses only the poll interval, which does
 * not depend on it.
 */
const TIMING = timingForLease(10_000_000);
/**
 * When to report a primary that is connected but silent. If it were merely paused, the link would
 * have closed by then.
 */
const SILENCE_NOTICE_SECONDS = 15;
const RETRY_DELAY_SECONDS = 0.25;

export class Connection {
  /**
   * The state machine. Read its state directly, but call its methods through `runner`, which
   * performs their effects.
   */
  readonly client: Client;
  readonly runner: MachineRunner<Client>;
  readonly api: PrimaryApi;
  /** The latest response about each job. */
  readonly statuses: Map<JobId, JobStatus> = new Map();
  /** The distinct builds of Node that the cluster has run on. A restart can add one. */
  readonly nodeBuilds: NodeBuild[] = [];
  readonly #http: HttpClient;
  readonly #link: Link;
  readonly #timeout: number;
  readonly #watchdog: NodeJS.Timeout;
  readonly #listeners = new Set<(event: ClientEvent) => void>();
  readonly #failure = new AbortController();
  #state: 'connecting' | 'up' | 'down' = 'connecting';
  #silentSeconds = 0;
  /** The last failure to reconnect, if the server had another secret. */
  #refusal: LispingError | null = null;

  /** @throws LISPING_E_CLUSTER_UNREACHABLE, _SECRET or _VERSION, without retrying. */
  static async open(options: ConnectionOptions): Promise<Connection> {
    const connection = new Connection(options);
    try {
      await connection.waitFor(({ kind }) => kind === 'connected' || undefined, options.signal);
      return connection;
    } catch (error) {
      connection.close();
      throw error;
    }
  }

  private constructor(options: ConnectionOptions) {
    const { on: endpoint, version, reconnectTimeout = 10, onNotice } = options;
    const secret = readSecret(options.secretFile);
    const self = randomNodeId();
    const machine = { self, primaries: [PRIMARY], timing: TIMING };
    this.#timeout = reconnectTimeout;
    this.#http = new HttpClient(secret);
    this.api = new PrimaryApi(this.#http, endpoint);
    this.client = createClient(machine);
    this.runner = new MachineRunner(this.client, {
      role: 'client',
      options: machine,
      send: (_to, message) => this.#link.send(message),
      perform: (effect) => this.#emit(effect),
      onError: (error) => this.#failure.abort(error),
    });
    this.#link = connectToPrimary({
      endpoint,
      secret,
      version,
      cluster: null,
      role: 'client',
      node: self,
      onUp: ({ build }) => {
        const isKnown = this.nodeBuilds.some((known) => isDeepStrictEqual(known, build));
        if (!isKnown) this.nodeBuilds.push(build);
        if (this.#state === 'down') onNotice?.('Reconnected to the primary');
        this.#state = 'up';
        this.#refusal = null;
        this.#emit({ kind: 'connected' });
      },
      onDown: (error) => {
        if (this.#state === 'connecting' || !isTransient(error)) return this.#failure.abort(error);
        if (this.#state === 'up') {
          onNotice?.(
            `Lost the primary at ${endpoint}. Waiting up to ${this.#timeout}s for it to return`,
          );
        }
        if (error.code === 'LISPING_E_CLUSTER_SECRET' && this.#refusal === null) {
          onNotice?.(`${error.message}. Still waiting for the primary`);
        }
        this.#refusal = error.code === 'LISPING_E_CLUSTER_SECRET' ? error : null;
        this.#state = 'down';
      },
      onMessage: (message) => {
        this.#silentSeconds = 0;
        this.runner.call('receive', PRIMARY, message);
        if (message.kind !== 'job-status') return;
        this.statuses.set(message.job, message);
        this.#emit(message);
      },
    });
    // Seconds are counted, not timed, so that a suspended laptop does not blame the primary.
    this.#watchdog = setInterval(() => {
      const isWaiting =
        this.#state === 'down' || (this.#state === 'up' && this.#listeners.size > 0);
      this.#silentSeconds = isWaiting ? this.#silentSeconds + 1 : 0;
      if (this.#state === 'up' && this.#silentSeconds === SILENCE_NOTICE_SECONDS) {
        onNotice?.(
          `The primary accepts connections, but has not responded for ${SILENCE_NOTICE_SECONDS}s. If it was restored from a backup, stop this command and run it again`,
        );
      }
      if (this.#silentSeconds <= this.#timeout) return;
      const message = `The primary at ${endpoint} has not responded for ${this.#timeout}s`;
      this.#failure.abort(
        this.#refusal ?? new LispingError('LISPING_E_CLUSTER_UNREACHABLE', message),
      );
    }, 1000);
    this.runner.call('start');
  }

  /** Whether the connection has given up for good. Every wait then throws the reason. */
  get hasFailed(): boolean {
    return this.#failure.signal.aborted;
  }

  /** Passes events to `check` until it returns something. Make the request in the same tick. */
  waitFor<T>(check: (event: ClientEvent) => T | undefined, signal?: AbortSignal): Promise<T> {
    return this.#abortable(
      signal,
      (aborted) =>
        new Promise((resolve, reject) => {
          const listener = (event: ClientEvent): void => {
            const result = check(event);
            if (result !== undefined) resolve(result);
          };
          this.#listeners.add(listener);
          aborted.addEventListener('abort', () => {
            this.#listeners.delete(listener);
            reject(aborted.reason);
          });
        }),
    );
  }

  /** Calls `transfer`, which uses `api`, again and again while the primary is unreachable. */
  retry<T>(transfer: (signal: AbortSignal) => Promise<T>, signal: AbortSignal): Promise<T> {
    return this.#abortable(signal, async (aborted) => {
      for (let waited = 0; ; waited += RETRY_DELAY_SECONDS) {
        try {
          aborted.throwIfAborted();
          return await transfer(aborted);
        } catch (error) {
          aborted.throwIfAborted();
          if (!isTransient(error) || waited > this.#timeout) throw error;
        }
        await sleep(1000 * RETRY_DELAY_SECONDS);
      }
    });
  }

  close(): void {
    clearInterval(this.#watchdog);
    this.runner.stop();
    this.#link.close();
    this.#http.close();
  }

  #emit(event: ClientEvent): void {
    for (const listener of this.#listeners) listener(event);
  }

  /** `action` gets a signal that aborts with `signal`, when the connection fails, or afterwards. */
  async #abortable<T>(
    signal: AbortSignal | undefined,
    action: (aborted: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const ended = new AbortController();
    const sources = [signal, this.#failure.signal, ended.signal];
    const aborted = AbortSignal.any(sources.filter((source) => source !== undefined));
    aborted.throwIfAborted();
    try {
      return await action(aborted);
    } finally {
      ended.abort();
    }
  }
}

/** Opens a connection for the duration of `use`. */
export async function withConnection<T>(
  options: ConnectionOptions,
  use: (connection: Connection) => Promise<T>,
): Promise<T> {
  const connection = await Connection.open(options);
  try {
    return await use(connection);
  } finally {
    connection.close();
  }
}

/**
 * Connects to the primary, and asks it for a snapshot of the cluster.
 *
 * @throws LISPING_E_CLUSTER_UNREACHABLE, _SECRET or _VERSION, or the reason of `signal`.
 * @example
 * const { replicas } = await readStatus({ on: 'host:7070', secretFile: 'secret', version });
 */
export function readStatus(options: ConnectionOptions): Promise<ClusterStatus> {
  return withConnection(options, (connection) => {
    connection.runner.call('requestStatus');
    return connection.waitFor(
      (event) => (event.kind === 'status-received' ? event.status : undefined),
      options.signal,
    );
  });
}
