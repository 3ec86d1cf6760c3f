// Decides how long to pause between the attempts of a request to S3 or to a REST catalog, and when
// to give up. Each client decides which requests are safe to repeat.
//
// The pauses are none, and then about 0.4, 0.8, 1.6, 3.2, 6.4 and 8 s each. A server that has been
// reached gets enough attempts to outlast a minute's outage. An address that has never accepted a
// connection is more likely a mistake, and fails within seconds.
import { setTimeout as sleep } from 'node:timers/promises';

const FIRST_PAUSE_MS = 400;
const PAUSE_MAX_MS = 8000;
const RETRY_AFTER_MAX_MS = 60_000;
/** No pause starts once a request has been failing for this long. */
const RETRY_TIMEOUT_MS = { untried: 2000, reached: 65_000, down: 2000 } as const;

export interface Clock {
  /** In milliseconds since 1970. */
  now(): number;
  /** Returns early, and without an error, if `signal` aborts. */
  sleep(milliseconds: number, signal: AbortSignal): Promise<void>;
}

const SYSTEM_CLOCK: Clock = {
  now: () => Date.now(),
  sleep: (milliseconds, signal) => sleep(milliseconds, undefined, { signal }).catch(() => {}),
};

interface FailedAttempt {
  /** The header `Retry-After` of the response: a number of seconds, or a date. */
  readonly retryAfter?: string | undefined;
  /** Receives the length of the pause, unless there is none. */
  readonly onPause?: (milliseconds: number) => void;
}

/**
 * Pauses after a failed attempt of one request. Returns false if there is to be no other attempt.
 */
export type Pause = (failed: FailedAttempt) => Promise<boolean>;

/** The retries of all requests to one server. */
export class Backoff {
  readonly #clock: Clock;
  readonly #interrupt: AbortSignal | undefined;
  readonly #closing = new AbortController();
  /**
   * `down` follows a request that has given up. The clean-up after that must not wait a minute for
   * each of its own.
   */
  #server: keyof typeof RETRY_TIMEOUT_MS = 'untried';

  /**
   * Once `interrupt` has aborted, as at Ctrl-C, requests only get the few attempts that a clean-up
   * needs.
   */
  constructor(clock: Clock = SYSTEM_CLOCK, interrupt?: AbortSignal) {
    this.#interrupt = interrupt;
    this.#clock = clock;
  }

  get isUntried(): boolean {
    return this.#server === 'untried';
  }

  recordConnection(): void {
    if (this.isUntried) this.#server = 'reached';
  }

  recordSuccess(): void {
    this.#server = 'reached';
  }

  /** Starts the retries of one request. */
  begin(): Pause {
    let failures = 0;
    let failingSince: number | undefined;
    return async ({ retryAfter, onPause }) => {
      const now = this.#clock.now();
      const { signal } = this.#closing;
      failingSince ??= now;
      const isInterrupted = this.#interrupt?.aborted === true;
      if (now - failingSince >= RETRY_TIMEOUT_MS[isInterrupted ? 'down' : this.#server]) {
        if (!this.isUntried) this.#server = 'down';
        return false;
      }
      const pauseMs = Math.max(
        drawPauseMs(++failures),
        isInterrupted ? 0 : parseRetryAfter(retryAfter, now),
      );
      if (pauseMs > 0 && !signal.aborted) {
        onPause?.(pauseMs);
        const signals = this.#interrupt?.aborted === false ? [signal, this.#interrupt] : [signal];
        await this.#clock.sleep(pauseMs, AbortSignal.any(signals));
      }
      return !signal.aborted;
    };
  }

  /** Ends all pauses, and allows no further retries. */
  close(): void {
    this.#closing.abort();
  }
}

function drawPauseMs(failures: number): number {
  // The first retry is immediate, because a server may close an idle connection at any time.
  return failures === 1 ? 0 : withJitter(growBackoff(failures - 1, FIRST_PAUSE_MS, PAUSE_MAX_MS));
}

/** Returns the backoff after a round, which counts from 1. It doubles up to `maxMs`. */
export function growBackoff(round: number, firstMs: number, maxMs: number): number {
  return Math.min(firstMs * 2 ** (round - 1), maxMs);
}

/** Varies a pause by up to a quarter, so that parallel tasks do not retry together. */
export function withJitter(milliseconds: number): number {
  return Math.round(milliseconds * (0.75 + Math.random() / 2));
}

/** Returns the milliseconds that a server asks for, or 0. */
function parseRetryAfter(header: string | undefined, now: number): number {
  if (header === undefined) return 0;
  const wanted = /^\d+$/.test(header) ? 1000 * Number(header) : Date.parse(header) - now;
  return wanted > 0 ? Math.min(wanted, RETRY_AFTER_MAX_MS) : 0;
}
