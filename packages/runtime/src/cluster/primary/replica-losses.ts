// Remembers when the primary has declared each replica lost, for the summary of a run. The
// scoreboard alone would miss a replica that has returned since. The record is kept in memory.
import type { JournalEntry, NodeId, ScoreboardEntry } from '@lisping/core/protocol';
import type { FailedReplicas } from '../transport/primary-api.ts';
import { sendJson, type Route } from '../transport/server.ts';

type Scoreboard = () => readonly Pick<ScoreboardEntry, 'id' | 'endpoint' | 'state'>[];

export class ReplicaLosses {
  readonly #scoreboard: Scoreboard;
  /** The latest loss of each replica. `at` is a value of `performance.now()`. */
  readonly #losses = new Map<NodeId, { readonly endpoint: string; readonly at: number }>();

  constructor(scoreboard: Scoreboard) {
    this.#scoreboard = scoreboard;
  }

  /** Observes an entry of the journal. A replica that has drained has left on purpose. */
  journaled(entry: JournalEntry, now: number): void {
    if (entry.kind !== 'replica-lost' || entry.drained) return;
    const replica = this.#scoreboard().find(({ id }) => id === entry.replica);
    if (replica !== undefined)
      this.#losses.set(replica.id, { endpoint: replica.endpoint, at: now });
  }

  /** Returns the replicas that were lost at or after `start`, and those that are suspect now. */
  since(start: number): FailedReplicas {
    const lost = [...this.#losses.values()].filter(({ at }) => at >= start);
    const suspect = this.#scoreboard().filter(({ state }) => state === 'suspect');
    return {
      lost: lost.map(({ endpoint }) => endpoint),
      suspect: suspect.map(({ endpoint }) => endpoint),
    };
  }
}

/** The request gives a number of milliseconds before now, since the client has another clock. */
export function failedReplicasRoute(losses: ReplicaLosses): Route {
  return {
    method: 'GET',
    path: /^\/failed-replicas\/(\d{1,16})$/,
    handle: async (_request, response, milliseconds) => {
      sendJson(response, losses.since(performance.now() - Number(milliseconds)));
    },
  };
}
