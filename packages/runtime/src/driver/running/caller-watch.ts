// Ends a call of a public function early, if the caller's signal aborts or its callback throws.

/**
 * Watches the `signal` and the callbacks of one call. The owner must call `close` when the call
 * ends.
 */
export class CallerWatch {
  readonly #stop = new AbortController();
  readonly #signal: AbortSignal | undefined;
  readonly #onAbort: () => void;
  #hasCallbackFailed = false;
  #isClosed = false;

  /**
   * @param interrupted - Creates the error to report when `signal` aborts.
   * @throws The error from `interrupted`, if `signal` has already aborted.
   */
  constructor(signal: AbortSignal | undefined, interrupted: () => Error) {
    if (signal?.aborted === true) throw interrupted();
    this.#signal = signal;
    this.#onAbort = () => this.#stop.abort(interrupted());
    signal?.addEventListener('abort', this.#onAbort);
  }

  /**
   * A signal that aborts when the call must stop. Its reason is the error with which the call
   * should reject.
   */
  get stopped(): AbortSignal {
    return this.#stop.signal;
  }

  get hasCallbackFailed(): boolean {
    return this.#hasCallbackFailed;
  }

  /**
   * Wraps a callback, which may be async. An exception in the callback then aborts `stopped`,
   * instead of propagating to the task or event handler that invoked it. No callback is called
   * after one has failed, or after `close`.
   */
  guard<T>(callback: ((value: T) => unknown) | undefined): (value: T) => void {
    const fail = (error: unknown): void => {
      this.#hasCallbackFailed ||= !this.stopped.aborted;
      this.#stop.abort(error);
    };
    return (value) => {
      if (this.#isClosed || this.#hasCallbackFailed) return;
      try {
        Promise.resolve(callback?.(value)).catch(fail);
      } catch (error) {
        fail(error);
      }
    };
  }

  /**
   * Settles like `work`, or rejects if the call is stopped first. The caller must then cancel the
   * work.
   */
  race<T>(work: Promise<T>): Promise<T> {
    const { stopped } = this;
    const whenStopped = new Promise<never>((_resolve, reject) => {
      if (stopped.aborted) reject(stopped.reason as Error);
      stopped.addEventListener('abort', () => reject(stopped.reason as Error));
    });
    return Promise.race([whenStopped, work]);
  }

  close(): void {
    this.#isClosed = true;
    this.#signal?.removeEventListener('abort', this.#onAbort);
  }
}
