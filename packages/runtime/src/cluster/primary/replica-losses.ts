// Tells a client which replicas have failed during its run, for the run's summary.
import type { ScoreboardEntry } from '@lisping/core/protocol';
import type { FailedReplicas } from '../transport/primary-api.ts';
import { sendJson, type Route } from '../transport/server.ts';

type Scoreboard = readonly Pick<ScoreboardEntry, 'endpoint' | 'state' | 'lastLossAge'>[];

/** Returns the replicas that were lost in the last `milliseconds`, and those that are suspect. */
export function listFailedReplicas(replicas: Scoreboard, milliseconds: number): FailedReplicas {
  const lost = replicas.filter(
    ({ lastLossAge: age }) => age !== null && age <= 1000 * milliseconds,
  );
  const suspect = replicas.filter(({ state }) => state === 'suspect');
  return {
    lost: lost.map(({ endpoint }) => endpoint),
    suspect: suspect.map(({ endpoint }) => endpoint),
  };
}

/** The request gives a number of milliseconds before now, since the client has another clock. */
export function failedReplicasRoute(scoreboard: () => Scoreboard): Route {
  return {
    method: 'GET',
    path: /^\/failed-replicas\/(\d{1,16})$/,
    handle: async (_request, response, milliseconds) => {
      sendJson(response, listFailedReplicas(scoreboard(), Number(milliseconds)));
    },
  };
}
