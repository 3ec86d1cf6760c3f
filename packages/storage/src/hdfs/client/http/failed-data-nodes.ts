// Remembers the DataNodes that have failed a client. The NameNode keeps redirecting to a dead
// DataNode until it declares that node dead. Without this list, each read and write could wait for
// a timeout again.

/** By default, the NameNode declares a DataNode dead after ten and a half minutes. */
const AVOID_FOR_MS = 630_000;

export class FailedDataNodes {
  /** The time of each DataNode's failure, by address. */
  readonly #failedAt = new Map<string, number>();

  /** Returns the addresses to avoid. */
  list(): string[] {
    for (const [address, time] of this.#failedAt) {
      if (performance.now() - time > AVOID_FOR_MS) this.#failedAt.delete(address);
    }
    return [...this.#failedAt.keys()];
  }

  /**
   * Adds addresses. One that is already listed keeps its time, so that it expires even in a busy
   * client.
   */
  add(addresses: Iterable<string>): void {
    for (const address of addresses) {
      if (!this.#failedAt.has(address)) this.#failedAt.set(address, performance.now());
    }
  }
}
