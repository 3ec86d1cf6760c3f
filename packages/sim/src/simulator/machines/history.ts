/** Builds the history of one run from the `call` and `return` effects of its clients. */
import type { Microseconds } from '@lisping/core/protocol';
import type { ClientOperation } from './linearizable.ts';

type CallId = number | string | undefined;

export class History {
  /** In the order in which they began. A call that is still open has no response. */
  readonly calls: ClientOperation<unknown, unknown>[] = [];
  /**
   * The index in `calls` of each open call, by its client and id. A restart leaves calls open, so a
   * client can resume them.
   */
  private readonly open = new Map<string, number>();

  begin(now: Microseconds, client: string, id: CallId, input: unknown): void {
    this.open.set(keyOf(client, id), this.calls.length);
    this.calls.push({ client, input, output: undefined, began: now, ended: null });
  }

  /** Returns false if the client has no open call with this id. */
  end(now: Microseconds, client: string, id: CallId, output: unknown): boolean {
    const key = keyOf(client, id);
    const index = this.open.get(key) ?? -1;
    const call = this.calls[index];
    if (call === undefined) return false;
    this.calls[index] = { ...call, output, ended: now };
    this.open.delete(key);
    return true;
  }
}

function keyOf(client: string, id: CallId): string {
  return JSON.stringify([client, id]);
}
