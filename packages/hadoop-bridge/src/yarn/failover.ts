// Finds the active ResourceManager. A request goes to the one that last answered, then to the one
// that a standby redirects to, then to the others. If none is active, it waits for a failover.
import { setTimeout as sleep } from 'node:timers/promises';
import { isLispingError, LispingError } from '@lisping/core';
import { parseCommaList, redactUrl } from '@lisping/storage/hdfs';
import { growBackoff, HttpError, isTlsFailure, withJitter } from '@lisping/storage/http';
import { reasonOf, request, type RestCall, type RestResponse, type Service } from './rest.ts';

const FAILOVER_TIMEOUT_MS = 120_000;
const BACKOFF_MS = 100;
const MAX_BACKOFF_MS = 2_000;

export interface YarnOptions {
  /** `http://host:port`, or several of them separated by commas. */
  readonly resourceManager: string;
  readonly user: string;
  /** Receives a message for the user when a wait for a failover begins, and when it ends. */
  readonly onWait?: ((message: string) => void) | undefined;
  /** How long to wait for one to become active. Default: two minutes. */
  readonly failoverTimeoutMs?: number;
}

export interface FailoverCall extends RestCall {
  /** Throws, instead of trying another ResourceManager, if the request may have arrived. */
  readonly isSentOnce?: true;
  /** Ends the wait for a failover. */
  readonly stop?: AbortSignal | undefined;
}

/** The ResourceManagers of one cluster. */
export class Failover {
  readonly #options: YarnOptions;
  readonly #urls = new Set<string>();
  #current: string;
  #hasAnswered = false;
  #isWaiting = false;

  constructor(options: YarnOptions) {
    this.#options = options;
    for (const url of parseCommaList(options.resourceManager)) {
      this.#urls.add(url.replace(/\/+$/, ''));
    }
    [this.#current = ''] = this.#urls;
  }

  /** The ResourceManager that answered last. */
  get service(): Service {
    return this.#serviceAt(this.#current);
  }

  get peers(): Service[] {
    const others = [...this.#urls].filter((url) => url !== this.#current);
    return others.map((url) => this.#serviceAt(url));
  }

  /** Adds a peer, unless that would drop TLS. Returns whether it may be used. */
  learn(url: string): boolean {
    if (this.#current.startsWith('https:') && !url.startsWith('https:')) return false;
    this.#urls.add(url);
    return true;
  }

  /** @throws LISPING_E_NETWORK if none is reachable, or none becomes active in time. */
  async request(call: FailoverCall): Promise<RestResponse> {
    const { onWait, failoverTimeoutMs = FAILOVER_TIMEOUT_MS } = this.#options;
    const until = performance.now() + failoverTimeoutMs;
    for (let round = 1; ; round++) {
      const outcome = await this.#tryEach(call);
      if (outcome.kind === 'answered') return outcome.response;
      const [refusal, ...others] = outcome.refusals.values();
      if (refusal?.kind === 'unreachable' && others.length === 0) throw refusal.error;
      const failure = noneActiveError(outcome.refusals);
      // If none has ever answered, the addresses are probably wrong, and waiting would not help.
      if (!this.#hasAnswered || performance.now() > until) throw failure;
      if (!this.#isWaiting) {
        onWait?.(`${failure.message}. Waiting up to ${failoverTimeoutMs / 1000} s for a failover`);
      }
      this.#isWaiting = true;
      await sleep(withJitter(growBackoff(round, BACKOFF_MS, MAX_BACKOFF_MS)));
      if (call.stop?.aborted === true) {
        throw new LispingError('LISPING_E_INTERRUPTED', 'Interrupted while waiting for a failover');
      }
    }
  }

  /** Returns the response of the active one, or else the reason that each gave none. */
  async #tryEach(call: FailoverCall): Promise<Outcome> {
    const refusals: Refusals = new Map();
    let next: string | undefined = this.#current;
    while (next !== undefined) {
      const url: string = next;
      const preferred: string[] = [];
      try {
        const response = await request(this.#serviceAt(url), call);
        this.#hasAnswered = true;
        if (!isFromStandby(response))
          return { kind: 'answered', response: this.#answered(url, response) };
        refusals.set(url, { kind: 'standby' });
        const { origin } = new URL(response.location ?? '', url);
        if (response.location !== null && this.learn(origin)) preferred.push(origin);
      } catch (error) {
        if (!isLispingError(error) || error.code !== 'LISPING_E_NETWORK') throw error;
        if (call.isSentOnce === true && mayHaveArrived(error)) throw error;
        refusals.set(url, { kind: 'unreachable', error });
      }
      next = [...preferred, ...this.#urls].find((each) => !refusals.has(each));
    }
    return { kind: 'refused', refusals };
  }

  #answered(url: string, response: RestResponse): RestResponse {
    if (this.#isWaiting) this.#options.onWait?.(`Continuing with ${redactUrl(url)}`);
    this.#isWaiting = false;
    this.#current = url;
    return response;
  }

  #serviceAt(url: string): Service {
    return { name: 'ResourceManager', url, user: this.#options.user };
  }
}

type Outcome =
  | { readonly kind: 'answered'; readonly response: RestResponse }
  | { readonly kind: 'refused'; readonly refusals: Refusals };

/** By URL, why a ResourceManager did not serve a request. */
type Refusals = Map<
  string,
  { readonly kind: 'standby' } | { readonly kind: 'unreachable'; readonly error: LispingError }
>;

/**
 * Returns true if a response comes from a standby ResourceManager. A standby redirects to the
 * active one. If it knows none, it omits `Location` or says so.
 */
function isFromStandby({ status, text }: RestResponse): boolean {
  return status === 307 || text.startsWith('There is no active RM');
}

/** Whether a request that failed with this error may have reached an active ResourceManager. */
export function mayHaveArrived({ code, cause }: LispingError): boolean {
  if (code !== 'LISPING_E_NETWORK') return code === 'LISPING_E_YARN';
  return cause instanceof HttpError ? cause.hasConnected : cause !== undefined;
}

function noneActiveError(refusals: Refusals): LispingError {
  // A ResourceManager that fails the TLS handshake is running, and may well be the active one.
  for (const refusal of refusals.values()) {
    if (refusal.kind === 'unreachable' && isTlsFailure(refusal.error.cause)) return refusal.error;
  }
  const states = [...refusals].map(([url, refusal]) => {
    const state =
      refusal.kind === 'standby' ? 'in standby' : `unreachable (${reasonOf(refusal.error.cause)})`;
    return `${redactUrl(url)} is ${state}`;
  });
  const message = `No ResourceManager is active: ${states.join(', ')}`;
  return new LispingError('LISPING_E_NETWORK', message, {
    hint: 'Check these addresses, and run `yarn rmadmin -getAllServiceState` on the cluster.',
  });
}
