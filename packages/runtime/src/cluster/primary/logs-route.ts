// Collects what tasks have printed from the replicas, which a client may be unable to reach.
import { errorMessage } from '@lisping/core';
import type { ScoreboardEntry } from '@lisping/core/protocol';
import { formatNodeId } from '../transport/address.ts';
import { HttpClient } from '../transport/http.ts';
import { logsQuerySchema, replicaLogsSchema, type ClusterLogs } from '../transport/logs-api.ts';
import type { Secret } from '../transport/secret.ts';
import { readJsonRequest, sendJson, type Route } from '../transport/server.ts';

/**
 * The most bytes of logs in a response, divided equally among the replicas. It is below the limit
 * of a JSON body.
 */
const RESPONSE_BYTES_MAX = 24 * 2 ** 20;
const REPLICA_TIMEOUT_MS = 10_000;

/**
 * Serves `POST /logs` by asking every replica. That includes lost ones, whose link alone may be
 * down.
 */
export function clusterLogsRoute(
  secret: Secret,
  scoreboard: () => readonly ScoreboardEntry[],
): Route {
  return {
    method: 'POST',
    path: /^\/logs$/,
    async handle(request, response) {
      const query = await readJsonRequest(logsQuerySchema, request);
      const replicas = scoreboard();
      const bytesMax = Math.floor(RESPONSE_BYTES_MAX / replicas.length);
      const http = new HttpClient(secret);
      const logs: ClusterLogs = await Promise.all(
        replicas.map(async ({ id: node, endpoint: address }) => {
          const body = JSON.stringify({ node, query, bytesMax });
          const ask = {
            method: 'POST',
            path: '/task-logs',
            body,
            idleTimeoutMs: REPLICA_TIMEOUT_MS,
          };
          const answer = await http
            .json(address, ask, replicaLogsSchema)
            .catch((error: unknown) => ({ problem: errorMessage(error) }));
          return { id: formatNodeId(node), address, ...answer };
        }),
      );
      http.close();
      sendJson(response, logs);
    },
  };
}
