// Tests the address that a replica advertises, so that a closed port shows before a job needs it.
import { errorMessage } from '@lisping/core';
import { nodeIdSchema } from '@lisping/core/protocol';
import * as v from 'valibot';
import { formatNodeId } from '../transport/address.ts';
import { HttpClient } from '../transport/http.ts';
import type { Logger } from '../transport/log.ts';
import type { Secret } from '../transport/secret.ts';
import { readJsonRequest, sendJson, type Route } from '../transport/server.ts';

const PROBE_TIMEOUT_MS = 5000;
const probeSchema = v.object({
  node: nodeIdSchema,
  endpoint: v.pipe(v.string(), v.maxLength(300)),
});

/**
 * Serves `POST /probe`: sends an empty shuffle request to the replica that asks. The response is
 * null if that works, and otherwise a description of the failure, which is also logged.
 */
export function probeRoute(secret: Secret, log: Logger): Route {
  return {
    method: 'POST',
    path: /^\/probe$/,
    async handle(request, response) {
      const { node, endpoint } = await readJsonRequest(probeSchema, request);
      const http = new HttpClient(secret);
      const body = JSON.stringify({ node, partition: 0, attempts: [] });
      try {
        await http.request(endpoint, {
          method: 'POST',
          path: '/segments',
          body,
          idleTimeoutMs: PROBE_TIMEOUT_MS,
        });
        sendJson(response, null);
      } catch (error) {
        const message = `A replica has joined at ${endpoint}, but does not answer there: ${errorMessage(error)}. Jobs will fail unless the other replicas can reach it. Check its --listen and --advertise, and the firewall`;
        log.warn({ event: 'unreachable-endpoint', replica: formatNodeId(node), endpoint }, message);
        sendJson(response, message);
      } finally {
        http.close();
      }
    },
  };
}
